package querier

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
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
	// PathChanged says that replicas of the other role may have spans that are in no listed block yet.
	PathChanged bool
	// WasPushed says that distributors have lately sent spans directly to the partitions, so live-stores may still have
	// some that are in no listed block.
	WasPushed bool
}

// placed plans one request.
type placed struct {
	*Rings
	at Placement
}

// needs reports whether a result is partial without the replicas of a role, even if none of them says that it has spans
// of the tenant.
func (r *placed) needs(role peer.Role) bool {
	return r.at.PathChanged || r.at.InPartitions == (role == peer.RoleLiveStore)
}

// settings returns what the replicas of a role compare with their own placement.
func (r *placed) settings(role peer.Role) *query.Placement {
	p := &query.Placement{Process: cmp.Or(r.ID, "the querier")}
	if role == peer.RoleLiveStore { // the owners of a partition share all its spans, whatever the other settings are
		p.Receives = (r.at.InPartitions && r.at.Pushed) || r.at.WasPushed
		return p
	}
	p.Factor, p.ZoneAware = r.at.Ingesters.PublishedFactor(), r.at.Ingesters.Config().ZoneAwareness
	p.ShardSize, p.Receives = max(r.at.ShardSize, 0), r.needs(role)
	return p
}

// thinGaps returns a gap if a request to all replicas lacks so many ingesters that these may have all copies of a span.
// The ring tolerates that only for spans that were stored by its present settings; see [query.Response.FewestCopies].
func (r *round) thinGaps() []gap.Gap {
	if r.fewestCopies == 0 || r.q.CountOnce() {
		return nil
	}
	lacking := slices.Clone(r.plan.absent)
	for key := range r.excluded {
		if key.Role == peer.RoleIngester {
			lacking = append(lacking, key.ID)
		}
	}
	if len(lacking) < r.fewestCopies {
		return nil
	}
	slices.Sort(lacking)
	return []gap.Gap{gap.New(gap.Unreachable, "recent spans of %s that were stored with a lower replication_factor "+
		"or without zones; see: ringctl doctor", strings.Join(lacking, ", "))}
}

// soleHolderGaps returns a gap for each replica without a response that may have the last copy of some spans.
func (r *round) soleHolderGaps() (gaps []gap.Gap) {
	for _, key := range slices.SortedFunc(maps.Keys(r.soleHolders), ReplicaKey.compare) {
		// The replica that names a holder may know of its return before this process does.
		leftOut := key.Role == peer.RoleIngester && slices.Contains(r.plan.absent, key.ID)
		if r.excluded[key].Failed || leftOut {
			gaps = append(gaps, gap.New(gap.Unreachable, "recent spans of %s, which may be the last replica with spans "+
				"of an instance that has left; see: ringctl status", key.ID))
		}
	}
	return gaps
}
