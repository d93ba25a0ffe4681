package screen

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// The keys that propose changes. Each means the same for an instance as for a partition.
const (
	keyActivate         = "A" // send writes to it, which undoes the drain of an instance
	keyDeactivate       = "I"
	keyDrain            = "D"
	keyRemove           = "X" // take it out of its ring
	keyForgetEverywhere = "F"
	keyLock             = "L"
	keyUnlock           = "U"
	keyRebalance        = "B"
	keyOverride         = "O" // block the selected query, or limit the selected tenant
)

// partitionActions are the changes of a partition by their keys.
var partitionActions = map[string]client.Action{
	keyActivate: client.Activate, keyDeactivate: client.Deactivate, keyLock: client.Lock, keyUnlock: client.Unlock,
	keyRemove: client.RemovePartition, keyDrain: client.Drain,
}

var (
	forgetHints = []Hint{{keyRemove, "forget…"}, {keyForgetEverywhere, "forget everywhere…"}}
	jobHints    = []Hint{{keyDrain, "drain…"}, {keyRebalance, "rebalance…"}, {keyActivate, "activate again…"}}
)

// partitionHints returns the keys that can change a partition as it is now, its next step first.
func partitionHints(s *model.Snapshot, ring *model.PartitionRing, p *model.Partition) (hints []Hint) {
	offer := func(isPossible bool, key, does string) {
		if isPossible {
			hints = append(hints, Hint{key, does})
		}
	}
	mayBecome := func(state string) bool {
		isOther := p.State != state && p.State != client.StateGone
		return isOther && !p.Locked && len(s.JudgePartition(ring, p.ID, state)) == 0
	}
	isOnItsWayOut := p.State == "INACTIVE" || p.State == client.StateGone
	isAbandoned := p.State == "PENDING" && len(p.Owners) == 0
	isDead := func(o model.Owner) bool { return o.Health != model.Healthy }
	offer(isOnItsWayOut || mayBecome("INACTIVE"), keyDrain, "drain and remove…")
	offer(isAbandoned, keyRemove, "remove…")
	offer(mayBecome("INACTIVE"), keyDeactivate, "deactivate…")
	offer(mayBecome("ACTIVE"), keyActivate, "activate…")
	offer(slices.ContainsFunc(p.Owners, isDead), keyForgetEverywhere, "forget dead owner…")
	offer(p.Locked, keyUnlock, "unlock…")
	offer(!p.Locked && p.State != client.StateGone, keyLock, "lock…")
	return hints
}

// instanceChange returns the proposal of a key; nil if it has none. A drain applies to the selected instance, and
// forgetting to the marked ones.
func instanceChange(key, ring, selected string, marked []string) Action {
	switch key {
	case keyRemove, keyForgetEverywhere:
		change := NewChange(client.Forget, ring, marked...)
		change.Everywhere = key == keyForgetEverywhere
		return Propose{change}
	case keyDrain:
		return Propose{NewChange(client.DrainInstance, ring, selected)}
	case keyActivate:
		return Propose{NewChange(client.UndoDrain, ring, selected)}
	case keyRebalance:
		return Propose{NewChange(client.Rebalance, ring)}
	}
	return nil
}

// partitionChange returns the proposal of a key for the marked partitions, or for the dead owners of the selected one;
// nil if it has none.
func partitionChange(key string, ring *model.PartitionRing, selected *model.Partition, marked []string) Action {
	if action, ok := partitionActions[key]; ok {
		isInUse := selected.State == "ACTIVE" || len(selected.Owners) > 0
		if action == client.RemovePartition && isInUse && len(marked) == 1 && marked[0] == partitionID(selected) {
			action = client.Drain // the removal alone would be refused, and the drain leads to it
		}
		change := NewChange(action, ring.Key, marked...)
		if action == client.Drain {
			change.Window = client.OutlookWindow(ring)
		}
		return Propose{change}
	}
	if key != keyForgetEverywhere {
		return nil
	}
	var dead []string
	for _, o := range selected.Owners {
		if o.Health != model.Healthy && !slices.Contains(dead, o.Instance) {
			dead = append(dead, o.Instance)
		}
	}
	if len(dead) == 0 {
		return Notify{Text: fmt.Sprintf("partition %d has no owner that is not healthy", selected.ID)}
	}
	return instanceChange(key, ring.InstanceRing, "", dead)
}
