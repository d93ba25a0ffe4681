package assembly

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// placing is one version of the overrides that place spans. Tenants cannot set these themselves.
type placing struct {
	limits        *tenant.Overrides
	shards, paths uint64          // see shardsOf and pathsOf
	former        []formerPlacing // with other write paths, the oldest first
}

// formerPlacing is a version of the overrides that was in force until a time.
type formerPlacing struct {
	limits *tenant.Overrides
	until  time.Time
}

// formerPlacings bounds the versions that a process remembers.
const formerPlacings = 8

func newPlacing(limits *tenant.Overrides) *placing {
	return &placing{limits: limits, shards: shardsOf(limits), paths: pathsOf(limits, "")}
}

// after makes a new version remember the one before it, which is nil at the start. It returns p.
func (p *placing) after(before *placing, now time.Time) *placing {
	switch {
	case before == nil:
	case before.paths == p.paths:
		p.former = before.former
	default:
		kept := before.former[max(0, len(before.former)+1-formerPlacings):]
		p.former = append(slices.Clone(kept), formerPlacing{before.limits, now})
	}
	return p
}

func (p *placing) shardSize(tenantID string) int {
	return p.limits.For(tenantID).Ingestion.TenantShardSize
}

// shardsOf identifies the sizes of all shards by a number other than 0. Other limits must not change it, because
// ingesters then compare all their spans.
func shardsOf(limits *tenant.Overrides) uint64 {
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

// pathIn returns the write path of a tenant in one version of the overrides.
func (e *Engine) pathIn(limits *tenant.Overrides, tenantID string) string {
	return cmp.Or(limits.For(tenantID).Ingestion.WritePath, e.cfg.Distributor.WritePath)
}

// replicaOverrides returns the function with which the replica of a role reads the overrides.
func (e *Engine) replicaOverrides(role peer.Role) func() replica.Overrides {
	path := config.PathReplicated
	if role == peer.RoleLiveStore {
		path = config.PathPartitions
	}
	return func() replica.Overrides {
		p := e.limits.placing.Load()
		o := replica.Overrides{Paths: p.paths, Receives: func(id string) bool { return e.pathIn(p.limits, id) == path }}
		if role == peer.RoleIngester { // the owners of a partition share all its tenants
			o.Shards, o.ShardSize = p.shards, p.shardSize
		}
		return o
	}
}

// querierPlacement returns the function with which a querier reads the rings and the overrides, each of them once.
func (e *Engine) querierPlacement(rings *replicaRings) func(tenantID string) querier.Placement {
	shards := replica.NewPlacement(rings.ingesters.Ring, nil)
	inBlocks := untilListed(&e.cfg, max(untilCut(e.cfg.Ingester.Recent), untilPartitionBlock(&e.cfg)))
	return func(tenantID string) querier.Placement {
		p, ingesters := e.limits.placing.Load(), rings.ingesters.Ring()
		size, path := p.shardSize(tenantID), e.pathIn(p.limits, tenantID)
		changed, wasPushed := false, false
		for _, f := range p.former {
			if was := e.pathIn(f.limits, tenantID); time.Since(f.until) < inBlocks {
				changed = changed || (was == config.PathReplicated) != (path == config.PathReplicated)
				wasPushed = wasPushed || was == config.PathPartitions
			}
		}
		return querier.Placement{
			Ingesters: ingesters, Shard: shards.Shard(ingesters, tenantID, size), ShardSize: size,
			LiveStores: rings.liveStores.Ring(), Partitions: rings.partitions.Ring(),
			InPartitions: path != config.PathReplicated, Pushed: path == config.PathPartitions, PathChanged: changed,
			WasPushed: wasPushed,
		}
	}
}

// describePlacement returns what the doctor compares between processes.
func (e *Engine) describePlacement() *ringapi.Placement {
	p := e.limits.placing.Load()
	out := &ringapi.Placement{
		Factor: e.cfg.ReplicationFactor(), Shards: strconv.FormatUint(p.shards, 16),
		Paths: strconv.FormatUint(pathsOf(p.limits, e.cfg.Distributor.WritePath), 16),
	}
	if r := e.replicas[peer.RoleIngester]; r != nil {
		out.FewestCopies = r.FewestCopies()
	}
	return out
}

// settingsInForce returns the public settings with the replication factor that ringctl must judge a stop by: the one
// that the ingesters publish, or 1 while spans may still have a single copy. configured is the result of
// publicSettings, which usually fits.
func (e *Engine) settingsInForce(configured string) string {
	w := e.rings.instances[config.RingIngester]
	if w == nil {
		return configured
	}
	factor := w.Ring().PublishedFactor()
	if r := e.replicas[peer.RoleIngester]; r != nil && r.FewestCopies() == 1 {
		factor = 1
	}
	if factor == 0 || factor == e.cfg.ReplicationFactor() || len(w.Ring().Instances()) < 2 {
		return configured
	}
	cfg := e.cfg
	cfg.Ingester.Lifecycler.Ring.ReplicationFactor = factor
	return e.publicSettings(&cfg)
}

// watchFactor returns the service that logs when the ingesters overrule the replication factor of this process.
func (e *Engine) watchFactor(w *membership.Watcher) service {
	return service{"watch of the replication factor", func(ctx context.Context) error {
		configured := e.cfg.ReplicationFactor()
		for last := configured; clock.Sleep(ctx, 10*time.Second) == nil; {
			factor := cmp.Or(w.Ring().PublishedFactor(), last)
			if factor != last && factor != configured {
				e.log.Warn("replication_factor has no effect yet: all processes use the highest replication_factor that any "+
					"ingester has; see: ringctl doctor", "configured", configured, "in_force", factor)
			}
			last = factor
		}
		return nil
	}}
}
