package robustness

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
)

// The operator does what ringctl allows or advises. A disk that ringctl has called unnecessary is destroyed, and the
// model goes on requiring all spans. That is how the test checks that nothing that is called safe loses a span.

// openRingctl gives ringctl the nodes that have a process as its seeds, as the DNS name of a cluster does.
func (w *world) openRingctl() {
	cfg := client.Config{Label: "tempod", Dial: w.outside.Dial}
	for _, n := range w.nodes {
		if n.process != nil {
			cfg.Seeds = append(cfg.Seeds, n.address(gossipPort))
		}
	}
	var err error
	w.ringctl, err = client.New(cfg)
	w.must(err)
}

// operate runs calls of ringctl for at most some time, and reports whether they have succeeded.
func (w *world) operate(limit time.Duration, calls func(context.Context) error) bool {
	ctx, cancel := context.WithTimeout(w.ctx, limit)
	defer cancel()
	var err error
	w.blocking(func() { err = calls(ctx) })
	if err != nil {
		w.note("  ringctl: %v", err)
	}
	return err == nil
}

// apply makes a plan, and applies it.
func (w *world) apply(limit time.Duration, force bool, plan func(context.Context) (*client.Plan, error)) bool {
	return w.operate(limit, func(ctx context.Context) error {
		p, err := plan(ctx)
		if err == nil {
			_, err = w.ringctl.Apply(ctx, p, client.ApplyOptions{Force: force, Every: 5 * time.Second})
		}
		return err
	})
}

// poll calls f until it returns true, as an operator repeats a command. It gives up after some time.
func (w *world) poll(limit time.Duration, f func() bool) bool {
	deadline := time.Now().Add(limit)
	for pause := time.Second; w.violation == nil; pause = min(2*pause, limit/10) {
		if f() {
			return true
		}
		if time.Now().After(deadline) {
			break
		}
		w.sleep(pause)
	}
	return false
}

func (w *world) restart(s step) {
	for _, n := range w.named(s, running) {
		if !w.awaitCanStop(n) {
			return
		}
		w.stopAllowed()
		w.restartNode(n)
	}
}

// replace is a rollout of pods without volumes. It needs no operator, and the model goes on requiring all spans.
func (w *world) replace(s step) {
	for _, n := range w.named(s, running) {
		isCalm := w.isWhole() && w.promises.holds(queries, request{from: time.Now()})
		if w.layout.shape == shapePartitions || w.lowestFactor() < 3 || !isCalm || !w.awaitCanStop(n) {
			return
		}
		w.stopAllowed()
		w.shutDown([]*node{n})
		w.destroyDisk(n)
		w.launch(n)
		w.awaitReady([]*node{n})
		w.counts["replaced disks"]++
	}
}

func (w *world) restartNode(n *node) {
	w.shutDown([]*node{n})
	w.launch(n)
	w.awaitReady([]*node{n})
}

func (w *world) awaitCanStop(n *node) bool {
	var result *model.StopResult
	var err error
	allowed := w.poll(2*time.Minute, func() bool {
		w.blocking(func() { result, _, err = w.ringctl.CanStop(w.ctx, model.StopRequest{IDs: []string{n.id}}) })
		return err == nil && result.OK
	})
	switch {
	case allowed:
		w.note("  can-stop allows %s", n.name)
		w.counts["allowed stops"]++
	case result != nil && len(result.Reasons) > 0:
		w.note("  can-stop refuses %s: %v", n.name, result.Reasons[0])
	}
	return allowed
}

func (w *world) drain(s step) {
	for _, n := range w.named(s, running) {
		if w.layout.shape != shapePartitions && w.canSpare(n) && w.drainNode(n) {
			w.removeSafely([]*node{n})
			w.forgetNode(n)
		}
	}
}

func (w *world) drainNode(n *node) bool {
	drained := w.apply(w.layout.waits().recent()+recoveryTime, false, func(ctx context.Context) (*client.Plan, error) {
		return w.ringctl.PlanInstanceDrain(ctx, client.InstanceDrainRequest{ID: n.id})
	})
	if drained {
		w.note("  %s can stop", n.name)
		w.counts["drains"]++
		return true
	}
	// A drain that stays unfinished would take an ingester from the writes.
	if !w.undoDrain(n) {
		w.restartNode(n)
	}
	return false
}

func (w *world) undoDrain(n *node) bool {
	return w.apply(time.Minute, true, func(ctx context.Context) (*client.Plan, error) {
		return w.ringctl.PlanInstanceDrain(ctx, client.InstanceDrainRequest{ID: n.id, Undo: true})
	})
}

