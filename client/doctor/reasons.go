package doctor

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// The rules in this file report the reasons of the model's judgement, and add evidence and a fix. They decide nothing
// themselves, so the doctor cannot disagree with status or can-stop.

func reasonOf(reasons []model.Reason, code model.ReasonCode) (model.Reason, bool) {
	if i := slices.IndexFunc(reasons, func(r model.Reason) bool { return r.Code == code }); i >= 0 {
		return reasons[i], true
	}
	return model.Reason{}, false
}

// ringRule checks one instance ring, and partitionRule one partition ring.
type (
	ringRule      = func(*diagnosis, Rule, *model.Snapshot, *model.Ring)
	partitionRule = func(*diagnosis, Rule, *model.Snapshot, *model.PartitionRing)
)

// reported returns the rule that reports a reason of a ring. complete adds what is particular to the rule, and reports
// whether it applies.
func reported(code model.ReasonCode,
	complete func(*model.Snapshot, *model.Ring, model.Reason, *Finding) bool) ringRule {
	return func(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
		reason, ok := reasonOf(of.Reasons, code)
		f := Finding{Ring: of.Name, Severity: reason.Verdict, Cause: reason.Text,
			Fix: model.Command("members", []string{of.Name})}
		if ok && (complete == nil || complete(v, of, reason, &f)) {
			p.add(r, v, f)
		}
	}
}

func lostQuorum(_ *model.Snapshot, of *model.Ring, reason model.Reason, f *Finding) bool {
	q := of.Write
	if reason.Code == model.ReasonReadQuorum {
		q = of.Read
	}
	f.Fix = model.Command("explain quorum", []string{of.Name})
	if q.Error == "" && !q.Unknown && q.Tenant == "" {
		f.Cause = fmt.Sprintf("%s of keys have no %s quorum (replication factor %d)",
			humanize.WholePercent(q.Without), q.Operation, of.ReplicationFactor)
	}
	for _, id := range reason.Instances {
		if i, ok := of.Instance(id); ok {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s is %s and %s: %s", id, i.State, i.Health, i.Evidence))
		}
	}
	return true
}

func electedFailed(v *model.Snapshot, of *model.Ring, reason model.Reason, f *Finding) bool {
	// Requests hang until they are forgotten, so the fix does not wait for the heartbeat timeout.
	flags := []string{"--dry-run"}
	for _, id := range reason.Instances {
		i, _ := of.Instance(id)
		f.Evidence = append(f.Evidence, id+": "+i.Evidence)
		if !lost(v, of, i) {
			flags = []string{"--force", "--dry-run"}
		}
	}
	if reason.Verdict != model.Unknown && len(reason.Instances) < len(of.Instances) {
		f.Fix = model.Command("forget", append([]string{of.Name}, reason.Instances...), flags...)
	}
	return true
}

func allUnhealthy(v *model.Snapshot, of *model.Ring, _ model.Reason, f *Finding) bool {
	f.Evidence = []string{"latest heartbeat compared with this machine's clock: " + v.ClockSkew.String()}
	return len(of.Instances) > 0
}

func emptyRing(v *model.Snapshot, of *model.Ring, _ model.Reason, f *Finding) bool {
	for _, t := range of.Tombstones {
		f.Evidence = append(f.Evidence, fmt.Sprintf("%s left %s ago", t.ID, model.FormatAge(v.At.Sub(t.At))))
	}
	return len(of.Instances) == 0 && !of.Deleted
}

// limited returns the rule that reports the limits with a code that every stop in a ring has.
func limited(code model.ReasonCode) ringRule {
	return func(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
		for _, limit := range of.Limits() {
			// With one replica, no instance may stop at all.
			if limit.Code == code && limit.If == "" && of.ReplicationFactor > 1 && len(of.Instances) > 1 {
				p.add(r, v, Finding{Ring: of.Name, Subject: limit.Setting, Cause: limit.String(),
					Fix: model.Command("explain quorum", []string{of.Name})})
			}
		}
	}
}

// failingPartitions returns the rule that reports the partitions whose problem it accepts.
func failingPartitions(accept func(*model.Partition) bool) partitionRule {
	return func(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
		for n := range of.Partitions {
			if x := &of.Partitions[n]; accept(x) {
				f := partitionFinding(of, x, x.Problem, repairPartition(v, of, x))
				f.Severity = x.Verdict
				p.add(r, v, f)
			}
		}
	}
}

func unowned(x *model.Partition) bool {
	return x.Code == model.ReasonUnowned || x.Code == model.ReasonRemovable
}

func activeUnowned(x *model.Partition) bool   { return unowned(x) && x.State == "ACTIVE" }
func inactiveUnowned(x *model.Partition) bool { return unowned(x) && x.State != "ACTIVE" }

func withoutQuorum(x *model.Partition) bool {
	return x.Code == model.ReasonPartitionWrites || x.Code == model.ReasonPartitionReads
}

// repairPartition returns the next step towards the removal of an INACTIVE partition without a healthy owner: ringctl
// removes a partition only without owners, and an owner only without its instance. Other partitions are explained.
func repairPartition(v *model.Snapshot, of *model.PartitionRing, x *model.Partition) string {
	id := strconv.Itoa(int(x.ID))
	owners, hasRing := v.Ring(of.InstanceRing)
	switch {
	case !inactiveUnowned(x) || x.Verdict == model.Unknown || x.Locked:
	case len(x.Owners) == 0:
		return partitionCommand(v, of, "remove", id, "--dry-run")
	case x.Owners[0].Health == model.NoInstance:
		return partitionCommand(v, of, "owner remove", x.Owners[0].ID, "--dry-run")
	case hasRing:
		i, _ := owners.Instance(x.Owners[0].Instance)
		return forgetOrExplain(v, owners, i)
	}
	if len(v.PartitionRings) > 1 {
		return model.Command("explain partition", []string{id, of.Name})
	}
	return model.Command("explain partition", []string{id})
}

// partitionCommand returns a command of ringctl partition, which names the ring if the cluster has several.
func partitionCommand(v *model.Snapshot, of *model.PartitionRing, command, name string, flags ...string) string {
	if len(v.PartitionRings) > 1 {
		flags = append([]string{"--ring", shell.Quote(of.Name)}, flags...)
	}
	return model.Command("partition "+command, []string{name}, flags...)
}

func stopsLoseData(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	if loss, ok := v.DataLoss(of); ok {
		p.add(r, v, Finding{Ring: of.Name, Subject: loss.Setting, Cause: "in a restart, " + loss.String()})
	}
}
