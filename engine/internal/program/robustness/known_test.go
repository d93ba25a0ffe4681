package robustness

import (
	"slices"
	"time"
)

// knownFault is a fault of tempod that is not fixed yet. The test tolerates it only in the case that this file
// describes. When you fix the fault, remove its entry, and move its history from testdata/known to testdata.
type knownFault struct{ name, text string }

var (
	restartForgets = &knownFault{"restart-forgets-replicas",
		"A process that starts without a running seed knows nothing of absent replicas, so results lack their spans."}
	departureUnrecorded = &knownFault{"departure-unrecorded",
		"Results can lack the spans of replicas that have left the ring without an upload."}
	forgetLosesSpans = &knownFault{"forget-loses-spans",
		"Results lack the spans of forgotten replicas, and no loss is reported."}
	autoForget = &knownFault{"auto-forget-loses-spans",
		"Results lack the spans of replicas that the other replicas have forgotten."}
	lostDisks = &knownFault{"lost-disks-unreported",
		"Results lack the spans that only lost disks had, and no loss is reported."}
	partitionCalledSafe = &knownFault{"partition-called-safe",
		"A partition is called safe to remove after its owners were forgotten, although they had not uploaded their spans."}

	knownFaults = []*knownFault{
		restartForgets, departureUnrecorded, forgetLosesSpans, autoForget, lostDisks, partitionCalledSafe,
	}
)

// facts holds what the test knows beyond the model. It serves only to recognize known faults.
type facts struct {
	// amnesia says that a process has started and could reach none of its seeds, and that the cluster has not been
	// whole since.
	amnesia    bool
	wholeSince time.Time // zero while a member is absent
	// splitUntil is the end of the last split.
	splitUntil time.Time
}

// whereabouts are the facts about one span.
type whereabouts struct {
	receivedAt time.Time // of its last export
	// disks are the disks that may have stored it at the last acknowledgement. At least copies of them did.
	disks  []*disk
	copies int
	// uploadedAt is the time at which it first reached the bucket, and zero while it is not there.
	uploadedAt time.Time
}

// noteStart records a start that finds no node that remembers the rings.
func (w *world) noteStart(n *node) {
	n.disk.awayUntil = time.Now()
	remembers := func(seed *node) bool {
		return seed != n && w.reaches(n, seed) && seed.process.engine != nil
	}
	if !slices.ContainsFunc(w.seeds(), remembers) {
		w.facts.amnesia, w.facts.wholeSince = true, time.Time{}
	}
}

// noteChange follows every fault and every repair.
func (w *world) noteChange() {
	f := &w.facts
	if !f.wholeSince.IsZero() && time.Since(f.wholeSince) > recoveryTime {
		f.amnesia = false
	}
	switch absent := w.nodesWhere(func(n *node) bool { return n.isMember() && n.condition != running }); {
	case len(absent) > 0 || w.isSplit():
		f.wholeSince = time.Time{}
	case f.wholeSince.IsZero():
		f.wholeSince = time.Now()
	}
}

// noteAcknowledged records where the spans of an export can be.
func (w *world) noteAcknowledged(spans []*span, disks []*disk) {
	copies := w.lowestFactor()/2 + 1
	if w.layout.shape == shapePartitions {
		copies = 1
	}
	for _, s := range spans {
		s.disks, s.copies = disks, copies
	}
}

// explainMissing returns the known fault through which a query at a node may lack a span, or nil.
func (w *world) explainMissing(s *span, at *node, r request) *knownFault {
	notUploadedAt := func(t time.Time) bool { return s.uploadedAt.IsZero() || s.uploadedAt.After(t) }
	hasEveryCopy := func(test func(*disk) bool) bool {
		found := map[int]int{} // by partition
		for _, d := range s.disks {
			if test(d) {
				found[d.node.partition]++
			}
		}
		return found[0] >= s.copies || found[1] >= s.copies
	}
	if len(s.disks) == 0 || !notUploadedAt(r.from.Add(-w.layout.waits().listed())) {
		return nil
	}
	isLost := func(d *disk) bool { return !d.lostAt.IsZero() && !d.calledSafe }
	isForgotten := func(d *disk) bool { return !d.forgottenAt.IsZero() && !d.forgottenAt.Before(s.receivedAt) }
	wronglySafe := func(d *disk) bool { return d.downWhenCalledSafe && w.layout.shape == shapePartitions }
	isAway := func(d *disk) bool {
		recently := r.from.Add(-recoveryTime)
		return isLost(d) || wronglySafe(d) || d.awayUntil.After(recently) || w.facts.splitUntil.After(recently) ||
			(!d.calledSafe && !w.reaches(at, d.node))
	}
	if !hasEveryCopy(isAway) {
		return nil
	}
	awayAnd := func(test func(*disk) bool) bool {
		return slices.ContainsFunc(s.disks, func(d *disk) bool { return isAway(d) && test(d) })
	}
	switch {
	case awayAnd(wronglySafe):
		return partitionCalledSafe
	case awayAnd(isLost):
		return lostDisks
	case awayAnd(isForgotten):
		return forgetLosesSpans
	case w.facts.amnesia:
		return restartForgets
	case w.layout.autoForget || w.layout.shape == shapePartitions: // live-stores forget each other by default
		return autoForget
	case awayAnd(func(d *disk) bool { return !d.leftAt.Before(s.receivedAt) }) && w.layout.unregister:
		return departureUnrecorded
	}
	return nil
}
