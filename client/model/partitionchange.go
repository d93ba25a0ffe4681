package model

import (
	"fmt"
	"slices"
)

// JudgePartition is [Snapshot.Judge] for a change of the state of one partition to "ACTIVE" or "INACTIVE". It returns
// the failures that the change would add.
func (s *Snapshot) JudgePartition(r *PartitionRing, id int32, state string) []Reason {
	p, ok := r.Partition(id)
	switch {
	case !ok || p.State == state:
		return nil
	case p.State == "ACTIVE":
		return s.judgeDeactivation(r, p)
	}
	return s.judgeNewDemands(r, p, state)
}

// judgeNewDemands judges a change after which requests need the owners of a partition. Writes need them when it becomes
// ACTIVE. Queries need them as soon as it leaves PENDING, even for INACTIVE, because they cannot tell that it is empty.
func (s *Snapshot) judgeNewDemands(r *PartitionRing, p *Partition, state string) []Reason {
	after := *r
	after.Partitions = []Partition{*p}
	after.Partitions[0].State = state
	after.Partitions[0].Age = 0
	if state == "ACTIVE" {
		after.sharded = false // a shard without an owner would get work that no process does
	}
	c := s.ownersScenario(r)
	c.cautious = true
	j := &judge{view: s, ring: c.ring}
	if failures := c.partitionFailures(&after); len(failures) > 0 {
		return j.explain(attempt{after: c}, failures)
	}
	// The holder of a lease may have been told that these owners can stop, because nothing needed them.
	for _, lease := range s.Probes().Leases {
		announcesStop := lease.Partition == "" && lease.Job == ""
		if !announcesStop {
			continue
		}
		c = c.without(lease.Instances...)
		if failures := c.partitionFailures(&after); len(failures) > 0 {
			return j.explain(attempt{after: c, doubt: IfLeased, lease: &lease}, failures)
		}
	}
	return nil
}

// judgeDeactivation judges the partitions that take over the keys of an ACTIVE one. That can be any other ACTIVE
// partition, because each has many tokens and tenants have different shards.
func (s *Snapshot) judgeDeactivation(r *PartitionRing, p *Partition) []Reason {
	if r.States["ACTIVE"] == 1 {
		return []Reason{{Code: ReasonNoActivePartition, Ring: r.Name, Partitions: []int32{p.ID},
			Text: "it is the last ACTIVE partition: all writes would fail"}}
	}
	if r.sharded || r.Unused {
		return nil
	}
	c := s.ownersScenario(r)
	if writes, _ := c.hopeful().owners(r, p); writes.margin() < 0 {
		return nil // its writes fail already, so moving them is the cure, or at least no harm
	}
	c.cautious = true
	reason := Reason{Code: ReasonPartitionWrites, Ring: r.Name}
	var names []string
	for i := range r.Partitions {
		other := &r.Partitions[i]
		if other.ID == p.ID || other.State != "ACTIVE" {
			continue
		}
		if writes, _ := c.owners(r, other); writes.margin() < 0 {
			serves := func(id string) bool { return slices.Contains(writes.serving, id) }
			reason.Instances = append(reason.Instances, slices.DeleteFunc(other.instances(), serves)...)
			reason.Partitions = append(reason.Partitions, other.ID)
			names = append(names, fmt.Sprint(other.ID))
		}
	}
	if len(names) == 0 {
		return nil
	}
	reason.Text = fmt.Sprintf("its writes would move to %s with too few healthy owners, and fail there: %s",
		Plural(len(names), "partition"), JoinSome(names))
	reason.Remedy = "bring those owners back first"
	return []Reason{reason}
}
