package model

import (
	"cmp"
	"slices"
	"strings"
	"sync"
)

// Leeway says which of the serving instances of a ring [CanStop] allows to stop in one view. Every statement about what
// a ring can lose comes from it, because the quorums alone know nothing of leases, absent replicas or unknown settings.
type Leeway struct {
	// MayStop are the instances that may stop by themselves, and Refused the others. Both are sorted.
	MayStop, Refused []string
	// Any is the number of instances that may stop together, whichever they are. It is at most the margin of the
	// quorums, or 1. AnyZones is the same for whole zones, in a ring that places its copies by zone.
	Any, AnyZones int
	// Zone is set if exactly the instances of that zone may stop, and may do so together.
	Zone string
	// Objection is a reason against one of Refused. It concerns this ring, if any does.
	Objection StopReason

	against map[string]StopReason // each of Refused
}

// Against returns the first reason against the stop of a serving instance; "" if it may stop.
func (l *Leeway) Against(id string) string { return l.against[id].String() }

// unknowns describe the doubts that come from something that could not be read.
var unknowns = map[Doubt]string{IfNotReady: "the readiness of others is unknown",
	IfTimedOut: "its heartbeat timeout is unknown", IfSettings: "its settings are unknown"}

// isUnknown reports whether the refusals rest on something that could not be read, and not on a known fault.
func (l *Leeway) isUnknown() bool {
	return unknowns[l.Objection.If] != "" ||
		slices.Contains([]ReasonCode{ReasonViewUnread, ReasonRingUnread, ReasonLeasesUnread}, l.Objection.Code)
}

// stopMemo keeps the answers of [CanStop] for one view. A dashboard asks the same for each frame.
type stopMemo struct {
	mu      sync.Mutex
	checks  *stopChecks
	answers map[string][]StopReason // by the joined IDs
	leeways map[string]*Leeway      // by the key of the ring
}

// against returns the reasons against stopping some processes together. The caller holds the lock of the memo.
func (s *Snapshot) against(ids []string) []StopReason {
	m := &s.contents.stops
	key := strings.Join(ids, "\x00")
	if m.checks == nil {
		var all []string
		for i := range s.Rings {
			all = append(all, s.Rings[i].serving()...)
		}
		m.checks, _, _ = newStopChecks([]*Snapshot{s}, StopRequest{IDs: all}) // it knows these IDs
		m.answers = map[string][]StopReason{}
	}
	reasons, known := m.answers[key]
	if !known {
		reasons, _ = m.checks.judge(ids)
		m.answers[key] = reasons
	}
	return reasons
}

func (r *Ring) serving() []string { return r.idsWhere(func(i *Instance) bool { return i.serves }) }

// servingIn returns the serving instances of some zones.
func (r *Ring) servingIn(zones ...string) []string {
	return r.idsWhere(func(i *Instance) bool { return i.serves && slices.Contains(zones, i.Zone) })
}

// mayStop reports whether some serving instances of a ring may stop together. The rules are monotonic, so it first asks
// about their whole zones, which answers for many instances at once.
func (s *Snapshot) mayStop(r *Ring, ids []string) bool {
	var zones []string
	for _, id := range ids {
		if i, ok := r.Instance(id); ok {
			zones = including(zones, i.Zone)
		}
	}
	return (len(zones) < len(r.Zones) && len(s.against(r.servingIn(zones...))) == 0) || len(s.against(ids)) == 0
}

// Leeway returns the leeway of a ring of this snapshot. The caller must not change it.
func (s *Snapshot) Leeway(r *Ring) *Leeway {
	if s.contents == nil {
		return &Leeway{}
	}
	m := &s.contents.stops
	m.mu.Lock()
	defer m.mu.Unlock()
	return s.leeway(r)
}

func (s *Snapshot) leeway(r *Ring) *Leeway {
	m := &s.contents.stops
	if l := m.leeways[r.Key]; l != nil {
		return l
	}
	l := &Leeway{against: map[string]StopReason{}}
	for _, z := range r.Zones {
		s.sortOut(r, r.servingIn(z.Name), l)
	}
	slices.Sort(l.MayStop)
	slices.Sort(l.Refused)
	if len(l.Refused) == 0 && len(l.MayStop) > 0 {
		s.countAny(r, l)
	}
	for _, z := range r.Zones {
		ids := r.servingIn(z.Name)
		isOnlyZone := len(l.Refused) > 0 && len(ids) > 0 && slices.Equal(ids, l.MayStop)
		if r.ZoneAware && isOnlyZone && s.mayStop(r, ids) {
			l.Zone = z.Name
		}
	}
	if m.leeways == nil {
		m.leeways = map[string]*Leeway{}
	}
	m.leeways[r.Key] = l
	return l
}

// mostJudgedTokens bounds the tokens that are judged for the single instances of one zone, at about 0.1 s. In a larger
// ring nearly all pairs of instances share keys, so instances that are alike get the same answer.
const mostJudgedTokens = 500_000

// sortOut adds instances to MayStop or Refused. It halves a group until its parts may stop as a whole.
func (s *Snapshot) sortOut(r *Ring, ids []string, l *Leeway) {
	if len(ids) == 0 {
		return
	}
	asked := ids
	if len(s.against(ids)) > 0 && len(ids)*r.Tokens > mostJudgedTokens && r.Read != nil {
		alike, others := s.alikeOf(r, ids)
		s.sortOut(r, others, l)
		ids = alike
		asked = alike[:1]
	}
	reasons := s.against(asked)
	switch {
	case len(reasons) == 0:
		l.MayStop = append(l.MayStop, ids...)
	case len(asked) > 1:
		s.sortOut(r, ids[:len(ids)/2], l)
		s.sortOut(r, ids[len(ids)/2:], l)
	default:
		l.Refused = append(l.Refused, ids...)
		for _, id := range ids {
			l.against[id] = reasons[0]
		}
		if own := slices.IndexFunc(reasons, func(o StopReason) bool { return o.Ring == r.Name }); own >= 0 &&
			l.Objection.Ring != r.Name {
			l.Objection = reasons[own]
		}
		l.Objection = cmp.Or(l.Objection, reasons[0])
	}
}

