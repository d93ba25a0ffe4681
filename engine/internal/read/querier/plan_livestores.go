package querier

import (
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func (r *placed) planLiveStores(
	p *Plan, q *query.Request, excluded Excluded, now time.Time,
) (covered func(Excluded) bool) {
	partitions, liveStores := r.at.Partitions, r.at.LiveStores
	if r.local(p, peer.RoleLiveStore, liveStores, q) {
		return alwaysCovered
	}
	inUse, view := r.at.InPartitions, partitions.OwnersHash()
	plan, err := partitions.Readers(liveStores, ring.Read, r.Lookback, now)
	needed, empty := r.needs(peer.RoleLiveStore), len(partitions.Partitions()) == 0
	if empty {
		err = ring.ErrEmptyRing
	}
	if err != nil && (inUse || !empty) {
		p.addUnreachable(needed,
			gap.New(gap.Unreachable, "recent spans of livestore-partitions: %v; see: ringctl partitions", err))
	}
	if q.CountOnce() {
		shares := map[int32][]ring.TokenRange{}
		if inUse {
			shares = dividePartitions(r.shard(partitions, q.Tenant), plan.Sets)
		}
		for _, set := range plan.Sets {
			r.chooseOwner(p, q, set, excluded, shares[set.Partition], partitions, view)
		}
		return alwaysCovered
	}
	asked := map[string]bool{}
	for _, set := range plan.Sets {
		absent := partitions.UnhealthyOwners(set.Partition, liveStores, ring.Read, now)
		if needed {
			p.Unhealthy = append(p.Unhealthy, absent...)
		}
		if need, have := r.ownersNeeded(partitions, set.Partition, now), len(set.Instances); have < need {
			p.addUnreachable(needed, gap.New(gap.Unreachable,
				"recent spans of partition %d: %d of its owners are healthy, %d are needed to have "+
					"them all; unhealthy: %s; see: ringctl partitions",
				set.Partition, have, need, strings.Join(absent, ", ")))
		}
		for _, i := range set.Instances {
			if !asked[i.ID] {
				asked[i.ID] = true
				p.Replicas = append(p.Replicas, Replica{Role: peer.RoleLiveStore, View: view,
					Placement: r.settings(peer.RoleLiveStore), Former: !inUse}.at(i))
			}
		}
	}
	return func(x Excluded) bool {
		for _, set := range plan.Sets {
			left := 0
			for _, i := range set.Instances {
				if _, ok := x[ReplicaKey{peer.RoleLiveStore, i.ID}]; !ok {
					left++
				}
			}
			if left < min(len(set.Instances), r.ownersNeeded(partitions, set.Partition, now)) {
				return false
			}
		}
		return true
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
		p.addUnreachable(r.needs(peer.RoleLiveStore), gap.New(gap.Unreachable,
			"recent spans of partition %d: no owner answers; see: ringctl partitions",
			set.Partition))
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
	replica.Placement, replica.share = r.settings(peer.RoleLiveStore), share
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
		replica.ReadsRecentBlocks, replica.Tokens, replica.RecentBlockTokens = true, nil, append([]ring.TokenRange{},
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

// ownersNeeded returns how many owners of a partition have all its recent spans together: a majority acknowledges each span.
func (r *placed) ownersNeeded(partitions *partition.Ring, id int32, now time.Time) int {
	if p, ok := partitions.Partition(id); ok && p.State == partition.Inactive && r.Lookback > 0 && p.StateTimestamp < now.Add(-r.Lookback).Unix() {
		return 0
	}
	n := len(partitions.OwnersOf(id))
	return n - n/2
}
