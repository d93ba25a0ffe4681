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
		})
	}
	for rest := v.Orphans; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Partition == rest[0].Partition {
			n++
		}
		p.Partitions = append(p.Partitions, PagePartition{
			ID: rest[0].Partition, Corrupted: true, StateName: "UNKNOWN", OwnerIDs: ownerIDs(rest[:n]),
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

// DrainInput is the input of [BuildDrainStatus].
type DrainInput struct {
	Partition Partition
	// Prepared reports that a downscale of this server is prepared.
	Prepared bool
	// NotUploaded is the size of the spans on this server that are not uploaded yet, in bytes; -1: unknown.
	NotUploaded int64
	// Unbuilt is the number of records in Kafka that are in no block yet.
	Unbuilt int64
	// Horizon is the time for which queries read recent data from the owners of an INACTIVE partition.
	Horizon time.Duration
}

// BuildDrainStatus returns the reasons that prevent the removal of a partition, and the next step.
func BuildDrainStatus(in DrainInput, now time.Time) DrainStatus {
	p := in.Partition
	s := DrainStatus{
		Partition: p.ID, State: p.State, Since: p.Since, Locked: p.Locked, Owners: ownerIDs(p.Owners),
		Prepared: in.Prepared, NotUploaded: in.NotUploaded, Unbuilt: in.Unbuilt,
	}
	block := func(next, format string, args ...any) {
		s.Blocking = append(s.Blocking, fmt.Sprintf(format, args...))
		if s.Next == "" {
			s.Next = next
		}
	}
	if p.State == "INACTIVE" {
		s.ReadableUntil = p.Since.Add(in.Horizon)
	}
	if p.State == "PENDING" {
		block("wait until it is ACTIVE", "the partition is PENDING")
	} else if p.State != "INACTIVE" {
		block(fmt.Sprintf("ringctl partition deactivate %d", p.ID), "the partition is %s and accepts writes", p.State)
	}
	if p.Locked {
		block(fmt.Sprintf("ringctl partition unlock %d", p.ID), "its state is locked since %s", p.LockedSince.Format(time.RFC3339))
	}
	if s.ReadableUntil.After(now) {
		block("wait until "+s.ReadableUntil.Format(time.RFC3339), "queries read recent data from its owners until %s",
			s.ReadableUntil.Format(time.RFC3339))
	}
	if in.NotUploaded > 0 {
		block("wait until the data is uploaded", "%d bytes are not uploaded yet", in.NotUploaded)
	}
	if in.Unbuilt > 0 {
		block("wait for the block-builders", "%d records in Kafka are in no block yet", in.Unbuilt)
	}
	if len(p.Owners) > 0 {
		next := "stop the owners: POST /live-store/prepare-downscale on each, then stop the process"
		if in.Prepared {
			next = "stop the process, which removes it from the owners"
		}
		block(next, "it is owned by %s", strings.Join(s.Owners, ", "))
	}
	if s.Safe = len(s.Blocking) == 0; s.Safe {
		s.Next = fmt.Sprintf("ringctl partition remove %d", p.ID)
	}
	return s
}
