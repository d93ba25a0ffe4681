package model

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// AwayDisks returns the disks of tempod that may have spans outside the bucket and do not serve, sorted by name. The
// processes report them from their records, so the list includes replicas that no ring has.
func (p *Probes) AwayDisks() []ringapi.Absence {
	byDisk := map[string]ringapi.Absence{}
	replaced := p.replacedDisks()
	for _, process := range p.Processes {
		for i := 0; process.Report != nil && i < len(process.Report.Absent); i++ {
			a := process.Report.Absent[i]
			if replaced[a.Disk] { // also if gossip has not told this process yet
				a.Name = a.Instance + "@" + a.Disk
				a.InRing = false
			}
			a.Name = Printable(a.Name)
			a.Instance = Printable(a.Instance)
			a.Ring = Printable(a.Ring)
			a.Disk = Printable(a.Disk)
			a.Zone = Printable(a.Zone)
			// Processes differ for a moment. Queries fail if any of them needs the disk.
			known, isKnown := byDisk[a.Disk]
			isMoreNeeded := a.Version == known.Version && a.Needed
			if !isKnown || a.Version > known.Version || isMoreNeeded {
				byDisk[a.Disk] = a
			}
		}
	}
	return slices.SortedFunc(maps.Values(byDisk), func(a, b ringapi.Absence) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.Disk, b.Disk))
	})
}

// replacedDisks returns the disks whose instances say themselves that they are back with another disk. That outranks
// the ring entry in any other view, which may still be the entry of the earlier process.
func (p *Probes) replacedDisks() map[string]bool {
	disks := map[string]bool{}
	for _, process := range p.Processes {
		for i := 0; process.Report != nil && i < len(process.Report.Absent); i++ {
			if a := &process.Report.Absent[i]; a.Name != a.Instance && slices.Contains(process.Instances, a.Instance) {
				disks[a.Disk] = true
			}
		}
	}
	return disks
}

// Absent returns the disks that have left their ring with spans, and that no operator has forgotten. ringName selects
// one ring, and "" all of them.
func (s *Snapshot) Absent(ringName string) []ringapi.Absence {
	return slices.DeleteFunc(s.Probes().AwayDisks(), func(a ringapi.Absence) bool {
		isOfOtherRing := ringName != "" && a.Ring != ringName
		if isOfOtherRing || a.State == ringapi.HolderForgotten {
			return true
		}
		return a.InRing || s.hasEntryOf(&a)
	})
}

// hasEntryOf reports whether this view has the disk in its ring, although the view of some process has not.
func (s *Snapshot) hasEntryOf(a *ringapi.Absence) bool {
	r, ok := s.Ring(a.Ring)
	if !ok || s.Desc(r.Key) == nil {
		return false
	}
	_, listed := r.Instance(a.Instance)
	entry := s.Desc(r.Key).Instances[a.Instance]
	return listed && ringapi.DiskOf(&entry) == a.Disk && !s.Probes().replacedDisks()[a.Disk]
}

// AbsentLines describes [Snapshot.Absent] in at most two sentences.
func (s *Snapshot) AbsentLines(ringName string) (lines []string) {
	var needed, others []ringapi.Absence
	for _, a := range s.Absent(ringName) {
		if a.Needed {
			needed = append(needed, a)
		} else {
			others = append(others, a)
		}
	}
	if len(needed) > 0 {
		lines = append(lines, "absent: "+ringapi.DescribeAbsences(needed)+"; queries fail")
	}
	if len(others) > 0 {
		lines = append(lines, "absent: "+ringapi.DescribeAbsences(others)+"; other replicas have these spans too")
	}
	return lines
}

// NeededDisks returns the disks without which queries about some time fail, where no ring shows that. An instance that
// is still in its ring is among them if it may share spans with an absent disk, or if its partition looks finished.
func (s *Snapshot) NeededDisks() []ringapi.Absence {
	return slices.DeleteFunc(s.Probes().AwayDisks(), func(a ringapi.Absence) bool {
		showsIt := slices.ContainsFunc(s.PartitionRings, func(r PartitionRing) bool {
			p, ok := r.Partition(a.Partition)
			return ok && a.Ring == ringapi.HeldByLiveStores && p.Verdict == Critical
		})
		switch {
		case !a.Needed:
			return true
		case a.InRing:
			return showsIt
		default:
			return s.hasEntryOf(&a)
		}
	})
}

// absenceProblems returns a reason for [Snapshot.NeededDisks].
func (s *Snapshot) absenceProblems() []Reason {
	needed := s.NeededDisks()
	if len(needed) == 0 {
		return nil
	}
	names := ringapi.AbsentNames(needed)
	return []Reason{{Code: ReasonAbsent, Verdict: Critical, Instances: names,
		Text: "they need the absent " + JoinSome(names)}}
}

// recordedAbsences returns the ingesters of tempod that have left a ring, and have spans that may be on only one other
// ingester. Queries would fail if that one stopped before the others have copied from it.
func (s *Snapshot) recordedAbsences(r *Ring) (out []absence) {
	for _, a := range s.Probes().AwayDisks() {
		isOfRing := a.Ring == ringapi.HeldByIngesters && a.Ring == r.Name
		lacksCopies := a.State != ringapi.HolderUploaded && a.Copies < r.ReplicationFactor
		if !isOfRing || !lacksCopies {
			continue
		}
		if !a.InRing && !s.hasEntryOf(&a) {
			out = append(out, absence{a.Name, a.Zone, "absent, and its spans are not copied yet"})
		}
	}
	return out
}

// KeepsRecords reports whether a process is a tempod that knows of all disks with spans outside the bucket.
func (p *Process) KeepsRecords() bool { return p.Report != nil && p.Report.KeepsRecords }

// Stray returns a process whose bucket belongs to a running cluster that it has not reached; nil if there is none. The
// replicas that look absent from there are alive.
func (p *Probes) Stray() *Process {
	at := slices.IndexFunc(p.Processes, func(p *Process) bool { return p.Report != nil && p.Report.Stray != "" })
	if at < 0 {
		return nil
	}
	return p.Processes[at]
}
