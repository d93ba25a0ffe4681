package model

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Resize returns the sizes of shards after the change.
func (w WhatIf) Resize(s Shards) Shards {
	if w.ShardSize == nil {
		return s
	}
	sizes := map[string]int{}
	maps.Copy(sizes, s.ByTenant)
	for _, tenant := range w.Tenants {
		sizes[tenant] = *w.ShardSize
	}
	if len(w.Tenants) == 0 {
		maps.DeleteFunc(sizes, func(_ string, size int) bool { return size == s.Default })
		s.Default = *w.ShardSize
	}
	s.ByTenant = sizes
	return s
}

// Rearranged returns a ring with the entries and settings that it has after a change.
func (s *Snapshot) Rearranged(r *Ring, h Hypothesis) *ring.Ring {
	return s.rearranged(r, s.ServingRing(r), &h)
}

// mostEven bounds the new instances whose tokens are chosen as tempod does, because each choice sorts all tokens.
const mostEven = 100

// withNew returns a ring with n further instances. Those of tempod take an even share from their peers, one after the
// other; those of other products draw random tokens.
func (s *Snapshot) withNew(r *Ring, placed *ring.Ring, n int) *ring.Ring {
	random := placed.WithNew(n, tokensPerInstance(r), s.At)
	if !r.known().Native || r.spec().Ingesters == nil || n > mostEven {
		return random
	}
	members := slices.Clone(placed.Writable().Instances())
	for _, i := range random.Instances() {
		if _, old := placed.InstanceByID(i.ID); old {
			continue
		}
		var taken []uint32
		peers := slices.DeleteFunc(slices.Clone(members), func(peer ring.Instance) bool {
			taken = append(taken, peer.Tokens...)
			return placed.Config().ZoneAwareness && peer.Zone != i.Zone
		})
		i.Tokens = ring.EvenTokens(i.ID, len(i.Tokens), peers, taken)
		members = append(members, i)
	}
	return placed.With(members...)
}

// simulateShards adds to a simulation what follows from its tenants and their shard size.
func (s *Snapshot) simulateShards(r *Ring, w WhatIf, before, after *ring.Ring, sim *Simulation) {
	old := s.Shards(r)
	resized := w.Resize(old)
	if !old.Known { // the given size then states the present one
		old = resized
	}
	if len(w.Tenants) == 1 && r.Kind.hasReplicas() {
		t := w.Tenants[0]
		was := before.ShuffleShard(t, old.Size(t))
		is := after.ShuffleShard(t, resized.Size(t))
		sim.Loads = loads(was, is)
		if old.Size(t) != resized.Size(t) {
			sim.Moved = ring.MovedKeys(was, is).Replicas * 100
		}
	} else if w.ShardSize != nil && sim.Loads == nil {
		sim.Loads = loads(before, after)
	}
	if w.ShardSize == nil || *w.ShardSize == 0 {
		return
	}
	tenants := w.Tenants
	if len(tenants) == 0 {
		tenants = []string{OtherTenants}
	}
	for _, t := range tenants {
		shard := after.ShuffleShard(t, *w.ShardSize)
		q := QuorumOf(r.Kind, shard, ring.Write, s.At)
		isWorse := q != nil && sim.After.Write != nil && q.Margin < sim.After.Write.Margin
		if !sim.OK || !isWorse {
			continue
		}
		q.Tenant = t
		sim.After.Write = q
		sim.OK = q.OK
		if !q.OK {
			sim.Reasons = append(sim.Reasons, Reason{Code: ReasonWriteQuorum, Ring: r.Name,
				Text: fmt.Sprintf("writes of %s of %s would fail", percent(q.Without), q.keys())})
		}
	}
	if n := len(after.ShuffleShard(tenants[0], *w.ShardSize).Instances()); r.Kind == KindQuorum &&
		n < after.Config().ReplicationFactor {
		sim.Limits = append(sim.Limits, Reason{Code: LimitFewerCopies, Ring: r.Name, Setting: old.Setting,
			Text: fmt.Sprintf("a shard of %s is below the replication factor", Plural(n, "instance"))})
	}
	shrinks := func(t string) bool {
		was, _ := s.shard(r, before, t, old.Size(t))
		is, _ := s.shard(r, before, t, *w.ShardSize)
		return len(is) < len(was) || !old.Known
	}
	if in := r.known().Load.Rings[r.spec().Name]; in != nil && in.Lowering != "" && slices.ContainsFunc(tenants, shrinks) {
		sim.Limits = append(sim.Limits, Reason{Code: LimitSetting, Ring: r.Name, Setting: old.Setting,
			Text: "lowering a shard size hides data: " + in.Lowering})
	}
}
