package querier

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func (r *placed) planLiveStores(p *Plan, q *query.Request, excluded Excluded, now time.Time) {
	partitions := r.at.Partitions
	liveStores := r.at.LiveStores
	if r.local(p, peer.RoleLiveStore, liveStores, q) {
		for id, g := range p.groups {
			if id.ring == ringapi.HeldByLiveStores {
				r.addLocalOwner(g)
			}
		}
		return
	}
	inUse := r.at.InPartitions
	view := partitions.OwnersHash()
	plan, err := partitions.Readers(liveStores, ring.Read, r.Lookback, now)
	if len(partitions.Partitions()) == 0 {
		err = ring.ErrEmptyRing
	}
	if err != nil && inUse {
		p.AddGaps(gap.New(gap.Unreachable, "recent spans of livestore-partitions: %v; see: ringctl partitions", err))
	}
	shares := map[int32][]ring.TokenRange{}
	if inUse && q.CountOnce() {
		shares = dividePartitions(r.shard(partitions, q.Tenant), plan.Sets)
	}
	for _, set := range plan.Sets {
		g := p.group(groupID{ringapi.HeldByLiveStores, set.Partition})
		r.addOwners(g, set, now)
		if q.CountOnce() {
			r.chooseOwner(p, q, set, excluded, shares[set.Partition], partitions, view)
			continue
		}
		for _, i := range set.Instances {
			p.Replicas = append(p.Replicas, Replica{Role: peer.RoleLiveStore, View: view, Placement: r.settings(g),
				Former: !inUse, group: g.groupID, rank: r.rank(i, peer.RoleLiveStore, nil)}.at(i))
		}
	}
}

// addLocalOwner makes the only live-store, which runs in this process, the healthy member of its group.
func (r *placed) addLocalOwner(g *group) {
	g.isLocal = true
	for _, i := range r.at.LiveStores.Instances() {
		g.addMember(&i, i.ID == r.ID, false)
	}
}

// addOwners adds the owners of a partition to its group. A majority of them acknowledges a push, and each of them
// reads all records from Kafka.
func (r *placed) addOwners(g *group, set partition.PartitionSet, now time.Time) {
	owners := r.at.Partitions.OwnersOf(set.Partition)
	part, _ := r.at.Partitions.Partition(set.Partition)
	isOver := part.State == partition.Inactive && r.Lookback > 0 && part.StateTimestamp < now.Add(-r.Lookback).Unix()
	g.spread.Copies = len(owners)
	if r.at.Pushed {
		g.spread.Copies = len(owners)/2 + 1
	}
	for _, owner := range owners {
		id, _, _ := partition.OwnerInstance(owner)
		i, ok := r.at.LiveStores.InstanceByID(id)
		if !ok && slices.ContainsFunc(g.recorded, func(d census.Disk) bool { return d.Instance == id }) {
			continue // it would count as a second disk
		}
		if !ok {
			i = &ring.Instance{ID: id, State: ring.Active}
		}
		isHealthy := slices.ContainsFunc(set.Instances, func(other *ring.Instance) bool { return other.ID == id })
		g.addMember(i, isHealthy, r.at.InPartitions && !isOver)
	}
}

// shard returns the partitions to which distributors send the spans of a tenant.
func (r *placed) shard(all *partition.Ring, tenantID string) *partition.Ring {
	if r.at.ShardSize <= 0 {
		return all
	}
	return all.ShuffleShard(tenantID, r.at.ShardSize)
}

// lastMove returns when tokens moved between partitions for the last time, in Unix seconds, 0 for never: one became ACTIVE or
// INACTIVE while another was ACTIVE.
func lastMove(partitions *partition.Ring) (last int64) {
	all := partitions.Partitions()
	for _, p := range all {
		moved := (p.State == partition.Active || p.State == partition.Inactive) && slices.ContainsFunc(all, func(o partition.Partition) bool {
			return o.State == partition.Active && o.ID != p.ID && o.StateTimestamp < p.StateTimestamp
		})
		if moved {
			last = max(last, p.StateTimestamp)
		}
	}
	return last
}

