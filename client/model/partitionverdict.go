package model

import (
	"fmt"
	"slices"
	"time"
)

// MaxPendingAge bounds how long a new partition may be PENDING. It becomes ACTIVE within seconds once it has its owners, and
// these may take minutes to start.
const MaxPendingAge = 10 * time.Minute

// pendingTooLong describes partitions beyond MaxPendingAge. Problems contain no ages, because each new text is reported
// again.
const pendingTooLong = "PENDING for more than ten minutes"

// Waiting reports whether the partition is PENDING, but not for too long.
func (p *Partition) Waiting() bool {
	return p.State == "PENDING" && time.Duration(p.Age) < MaxPendingAge
}

// Waiting counts the new partitions that will become ACTIVE by themselves.
func (r *PartitionRing) Waiting() int {
	n := 0
	for i := range r.Partitions {
		if r.Partitions[i].Waiting() {
			n++
		}
	}
	return n
}

// Uncertain reports whether no owner is known to be healthy, but one may be.
func (p *Partition) Uncertain() bool {
	return p.HealthyOwners == 0 && slices.ContainsFunc(p.Owners, func(o Owner) bool { return o.Health == HealthUnknown })
}

// judgePartitions finds the problems of each partition and of the ring. An unused ring has none.
func (s *Snapshot) judgePartitions(r *PartitionRing) {
	ps := problems{ring: r.Name}
	c := s.ownersScenario(r)
	failures := c.partitionFailures(r)
	certain := []failure(nil)
	if len(failures) > 0 && r.InstanceRing != "" {
		certain = c.hopeful().partitionFailures(r)
	}
	if !r.Unused {
		r.judgeWhole(&ps)
	}
	r.Write = nil
	r.Read = nil
	for i := range r.Partitions {
		p := &r.Partitions[i]
		writes, reads := c.owners(r, p)
		p.WritesNeed = writes.need
		p.ReadsNeed = reads.need
		p.CanLose = nil
		knowsOwners := r.InstanceRing != "" || len(p.Owners) == 0
		if reads.need > 0 && r.HoldsData() && knowsOwners {
			p.CanLose = new(marginOf(writes, reads))
		}
		reason := r.flaw(p)
		if n := slices.IndexFunc(failures, func(f failure) bool { return f.partition == p }); n >= 0 {
			// Instances of unknown health may turn one failure of the partition into another.
			f := &failures[n]
			k := slices.IndexFunc(certain, func(f failure) bool { return f.partition == p })
			reason.Verdict = Unknown
			if k >= 0 {
				f = &certain[k]
				reason.Verdict = Critical
			} else if len(p.Owners) == 0 {
				reason.Verdict = Critical
			}
			reason.Code = f.code
			reason.Instances = f.instances
			reason.Text = describePartition(f, reason.Verdict == Critical)
		}
		p.Verdict = reason.Verdict
		p.Problem = reason.Text
		p.Code = reason.Code
		if p.CanLose != nil {
			r.Write = withPartition(r.Write, "write", p, writes)
			r.Read = withPartition(r.Read, "read", p, reads)
		}
		if p.Verdict != OK {
			reason.Ring = r.Name
			reason.Partitions = []int32{p.ID}
			reason.Text = fmt.Sprintf("partition %d: %s", p.ID, p.Problem)
			ps.list = append(ps.list, reason)
		}
	}
	if !r.Unused {
		r.judgeOwners(&ps)
	}
	r.Verdict, r.Problem, r.Problems = ps.summary()
	r.Reasons = ps.list
}

// withPartition adds a partition to the quorum of its ring, which is nil before the first one that needs owners. A
// partition without enough owners fails the writes of its own keys, but every query.
func withPartition(q *Quorum, operation string, p *Partition, owners ownerCount) *Quorum {
	if owners.need == 0 {
		return q
	}
	if q == nil {
		q = &Quorum{Operation: operation, OK: true, Margin: owners.margin(), ZoneMargin: -1}
	}
	q.Ranges = q.Ranges + 1
	q.Margin = min(q.Margin, owners.margin())
	if owners.margin() >= 0 {
		return q
	}
	q.Unknown = (q.OK || q.Unknown) && p.Verdict == Unknown
	q.OK = false
	q.RangesWithout = q.RangesWithout + 1
	q.Without = min(roundedPercent(q.Without+p.Traffic), 100)
	if operation == "read" {
		q.Without = 100
	}
	return q
}

