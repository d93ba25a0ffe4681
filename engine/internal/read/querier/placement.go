package querier

import (
	"cmp"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Placement is everything that decides where the spans of a tenant belong, at one moment. A plan uses only one: if the
// write path changed between its two halves, ingesters and live-stores would both count the recent blocks, or neither.
type Placement struct {
	Ingesters  *ring.Ring
	Shard      *ring.Ring // the ingesters that own the tenant's spans
	LiveStores *ring.Ring
	Partitions *partition.Ring
	ShardSize  int // 0 for all ingesters or partitions
	// InPartitions says that the spans go to partitions, and not to ingesters. Pushed says that they get there directly,
	// and not through Kafka.
	InPartitions, Pushed bool
	// Disks are those whose records say that they may have spans for the request.
	Disks []census.Disk
}

// placed plans one request.
type placed struct {
	*Rings
	at Placement
}

// settings returns what the replicas of a group compare with their own placement.
func (r *placed) settings(g *group) *query.Placement {
	p := &query.Placement{Process: cmp.Or(r.ID, "the querier"), Receives: g.hasPushes(), NeedsAll: g.isWeak()}
	if g.ring == ringapi.HeldByLiveStores { // the owners of a partition share all its spans, whatever the settings are
		p.Receives = p.Receives || (r.at.InPartitions && r.at.Pushed)
		return p
	}
	p.Factor = r.at.Ingesters.PublishedFactor()
	p.ZoneAware = r.at.Ingesters.Config().ZoneAwareness
	p.ShardSize = max(r.at.ShardSize, 0)
	p.Receives = p.Receives || !r.at.InPartitions
	return p
}
