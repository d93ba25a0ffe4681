package model

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// WhatIf describes hypothetical changes of an instance ring, applied in the order of the fields.
type WhatIf struct {
	// Ring is the key or short name.
	Ring string
	// Lose are instances that fail, and LoseZones whole zones. Their entries remain.
	Lose      []string
	LoseZones []string
	// Remove are instances whose entries are removed.
	Remove []string
	// Add new instances, or change the replication factor or the number of tokens of every instance.
	Add               int
	ReplicationFactor int
	Tokens            int
	// Tenants are judged one by one; without any, those with a shard that the cluster names. ShardSize overrides their size.
	// Without Tenants, it replaces the default size.
	Tenants   []string
	ShardSize *int
}

// Simulation compares a ring before and after.
type Simulation struct {
	Ring   string  `json:"ring"`
	Key    string  `json:"key"`
	Before Outcome `json:"before"`
	After  Outcome `json:"after"`
	// Moved is the share of replicas that move to another instance, in percent. An instance that only fails moves none.
	Moved float64 `json:"movedPercent"`
	// Loads are the instances whose share changes.
	Loads []Load `json:"loads,omitempty"`
	// LostPartitions lack the owners that they need after the change.
	LostPartitions []LostPartition `json:"lostPartitions,omitempty"`
	// Tenants describes the shards of tenants; empty if none is known.
	Tenants []TenantImpact `json:"tenants,omitempty"`
	// OK, Reasons and Limits are the [Judgement] of the change.
	OK      bool     `json:"ok"`
	Reasons []Reason `json:"reasons,omitempty"`
	Limits  []Reason `json:"limits,omitempty"`
}

// Outcome describes the ring before or after the change.
type Outcome struct {
	Instances         int     `json:"instances"`
	Healthy           int     `json:"healthy"`
	ReplicationFactor int     `json:"replicationFactor"`
	Write             *Quorum `json:"write,omitempty"`
	Read              *Quorum `json:"read,omitempty"`
	Spread            Spread  `json:"ownership"`
	// EffectiveSpread describes the shares of all keys of which the instances hold a copy.
	EffectiveSpread Spread `json:"effectiveOwnership,omitzero"`
}

// Load is the share of one instance before and after the change.
type Load struct {
	ID     string  `json:"id"`
	Zone   string  `json:"zone,omitempty"`
	Before float64 `json:"beforePercent"`
	After  float64 `json:"afterPercent"`
	// EffectiveBefore and EffectiveAfter are its shares of all keys, see [Instance].EffectiveOwnership.
	EffectiveBefore float64 `json:"effectiveBeforePercent"`
	EffectiveAfter  float64 `json:"effectiveAfterPercent"`
}

// LostPartition is a partition on which requests fail.
type LostPartition struct {
	Ring  string `json:"ring"`
	ID    int32  `json:"id"`
	State string `json:"state"`
}

// Simulate predicts the effect of changes from the snapshot alone.
func (s *Snapshot) Simulate(w WhatIf) (*Simulation, error) {
	r, ok := s.Ring(w.Ring)
	if !ok {
		return nil, s.NotFound("ring", w.Ring, s.ringNames())
	}
	lose, err := r.resolve(w.Lose, w.LoseZones)
	if err != nil {
		return nil, err
	}
	if _, err := r.resolve(w.Remove, nil); err != nil {
		return nil, err
	}
	h := Hypothesis{Stop: lose, Remove: w.Remove, Add: w.Add, ReplicationFactor: w.ReplicationFactor, Tokens: w.Tokens,
		Leases: s.Probes().Leases}
	j := s.Judge(r, h)
	before := s.ServingRing(r)
	after := s.rearranged(r, before.Down(lose...), &h)
	sim := &Simulation{Ring: r.Name, Key: r.Key, Before: s.outcome(before), After: s.outcome(after),
		OK: j.OK(), Reasons: j.Reasons, Limits: j.Limits}
	sim.Before.Write = r.Write
	sim.Before.Read = r.Read
	sim.After.Write = j.Write
	sim.After.Read = j.Read
	heldBefore := holdingsOf(r.placing(before))
	heldAfter := holdingsOf(r.placing(after))
	sim.Before.EffectiveSpread = heldBefore.spread
	sim.After.EffectiveSpread = heldAfter.spread
	changesInstances := len(w.Remove) > 0 || w.Add > 0
	changesPlacement := w.ReplicationFactor > 0 || w.Tokens > 0
	if before.TokenCount() > 0 && (changesInstances || changesPlacement) {
		sim.Moved = ring.MovedKeys(before.Writable(), after.Writable()).Replicas * 100
		sim.Loads = loads(before, after)
		for n := range sim.Loads {
			l := &sim.Loads[n]
			l.EffectiveBefore = heldBefore.byID[l.ID]
			l.EffectiveAfter = heldAfter.byID[l.ID]
		}
	}
	s.simulateShards(r, w, before, after, sim)
	sim.LostPartitions = s.lostPartitions(j.Reasons)
	sim.Tenants, err = s.tenantImpacts(r, w, slices.Concat(lose, w.Remove), after)
	if err != nil {
		return nil, err
	}
	return sim, nil
}

