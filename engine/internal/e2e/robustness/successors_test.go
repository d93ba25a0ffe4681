package robustness

import (
	"fmt"
	"slices"
	"time"
)

// roll takes the step "roll NODE… [order=surge]". It replaces ingesters as a Deployment does: each successor has
// another name, another address and an empty disk, and only readiness holds the rollout up. With order=surge, the
// successor is ready before the old process gets SIGTERM. A node that is down only gets a successor.
//
// The model goes on requiring all spans, and no operator helps. With then=forget, the operator removes the entries of
// dead nodes at the end, because they use up the margin for writes. Ingesters that keep their entries at a stop expect
// to return under their names, so they get no successors. A live-store gets one only if it is down.
func (w *world) roll(s step) {
	conditions := []string{running, down}
	if w.layout.shape == shapePartitions {
		conditions = []string{down}
	} else if (w.layout.noFlush && w.lowestFactor() < 3) || !w.layout.unregister {
		return
	}
	var leaving, dead []*node
	for _, old := range w.named(s, conditions...) {
		if !old.replica || w.isFixedSeed(old) {
			continue
		}
		next := w.addSuccessor(old)
		if old.condition == down {
			dead, old.lingers = append(dead, old), true
			w.loseDisk(old)
			w.removeSafely([]*node{old})
		} else if s.option("order") == "" {
			w.loseSecondDisk(old)
			w.terminate([]*node{old})
			w.sleep(time.Second)
		}
		w.launch(next)
		isReady := w.awaitReady([]*node{next})
		if !isReady && old.condition == retired { // its dead predecessor is still in the ring
			w.forgetNode(old)
			isReady = w.awaitReady([]*node{next})
		}
		if old.condition == running && isReady {
			w.loseSecondDisk(old)
			w.terminate([]*node{old})
		}
		if old.condition == stopping {
			leaving = append(leaving, old)
		}
		if s.option("order") == "" {
			w.retireLeavers(leaving)
			leaving = nil
		}
		if !isReady {
			w.note("  the rollout is held up: %s", next.whyNotReady())
			if old.condition == retired && !slices.Contains(dead, old) { // nothing shows that the others have copied its spans
				w.loseDisk(old)
				w.reassess()
			}
			break
		}
		w.counts["successors"]++
	}
	w.retireLeavers(leaving)
	for _, n := range dead {
		if s.option("then") == "forget" {
			w.forgetNode(n)
		}
	}
}

// loseSecondDisk notes that a node is about to lose its disk without an upload, if the others may not have made up for
// its earlier disk yet. Two lost disks of one instance count as two replicas; see decision 0032.
func (w *world) loseSecondDisk(n *node) {
	if w.layout.noFlush && slices.Contains(w.promises.wiped, n) {
		w.loseDisk(n)
		w.reassess()
	}
}

// rename takes the step "rename NODE": a node that is down returns with its disk, but with another name and address.
func (w *world) rename(s step) {
	for _, old := range w.named(s, down) {
		next := w.addSuccessor(old)
		next.disk = old.disk
		old.disk = nil
		old.lingers = true
		w.setCondition(old, retired)
		w.launch(next)
	}
}

func (w *world) retireLeavers(nodes []*node) {
	w.awaitExit(nodes)
	w.removeSafely(nodes)
}

// addSuccessor returns an unused node, to which the name of an old one refers from now on.
func (w *world) addSuccessor(old *node) *node {
	next := &node{
		name: old.name, id: fmt.Sprint(old.name, "-", len(w.nodes)), ip: addressOf(len(w.nodes)), condition: unused,
		target: old.target, zone: old.zone, replica: true, front: old.front, partition: old.partition,
	}
	if w.layout.shape == shapePartitions { // the number at the end selects the partition
		next.id = fmt.Sprint("next", len(w.nodes), "-", old.name)
	}
	old.name = "former-" + old.id
	w.nodes = append(w.nodes, next)
	return next
}