// chooseOwner adds an owner of a partition. It counts all spans of the partition that it holds, also those with tokens that
// went to this partition only for a while; the recent blocks are divided by tokens. A metrics request about whole traces is
// the exception: each trace must be evaluated in one place.
func (r *placed) chooseOwner(p *Plan, q *query.Request, set partition.PartitionSet, excluded Excluded,
	share []ring.TokenRange,
	partitions *partition.Ring, view uint64) {
	declined := func(i *ring.Instance) bool { // an owner of a partition has all its tokens, or none
		d := excluded[ReplicaKey{peer.RoleLiveStore, i.ID}].declined
		return d != nil && d.view == view
	}
	to := prefer(set.Instances, func(i *ring.Instance) uint64 {
		return r.rank(i, peer.RoleLiveStore, excluded) | rankIf(declined(i), rankDeclined)
	})
	if to == nil {
		if r.at.InPartitions { // otherwise the records say whether the partition is needed
			p.AddGaps(gap.New(gap.Unreachable, "recent spans of partition %d: no owner answers; see: ringctl partitions",
				set.Partition))
		}
		return
	}
	x, incomplete := excluded.lacking(ReplicaKey{peer.RoleLiveStore, to.ID})
	if incomplete {
		p.AddGaps(gap.New(gap.Unconfirmed,
			"recent spans of partition %d: %s may lack some: %v; see: ringctl partitions",
			set.Partition, to.ID, x.Err))
	}
	replica := Replica{Role: peer.RoleLiveStore, Confirm: !incomplete, View: view,
		Tokens: share, ReadsRecentBlocks: share != nil, Former: !r.at.InPartitions}.at(to)
	replica.group = groupID{ringapi.HeldByLiveStores, set.Partition}
	replica.Placement = r.settings(p.group(replica.group))
	replica.share = share
	replica.MayDecline = !incomplete && !declined(to)
	if q.WholeTraces {
		replica.ViewTime = partitions.LastChange()
	}
	replica.Moved = lastMove(partitions) > r.Now().Add(-r.Lookback).Unix()
	// Even metrics of single spans need a split, for an export that was repeated just when its tokens moved. Only the
	// live-stores can tell, because the ring does not show a change of the tenant's shard.
	if r.at.InPartitions && (q.WholeTraces || len(partitions.Partitions()) > 1) {
		replica.Split = &query.Split{Share: share}
	}
	if countsSpans(q) {
		replica.ReadsRecentBlocks = true
		replica.Tokens = nil
		replica.RecentBlockTokens = append([]ring.TokenRange{},
			share...)
	}
	p.Replicas = append(p.Replicas, replica)
}

// dividePartitions divides the tokens between the ACTIVE partitions. The tokens of one that cannot be queried go to another.
func dividePartitions(partitions *partition.Ring, sets []partition.PartitionSet) map[int32][]ring.TokenRange {
	shares := map[int32][]ring.TokenRange{}
	if len(sets) == 0 {
		return shares
	}
	var tokens []uint32
	for _, p := range partitions.Partitions() {
		if p.State == partition.Active {
			tokens = append(tokens, p.Tokens...)
		}
	}
	slices.Sort(tokens)
	give := func(first, last uint32) {
		id, err := partitions.ActivePartitionForKey(first)
		if err != nil || !slices.ContainsFunc(sets, func(s partition.PartitionSet) bool { return s.Partition == id }) {
			id = sets[0].Partition
		}
		shares[id] = append(shares[id], ring.TokenRange{First: first, Last: last})
	}
	from := uint32(0)
	for _, t := range slices.Compact(tokens) {
		if t > from {
			give(from, t-1)
		}
		from = t
	}
	give(from, ^uint32(0))
	return shares
}