// lostPartitions lists the partitions that reasons name.
func (s *Snapshot) lostPartitions(reasons []Reason) (out []LostPartition) {
	for _, reason := range reasons {
		for _, id := range reason.Partitions {
			r, _ := s.PartitionRing(reason.Ring)
			p, _ := r.Partition(id)
			out = append(out, LostPartition{Ring: r.Name, ID: id, State: p.State})
		}
	}
	return out
}

// LostIn reports whether a quorum is lost after a change.
func (q *Quorum) LostIn(after *Quorum) bool {
	wasHeld := q != nil && q.OK
	return wasHeld && (after == nil || !after.OK)
}

// ServingRing returns the ring for lookups and quorums. Instances that cannot serve count as failed, even if their
// heartbeats are fresh.
func (s *Snapshot) ServingRing(r *Ring) *ring.Ring {
	built := placedRing(s.contents.rings[r.Key], s.contents.configs[r.Key])
	if down := s.contents.down[r.Key]; len(down) > 0 {
		return built.Down(down...)
	}
	return built
}

func (s *Snapshot) ringNames() []string {
	out := make([]string, len(s.Rings))
	for i := range s.Rings {
		out[i] = s.Rings[i].Name
	}
	return out
}

// resolve returns the given instances and those of the given zones, sorted and distinct. Unknown names are an error.
func (r *Ring) resolve(ids, zones []string) ([]string, error) {
	var known []string
	for i := range r.Instances {
		known = append(known, r.Instances[i].ID)
	}
	var out []string
	for _, id := range ids {
		if _, ok := r.Instance(id); !ok {
			return nil, NotFound("instance", id, known)
		}
		out = append(out, id)
	}
	for _, z := range zones {
		n := len(out)
		for i := range r.Instances {
			if r.Instances[i].Zone == z {
				out = append(out, r.Instances[i].ID)
			}
		}
		if len(out) == n {
			var names []string
			for _, zone := range r.Zones {
				names = append(names, zone.Name)
			}
			return nil, NotFound("zone", z, names)
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// tokensPerInstance returns the most common number of tokens, or 512 in an empty ring.
func tokensPerInstance(r *Ring) int {
	count := map[int]int{}
	best := 0
	for i := range r.Instances {
		n := r.Instances[i].Tokens
		count[n]++
		winsTie := count[n] == count[best] && n > best
		isBetter := best == 0 || count[n] > count[best] || winsTie
		if n > 0 && isBetter {
			best = n
		}
	}
	if best == 0 {
		return 512
	}
	return best
}

func (s *Snapshot) outcome(built *ring.Ring) Outcome {
	o := Outcome{Instances: len(built.Instances()), ReplicationFactor: built.Config().ReplicationFactor}
	timeout := built.Config().HeartbeatTimeout
	for i := range built.Instances() {
		if HeartbeatHealth(&built.Instances()[i], s.At, timeout) == Healthy {
			o.Healthy++
		}
	}
	byZone := map[string][]float64{}
	var all []float64
	for _, w := range built.Writable().Ownership() {
		if w.Tokens > 0 {
			byZone[w.Zone] = append(byZone[w.Zone], w.Percent)
			all = append(all, w.Percent)
		}
	}
	o.Spread = spreadOf(all)
	o.Spread.MaxOverZoneMean = 0
	for _, shares := range byZone {
		o.Spread.MaxOverZoneMean = max(o.Spread.MaxOverZoneMean, spreadOf(shares).MaxOverMean)
	}
	return o
}

func loads(before, after *ring.Ring) []Load {
	byID := map[string]*Load{}
	for _, o := range before.Writable().Ownership() {
		byID[o.ID] = &Load{ID: o.ID, Zone: o.Zone, Before: roundedPercent(o.Percent)}
	}
	for _, o := range after.Writable().Ownership() {
		l := byID[o.ID]
		if l == nil {
			l = &Load{ID: o.ID, Zone: o.Zone}
			byID[o.ID] = l
		}
		l.After = roundedPercent(o.Percent)
	}
	out := make([]Load, 0, len(byID))
	for _, l := range byID {
		out = append(out, *l)
	}
	slices.SortFunc(out, func(a, b Load) int { return strings.Compare(a.ID, b.ID) })
	return out
}
