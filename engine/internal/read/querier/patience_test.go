package querier

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// frozen is added to the time of a replica that does not even answer probes.
const frozen = time.Nanosecond

// stalled is added to the time of a replica that is late with one probe.
const stalled = 2 * time.Nanosecond

// longFrozen is added to the time of a replica that has not answered the probe of an earlier call.
const longFrozen = 3 * time.Nanosecond

// slow delays the responses of a cluster by address.
type slow struct {
	*cluster
	takes map[string]time.Duration
}

func (s slow) Query(ctx context.Context, addr string, role peer.Role, q *query.Request) (*query.Response, error) {
	if notify, mark := peer.SuspicionOf(ctx), s.takes[addr]%time.Second; notify != nil {
		if mark == frozen || mark == stalled {
			defer time.AfterFunc(200*time.Millisecond, func() { notify(true) }).Stop()
		}
		if mark == longFrozen {
			notify(true)
		}
		if mark == stalled {
			defer time.AfterFunc(300*time.Millisecond, func() { notify(false) }).Stop()
		}
	}
	if err := clock.Sleep(ctx, s.takes[addr]); err != nil {
		return nil, err
	}
	return s.cluster.Query(ctx, addr, role, q)
}

// owners plans to ask the first owner of each share that is not excluded.
func owners(shares ...[]string) func(Excluded) Plan {
	return func(x Excluded) (p Plan) {
	next:
		for _, share := range shares {
			for _, id := range share {
				if !x[ReplicaKey{ID: id}].Failed {
					p.Replicas = append(p.Replicas, replicaOf(id))
					continue next
				}
			}
			p.Missing = append(p.Missing, gap.Gap{Text: "no owner answers"})
		}
		return p
	}
}

// outcome holds the duration and the result of a job.
type outcome struct {
	after   time.Duration
	code    codes.Code
	partial bool
}

// runSlowly runs a job with a deadline of a minute and an ask_timeout of 10 s in virtual time.
func runSlowly(t *testing.T, s slow, req query.Request) (got outcome, detail string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s.sources = map[string]columnar.Source{}
		for _, id := range []string{"a", "b", "c", "block"} {
			s.sources[id] = spans(t, 5)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		q, began := New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: 10 * time.Second}, s, querytest.Blocks(s.Open),
			s), time.Now()
		response, err := q.RunJob(ctx, &query.Job{Request: req, Recent: true, Blocks: []string{"block"}})
		if got = (outcome{after: time.Since(began), code: status.Code(err)}); err != nil {
			detail = err.Error()
			return
		}
		got.partial, detail = len(response.Missing) > 0, strings.Join(gap.Texts(response.Missing), "; ")
	})
	return got, detail
}

func countRequest() query.Request {
	return query.Request{Metrics: &metrics.Request{Query: `{ } | count_over_time()`, Start: 1, End: 20e9, Instant: true}}
}

