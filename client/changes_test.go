package client_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestNoChangeBreaksARequest tries every change on random clusters with faults. If all checks of a change pass without
// a warning, every request that worked before it must work after it. The requests are tried in the [world].
func TestNoChangeBreaksARequest(t *testing.T) {
	testsize.NotShort(t)
	t.Parallel()
	passed := map[client.Action]int{}
	for seed := range *worlds {
		rng := rand.New(rand.NewPCG(seed, 121))
		w := randomWorld(rng)
		if w.hides() || (!w.replicated() && w.partitionKey == "") {
			continue
		}
		w.varyPartitions(rng)
		for _, c := range slices.Concat(w.instanceChanges(t), w.rebalances(), w.partitionChanges(t)) {
			objects := func(check client.Check) bool { return check.Level != client.Pass }
			if slices.ContainsFunc(c.checks, objects) {
				continue
			}
			passed[c.action]++
			if broken := c.before.brokenIn(c.after); broken != "" {
				t.Fatalf("seed %d: %s %s breaks %s, with the checks %+v in %+v",
					seed, c.action, c.subject, broken, c.checks, *c.before)
			}
		}
	}
	for _, action := range []client.Action{client.Forget, client.DrainInstance, client.Activate, client.Deactivate,
		client.RemovePartition, client.RemoveOwner, client.Lock, client.Unlock, client.UndoDrain, client.Rebalance} {
		if passed[action] == 0 {
			t.Errorf("no cluster allowed %s", action)
		}
	}
}

// varyPartitions adds a partition, locks some, takes some owners away, and lets more of them fail than [randomWorld]
// does. Some partitions get an owner whose instance has been forgotten.
func (w *world) varyPartitions(rng *rand.Rand) {
	if w.partitionKey == "" {
		return
	}
	states := []partition.State{partition.Active, partition.Active, partition.Inactive, partition.Pending}
	w.partitions = append(w.partitions, part{state: states[rng.IntN(len(states))]})
	for n := range w.partitions {
		w.partitions[n].owners = nil
		w.partitions[n].locked = rng.IntN(4) == 0
	}
	for n := range w.members {
		m := &w.members[n]
		p := &w.partitions[rng.IntN(len(w.partitions))]
		p.owners = append(p.owners, m.id)
		m.dead = m.dead || rng.IntN(6) == 0
	}
	if p := &w.partitions[rng.IntN(len(w.partitions))]; rng.IntN(4) == 0 {
		p.owners = append(p.owners, "forgotten-9")
	}
}

// change is a change of a world, with the checks that ringctl has for it.
type change struct {
	action  client.Action
	subject string
	checks  []client.Check
	// before is the world in which it is made.
	before, after *world
}

// instanceChanges returns the changes that are possible in the instance ring of the world.
func (w *world) instanceChanges(t *testing.T) (out []change) {
	view := w.snapshot()
	for _, m := range w.members {
		forgotten := w.changed(func(*member) {})
		forgotten.members = slices.DeleteFunc(forgotten.members, func(o member) bool { return o.id == m.id })
		if m.dead { // the check of the heartbeat refuses the others
			out = append(out, change{client.Forget, m.id, client.ForgetChecks(view, &view.Rings[0], m.id), w, forgotten})
		}
		if !w.replicated() {
			continue
		}
		drained := w.changed(func(o *member) { o.readOnly = o.id == m.id })
		checks := []client.Check{client.DrainCheck(view, &view.Rings[0], m.id)}
		out = append(out, change{client.DrainInstance, m.id, checks, w, drained})
		if w.product == "loki" { // it has no read-only ingesters
			continue
		}
		checks, err := client.UndoChecks(drained.snapshot(), m.id)
		if err != nil {
			t.Fatalf("undo the drain of %s in %+v: %v", m.id, *w, err)
		}
		out = append(out, change{client.UndoDrain, m.id, checks, drained, w})
	}
	return out
}

// rebalances returns a change for each move of a rebalance, because the ring serves requests between the moves too.
func (w *world) rebalances() (out []change) {
	if !w.replicated() {
		return nil
	}
	checks, moves := client.RebalanceChecks(w.snapshot())
	after := w
	for n, move := range moves {
		after = after.changed(func(m *member) {
			if m.id == move.ID {
				m.tokens = move.Tokens
			}
		})
		out = append(out, change{client.Rebalance, fmt.Sprint("up to move ", n), checks, w, after})
	}
	return out
}

