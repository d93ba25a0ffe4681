package robustness

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A test that accepts every refusal proves little. These rules demand an answer wherever the manual promises one.
const (
	ruleAvailable = "a request succeeds while the faults are within the margin of the cluster"
	ruleReady     = "a process becomes ready when the faults have ended"
)

const (
	// recoveryTime is the time after the end of the faults within which all requests succeed again. It covers the
	// timeout of heartbeats, and the interval at which the sides of a split try to join again.
	recoveryTime = 3 * time.Minute
	// resumeTime is the time that a process needs after a long hang to learn the heartbeats that it has missed.
	resumeTime = 500 * time.Millisecond
)

// The kinds of requests.
const (
	writes = iota
	queries
)

// promises knows from which time requests must succeed.
//
// The manual promises that a cluster with three copies serves all requests while one replica is absent, or one zone of
// replicas. It promises the same for any stop that can-stop allows, and it promises that writes do not need the bucket.
type promises struct {
	suspended [2]bool      // by the kind of request: the faults exceed the margin
	from      [2]time.Time // the end of the recovery
	// outageSince is the start of the present faults. It is zero while all processes and the bucket work.
	outageSince time.Time
	// soundSince is the end of the last faults. It is zero while some last.
	soundSince time.Time
	// wiped are the replicas whose lost disk the others may not have made up for yet. Only if they are a write quorum
	// may spans be lost. Queries may then fail until an operator gives the spans up.
	wiped         []*node
	needsOperator bool
}

// holds reports whether a request was certain to succeed.
func (p *promises) holds(kind int, r request) bool {
	return !p.suspended[kind] && !p.from[kind].After(r.from)
}

// excuse lets requests fail for some time.
func (p *promises) excuse(d time.Duration, kinds ...int) {
	for _, kind := range kinds {
		p.from[kind] = later(p.from[kind], time.Now().Add(d))
	}
}

// reassess follows every fault and every repair.
func (w *world) reassess() {
	p := &w.promises
	beyond := w.isSplit() || w.exceedsMargin(func(n *node) bool { return n.condition != running })
	// The entry of a dead node uses up the margin until it is forgotten, even if that node has a successor.
	beyond = beyond || w.exceedsMarginOf(w.nodesWhere(func(n *node) bool { return n.isMember() || n.lingers }),
		func(n *node) bool { return n.condition != running && n.condition != stopping })
	mayLag := func(n *node) bool { return n.condition != running || time.Since(n.backAt) < recoveryTime }
	if !p.soundSince.IsZero() && time.Since(p.soundSince) >= recoveryTime {
		p.wiped = nil
	}
	p.needsOperator = p.needsOperator || w.isWriteQuorum(p.wiped)
	beyond = beyond || !w.kafka.works()
	hasLoss := p.needsOperator || (w.kafka != nil && w.kafka.mayHaveLost)
	away := w.nodesWhere(func(n *node) bool {
		hasSecondDisk := !n.isWiped && !n.hasLeft // it counts beside the lost one
		return n.replica && n.isMember() && n.condition != running && (hasSecondDisk || !slices.Contains(p.wiped, n))
	})
	hasLoss = hasLoss || (len(p.wiped) > 0 && w.isWriteQuorum(append(away, p.wiped...))) // until these return
	lacksBucket := w.stores["traces"].condition != bucketUp
	// A new replica cannot tell lost disks from the other side of a split, so it then needs the bucket for its record.
	suspended := [2]bool{writes: beyond || (p.needsOperator && lacksBucket), queries: beyond || hasLoss || lacksBucket}
	for kind := range suspended {
		if p.suspended[kind] && !suspended[kind] {
			p.excuse(recoveryTime, kind)
		}
	}
	p.suspended = suspended
	// A replica that has just returned may not have caught up.
	if w.exceedsMargin(mayLag) {
		p.excuse(recoveryTime, writes, queries)
	}
	switch isSound := w.isWhole() && w.stores["traces"].condition == bucketUp && w.kafka.works(); {
	case isSound:
		p.outageSince, p.soundSince = time.Time{}, cmp.Or(p.soundSince, time.Now())
	case p.outageSince.IsZero():
		p.outageSince, p.soundSince = time.Now(), time.Time{}
	}
	w.watch = &watch{doubts: map[series]time.Time{}}
}

// loseDisk records that the disk of a node that is down has lost its spans. That does not matter after an upload, or if
// Kafka has the spans.
func (w *world) loseDisk(n *node) {
	if n.replica && !n.hasLeft && !w.layout.kafka {
		w.promises.wiped, n.isWiped = append(w.promises.wiped, n), true
	}
}

// isWriteQuorum reports whether the disks of some replicas may have acknowledged a span without any other. A replica
// that is listed twice has lost two disks.
func (w *world) isWriteQuorum(nodes []*node) bool {
	copies := w.fewestCopies
	if w.layout.shape == shapePartitions {
		copies = 1 // a partition goes on with the owners that are left
	}
	for i, a := range nodes {
		isElsewhere := func(b *node) bool { return a.zone == "" || a.zone != b.zone }
		if copies == 1 || slices.ContainsFunc(nodes[:i], isElsewhere) {
			return true
		}
	}
	return false
}

