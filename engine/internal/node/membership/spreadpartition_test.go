package membership

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
)

// partitionNode models a node of a gossip store for partition rings.
type partitionNode struct {
	desc *partition.Desc
	skew time.Duration
}

func (n *partitionNode) cas(f func(*partition.Desc) bool, others []*partitionNode, now time.Time) (seen bool) {
	in := n.desc.Clone()
	in.RemoveTombstones(time.Time{})
	if !f(in) {
		return false
	}
	change := partition.Merge(n.desc, in, true, now.Add(n.skew))
	if change == nil {
		return false
	}
	for _, o := range others {
		partition.Merge(o.desc, change.Clone(), false, now.Add(o.skew))
	}
	return true
}

// TestPartitionChangesReachEveryNode is TestChangesReachEveryNode for the owners of two partitions.
func TestPartitionChangesReachEveryNode(t *testing.T) {
	for seed := range uint64(60) {
		rng := rand.New(rand.NewPCG(seed, 5))
		var nodes []*partitionNode
		var owners []partitionState
		for n := range 2 {
			nodes = append(nodes, &partitionNode{desc: partition.NewDesc(), skew: time.Duration(rng.IntN(9)-4) * time.Second})
			cfg := DefaultPartitionConfig()
			cfg.Key, cfg.OwnerID, cfg.Partition, cfg.MinOwnersDuration = "p", string(rune('a'+n)), int32(n), 2*time.Second
			cfg.DeleteInactiveAfter = 8 * time.Second
			owners = append(owners, partitionState{cfg: &cfg, create: true, removeOwner: true})
		}
		now := epoch
		for step := range 150 {
			now = now.Add(time.Duration(rng.IntN(900)) * time.Millisecond)
			at, who := rng.IntN(2), rng.IntN(2) // an owner may return on another node
			do := randomStep(rng)
			next := owners[who]
			seen := nodes[at].cas(func(d *partition.Desc) bool {
				got, e, err := do(owners[who], d, now.Add(nodes[at].skew))
				if err != nil {
					t.Fatal(err)
				}
				next = got
				return e.changed
			}, []*partitionNode{nodes[1-at]}, now)
			if !seen {
				continue
			}
			owners[who] = next
			if !reflect.DeepEqual(live(nodes[0].desc), live(nodes[1].desc)) {
				t.Fatalf("seed %d, step %d at %v: node 0 %+v, node 1 %+v", seed, step, now.Sub(epoch), live(nodes[0].desc), live(nodes[1].desc))
			}
		}
	}
}

func randomStep(rng *rand.Rand) partitionStep {
	switch rng.IntN(6) {
	case 0:
		return partitionState.removeSelf
	case 1:
		return partitionState.cleanUp
	case 2:
		to := []partition.State{partition.Active, partition.Inactive}[rng.IntN(2)]
		return func(s partitionState, d *partition.Desc, now time.Time) (partitionState, effect, error) {
			changed, err := partition.ChangeState(d, s.cfg.Partition, to, now)
			return s, effect{changed: err == nil && changed}, nil
		}
	}
	return partitionState.reconcile
}

// live returns states and owners without tombstones and tokens.
func live(d *partition.Desc) map[string]any {
	c := d.Clone()
	c.RemoveTombstones(time.Time{})
	out := map[string]any{"owners": c.Owners}
	for _, id := range slices.Sorted(maps.Keys(c.Partitions)) {
		p := c.Partitions[id]
		if len(p.Tokens) == 0 {
			out["without tokens"] = id
		}
		p.Tokens = nil
		out[partitionLabel(id)] = p
	}
	return out
}
