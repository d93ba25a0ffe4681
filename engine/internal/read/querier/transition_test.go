package querier

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func TestGapThatClosesWhileReplicasStart(t *testing.T) {
	for name, c := range map[string]struct {
		inTransition bool
		lasts        time.Duration
		gaps         int
	}{
		"a restart":               {true, 2 * time.Second, 0},
		"an outage in a restart":  {true, time.Hour, 1},
		"an outage of a calm one": {false, 2 * time.Second, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			nodes := &cluster{sources: map[string]columnar.Source{"a": spans(t, 5)}, plan: func(Excluded) Plan {
				p := Plan{Replicas: []Replica{replicaOf("a")}, IsChanging: c.inTransition}
				if time.Since(began) < c.lasts {
					p.AddGaps(gap.New(gap.Unreachable, "partition 1"))
				}
				return p
			}}
			got, err := nodes.querier().RunJob(t.Context(), &query.Job{Request: searchRequest(), Recent: true})
			if err != nil || len(got.Missing) != c.gaps || matched(t, got) != 5 {
				t.Errorf("%s: got %+v and %v, want 5 spans and %d gaps", name, got, err, c.gaps)
			}
		})
	}
}

// unconfirming is a cluster whose replicas cannot confirm until a time.
type unconfirming struct {
	*cluster
	until time.Time
	why   gap.Code
}

func (u unconfirming) Query(
	ctx context.Context, addr string, role peer.Role, q *query.Request,
) (*query.Response, error) {
	if !q.Confirm || !time.Now().Before(u.until) {
		return u.cluster.Query(ctx, addr, role, q)
	}
	response := q.EmptyResponse()
	response.SetUnconfirmed(gap.New(u.why, "not yet"))
	return response, nil
}

func TestQueryWaitsForTheOnlyOwnerWhileItCopies(t *testing.T) {
	for name, c := range map[string]struct {
		why            gap.Code
		lasts, timeout time.Duration
		maxWait        time.Duration
		gaps           int
		within         time.Duration
	}{
		"a copy":                    {gap.Copying, 20 * time.Second, time.Minute, 0, 0, 25 * time.Second},
		"a copy without an end":     {gap.Copying, time.Hour, time.Hour, time.Hour, 1, 40 * time.Second},
		"a query with a short time": {gap.Copying, 20 * time.Second, 10 * time.Second, 0, 1, 7 * time.Second},
		"another reason":            {gap.Unconfirmed, 20 * time.Second, time.Minute, 0, 1, 0},
		"blocks that leave soon":    {gap.Copying, 20 * time.Second, time.Minute, time.Second, 1, 2 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			nodes := &cluster{sources: map[string]columnar.Source{"a": spans(t, 5)}, plan: func(x Excluded) Plan {
				p := Plan{Replicas: []Replica{replicaOf("a")}}
				p.Replicas[0].Confirm = len(x) == 0
				if len(x) > 0 {
					p.AddGaps(gap.New(gap.Unconfirmed, "a may lack some"))
				}
				return p
			}}
			began, request := time.Now(), searchRequest()
			request.WholeTraces = true
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()
			q := New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: time.Minute, MaxWait: c.maxWait}, nodes,
				querytest.Blocks(nodes.Open),
				unconfirming{nodes, began.Add(c.lasts), c.why})
			got, err := q.RunJob(ctx, &query.Job{Request: request, Recent: true})
			if err != nil || len(got.Missing) != c.gaps || time.Since(began) > c.within {
				t.Errorf("%s: got %+v and %v after %v, want %d gaps within %v", name, got, err, time.Since(began), c.gaps, c.within)
			}
		})
	}
}

func TestInTransition(t *testing.T) {
	now := time.Unix(10_000, 0)
	for name, c := range map[string]struct {
		instance ring.Instance
		want     bool
	}{
		"calm":            {ring.Instance{State: ring.Active, Timestamp: 9_999, RegisteredTimestamp: 100}, false},
		"new":             {ring.Instance{State: ring.Active, Timestamp: 9_999, RegisteredTimestamp: 9_995}, true},
		"leaving":         {ring.Instance{State: ring.Leaving, Timestamp: 9_999, RegisteredTimestamp: 100}, true},
		"dead as it left": {ring.Instance{State: ring.Leaving, Timestamp: 5_000, RegisteredTimestamp: 100}, false},
	} {
		d := ring.NewDesc()
		d.Instances["a"] = c.instance
		got := inTransition(ring.New(d, ring.Config{ReplicationFactor: 1, HeartbeatTimeout: time.Minute}), now)
		if got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