// judgeWhole adds the problems that concern all partitions.
func (r *PartitionRing) judgeWhole(ps *problems) {
	if r.Deleted {
		ps.add(ReasonDeleted, Critical, nil, "the key is marked as deleted")
	}
	switch waiting := r.Waiting(); {
	case r.States["ACTIVE"] > 0:
	case waiting > 0:
		ps.add(ReasonNoActivePartition, Warning, nil, "no partition is ACTIVE yet: writes wait for %s",
			Plural(waiting, "PENDING partition"))
	case r.sharded:
		ps.add(ReasonNoActivePartition, Warning, nil, "no partition is ACTIVE: its owners do no work")
	case len(r.Partitions) == 0:
		ps.add(ReasonNoActivePartition, Critical, nil, "the ring has no partition")
	default:
		ps.add(ReasonNoActivePartition, Critical, nil, "no partition is ACTIVE: writes fail")
	}
	if r.InstanceRing == "" && r.Owners > 0 {
		ps.add(ReasonRingUnread, Unknown, nil, "the instance ring of the owners was not found, so their health is unknown")
	}
}

// judgeOwners adds the problems with owners that belong to no single partition.
func (r *PartitionRing) judgeOwners(ps *problems) {
	if n := len(r.Orphans); n > 0 {
		names := make([]string, n)
		for i, o := range r.Orphans {
			names[i] = o.ID
		}
		ps.add(ReasonOrphans, Warning, names, "%s of partitions that do not exist: %s", Plural(n, "owner"), JoinSome(names))
	}
	if len(r.lostZones) > 0 && !r.sharded {
		ps.add(ReasonZoneMissing, Warning, nil, "all owners in zone %s have left", JoinSome(r.lostZones))
	}
}

func partitionWarning(code ReasonCode, text string) Reason {
	return Reason{Code: code, Verdict: Warning, Text: text}
}

// needsNoOwners reports whether the state of a partition's owners is no problem, whatever it is. A new partition is
// waiting for its first owner. And once no query needs the owners of an INACTIVE partition, stopping them is the next
// step of a scale-down.
func (r *PartitionRing) needsNoOwners(p *Partition) bool {
	isNew := p.Waiting() && len(p.Owners) == 0
	isUnread := p.State == "INACTIVE" && p.ReadsNeed == 0 && r.WindowFrom() == SourceCluster
	isDrained := isUnread && !r.sharded
	return r.Unused || isNew || isDrained
}

// flawWithoutOwner returns the problem of a partition that has no healthy owner, if nothing needs the partition.
func (r *PartitionRing) flawWithoutOwner(p *Partition) (_ Reason, found bool) {
	switch {
	case p.State == "PENDING" && !p.Waiting():
		return partitionWarning(ReasonPending, pendingTooLong+" with "+p.noOwner()), true
	case p.State == "PENDING":
		return partitionWarning(ReasonPending, p.withoutOwner()), true
	case r.sharded && p.State == "ACTIVE":
		return partitionWarning(ReasonRemovable, p.withoutOwner()+": others do its work"), true
	case r.sharded || p.ReadsNeed == 0:
		return partitionWarning(ReasonRemovable, p.withoutOwner()+": it can be removed"), true
	}
	return Reason{}, false
}

// flaw returns the problem of a partition on which no request fails. Its verdict is OK if there is none.
func (r *PartitionRing) flaw(p *Partition) Reason {
	if r.needsNoOwners(p) {
		return Reason{Verdict: OK}
	}
	if p.HealthyOwners == 0 {
		if reason, found := r.flawWithoutOwner(p); found {
			return reason
		}
	}
	var zones, bad []string
	for _, o := range p.Owners {
		if o.Readable() {
			zones = append(zones, o.Zone)
		} else {
			bad = append(bad, o.ID)
		}
	}
	lacksZone := slices.IndexFunc(r.Zones, func(z string) bool { return !slices.Contains(zones, z) })
	switch {
	case p.Tokens == 0:
		return partitionWarning(ReasonNoTokens, "it has no tokens and never gets traffic")
	case len(bad) > 0:
		return partitionWarning(ReasonUnhealthy, fmt.Sprintf("%d of %s not healthy: %s",
			len(bad), Plural(len(p.Owners), "owner"), JoinSome(bad)))
	case p.State == "PENDING" && !p.Waiting():
		return partitionWarning(ReasonPending, pendingTooLong+" although it has owners")
	case p.State == "ACTIVE" && !r.sharded && lacksZone >= 0:
		return partitionWarning(ReasonZoneMissing, "no owner in zone "+zoneName(r.Zones[lacksZone]))
	}
	return Reason{Verdict: OK}
}
