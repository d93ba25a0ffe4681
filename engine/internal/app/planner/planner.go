// Package planner gives the plan of a querier what the rings cannot show: the disks that are on record, and whether
// this node sees the cluster at all.
package planner

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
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
	// Disks returns the disks that may have spans of a range of time, and whether absent ones may return in a moment.
	Disks(v register.View, from, to time.Time) (disks []census.Disk, mayReturn bool)
}

// Plan implements [querier.Planner].
func (p Planner) Plan(q *query.Request, excluded querier.Excluded) querier.Plan {
	<-p.FirstView
	at, rings := p.Place(q.Tenant), *p.Rings
	mayReturn := false
	if p.Disks != nil {
		start, end := q.TimeRange()
		view := register.View{Ingesters: at.Ingesters, LiveStores: at.LiveStores, Partitions: at.Partitions}
		at.Disks, mayReturn = p.Disks.Disks(view, time.Unix(0, start), time.Unix(0, cmp.Or(end, math.MaxInt64)))
	}
	rings.Place = func(string) querier.Placement { return at } // the rings by which the disks were described
	plan := rings.Plan(q, excluded)
	plan.Settling = plan.Settling || (mayReturn && slices.ContainsFunc(at.Disks, func(d census.Disk) bool {
		return !d.Serves
	}))
	if len(at.Ingesters.Instances()) == 0 && !at.InPartitions && p.Node.Isolated() {
		plan.AddGaps(gap.New(gap.Unreachable,
			"recent spans of ring ingester: this querier reaches no other node of memberlist.join_members"))
	}
	if err := p.Node.CheckClock(); err != nil {
		plan.AddGaps(gap.FromError(gap.Unreachable, "recent spans of other nodes", err))
	}
	return plan
}
