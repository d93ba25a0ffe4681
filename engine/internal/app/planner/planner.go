// Package planner adds to the plan of a querier what the rings cannot show: the spans that are out of reach because a
// disk is absent, or because this node does not see the cluster. Each becomes a gap, so that no result lacks them
// silently.
package planner

import (
	"cmp"
	"math"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Planner implements [querier.Planner]. It plans only with rings that have arrived.
type Planner struct {
	*querier.Rings
	// FirstView is closed when the rings have arrived. Until then they look empty.
	FirstView <-chan struct{}
	Node      Node
	Disks     Disks // nil outside a cluster
}

// Node reports whether the view of this process can be trusted.
type Node interface {
	// Isolated reports whether the ring of the ingesters depends on other nodes, of which this node knows none.
	Isolated() bool
	// CheckClock returns an error if the clock of this node is wrong.
	CheckClock() error
}

// Disks has the records of the replicas' disks.
type Disks interface {
	// Gaps returns the spans of a time range that only absent disks may have, and whether these may return in a moment.
	Gaps(v register.View, from, to time.Time) (gaps []gap.Gap, mayClose bool)
}

// Plan implements [querier.Planner].
func (p Planner) Plan(q *query.Request, excluded querier.Excluded) querier.Plan {
	<-p.FirstView
	at, rings := p.Place(q.Tenant), *p.Rings
	rings.Place = func(string) querier.Placement { return at } // a disk that returns meanwhile must count as absent
	plan := rings.Plan(q, excluded)
	p.addAbsences(&plan, q, &at, excluded)
	if len(at.Ingesters.Instances()) == 0 && !at.InPartitions && p.Node.Isolated() {
		plan.AddGaps(gap.New(gap.Unreachable,
			"recent spans of ring ingester: this querier reaches no other node of memberlist.join_members"))
	}
	if err := p.Node.CheckClock(); err != nil {
		plan.AddGaps(gap.FromError(gap.Unreachable, "recent spans of other nodes", err))
	}
	return plan
}

// addAbsences adds the spans that only absent disks may have to the gaps of a plan. The plan then also tolerates the
// failure of a replica only if that leaves no further span out of reach.
func (p Planner) addAbsences(plan *querier.Plan, q *query.Request, at *querier.Placement, excluded querier.Excluded) {
	if p.Disks == nil {
		return
	}
	start, end := q.TimeRange()
	from, to := time.Unix(0, start), time.Unix(0, cmp.Or(end, math.MaxInt64))
	roles := map[string]peer.Role{
		ringapi.HeldByIngesters: peer.RoleIngester, ringapi.HeldByLiveStores: peer.RoleLiveStore,
	}
	without := func(x querier.Excluded) ([]gap.Gap, bool) {
		return p.Disks.Gaps(register.View{
			Ingesters: at.Ingesters, LiveStores: at.LiveStores, Partitions: at.Partitions,
			Failed: func(ringName, id string) bool { return x[querier.ReplicaKey{Role: roles[ringName], ID: id}].Failed },
		}, from, to)
	}
	gaps, mayClose := without(excluded)
	plan.AddGaps(gaps...)
	plan.Settling = plan.Settling || (mayClose && len(gaps) > 0)
	if byRings := plan.Covered; byRings != nil && len(gaps) == 0 {
		plan.Covered = func(x querier.Excluded) bool {
			if covered := byRings(x); !covered || len(x) == 0 {
				return covered
			}
			more, _ := without(x)
			return len(more) == 0
		}
	}
}
