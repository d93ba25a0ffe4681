package membership

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// gossipNode models a node of a gossip store: a merged value with tombstones, and a clock that may be wrong.
type gossipNode struct {
	desc *ring.Desc
	skew time.Duration
}

// cas models the compare-and-swap of a gossip store: f receives no tombstones, entries that it removes become
// tombstones, and the other nodes merge the change. It reports whether the store detected a change.
func (n *gossipNode) cas(f func(*ring.Desc) bool, others []*gossipNode, now time.Time) (wanted, seen bool) {
	in := n.desc.Clone()
	in.RemoveTombstones(time.Time{})
	if !f(in) {
		return false, true
	}
	change := ring.Merge(n.desc, in, true, now.Add(n.skew))
	if change == nil {
		return true, false
	}
	for _, o := range others {
		ring.Merge(o.desc, change.Clone(), false, now.Add(o.skew))
	}
	return true, true
}

// TestChangesReachEveryNode executes random actions on nodes whose clocks differ by seconds, with several
// changes per second, and checks after each write that every node has the same entry. Other nodes silently
// ignore a change with an equal timestamp.
func TestChangesReachEveryNode(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 3))
		nodes := []*gossipNode{{desc: ring.NewDesc()}, {desc: ring.NewDesc()}, {desc: ring.NewDesc()}}
		for _, n := range nodes {
			n.skew = time.Duration(rng.IntN(9)-4) * time.Second
		}
		cfg := configFrom(args{"a", "tokens=4", "join=1s", "observe=1s"})
		m, now := instanceState{cfg: &cfg}, epoch
		for step := range 80 {
			now = now.Add(time.Duration(rng.IntN(700)) * time.Millisecond)
			at := rng.IntN(len(nodes)) // a process may use another node for each write
			ev := randomEvent(rng, m)
			next := m
			wanted, seen := nodes[at].cas(func(d *ring.Desc) bool {
				got, e, err := m.step(ev, d, now.Add(nodes[at].skew), rand.New(rand.NewPCG(seed, uint64(step))))
				if err != nil {
					return false
				}
				next = got
				return e.changed
			}, slices.Concat(nodes[:at], nodes[at+1:]), now)
			if !seen {
				continue // reported by the store and repeated by the caller
			}
			if m = next; m.phase == phaseGone {
				m = instanceState{cfg: &cfg}
			}
			if wanted {
				if err := allSame(nodes, "a"); err != nil {
					t.Fatalf("seed %d, step %d, %T at %v: %v", seed, step, ev, now.Sub(epoch), err)
				}
			}
		}
	}
}

func randomEvent(rng *rand.Rand, m instanceState) any {
	switch n := rng.IntN(12); {
	case n < 3:
		return setReadOnly{n == 0}
	case n == 3:
		return leave{}
	case n == 4 || m.phase == phaseLeaving:
		return depart{}
	}
	return tick{}
}

func allSame(nodes []*gossipNode, id string) error {
	want := nodes[0].desc.Instances[id]
	for n, node := range nodes[1:] {
		got := node.desc.Instances[id]
		if got.Timestamp != want.Timestamp || !sameContent(got, want) {
			return fmt.Errorf("node 0 has %+v, node %d has %+v", want, n+1, got)
		}
	}
	return nil
}