// alikeOf separates the instances that differ from the first one in nothing but their tokens.
func (s *Snapshot) alikeOf(r *Ring, ids []string) (alike, others []string) {
	traits := func(id string) [8]bool {
		i, _ := r.Instance(id)
		_, losesData := s.DataLoss(r, id)
		stalls, _ := s.stalledUploads(r, []string{id})
		leased := slices.ContainsFunc(s.Probes().Leases, func(l Lease) bool { return slices.Contains(l.Instances, id) })
		return [8]bool{i.State == "ACTIVE", i.ReadOnly, i.Tokens > 0, i.refuses, i.Confirmed(), losesData,
			len(stalls) > 0, leased}
	}
	first := traits(ids[0])
	for _, id := range ids {
		if traits(id) == first {
			alike = append(alike, id)
		} else {
			others = append(others, id)
		}
	}
	return alike, others
}

// mostCombined is the number of instances whose combinations stand for all, in a ring that tolerates several failures.
const mostCombined = 7

// countAny sets Any and AnyZones in a ring of which each instance may stop.
func (s *Snapshot) countAny(r *Ring, l *Leeway) {
	limit, _ := smallerMargin(r.Write, r.Read)
	limit = max(limit, 1)
	var zones []string
	for _, z := range r.Zones {
		if len(r.servingIn(z.Name)) > 0 {
			zones = append(zones, z.Name)
		}
	}
	if r.ZoneAware && len(zones) <= mostCombined {
		l.AnyZones = largestOfAny(zones, limit, func(some []string) bool { return s.mayStop(r, r.servingIn(some...)) })
	}
	l.Any = l.AnyZones
	if l.Any < limit {
		sample := evenSample(l.MayStop, mostCombined)
		l.Any = max(largestOfAny(sample, limit, func(some []string) bool { return s.mayStop(r, some) }), l.AnyZones, 1)
	}
}

// smallerMargin returns the smaller margin of two quorums that may be nil. ok is false unless all of them hold.
func smallerMargin(write, read *Quorum) (margin int, ok bool) {
	if write == nil || read == nil {
		write, read = cmp.Or(write, read), cmp.Or(read, write)
	}
	if write == nil || !write.OK || !read.OK {
		return 0, false
	}
	return min(write.Margin, read.Margin), true
}

// Margins returns the quorums of the ring or partition ring with a key as they are shown. Their smaller margin is the
// number of instances, or owners of one partition, that [CanStop] allows to stop, whichever they are.
func (s *Snapshot) Margins(key string) (write, read *Quorum) {
	var count func() int
	unused := false
	if r, ok := s.Ring(key); ok {
		write = r.Write
		read = r.Read
		unused = r.Unused
		count = func() int { return s.Leeway(r).Any }
	} else if r, ok := s.PartitionRing(key); ok {
		write = r.Write
		read = r.Read
		unused = r.Unused
		count = func() int { return s.fewestToSpare(r) }
	}
	margin, ok := smallerMargin(write, read)
	if !ok || unused || s.contents == nil {
		return write, read
	}
	allowed := count()
	if allowed == margin {
		return write, read
	}
	limited := func(q *Quorum) *Quorum {
		if q == nil {
			return nil
		}
		shown := *q
		shown.Margin = allowed
		shown.ZoneMargin = min(q.ZoneMargin, allowed)
		return &shown
	}
	return limited(write), limited(read)
}

func (s *Snapshot) fewestToSpare(r *PartitionRing) int {
	fewest, _ := smallerMargin(r.Write, r.Read)
	for i := range r.Partitions {
		if n := s.OwnersToSpare(r, &r.Partitions[i]); n != nil {
			fewest = min(fewest, *n)
		}
	}
	return fewest
}

// OwnersToSpare is [Partition].CanLose, limited to the number of its owners that [CanStop] allows to stop together.
// That may also limit a partition whose owners no request needs now, such as one that is about to become ACTIVE.
func (s *Snapshot) OwnersToSpare(r *PartitionRing, p *Partition) *int {
	owners, ok := s.Ring(r.InstanceRing)
	canJudge := ok && s.contents != nil && r.HoldsData()
	hasNoneToSpare := p.CanLose != nil && *p.CanLose <= 0
	if !canJudge || hasNoneToSpare {
		return p.CanLose
	}
	m := &s.contents.stops
	m.mu.Lock()
	defer m.mu.Unlock()
	l := s.leeway(owners)
	ids := slices.DeleteFunc(p.instances(), func(id string) bool {
		i, ok := owners.Instance(id)
		return !ok || !i.serves
	})
	slices.Sort(ids)
	spare := largestOfAny(ids, *cmp.Or(p.CanLose, new(len(ids))), func(some []string) bool {
		if len(some) == 1 {
			_, allowed := slices.BinarySearch(l.MayStop, some[0])
			return allowed
		}
		return s.mayStop(owners, some)
	})
	if p.CanLose == nil && spare == len(ids) {
		return nil
	}
	return &spare
}