// removeSafely takes away nodes that ringctl has called unnecessary, with their disks.
func (w *world) removeSafely(nodes []*node) {
	w.shutDown(slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return n.condition != running }))
	for _, n := range nodes {
		if n.process != nil {
			w.kill(n)
		}
		w.destroyDisk(n)
		w.setCondition(n, retired)
	}
}

func (w *world) forget(s step) {
	for _, n := range w.named(s, down, hanging) {
		w.forgetNode(n)
	}
}

// setFactor follows docs/recipes/replication-factor.md. If the doctor never allows the next step, the other nodes get
// the new factor when they next start.
func (w *world) setFactor(s step) {
	factor, err := strconv.Atoi(s[1])
	w.must(err)
	ingesters := w.nodesWhere(func(n *node) bool { return n.replica && n.condition == running })
	if w.layout.shape == shapePartitions || factor == w.factor || len(ingesters) < 3 {
		return
	}
	drains := w.lowestFactor() == 1
	if drains && !w.drainNode(ingesters[0]) {
		return
	}
	w.factor, w.fewestCopies = factor, min(w.fewestCopies, factor)
	for i, n := range slices.Concat(ingesters, w.nodesWhere(func(n *node) bool { return !n.replica })) {
		if i > 0 && !w.poll(5*time.Minute, w.isNextStepSafe) {
			w.note("  the doctor does not allow the restart of %s", n.name)
			return
		}
		if n.condition == running {
			w.restartNode(n)
		}
		if i == 0 && drains && !w.layout.unregister { // its entry has kept the drain
			w.undoDrain(n)
		}
	}
	w.counts["changes of the factor"]++
}

func (w *world) isNextStepSafe() bool {
	var views []*model.Snapshot
	w.blocking(func() { views, _ = w.ringctl.Views(w.ctx) }) // the doctor reports the nodes that gave no view
	return len(views) > 0 && !slices.ContainsFunc(doctor.Diagnose(views, doctor.Options{}), func(f doctor.Finding) bool {
		return f.Rule == "factor-change" && !strings.Contains(f.Cause, "the next step is safe")
	})
}

func (w *world) activate(s step)   { w.changePartition(s, client.Activate) }
func (w *world) deactivate(s step) { w.changePartition(s, client.Deactivate) }

func (w *world) partitionOf(s step) (id int32, owners []*node) {
	number, err := strconv.ParseInt(s[1], 10, 32)
	w.must(err)
	return int32(number), w.nodesWhere(func(n *node) bool {
		return w.layout.shape == shapePartitions && n.replica && n.partition == int(number) && n.isMember()
	})
}

func (w *world) changePartition(s step, action client.Action) {
	if id, owners := w.partitionOf(s); len(owners) > 0 {
		w.apply(2*time.Minute, false, func(ctx context.Context) (*client.Plan, error) {
			return w.ringctl.PlanPartition(ctx, client.PartitionRequest{Ring: partitionRing, Partition: id, Action: action})
		})
	}
}

// partitionRing is the short name of the ring.
const partitionRing = "livestore-partitions"

// retire does what the column NEXT of ringctl partitions says, until the partition is gone.
func (w *world) retire(s step) {
	id, owners := w.partitionOf(s)
	var last client.OutlookCode
	w.poll(w.layout.waits().recent()+2*recoveryTime, func() bool {
		outlook := w.readOutlook(id)
		next := outlook.Code
		if next != last {
			w.note("  next: %s %s", next, outlook.Detail)
		}
		last = next
		switch next {
		case client.OutlookStopOwners:
			w.removeSafely(owners)
		case client.OutlookRemoveOwners:
			for _, n := range owners {
				w.forgetNode(n)
			}
		case client.OutlookRemove:
			w.removeSafely(owners)
			w.counts["retired partitions"]++
			return w.apply(2*time.Minute, false, func(ctx context.Context) (*client.Plan, error) {
				req := client.PartitionRequest{Ring: partitionRing, Partition: id, Action: client.RemovePartition}
				return w.ringctl.PlanPartition(ctx, req)
			})
		default:
		}
		return len(owners) == 0 || next == client.OutlookServes || next == ""
	})
}

// readOutlook returns an empty outlook if the partition is not in the ring, or if no node responds.
func (w *world) readOutlook(id int32) (next client.Outlook) {
	w.blocking(func() {
		s, err := w.ringctl.Snapshot(w.ctx)
		if err != nil {
			return
		}
		outlooks := w.ringctl.Outlooks(w.ctx, s, client.OutlookRequest{})
		for i := range s.PartitionRings {
			if p, ok := s.PartitionRings[i].Partition(id); ok {
				next = *outlooks.Of(s, &s.PartitionRings[i], p)
			}
		}
	})
	return next
}
