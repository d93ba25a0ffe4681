package ringapi

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// PartitionOptions configures [BuildPartitionRing].
type PartitionOptions struct {
	Key, Name string
	// Instances is the key of the owners' instance ring, Lookup its configuration.
	Instances string
	Lookup    ring.Config
	// Tokens includes the tokens.
	Tokens bool
}

// BuildPartitionRing returns the view of a partition ring, calculated from its value and that of the instance
// ring. It leaves out tombstones and shares the token slices.
func BuildPartitionRing(d *partition.Desc, instances *ring.Desc, o PartitionOptions, now time.Time) PartitionRing {
	r := partition.New(d)
	v := PartitionRing{
		Key: o.Key, Name: o.Name, Now: now.UTC(), InstanceRing: o.Instances,
		HeartbeatTimeout: o.Lookup.HeartbeatTimeout.Seconds(), Hash: d.TopologyHash().String(),
		States: map[string]int{}, Partitions: []Partition{},
	}
	owners := ownersByPartition(d, instances, o, now)
	shares := r.Ownership()
	for n, part := range r.Partitions() {
		p := Partition{
			ID: part.ID, State: part.State.ShortName(), Since: unixTime(part.StateTimestamp),
			Locked: part.StateChangeLocked, LockedSince: unixTime(part.StateChangeLockedTimestamp),
			NumTokens: len(part.Tokens), Ownership: shares[n].Percent, Owners: owners[part.ID],
		}
		for _, owner := range p.Owners {
			if owner.Health == Healthy {
				p.HealthyOwners++
			}
		}
		if p.Owners == nil {
			p.Owners = []Owner{}
		}
		if o.Tokens {
			p.Tokens = part.Tokens
		}
		delete(owners, part.ID)
		v.States[p.State]++
		v.Partitions = append(v.Partitions, p)
	}
	for _, id := range slices.Sorted(maps.Keys(owners)) {
		v.Orphans = append(v.Orphans, owners[id]...)
	}
	v.Problems = partitionProblems(v)
	return v
}

// ownersByPartition returns the owners with the health of their instances, sorted by zone and id.
func ownersByPartition(d *partition.Desc, instances *ring.Desc, o PartitionOptions, now time.Time) map[int32][]Owner {
	out := map[int32][]Owner{}
	for id, owner := range d.Owners {
		if owner.State == partition.OwnerDeleted {
			continue
		}
		instance, _, _ := partition.OwnerInstance(id)
		w := Owner{ID: id, Instance: instance, Partition: owner.OwnedPartition, Since: unixTime(owner.UpdatedTimestamp), Health: Missing}
		if inst, ok := instances.Instances[instance]; ok && inst.State != ring.Left {
			w.Zone, w.Health = inst.Zone, health(inst, o.Lookup.HeartbeatTimeout, now)
		}
		out[owner.OwnedPartition] = append(out[owner.OwnedPartition], w)
	}
	for _, list := range out {
		slices.SortFunc(list, func(a, b Owner) int {
			if c := strings.Compare(a.Zone, b.Zone); c != 0 {
				return c
			}
			return strings.Compare(a.ID, b.ID)
		})
	}
	return out
}

// partitionProblems returns problems that need action, sorted by severity.
func partitionProblems(v PartitionRing) []string {
	var out, unread, orphaned []string
	for _, p := range v.Partitions {
		switch {
		case p.HealthyOwners > 0 || p.State == "PENDING":
		case p.State == "INACTIVE" && len(p.Owners) == 0:
			orphaned = append(orphaned, fmt.Sprint(p.ID))
		default:
			unread = append(unread, fmt.Sprint(p.ID))
		}
	}
	if v.States["ACTIVE"] == 0 {
		out = append(out, "no partition is ACTIVE: nothing can be written")
	}
	if len(unread) > 0 {
		out = append(out, "no healthy owner, so recent data cannot be read: partition "+summarize(unread))
	}
	if len(orphaned) > 0 {
		out = append(out, "INACTIVE without owners, can be removed once blocks hold the data: partition "+summarize(orphaned))
	}
	if len(v.Orphans) > 0 {
		var names []string
		for _, o := range v.Orphans {
			names = append(names, o.ID)
		}
		out = append(out, "owners of partitions that do not exist: "+summarize(names))
	}
	return out
}

// Page returns the JSON of the partition page. Build the view with tokens.
func (v PartitionRing) Page() PartitionPage {
	p := PartitionPage{Key: v.Key, Now: v.Now, ViewHash: v.Hash, Problems: v.Problems, Partitions: []PagePartition{}}
	for _, part := range v.Partitions {
		state, _ := partition.ParseState(part.State)
		p.Partitions = append(p.Partitions, PagePartition{
			ID: part.ID, State: int32(state), StateTimestamp: part.Since, StateChangeLocked: part.Locked,
			OwnerIDs: ownerIDs(part.Owners), Tokens: part.Tokens, StateName: part.State,
			NumTokens: part.NumTokens, Ownership: part.Ownership, HealthyOwners: part.HealthyOwners,
			LockedSince: part.LockedSince, OwnersSince: ownersSince(part.Owners),
		})
	}
	for rest := v.Orphans; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Partition == rest[0].Partition {
			n++
		}
		p.Partitions = append(p.Partitions, PagePartition{
			ID: rest[0].Partition, Corrupted: true, StateName: "UNKNOWN", OwnerIDs: ownerIDs(rest[:n]),
			OwnersSince: ownersSince(rest[:n]),
		})
		rest = rest[n:]
	}
	slices.SortStableFunc(p.Partitions, func(a, b PagePartition) int { return int(int64(a.ID) - int64(b.ID)) })
	return p
}

func ownerIDs(owners []Owner) []string {
	ids := []string{}
	for _, o := range owners {
		ids = append(ids, o.ID)
	}
	slices.Sort(ids)
	return ids
}

func ownersSince(owners []Owner) map[string]time.Time {
	since := map[string]time.Time{}
	for _, o := range owners {
		since[o.ID] = o.Since
	}
	return since
}
