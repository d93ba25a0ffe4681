package screen

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// consequences describes the effect of a change and its cost. scene may be nil, and then no share is named.
func consequences(c Change, ring string, scene *viewmodel.Scene) (does, costs string) {
	ids, several := humanize.List(c.IDs, 3), len(c.IDs) > 1
	partitions, its := humanize.Noun(len(c.IDs), "partition")+" "+ids, ternary(several, "Their", "Its")
	keys := its + " keys"
	if share := shareOf(c, scene); share > 0 {
		keys += " (" + humanize.Spaced(humanize.WholePercent(share)) + " of all)"
	}
	switch c.Action {
	case client.Forget:
		does = "Removes " + ids + ternary(c.Everywhere, " from all rings and partitions.", " from the ring "+ring+".")
		costs = "Requests no longer go to " + ternary(several, "them.", "it.")
		if r, _ := findRing(scene, c.Ring); r == nil || len(r.Copies) > 0 {
			costs = keys + " go to other instances, and queries no longer read " + strings.ToLower(its) + " copies."
		}
		return does, costs + " An instance joins again when it starts."
	case client.Deactivate:
		return "Stops the writes to " + partitions + ".",
			keys + " go to the other ACTIVE partitions. " + its + " owners must keep running for queries."
	case client.Activate:
		return "Starts the writes to " + partitions + ".",
			"Keys move from the other partitions, and queries depend on " + strings.ToLower(its) + " owners."
	case client.Lock:
		return "Locks the state of " + partitions + ".", "No owner and no drain can change the state until you unlock it."
	case client.Unlock:
		return "Unlocks the state of " + partitions + ".", "Owners and drains can change the state again."
	case client.RemovePartition:
		return "Removes " + partitions + ".", "Queries no longer find data of it that is not in a block."
	case client.RemoveOwner:
		return "Removes " + ids + " from the owners of partitions.", "An instance becomes an owner again only when it starts."
	case client.Drain:
		return "Stops the writes to " + partitions + ", and removes it when no query needs its owners.",
			keys + " go to the other ACTIVE partitions for good."
	case client.DrainInstance:
		return "Takes " + ids + " out of service in the steps below.", keys + " go to other instances."
	case client.UndoDrain:
		return "Lets " + ids + " take writes again.", "Keys move back from the other instances."
	case client.Rebalance:
		return "Moves tokens, so that the instances of " + ring + " own equal shares.", "Some keys get other instances."
	}
	return c.Title(), ""
}

// shareOf returns the share of the keys that the subjects of a change have now; 0 if it is unknown. Several instances
// may hold the same keys, so their shares cannot be added.
func shareOf(c Change, scene *viewmodel.Scene) (share float64) {
	if r, _ := findRing(scene, c.Ring); r != nil && len(c.IDs) == 1 {
		if in, ok := r.Instance(c.IDs[0]); ok {
			return in.EffectiveOwnership
		}
	}
	if r := findPartitionRing(scene, c.Ring); r != nil {
		for i := range r.Partitions {
			if slices.Contains(c.IDs, partitionID(&r.Partitions[i])) {
				share += r.Partitions[i].Traffic
			}
		}
	}
	return share
}
