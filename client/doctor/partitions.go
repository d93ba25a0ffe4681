package doctor

import (
	"fmt"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// eachPartition adds a finding for every partition for which bad returns a cause.
func eachPartition(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing, bad func(*model.Partition) (cause, fix string)) {
	for n := range of.Partitions {
		if cause, fix := bad(&of.Partitions[n]); cause != "" {
			p.add(r, v, partitionFinding(of, &of.Partitions[n], cause, fix))
		}
	}
}

func partitionFinding(of *model.PartitionRing, x *model.Partition, cause, fix string) Finding {
	f := Finding{Ring: of.Name, Subject: strconv.Itoa(int(x.ID)), Cause: cause, Fix: fix, Evidence: []string{fmt.Sprintf(
		"%s for %s, %d of %d owners healthy", x.State, model.FormatAge(time.Duration(x.Age)),
		x.HealthyOwners, len(x.Owners))}}
	for _, o := range x.Owners {
		if o.Health != model.Healthy {
			f.Evidence = append(f.Evidence, fmt.Sprintf("owner %s: %s", o.ID, o.Health))
		}
	}
	return f
}

func noActivePartition(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	reason, ok := reasonOf(of.Reasons, model.ReasonNoActivePartition)
	if !ok {
		return
	}
	f := Finding{Ring: of.Name, Severity: reason.Verdict, Fix: model.Command("partitions", []string{of.Name}),
		Cause: fmt.Sprintf("none of %s is ACTIVE", model.Plural(len(of.Partitions), "partition"))}
	if n := of.Waiting(); n > 0 {
		f.Cause += " yet, but " + model.Plural(n, "new partition") + " will become ACTIVE"
		f.Fix = "ringctl wait --for=healthy"
	}
	p.add(r, v, f)
}

func singleOwner(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	count := map[int]int{}
	usual := 0
	for _, x := range of.Partitions {
		n := len(x.Owners)
		count[n]++
		if count[n] > count[usual] || count[n] == count[usual] && n > usual {
			usual = n
		}
	}
	eachPartition(p, r, v, of, func(x *model.Partition) (string, string) {
		if x.State != "ACTIVE" || len(x.Owners) == 0 || len(x.Owners) >= usual {
			return "", ""
		}
		return fmt.Sprintf("it has %d owners; most partitions have %d", len(x.Owners), usual), model.Command("partitions", []string{of.Name}, "--owners")
	})
}

func orphanOwner(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	note := func(o *model.Owner, cause string) {
		fix := partitionCommand(v, of, "owner remove", o.ID, "--dry-run")
		if o.Health != model.NoInstance { // ringctl removes an owner only after its instance
			fix = model.Command("partitions", []string{of.Name}, "--owners")
		}
		p.add(r, v, Finding{Ring: of.Name, Subject: o.ID, Cause: cause, Fix: fix,
			Evidence: []string{fmt.Sprintf("owner of partition %d since %s", o.Partition, o.Since.Format(time.RFC3339))}})
	}
	for n := range of.Orphans {
		note(&of.Orphans[n], fmt.Sprintf("partition %d does not exist", of.Orphans[n].Partition))
	}
	if of.InstanceRing == "" {
		return
	}
	for n := range of.Partitions {
		for m := range of.Partitions[n].Owners {
			if o := &of.Partitions[n].Owners[m]; o.Health == model.NoInstance {
				note(o, "its instance "+o.Instance+" is not in the ring "+of.InstanceRing)
			}
		}
	}
}

func pendingPartition(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	eachPartition(p, r, v, of, func(x *model.Partition) (string, string) {
		if x.State != "PENDING" || x.Waiting() {
			return "", ""
		}
		cause := "it has been PENDING for " + model.FormatAge(time.Duration(x.Age))
		if x.Locked || len(v.JudgePartition(of, x.ID, "ACTIVE")) > 0 {
			return cause, repairPartition(v, of, x)
		}
		return cause, partitionCommand(v, of, "activate", strconv.Itoa(int(x.ID)), "--dry-run")
	})
}

func partitionGap(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	next := int32(0)
	for _, x := range of.Partitions {
		if x.ID > next && x.ID-next < 1000 {
			cause := fmt.Sprintf("partition %d is missing, but partition %d exists", next, x.ID)
			if x.ID-next > 1 {
				cause = fmt.Sprintf("partitions %d to %d are missing, but partition %d exists", next, x.ID-1, x.ID)
			}
			p.add(r, v, Finding{Ring: of.Name, Subject: strconv.Itoa(int(next)), Cause: cause,
				Fix: model.Command("partitions", []string{of.Name})})
		}
		next = x.ID + 1
	}
}

func lockedLong(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	eachPartition(p, r, v, of, func(x *model.Partition) (string, string) {
		if !x.Locked || v.At.Sub(x.LockedSince) < 24*time.Hour {
			return "", ""
		}
		return "it has been locked for " + model.FormatAge(v.At.Sub(x.LockedSince)),
			partitionCommand(v, of, "unlock", strconv.Itoa(int(x.ID)), "--dry-run")
	})
}

func ownersInOneZone(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	if len(of.Zones) < 2 {
		return
	}
	eachPartition(p, r, v, of, func(x *model.Partition) (string, string) {
		zones := map[string]string{}
		for _, o := range x.Owners {
			if o.Health == model.NoInstance {
				continue
			}
			if other, ok := zones[o.Zone]; ok {
				return fmt.Sprintf("%s and %s are both in zone %s", other, o.ID, o.Zone), model.Command("partitions", []string{of.Name}, "--owners")
			}
			zones[o.Zone] = o.ID
		}
		return "", ""
	})
}
