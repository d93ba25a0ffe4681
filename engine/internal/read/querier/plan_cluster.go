package querier

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Cluster implements [Planner]. It adds to the plan of the rings what they cannot show: the disks that are on record,
// and whether this node sees the cluster at all.
type Cluster struct {
	*Rings
	// FirstView is closed when the rings have arrived. Until then they look empty.
	FirstView <-chan struct{}
	Node      Node
	// Disks returns the disks that may have spans of a range of time, as the rings of a placement show them, and whether
	// absent ones may return in a moment. It is nil outside a cluster.
	Disks func(at *Placement, from, to time.Time) (disks []census.Disk, mayReturn bool)
}

// Node reports whether the view of this process can be trusted.
type Node interface {
	// Isolated reports whether the ring of the ingesters depends on other nodes, of which this node knows none.
	Isolated() bool
	// CheckClock returns an error if the clock of this node is wrong.
	CheckClock() error
}

// Plan implements [Planner].
func (c Cluster) Plan(q *query.Request, excluded Excluded) Plan {
	<-c.FirstView
	at := c.Place(q.Tenant)
	mayReturn := false
	if c.Disks != nil {
		start, end := q.TimeRange()
		at.Disks, mayReturn = c.Disks(&at, time.Unix(0, start), time.Unix(0, cmp.Or(end, math.MaxInt64)))
	}
	rings := *c.Rings
	rings.Place = func(string) Placement { return at } // the rings by which the disks were described
	plan := rings.Plan(q, excluded)
	if mayReturn && slices.ContainsFunc(at.Disks, func(d census.Disk) bool { return !d.Serves }) {
		plan.IsChanging = true
	}
	if len(at.Ingesters.Instances()) == 0 && !at.InPartitions && c.Node.Isolated() {
		plan.AddGaps(gap.New(gap.Unreachable,
			"recent spans of ring ingester: this querier reaches no other node of memberlist.join_members"))
	}
	if err := c.Node.CheckClock(); err != nil {
		plan.AddGaps(gap.FromError(gap.Unreachable, "recent spans of other nodes", err))
	}
	return plan
}