// partitionChanges returns the changes that are possible in the partition ring of the world. The undo of a plan makes
// the same requests.
func (w *world) partitionChanges(t *testing.T) (out []change) {
	view := w.snapshot()
	for n, p := range w.partitions {
		for i, owner := range p.owners {
			checks, _, err := client.PartitionChecks(view, client.PartitionRequest{Owner: owner, Action: client.RemoveOwner})
			if err != nil {
				t.Fatalf("remove the owner %s in %+v: %v", owner, *w, err)
			}
			after := w.changed(func(*member) {})
			after.partitions[n].owners = slices.Delete(slices.Clone(p.owners), i, i+1)
			out = append(out, change{client.RemoveOwner, owner, checks, w, after})
		}
		for _, req := range []client.PartitionRequest{
			{Action: client.Activate}, {Action: client.Deactivate}, {Action: client.Deactivate, AndLock: true},
			{Action: client.RemovePartition}, {Action: client.Lock}, {Action: client.Unlock},
		} {
			req.Partition = int32(n)
			checks, written, err := client.PartitionChecks(view, req)
			if p.locked && errors.Is(err, partition.ErrLocked) {
				continue
			}
			if err != nil {
				t.Fatalf("%s partition %d in %+v: %v", req.Action, n, *w, err)
			}
			entry := written.Partitions[req.Partition]
			after := w.changed(func(*member) {})
			keepsState := entry.State == p.state
			after.partitions[n] = part{state: entry.State, old: p.old && keepsState, owners: p.owners}
			if !keepsState || entry.StateChangeLocked != p.locked {
				out = append(out, change{req.Action, fmt.Sprint(n), checks, w, after})
			}
		}
	}
	return out
}

// brokenIn names a request that works in the world and fails in another; "" if there is none.
func (w *world) brokenIn(after *world) string {
	if w.answersQueries() && !after.answersQueries() {
		return "queries"
	}
	for _, m := range slices.Concat(w.members, after.members) {
		for _, token := range m.tokens {
			if w.replicated() && w.writeSucceeds(token-1) && !after.writeSucceeds(token-1) {
				return fmt.Sprint("the write of key ", token-1)
			}
		}
	}
	for n := range w.partitions {
		if w.storesKeysOf(n) && !after.storesKeysOf(n) {
			return fmt.Sprint("the writes of the keys of partition ", n)
		}
	}
	return ""
}

func (w *world) answersQueries() bool {
	if w.replicated() {
		return w.querySucceeds()
	}
	return !slices.ContainsFunc(w.partitions, func(p part) bool {
		if p.state == partition.Active { // queries need the same owners in both states, and writes do not matter here
			p = part{state: partition.Inactive, owners: p.owners}
		}
		return p.state != partition.Deleted && w.partitionFailure(p) != model.ReasonCode("")
	})
}

// storesKeysOf reports whether a write succeeds whose key falls on a partition. It goes to the next ACTIVE one.
func (w *world) storesKeysOf(n int) bool {
	for step := range w.partitions {
		p := w.partitions[(n+step)%len(w.partitions)]
		if p.state == partition.Active {
			stores := func(m member) bool { return slices.Contains(p.owners, m.id) && writable(m) }
			return w.path != "partitions" || count(w.members, stores) > len(p.owners)/2
		}
	}
	return false
}

// TestStoppingUnneededOwnersIsNoProblem follows the advice to stop the owners of a partition that no query needs.
func TestStoppingUnneededOwnersIsNoProblem(t *testing.T) {
	tried := 0
	for seed := range *worlds {
		w := randomWorld(rand.New(rand.NewPCG(seed, 9)))
		if w.product != "tempod" || w.partitionKey == "" {
			continue
		}
		w.partitions = append(w.partitions, part{state: partition.Inactive, old: true})
		ring := &w.snapshot().PartitionRings[0]
		if ring.Unused || ring.WindowFrom() != model.SourceCluster {
			continue
		}
		tried++
		if p := ring.Partitions[len(ring.Partitions)-1]; p.Verdict != model.OK {
			t.Fatalf("seed %d: got %s: %s", seed, p.Verdict, p.Problem)
		}
	}
	if tried == 0 {
		t.Error("no cluster has reported how long its queries need the owners")
	}
}
