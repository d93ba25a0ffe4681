package querier

import (
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
)

// A replica lags in a query if it takes longer than lagFrom, and lagFactor times as long as is usual among the replicas
// of that query. After two such queries in a row it is known to be slow. Counts then go to the other owners of its
// tokens. After slowFor, one query waits for it again.
const (
	lagFrom   = 250 * time.Millisecond
	lagFactor = 4
	slowFor   = 30 * time.Second
)

var errSlow = status.Error(codes.Unavailable, "it has been much slower than the other replicas")

// laggards remembers the replicas that have lagged in their last query. Safe for concurrent use.
type laggards struct {
	mu   sync.Mutex
	last map[ReplicaKey]lag
}

type lag struct {
	at       time.Time
	repeated bool
}

// timing is the duration of one call.
type timing struct {
	replica ReplicaKey
	took    time.Duration
	worked  bool // it has evaluated spans, so that it is a measure for the others
	overdue bool // it was left out after querier.ask_timeout
}

// note takes the calls of one query.
func (l *laggards) note(calls []timing, now time.Time) {
	var usual []time.Duration
	for _, c := range calls {
		if c.worked {
			usual = append(usual, c.took)
		}
	}
	slices.Sort(usual)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range calls {
		_, before := l.last[c.replica]
		if c.overdue || (len(usual) > 0 && c.took > max(lagFrom, lagFactor*usual[(len(usual)-1)/2])) {
			l.last[c.replica] = lag{now, before}
		} else {
			delete(l.last, c.replica)
		}
	}
	maps.DeleteFunc(l.last, func(_ ReplicaKey, x lag) bool { return now.Sub(x.at) > time.Hour }) // it has left the ring
}

// slow returns the replicas that are known to be slow.
func (l *laggards) slow(now time.Time) Excluded {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := Excluded{}
	for key, x := range l.last {
		if x.repeated && now.Sub(x.at) < slowFor {
			out[key] = Exclusion{Err: errSlow, Failed: true}
		}
	}
	return out
}

// plan plans a request without the excluded replicas. It also avoids those that have declined lately, and the slow ones
// if that leaves no gap.
func (q *Querier) plan(req *query.Request, excluded Excluded) Plan {
	if !req.CountOnce() {
		return q.planner.Plan(req, excluded)
	}
	excluded = q.declines.with(req.Tenant, excluded, time.Now())
	if without := q.laggards.slow(time.Now()); len(without) > 0 {
		for key, x := range excluded {
			if x.declined == nil || !without[key].Failed {
				without[key] = x
			}
		}
		if p := q.planner.Plan(req, without); len(p.Missing) == 0 {
			return p
		}
	}
	return q.planner.Plan(req, excluded)
}
