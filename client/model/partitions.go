package model

import (
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// partitionRules describes which owners of a partition ring requests need.
type partitionRules struct {
	needs product.Partitions
	// sharded partitions hold no data: other owners take over the work of one that fails.
	sharded bool
	// native owners report whether blocks have all their data.
	native bool
	// readsByZone is true if a query needs all owners of one zone that look healthy in the ring.
	readsByZone bool
	// writesToOwners is true if a distributor reports that owners store its writes, mayWriteToOwners if none denies it.
	writesToOwners, mayWriteToOwners bool
	// lookback is how long queries need the owners after the last write; zero if it is unknown.
	lookback     time.Duration
	lookbackFrom Source
}

// rulesOf returns the rules of a partition ring in a cluster whose product is known, or "".
func (s *Snapshot) rulesOf(r *PartitionRing, known string) partitionRules {
	spec := product.Named(r.Product).Partitions(r.Key)
	probes := s.Probes()
	rules := partitionRules{needs: spec, sharded: specOf(r.Product, r.Key).Kind == product.Sharded,
		native: product.Named(r.Product).Native, readsByZone: known != "" && !spec.ReadsHalf, lookbackFrom: SourceDefault}
	if spec.WritePath != "" {
		rules.mayWriteToOwners = probes.mayUse(spec.WritePath)
		rules.writesToOwners = rules.mayWriteToOwners && len(probes.distributors()) > 0
	}
	var read bool
	rules.lookback, _, read = probes.delays(&spec)
	if read {
		rules.lookbackFrom = SourceCluster
	}
	return rules
}

// Window returns how long a partition must be INACTIVE until no query needs its owners; zero if that is unknown or the
// partitions hold no data.
func (r *PartitionRing) Window() time.Duration {
	if r.lookback == 0 || r.sharded {
		return 0
	}
	return r.lookback + time.Second // rings have whole seconds
}

// WindowFrom returns the source of [PartitionRing.Window].
func (r *PartitionRing) WindowFrom() Source { return r.lookbackFrom }

// instances returns the instances of its owners.
func (p *Partition) instances() []string {
	ids := make([]string, len(p.Owners))
	for i := range p.Owners {
		ids[i] = p.Owners[i].Instance
	}
	return ids
}

// fillPartitions fills a partition ring. The instance rings must be filled already.
func (s *Snapshot) fillPartitions(r *PartitionRing, d *partition.Desc, p ringSettings) {
	r.Hash = d.TopologyHash().String()
	r.States = map[string]int{}
	r.HeartbeatTimeout = Duration(p.HeartbeatTimeout)
	r.InstanceRing = ringOfOwners(r.Key, product.Named(r.Product).Partitions(r.Key).Owners,
		ownerInstances(d), s.instanceIDs())
	instances, found := s.Ring(r.InstanceRing)
	if found {
		r.HeartbeatTimeout = instances.HeartbeatTimeout
		r.lostZones = instances.lostZones()
	}
	built := partition.New(d)
	owned := map[int32]float64{}
	for _, o := range built.Ownership() {
		owned[o.ID] = roundedPercent(o.Percent)
	}
	traffic := trafficOf(d)
	byPartition := map[int32][]Owner{}
	byID := map[string]*Instance{}
	if found {
		for i := range instances.Instances {
			byID[instances.Instances[i].ID] = &instances.Instances[i]
		}
	}
	for id, o := range d.Owners {
		if o.State == partition.OwnerDeleted {
			r.Tombstones++
			continue
		}
		byPartition[o.OwnedPartition] = append(byPartition[o.OwnedPartition], ownerOf(id, o, byID))
		r.Owners++
	}
	r.Partitions = make([]Partition, 0, len(d.Partitions))
	for id, entry := range d.Partitions {
		if entry.State == partition.Deleted {
			r.Tombstones++
			continue
		}
		out := Partition{ID: id, State: entry.State.ShortName(), Since: UnixTime(entry.StateTimestamp), Locked: entry.StateChangeLocked,
			LockedSince: UnixTime(entry.StateChangeLockedTimestamp), Ownership: owned[id], Traffic: traffic[id], Owners: byPartition[id]}
		if !out.Since.IsZero() {
			out.Age = Duration(s.At.Sub(out.Since))
		}
		if b, ok := built.Partition(id); ok {
			out.Tokens = len(b.Tokens)
		}
		delete(byPartition, id)
		r.States[out.State]++
		r.Partitions = append(r.Partitions, out)
	}
	for _, orphans := range byPartition {
		r.Orphans = append(r.Orphans, orphans...)
	}
	r.finish()
}

// finish sorts the partitions and their owners, and counts them.
func (r *PartitionRing) finish() {
	slices.SortFunc(r.Partitions, func(a, b Partition) int { return int(a.ID) - int(b.ID) })
	slices.SortFunc(r.Orphans, byZone)
	zones := map[string]bool{}
	var shares []float64
	for i := range r.Partitions {
		p := &r.Partitions[i]
		slices.SortFunc(p.Owners, byZone)
		for _, o := range p.Owners {
			if o.Health != NoInstance {
				zones[o.Zone] = true
			}
			if o.Readable() {
				p.HealthyOwners++
			}
		}
		if p.State == "ACTIVE" {
			shares = append(shares, p.Traffic)
		}
	}
	r.Zones = make([]string, 0, len(zones))
	for z := range zones {
		r.Zones = append(r.Zones, z)
	}
	slices.Sort(r.Zones)
	r.Spread = spreadOf(shares)
}

func byZone(a, b Owner) int {
	if d := strings.Compare(a.Zone, b.Zone); d != 0 {
		return d
	}
	return strings.Compare(a.ID, b.ID)
}

// Readable reports whether recent data can be read from the owner.
func (o *Owner) Readable() bool {
	isAlive := o.Health == Healthy || o.Health == Future
	hasReadableState := o.State == "ACTIVE" || o.State == "PENDING" || o.State == "LEAVING"
	return isAlive && hasReadableState
}

// ownerOf combines an owner entry with its instance.
func ownerOf(id string, o partition.Owner, instances map[string]*Instance) Owner {
	out := Owner{ID: id, Instance: partition.InstanceOf(id, o.OwnedPartition), Partition: o.OwnedPartition, Since: UnixTime(o.UpdatedTimestamp), Health: NoInstance}
	if i := instances[out.Instance]; i != nil {
		out.Zone = i.Zone
		out.Addr = i.Addr
		out.State = i.State
		out.Health = i.Health
	}
	return out
}

func ownerInstances(d *partition.Desc) []string {
	out := make([]string, 0, len(d.Owners))
	for id, o := range d.Owners {
		if o.State != partition.OwnerDeleted {
			out = append(out, partition.InstanceOf(id, o.OwnedPartition))
		}
	}
	return out
}

// instanceIDs returns the sorted ids of every instance ring.
func (s *Snapshot) instanceIDs() map[string][]string {
	out := map[string][]string{}
	for i := range s.Rings {
		ids := make([]string, len(s.Rings[i].Instances))
		for j := range ids {
			ids[j] = s.Rings[i].Instances[j].ID
		}
		out[s.Rings[i].Key] = ids
	}
	return out
}

// AllOwners returns the owners of all partitions, including missing ones, sorted by id.
func (r *PartitionRing) AllOwners() []Owner {
	all := slices.Clone(r.Orphans)
	for i := range r.Partitions {
		all = append(all, r.Partitions[i].Owners...)
	}
	slices.SortFunc(all, func(a, b Owner) int { return strings.Compare(a.ID, b.ID) })
	return all
}
