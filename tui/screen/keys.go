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
)

// partitionActions are the changes of a partition by their keys.
var partitionActions = map[string]client.Action{
	keyActivate: client.Activate, keyDeactivate: client.Deactivate, keyLock: client.Lock, keyUnlock: client.Unlock,
	keyRemove: client.RemovePartition, keyDrain: client.Drain,
}

var (
	partitionHints = []Hint{{keyDeactivate, "deactivate…"}, {keyActivate, "activate…"}, {keyDrain, "drain…"},
		{keyRemove, "remove…"}, {keyForgetEverywhere, "forget dead owner…"}, {keyLock + " " + keyUnlock, "lock, unlock…"}}
	forgetHints = []Hint{{keyRemove, "forget…"}, {keyForgetEverywhere, "forget everywhere…"}}
	jobHints    = []Hint{{keyDrain, "drain…"}, {keyRebalance, "rebalance…"}, {keyActivate, "activate again…"}}
)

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
