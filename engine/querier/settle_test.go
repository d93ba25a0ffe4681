package querier

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/ring"
)

func TestGapThatClosesWhileReplicasSettle(t *testing.T) {
	for name, c := range map[string]struct {
		settling bool
		lasts    time.Duration
		gaps     int
	}{
		"a restart":               {true, 2 * time.Second, 0},
		"an outage in a restart":  {true, time.Hour, 1},
		"an outage of a calm one": {false, 2 * time.Second, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			nodes := &cluster{sources: map[string]columnar.Source{"a": spans(t, 5)}, plan: func(Excluded) Plan {
				p := Plan{Replicas: []Replica{replicaOf("a")}, Settling: c.settling, Covered: alwaysCovered}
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

// holding is a cluster whose replicas say whether they have spans of the tenant.
type holding struct {
	*cluster
	holds bool
}

func (h holding) Query(ctx context.Context, addr string, role peer.Role, q *query.Request) (*query.Response, error) {
	response, err := h.cluster.Query(ctx, addr, role, q)
	response.Holds = h.holds
	return response, err
}

func TestUnusedWritePathLeavesAGapOnlyIfItHasSpans(t *testing.T) {
	for _, holds := range []bool{false, true} {
		former := replicaOf("a")
		former.Former = true
		nodes := &cluster{sources: map[string]columnar.Source{"a": spans(t, 5)}, plan: always(Plan{
			Replicas: []Replica{former}, IfHeld: []gap.Gap{gap.New(gap.Unreachable, "partition 1")}})}
		q := New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: time.Minute}, nodes, nodes, holding{nodes, holds})
		got, err := q.RunJob(t.Context(), &query.Job{Request: searchRequest(), Recent: true})
		if err != nil || (len(got.Missing) > 0) != holds {
			t.Errorf("got %+v and %v, want a gap: %v", got, err, holds)
		}
	}
}

func TestSettling(t *testing.T) {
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
		got := settling(ring.New(d, ring.Config{ReplicationFactor: 1, HeartbeatTimeout: time.Minute}), now)
		if got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