func TestSlowReplicas(t *testing.T) {
	const s, stuck = time.Second, time.Hour
	type takes = map[string]time.Duration
	anyTwo := always(withCopies(2, "a", "b", "c"))
	abc := []string{"a", "b", "c"}
	for name, c := range map[string]struct {
		req   query.Request
		plan  func(Excluded) Plan
		takes takes
		want  outcome
	}{
		"a stuck owner is replaced": {countRequest(), owners(abc), takes{"a": stuck, "b": s}, outcome{after: 11 * s}},
		"the only owner may take long": {
			countRequest(), owners(abc[:1]), takes{"a": 40 * s}, outcome{after: 40 * s},
		},
		"the only owner is stuck": {
			countRequest(), owners(abc[:1]), takes{"a": stuck}, outcome{after: 54 * s, partial: true},
		},
		"a heavy query changes its replica once": {
			countRequest(), owners(abc), takes{"a": 15 * s, "b": 15 * s, "c": 15 * s}, outcome{after: 25 * s},
		},
		"a replica may take a little longer than the others": {
			countRequest(), owners([]string{"a", "c"}, []string{"b", "c"}), takes{"a": 9 * s, "b": 12 * s, "c": 12 * s},
			outcome{after: 12 * s},
		},
		"a frozen owner is replaced at once": {
			countRequest(), owners(abc), takes{"a": stuck + frozen}, outcome{after: s / 5},
		},
		"a frozen owner is replaced as soon as the others have responded quickly": {
			countRequest(), owners([]string{"a", "c"}, []string{"b"}), takes{"a": stuck + frozen, "b": s / 4},
			outcome{after: s / 2},
		},
		"a suspect gets more time if the others are slow too": {
			countRequest(), owners([]string{"a", "c"}, []string{"b"}), takes{"a": 2*s + frozen, "b": s, "c": 5 * s},
			outcome{after: 2*s + frozen},
		},
		"a suspect that has responded again keeps its tokens": {
			countRequest(), owners([]string{"a", "c"}, []string{"b"}), takes{"a": 2*s + stalled, "b": s / 3, "c": 5 * s},
			outcome{after: 2*s + stalled},
		},
		"the only owner may be frozen for a while": {
			countRequest(), owners(abc[:1]), takes{"a": s + frozen}, outcome{after: s + frozen},
		},
		"a search does without its spare": {searchRequest(), anyTwo, takes{"c": stuck}, outcome{}},
		"a search calls its spare if one lags": {
			searchRequest(), anyTwo, takes{"b": stuck, "c": s / 100}, outcome{after: spareAfter + s/100},
		},
		"a heavy search gives the others as long again": {
			searchRequest(), anyTwo, takes{"a": s, "b": stuck, "c": s}, outcome{after: 3 * s},
		},
		"a search calls its spare at once if one is known to hang": {
			searchRequest(), anyTwo, takes{"a": s / 100, "b": stuck + longFrozen, "c": s / 100}, outcome{after: s / 100},
		},
		"a search needs one of two frozen ones": {
			searchRequest(), anyTwo, takes{"b": s + frozen, "c": stuck + frozen}, outcome{after: s + frozen},
		},
		"a search calls its spare if none responds": {
			searchRequest(), anyTwo, takes{"a": 15 * s, "b": stuck, "c": 20 * s}, outcome{after: 30 * s},
		},
	} {
		if got, detail := runSlowly(t, slow{&cluster{plan: c.plan}, c.takes}, c.req); got != c.want {
			t.Errorf("%s: got %+v (%s), want %+v", name, got, detail, c.want)
		}
	}
}

// TestReplicasWithoutMemory gives the errors as a replica of the same process does, without a gRPC status.
func TestReplicasWithoutMemory(t *testing.T) {
	busy, large := &budget.BusyError{What: "others"}, &budget.LimitError{What: "itself"}
	twoShares := owners([]string{"a", "b"}, []string{"c"})
	for name, c := range map[string]struct {
		errs map[string]error
		want outcome
	}{
		"another owner has memory":      {map[string]error{"a": busy}, outcome{after: 2 * time.Second}},
		"all owners are busy":           {map[string]error{"a": busy, "b": busy}, outcome{3 * time.Second, codes.Aborted, false}},
		"too large, which ends at once": {map[string]error{"a": large}, outcome{code: codes.ResourceExhausted}},
	} {
		nodes := slow{&cluster{plan: twoShares, errs: c.errs}, map[string]time.Duration{"c": time.Second}}
		if got, detail := runSlowly(t, nodes, countRequest()); got != c.want {
			t.Errorf("%s: got %+v (%s), want %+v", name, got, detail, c.want)
		}
	}
}

// Replicas may drop blocks that an old job does not know, so a short Config.MaxWait also shortens a call.
func TestLongestCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for maxWait, want := range map[time.Duration]time.Duration{0: 54, 6: 10, 30: 30, 450: 54} {
			c := Config{ReplicaTimeout: 10 * time.Second, MaxWait: maxWait * time.Second}
			if got, _ := c.longestCall(ctx); got != want*time.Second {
				t.Errorf("MaxWait %v: got %v, want %v", c.MaxWait, got, want*time.Second)
			}
		}
	})
}

func TestACountReturnsToASuspectIfTheOthersFail(t *testing.T) {
	c := &cluster{plan: owners([]string{"a", "b"}), errs: map[string]error{"b": errDown}}
	got, detail := runSlowly(t, slow{c, map[string]time.Duration{"a": time.Second + frozen}}, countRequest())
	if want := (outcome{after: 1200*time.Millisecond + frozen}); got != want {
		t.Errorf("got %+v (%s), want %+v", got, detail, want)
	}
}
