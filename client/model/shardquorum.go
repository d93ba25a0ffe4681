package model

import (
	"maps"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// withShards returns the write quorum of the worst shard if that is worse than whole, the quorum of the whole ring.
//
// A shard places keys by itself, so a write can fail in it although the ring has its quorum. Building all shards takes
// too long for thousands of tenants, and only two cases need it. A shard with fewer instances than copies has a smaller
// margin. And in any shard, failed instances may share keys that they do not share in the ring. Those that are down
// then cost the read quorum, which needs the whole ring, so this matters only if one of them merely refuses writes.
//
// A shard that is too small for any write is left out: no stop makes it worse, and it would forbid all of them.
func (c *scenario) withShards(whole *Quorum, failed []string) *Quorum {
	sizes := c.ring.reported.shards
	cfg := c.placed.Config()
	worst := whole
	judge := func(tenant string, shard *ring.Ring) {
		if len(shard.Instances()) < shard.Need(cfg.ReplicationFactor) {
			return
		}
		if q := QuorumOf(KindQuorum, shard.Down(failed...), ring.Write, c.view.At); q != nil && q.Margin < worst.Margin {
			worst = q
			q.Tenant = tenant
		}
	}
	small := func(size int) bool { return size > 0 && size < cfg.ReplicationFactor }
	for _, tenant := range slices.Sorted(maps.Keys(sizes.ByTenant)) {
		size := sizes.ByTenant[tenant]
		mayShareKeys := size > 0 && len(c.refusing) > 0 && len(failed) > 1
		if small(size) || mayShareKeys {
			judge(tenant, c.placed.ShuffleShard(Raw(tenant), size))
		}
	}
	// Tenants that no process names have the default size, on any instances. With zones, every shard has all zones.
	if writable := c.placed.Writable(); small(sizes.Default) && !cfg.ZoneAwareness {
		ids := instanceIDs(writable)
		isFailed := func(id string) bool { return slices.Contains(failed, id) }
		if i := slices.IndexFunc(ids, isFailed); i >= 0 {
			ids = slices.Concat(slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !isFailed(id) }),
				slices.DeleteFunc(ids, isFailed))
		}
		judge(OtherTenants, writable.Without(ids[min(sizes.Default, len(ids)):]...))
	}
	return worst
}

// keys describes the keys that a quorum is about.
func (q *Quorum) keys() string {
	switch q.Tenant {
	case "":
		return "keys"
	case OtherTenants:
		return "keys in a shard of the default size"
	}
	return "keys in the shard of tenant " + q.Tenant
}
