package model

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Hypothesis is a change of one instance ring. The zero value changes nothing.
type Hypothesis struct {
	// Stop are instances that are killed or shut down; the judgement holds for either. Their entries may remain.
	Stop []string
	// Uploads is true if the caller makes them upload their recent data, see [Handover].
	Uploads bool
	// ReadOnly are instances that receive no more writes.
	ReadOnly []string
	// Remove are instances whose entries are removed.
	Remove []string
	// Add new instances, or change the replication factor or the number of tokens of every instance.
	Add, ReplicationFactor, Tokens int
	// Leases are those of other callers, who may stop their instances at any moment.
	Leases []Lease

	// drained is true if the instances of Stop have no copy that queries need.
	drained bool
}

// mayRepair reports whether the change may be the cure of an outage. Only the failures that such a change adds speak
// against it. Against taking an instance out of service, every failure counts, also one that exists already.
func (h *Hypothesis) mayRepair() bool {
	return len(h.Stop)+len(h.ReadOnly) == 0 && len(h.Remove)+h.Add+h.ReplicationFactor+h.Tokens > 0
}

// Judgement is the result of [Snapshot.Judge].
type Judgement struct {
	// Reasons are the ways in which requests would fail, all in one state of the ring. The change is safe without any.
	Reasons []Reason
	// Limits are the costs of a change that is safe.
	Limits []Reason
	// Write and Read are the quorums afterwards, with the settings that are shown for the ring.
	Write, Read *Quorum
}

// OK reports whether the change is safe.
func (j Judgement) OK() bool { return len(j.Reasons) == 0 }

// Judge decides which writes and which reads would fail after a change of a ring, in that ring and in the partitions
// that its instances own. It is a pure function of the snapshot, and the only one that decides what is safe.
//
// A yes holds for every value of what is unknown. To that end Judge tries each state that the change may lead to, the
// most certain first, so that a reason names the first unknown that decides: the ring as it is shown, then without the
// instances of each lease, then without those that only look healthy. Each of these is tried with all settings that the
// cluster may have, and with the states through which instances pass while they start and stop.
func (s *Snapshot) Judge(r *Ring, h Hypothesis) Judgement { return s.judgeOf(r).decide(h) }

// judge holds what all judgements of one ring in one view have in common.
type judge struct {
	view *Snapshot
	ring *Ring
	// placements has the ring under each combination of settings, the shown one first.
	placements []*ring.Ring
	// unready and late look healthy without proof: their readiness is unknown, or their heartbeat may have timed out.
	unready, late []string
	absent        []absence
}

func (s *Snapshot) judgeOf(r *Ring) *judge {
	j := &judge{view: s, ring: r, placements: s.placements(r), absent: s.absent(r)}
	j.unready, j.late = s.doubtful(r)
	return j
}

// doubtful returns the healthy instances whose readiness is unknown, and those whose heartbeat may have timed out.
func (s *Snapshot) doubtful(r *Ring) (unready, late []string) {
	// Over HTTP no node is contacted, and gossip lists a killed one as alive for a while, so the word of the user is not
	// enough to stop another instance.
	unready = r.idsWhere(func(i *Instance) bool {
		isOnlyAssumed := i.serves && i.Readiness == ReadinessGiven && s.Mode == HTTP
		return i.isUnconfirmed() || isOnlyAssumed
	})
	if timeout := r.possible.timeout; timeout < time.Duration(r.HeartbeatTimeout) {
		late = r.idsWhere(func(i *Instance) bool { return i.serves && time.Duration(i.HeartbeatAge) > timeout })
	}
	return unready, late
}

// attempt is a scenario that a change may lead to, with the unknown on which it depends.
type attempt struct {
	before, after *scenario
	doubt         Doubt
	// suspects are the instances that the doubt is about, and lease is the one that names them.
	suspects []string
	lease    *Lease
}

