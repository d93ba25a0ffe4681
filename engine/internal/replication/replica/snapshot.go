package replica

import (
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Overrides is one version of the settings that place the spans of tenants. Its functions always return the same.
type Overrides struct {
	// Shards identifies the sizes of all shards by a number other than 0.
	Shards uint64
	// ShardSize returns the number of replicas that a tenant uses, 0 for all. Nil means all for every tenant.
	ShardSize func(tenantID string) int
}

func (o *Overrides) shardSize(tenantID string) int {
	if o.ShardSize == nil {
		return 0
	}
	return max(o.ShardSize(tenantID), 0)
}

// snapshot is the placement at one moment: everything that decides where a span belongs. The ring brings the
// replication factor and zone awareness with it.
//
// Each of these settings can change at any time. A replica that copied the spans of its tokens in one shard, and then
// checked that it owns the tokens of a query in another, would confirm spans that it has never asked for. So a push, an
// exchange and a confirmation each take one snapshot and use no other.
type snapshot struct {
	ring *ring.Ring
	Overrides
	cache *Placement
}

// snapshot reads the placement.
func (c *Config) snapshot() snapshot {
	s := snapshot{ring: c.Placement.Ring(), cache: c.Placement}
	if c.Overrides != nil {
		s.Overrides = c.Overrides()
	}
	return s
}

// of returns the ring of the replicas that own the spans of a tenant.
func (s *snapshot) of(tenantID string) *ring.Ring {
	return s.cache.Shard(s.ring, tenantID, s.shardSize(tenantID))
}

// uncached is of for a former snapshot, which must not push the present shards out of the cache.
func (s *snapshot) uncached(tenantID string) *ring.Ring {
	if size := s.shardSize(tenantID); size > 0 {
		return s.ring.ShuffleShard(tenantID, size)
	}
	return s.ring.Writable()
}

// hasOwnersOf reports whether both snapshots give each span the same owners.
func (s *snapshot) hasOwnersOf(o *snapshot) bool {
	return s.Shards == o.Shards && (s.ring == o.ring || s.ring.SameRanges(o.ring))
}

// spread returns how the ring spreads the copies of a span.
func (s *snapshot) spread() spread {
	return spread{s.ring.PublishedFactor(), s.ring.Config().ZoneAwareness}
}

// spread has the settings that decide which replicas may be a quorum. The factor is 0 if the settings are unknown,
// as for the owners of a partition.
type spread struct {
	factor    int
	zoneAware bool
}

func spreadOf(p *peerpb.Placement) spread { return spread{int(p.GetFactor()), p.GetZoneAware()} }

func (s spread) message() *peerpb.Placement {
	if s.factor == 0 {
		return nil
	}
	return &peerpb.Placement{Factor: uint32(s.factor), ZoneAware: s.zoneAware}
}

// differs reports whether both are known and not the same.
func (s spread) differs(o spread) bool { return s.factor != 0 && o.factor != 0 && s != o }

// contrast names the setting in which the spread of one process differs from the spread of another.
func (s spread) contrast(process string, o spread, other string) string {
	if s.factor != o.factor {
		return fmt.Sprintf("replication_factor is %d for %s and %d for %s", s.factor, process, o.factor, other)
	}
	return fmt.Sprintf("zone_awareness_enabled is %t for %s and %t for %s", s.zoneAware, process, o.zoneAware, other)
}
