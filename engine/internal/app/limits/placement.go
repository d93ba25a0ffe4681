package limits

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// placing is one version of the overrides that place spans. Tenants cannot set these themselves.
type placing struct {
	limits *tenant.Overrides
	shards uint64 // see ShardsOf
}

func newPlacing(limits *tenant.Overrides) *placing {
	return &placing{limits: limits, shards: ShardsOf(limits)}
}

func (p *placing) shardSize(tenantID string) int {
	return p.limits.For(tenantID).Ingestion.TenantShardSize
}

// ShardsOf identifies the sizes of all shards by a number other than 0. Other limits must not change it, because
// ingesters then compare all their spans.
func ShardsOf(limits *tenant.Overrides) uint64 {
	return fingerprint(limits, func(l tenant.Limits) any { return l.Ingestion.TenantShardSize })
}

// pathsOf identifies the write paths of all tenants, of which those without a path have the usual one.
func pathsOf(limits *tenant.Overrides, usual string) uint64 {
	return fingerprint(limits, func(l tenant.Limits) any { return cmp.Or(l.Ingestion.WritePath, usual) })
}

// fingerprint identifies one setting of all tenants by a number other than 0. Ingesters of different releases compare
// it, so it must not change.
func fingerprint(limits *tenant.Overrides, setting func(tenant.Limits) any) uint64 {
	usual := setting(limits.For(tenant.Wildcard))
	text := fmt.Appendln(nil, usual)
	for _, id := range limits.Tenants() {
		if value := setting(limits.For(id)); value != usual {
			text = fmt.Appendln(text, id, value)
		}
	}
	return xxhash.Sum64(text) | 1
}

// ForReplica returns the function with which the replica of a role reads the overrides.
func (o *Overrides) ForReplica(role peer.Role) func() replica.Overrides {
	return func() replica.Overrides {
		p := o.placing.Load()
		var out replica.Overrides
		if role == peer.RoleIngester { // the owners of a partition share all its tenants
			out.Shards, out.ShardSize = p.shards, p.shardSize
		}
		return out
	}
}

// ForQuerier returns the function with which a querier reads the rings and the overrides, each of them once.
func (o *Overrides) ForQuerier(watched *rings.Replicas) func(tenantID string) querier.Placement {
	shards := replica.NewPlacement(watched.Ingesters.Ring)
	return func(tenantID string) querier.Placement {
		p, ingesters := o.placing.Load(), watched.Ingesters.Ring()
		size, path := p.shardSize(tenantID), o.pathIn(p.limits, tenantID)
		return querier.Placement{
			Ingesters: ingesters, Shard: shards.Shard(ingesters, tenantID, size), ShardSize: size,
			LiveStores: watched.LiveStores.Ring(), Partitions: watched.Partitions.Ring(),
			InPartitions: path != config.PathReplicated, Pushed: path == config.PathPartitions,
		}
	}
}

// DescribePlacement returns what the doctor compares between processes.
func (o *Overrides) DescribePlacement() *ringapi.Placement {
	p := o.placing.Load()
	return &ringapi.Placement{
		Factor: o.process.ReplicationFactor(), Shards: strconv.FormatUint(p.shards, 16),
		Paths: strconv.FormatUint(pathsOf(p.limits, o.process.Distributor.WritePath), 16),
	}
}
