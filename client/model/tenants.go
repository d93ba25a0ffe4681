package model

import (
	"maps"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// OtherTenants stands for all tenants that use the whole ring.
const OtherTenants = "*"

// shardSizes returns the shard sizes that tempod's distributors report: the default, and those of the tenants that any process
// names. known is false without such a distributor, and if a process has hidden some tenants.
func (p *Probes) shardSizes() (usual int, byTenant map[string]int, known bool) {
	byTenant = map[string]int{}
	for _, decides := range []bool{false, true} {
		for _, process := range p.Processes {
			if process.Report == nil || process.Report.Ingesters == nil || process.Runs("distributor") != decides {
				continue
			}
			if process.Report.Ingesters.ShardsHidden {
				return 0, map[string]int{}, false
			}
			for id, size := range process.Report.Ingesters.ShardSizes {
				byTenant[Printable(id)] = size
			}
			usual = process.Report.Ingesters.ShardSize
			known = known || decides
		}
	}
	return usual, byTenant, known
}

// ShardSize returns the shard size of a tenant, 0 for the whole ring. known is false if nothing reports it.
func (s *Snapshot) ShardSize(tenant string) (size int, known bool) {
	for i := range s.Rings {
		if shards := s.Shards(&s.Rings[i]); shards.Known && !s.Rings[i].Unused {
			return shards.Size(tenant), true
		}
	}
	return 0, false
}

// Shard returns the instances of a ring that receive the writes of a tenant, sorted. In a ring of the owners of partitions, they
// are those of the tenant's partitions. ok is false if the ring is not divided among tenants.
func (s *Snapshot) Shard(r *Ring, tenant string, size int) (ids []string, ok bool) {
	if s.lacksShards(r) {
		return nil, false
	}
	return s.shard(r, s.ServingRing(r), tenant, size)
}

// lacksShards reports whether the product is known to spread every tenant over the whole ring.
func (s *Snapshot) lacksShards(r *Ring) bool {
	shards := s.Shards(r)
	return shards.Known && shards.Setting == ""
}

func (s *Snapshot) shard(r *Ring, placed *ring.Ring, tenant string, size int) (ids []string, ok bool) {
	if r.Tokens > 0 && r.Kind.hasReplicas() {
		return instanceIDs(placed.ShuffleShard(tenant, size)), true
	}
	for n := range s.PartitionRings {
		pr := &s.PartitionRings[n]
		if pr.InstanceRing != r.Key || pr.sharded {
			continue
		}
		active := partition.New(s.contents.partitions[pr.Key]).ShuffleShard(tenant, size).IDs(partition.Active)
		for _, o := range pr.AllOwners() {
			if slices.Contains(active, o.Partition) {
				ids = append(ids, o.Instance)
			}
		}
		slices.Sort(ids)
		return slices.Compact(ids), true
	}
	return nil, false
}

func instanceIDs(r *ring.Ring) []string {
	ids := make([]string, len(r.Instances()))
	for n := range ids {
		ids[n] = r.Instances()[n].ID
	}
	return ids
}

// TenantImpact describes what a simulated failure means for one tenant.
type TenantImpact struct {
	// Tenant is its ID, or [OtherTenants].
	Tenant    string `json:"tenant"`
	ShardSize int    `json:"shardSize"`
	// Instances is the number of instances in its shard, and Lost are those of them that fail or are removed.
	Instances int      `json:"instances"`
	Lost      []string `json:"lost"`
	// Write is the quorum of its writes afterwards; nil in a ring without tokens.
	Write *Quorum `json:"write,omitempty"`
}

// tenantImpacts judges the tenants of a request or, without any, those with a shard that the cluster names.
func (s *Snapshot) tenantImpacts(r *Ring, w WhatIf, lost []string, after *ring.Ring) ([]TenantImpact, error) {
	shards := s.Shards(r)
	before := s.ServingRing(r)
	if s.lacksShards(r) && (len(w.Tenants) > 0 || w.ShardSize != nil) {
		return nil, Fail(CodeUsage, "ring "+r.Name, "", "tenants have no shards in it")
	}
	shards = w.Resize(shards)
	usual := shards.Default
	sizes := shards.ByTenant
	if len(w.Tenants) > 0 {
		sizes = map[string]int{}
	} else if usual == 0 && len(sizes) > 0 {
		sizes[OtherTenants] = 0
	}
	for _, tenant := range w.Tenants {
		size, err := s.ResolveShardSize(tenant, w.ShardSize)
		if err != nil {
			return nil, err
		}
		sizes[tenant] = size
	}
	var out []TenantImpact
	for _, tenant := range slices.Sorted(maps.Keys(sizes)) {
		shard, ok := s.shard(r, before, tenant, sizes[tenant])
		if !ok && len(w.Tenants) > 0 {
			return nil, Fail(CodeUsage, "ring "+r.Name, "", "tenants have no shards in it")
		} else if !ok {
			break
		}
		t := TenantImpact{Tenant: tenant, ShardSize: sizes[tenant], Instances: len(shard)}
		t.Lost = slices.DeleteFunc(append([]string{}, shard...), func(id string) bool { return !slices.Contains(lost, id) })
		t.Write = QuorumOf(r.Kind, after.ShuffleShard(tenant, t.ShardSize), ring.Write, s.At)
		out = append(out, t)
	}
	return out, nil
}

// ResolveShardSize returns the given shard size of a tenant, or else the one that the cluster reports.
func (s *Snapshot) ResolveShardSize(tenant string, given *int) (int, error) {
	if given != nil {
		return *given, nil
	}
	size, known := s.ShardSize(tenant)
	if !known {
		return 0, Fail(CodeUsage, "tenant "+tenant, "pass --shard-size; 0 is the whole ring", "no distributor reports its shard size")
	}
	return size, nil
}