// isWhole reports whether all members run and reach each other.
func (w *world) isWhole() bool {
	return !w.isSplit() && len(w.nodesWhere(func(n *node) bool { return n.isMember() && n.condition != running })) == 0
}

func (w *world) isSplit() bool { return len(w.network.sides) > 0 || len(w.network.cuts) > 0 }

// exceedsMargin reports whether the manual lets requests fail while some replicas are absent.
func (w *world) exceedsMargin(absent func(*node) bool) bool {
	return w.exceedsMarginOf(w.nodesWhere((*node).isMember), absent)
}

// exceedsMarginOf is exceedsMargin for a ring with the entries of some nodes.
func (w *world) exceedsMarginOf(entries []*node, absent func(*node) bool) bool {
	present, failed := map[int]int{}, map[int]map[string]bool{} // by partition
	copies := w.lowestFactor()
	for _, n := range slices.DeleteFunc(entries, func(n *node) bool { return !n.replica }) {
		if failed[n.partition] == nil {
			failed[n.partition] = map[string]bool{}
		}
		switch {
		case !absent(n):
			present[n.partition]++
		case n.zone != "":
			failed[n.partition][n.zone] = true
		default:
			failed[n.partition][n.name] = true
		}
	}
	for partition, units := range failed {
		needed := w.highestFactor()
		if w.layout.shape == shapePartitions {
			copies = present[partition] + len(units)
			needed = copies
		}
		margin := (copies - 1) / 2
		if len(units) > margin || present[partition] < needed-margin {
			return true
		}
	}
	return false
}

func (w *world) lowestFactor() int {
	factor := w.factor
	for _, n := range w.nodesWhere((*node).isMember) {
		factor = min(factor, n.factor)
	}
	return factor
}

func (w *world) highestFactor() int {
	factor := 1
	for _, n := range w.nodesWhere((*node).isMember) {
		factor = max(factor, n.factor)
	}
	return factor
}

// stopAllowed records that ringctl has allowed a stop, and so vouches for the replicas that have just returned.
func (w *world) stopAllowed() {
	for _, n := range w.nodes {
		n.backAt = time.Time{}
	}
}

// judgeOutcome checks a request that has succeeded, or has failed or was marked as partial. It reports whether the
// request should be repeated soon, to see if the headline learns of the failure.
func (w *world) judgeOutcome(n *node, p *process, kind int, what string, r request, failure error) (repeat bool) {
	if failure != nil {
		w.counts["refused requests"]++
		w.watch.failures++
		w.log(fmt.Sprintf("%s at %s failed: %v", what, n.name, failure))
		if n.process != p || n.condition != running { // the fault of this very process has interrupted the request
			return false
		}
		if w.promises.holds(kind, r) {
			w.violate(ruleAvailable, "%s at %s failed: %v", what, n.name, failure)
			return false
		}
	}
	return w.judgeHeadline(n, series{p, what}, kind, failure)
}

// demand takes the step "demand TIME". A history uses it where the manual promises more than the general rules: all
// requests succeed after that time, without an operator.
func (w *world) demand(s step) {
	w.wait(s)
	w.stopAllowed()
	for _, n := range w.nodes {
		n.lingers = false // the members remove the entry of a dead node that has a successor
	}
	w.promises = promises{}
	w.reassess()
	if len(w.entrances()) == 0 {
		w.violate(ruleReady, "no entrance is ready after %s", s[1])
	}
	for _, n := range w.entrances() {
		w.useCluster(n, true)
	}
}

// awaitService waits until requests must succeed. It ends earlier if all members are ready, and all requests succeed.
func (w *world) awaitService() {
	isLate := func(n *node) bool { return n.isMember() && !n.isReady() }
	for pause := 5 * time.Second; w.violation == nil; pause *= 2 {
		left := time.Until(later(w.promises.from[writes], w.promises.from[queries]))
		if left <= 0 {
			return
		}
		w.sleep(min(pause, left))
		if before := w.counts["refused requests"]; len(w.nodesWhere(isLate)) == 0 {
			for _, n := range w.entrances() {
				w.useCluster(n, true)
			}
			if w.counts["refused requests"] == before {
				return
			}
		}
	}
}

// requireReady checks that nodes become ready.
func (w *world) requireReady(nodes []*node) {
	for _, n := range nodes {
		if w.violation == nil && !w.awaitReady([]*node{n}) {
			w.violate(ruleReady, "%s", n.whyNotReady())
		}
	}
}

// noteExit checks a process that has ended by itself. Only a bucket that fails may cause that.
func (w *world) noteExit(n *node, err error) {
	w.note("  %s has ended: %v", n.name, err)
	if w.promises.holds(queries, request{from: time.Now().Add(-time.Minute)}) {
		w.violate(ruleReady, "%s has ended by itself: %v", n.name, err)
	}
}