// withLeased returns the judge for which leased ingesters count as absent if they have left the ring. Without a
// tombstone, the lease is the only record of that. It names no ring, so an instance that is in none may be an ingester.
//
// This holds for tempod too. Its ingesters copy the spans of one that has left, but nothing shows when they are done,
// and the leased one may join again at any moment, with tokens for which it has yet to catch up.
func (j *judge) withLeased(leases []Lease) *judge {
	copiesSpans := j.ring.known().Native && len(j.ring.ingesters().Strategies) > 0
	if len(leases) == 0 || (!copiesSpans && !j.view.keepsOwnCopies(j.ring)) {
		return j
	}
	skip := set{} // absent already, still in a ring, or known to be no ingester
	for _, r := range j.view.Rings {
		for _, t := range r.Tombstones {
			skip[t.ID] = true
		}
		for i := range r.Instances {
			skip[r.Instances[i].ID] = true
		}
	}
	zones := map[string]string{}
	zonesOfSets := j.ring.statefulSetZones()
	for _, t := range j.ring.Tombstones {
		skip[t.ID] = false
		zones[t.ID] = t.Zone
	}
	for _, a := range j.absent {
		skip[a.id] = true
	}
	with := *j
	with.absent = slices.Clone(j.absent)
	for _, lease := range leases {
		for _, id := range lease.Instances {
			if !skip[id] {
				statefulSet, _ := statefulSetOf(id)
				zone := cmp.Or(zones[id], zonesOfSets[statefulSet])
				skip[id] = true
				with.absent = append(with.absent, absence{id, zone, "leased by " + callerOf(lease)})
			}
		}
	}
	return &with
}

func (j *judge) decide(h Hypothesis) Judgement {
	if len(h.Leases) < 2 || len(h.Stop) == 0 {
		return j.decideInStages(h)
	}
	// The rules are monotonic, so a stop that is safe without all leased instances needs no stage for each of hundreds of
	// leases. Only a no has to name the lease that decides.
	all := h
	all.Leases = make([]Lease, 1)
	for _, l := range h.Leases {
		all.Leases[0].Instances = append(all.Leases[0].Instances, l.Instances...)
	}
	if out := j.decideInStages(all); out.OK() {
		return out
	}
	return j.decideInStages(h)
}

func (j *judge) decideInStages(h Hypothesis) Judgement {
	j = j.withLeased(h.Leases)
	var bases []attempt
	for _, placed := range j.placements {
		before := j.view.present(j.ring, placed)
		bases = append(bases, attempt{before: before, after: j.apply(&h, before)})
	}
	shown := bases[0].after
	out := Judgement{Write: shown.quorum(ring.Write), Read: shown.quorum(ring.Read)}
	if j.ring.Unused {
		return out
	}
	var paused []failure
	for a := range j.attempts(&h, bases) {
		failures := j.failures(&h, a)
		if j.ring.background() != "" {
			paused = append(paused, failures...)
			failures = nil
		}
		if len(failures) > 0 {
			out.Reasons = j.explain(a, failures)
			break
		}
	}
	if !h.mayRepair() {
		out.Reasons = append(out.Reasons, j.ring.observed...)
	}
	if len(h.Stop) > 0 && !h.Uploads {
		if loss, ok := j.view.DataLoss(j.ring, h.Stop...); ok { // first, because waiting does not remove it
			out.Reasons = slices.Insert(out.Reasons, 0, loss)
		}
	}
	reasons, limits := j.view.stalledUploads(j.ring, h.Stop)
	out.Reasons = append(out.Reasons, reasons...)
	out.Limits = append(j.limits(&h, bases, len(paused) > 0), limits...)
	return out
}

// apply returns the scenario after a change.
func (j *judge) apply(h *Hypothesis, before *scenario) *scenario {
	return before.changed(func(c *scenario) {
		c.removed = set{}.with(h.Remove...)
		c.added = h.Add
		c.cautious = len(h.Stop) > 0
		c.down = c.down.with(slices.Concat(h.Stop, h.Remove)...)
		if c.cautious { // a LEAVING instance may still serve queries, but not for long
			c.down = c.down.with(j.ring.idsWhere(func(i *Instance) bool { return i.State == "LEAVING" })...)
		}
		if len(h.Stop)+len(h.ReadOnly) > 0 { // an instance that catches up needs the others to copy from
			c.down = c.down.with(j.ring.idsWhere(func(i *Instance) bool { return i.Health == CatchingUp })...)
		}
		if c.placed != nil {
			c.placed = j.view.rearranged(j.ring, c.placed, h)
		}
	})
}

// rearranged returns a ring with the entries and settings that it has after a change.
func (s *Snapshot) rearranged(r *Ring, placed *ring.Ring, h *Hypothesis) *ring.Ring {
	var readOnly []ring.Instance
	for _, i := range placed.Instances() {
		if slices.Contains(h.ReadOnly, i.ID) {
			i.ReadOnly = true
			readOnly = append(readOnly, i)
		}
	}
	if len(readOnly) > 0 {
		placed = placed.With(readOnly...)
	}
	if len(h.Remove) > 0 {
		placed = placed.Without(h.Remove...)
	}
	if h.Add > 0 {
		placed = s.withNew(r, placed, h.Add)
	}
	if h.ReplicationFactor > 0 {
		placed = placed.WithReplicationFactor(h.ReplicationFactor).WithStrategy(r.strategies(h.ReplicationFactor)[0])
	}
	if h.Tokens > 0 {
		placed = placed.WithTokens(h.Tokens)
	}
	return placed
}

// attempts yields the scenarios that a change may lead to, in the order that [Snapshot.Judge] describes. bases has the
// change under each placement.
func (j *judge) attempts(h *Hypothesis, bases []attempt) iter.Seq[attempt] {
	stages := []attempt{{}}
	for i := range h.Leases {
		stages = append(stages, attempt{doubt: IfLeased, suspects: h.Leases[i].Instances, lease: &h.Leases[i]})
	}
	stages = append(stages, attempt{doubt: IfNotReady, suspects: j.unready}, attempt{doubt: IfTimedOut, suspects: j.late})
	return func(yield func(attempt) bool) {
		var down []string // the suspects of all stages so far
		for n, stage := range stages {
			fresh := func(id string) bool { return !bases[0].after.down[id] && !slices.Contains(down, id) }
			stage.suspects = j.ring.idsWhere(func(i *Instance) bool {
				return slices.Contains(stage.suspects, i.ID) && fresh(i.ID)
			})
			if n > 0 && len(stage.suspects) == 0 {
				continue
			}
			down = append(down, stage.suspects...)
			all := make([]attempt, len(bases))
			for k, base := range bases {
				all[k] = stage
				all[k].before = base.before.without(down...)
				all[k].after = base.after.without(down...)
				if n == 0 && k > 0 {
					all[k].doubt = IfSettings
				}
				if !yield(all[k]) {
					return
				}
			}
			for _, a := range all {
				if a.after.cautious && j.view.Probed() && !j.transitions(a, slices.Concat(h.Stop, down), yield) {
					return
				}
			}
		}
	}
}

// failures returns the failures of an attempt that speak against a change.
func (j *judge) failures(h *Hypothesis, a attempt) []failure {
	failures := j.allFailures(a.after)
	if len(h.Stop) > 0 && !h.drained {
		failures = append(failures, a.after.missingCopies(j.absent)...)
	}
	var before []failure
	if h.mayRepair() && len(failures) > 0 {
		before = j.allFailures(a.before)
	}
	named := slices.Concat(h.Stop, h.ReadOnly, h.Remove)
	isNamed := func(id string) bool { return slices.Contains(named, id) }
	return slices.DeleteFunc(failures, func(f failure) bool {
		if f.partition == nil {
			return slices.ContainsFunc(before, f.same)
		}
		if len(named) > 0 && !slices.ContainsFunc(f.partition.instances(), isNamed) {
			return true // partitions fail one by one, so the change makes this one no worse
		}
		// Removing the last owner repairs nothing as long as its partition receives data.
		lastOwner := len(named) > 0 && f.code == ReasonUnowned && f.partition.State == "ACTIVE"
		return !lastOwner && slices.ContainsFunc(before, f.same)
	})
}

// allFailures returns the failures of the ring and of the partitions that its instances own.
func (j *judge) allFailures(c *scenario) []failure {
	failures := c.ringFailures()
	for i := range j.view.PartitionRings {
		if r := &j.view.PartitionRings[i]; r.InstanceRing == j.ring.Key {
			failures = append(failures, c.partitionFailures(r)...)
		}
	}
	return failures
}

// ownersScenario returns the present scenario of the instance ring with the owners of partitions. Without that ring, no
// owner serves.
func (s *Snapshot) ownersScenario(r *PartitionRing) *scenario {
	owners, ok := s.Ring(r.InstanceRing)
	if !ok {
		owners = &Ring{}
	}
	return s.present(owners, nil)
}

// PartitionMargin returns how many more owners of a partition could fail while some instances are stopped. It is
// negative if requests fail, and ok is false if nothing needs its owners.
func (s *Snapshot) PartitionMargin(r *PartitionRing, p *Partition, stopped ...string) (margin int, ok bool) {
	c := s.ownersScenario(r).without(stopped...)
	c.cautious = len(stopped) > 0
	writes, reads := c.owners(r, p)
	return marginOf(writes, reads), reads.need > 0 && r.HoldsData()
}

// marginOf returns how many more owners a partition can lose.
func marginOf(writes, reads ownerCount) int {
	if writes.need > 0 {
		return min(reads.margin(), writes.margin())
	}
	return reads.margin()
}
