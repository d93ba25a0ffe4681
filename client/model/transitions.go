package model

import (
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// ingesters returns the rules of the product for the ring's recent data; the zero value for other rings. Keys may
// suggest the wrong product, so only one that is reported or given counts here.
func (r *Ring) ingesters() *product.Ingesters {
	if rules := r.known().Ring(r.Key).Ingesters; rules != nil && r.Kind == KindQuorum {
		return rules
	}
	return &product.Ingesters{}
}

func strategyFor(rules *product.Ingesters, extendWrites bool) ring.Strategy {
	if extendWrites {
		if rules.Strategies[0] == ring.Unextended { // the user knows of a version that extends them
			return ring.Quorum
		}
		return rules.Strategies[0]
	}
	return ring.Unextended
}

// writeStrategy returns the rule by which a process writes to the ingesters under a key, if it shows one.
func (p *Process) writeStrategy(key string) (ring.Strategy, bool) {
	rules := product.Named(p.Product).Ring(key).Ingesters
	if rules == nil {
		return 0, false
	}
	if p.Report != nil {
		return ring.ZoneMajority, true
	}
	if extend, ok := p.Config.Value(rules.ExtendWrites).(bool); ok {
		return strategyFor(rules, extend), true
	}
	return rules.Strategies[0], p.Product != "" && rules.Strategies[0] != ring.Unextended
}

// strategies returns the quorum rules that the writers may use with a replication factor, the shown one first.
func (r *Ring) strategies(factor int) []ring.Strategy {
	switch rules := r.ingesters(); {
	case r.Kind == KindReads && !r.spec().ReadsWholeRing, rules.OneOfTwo && factor == 2:
		return []ring.Strategy{ring.IgnoreUnhealthy}
	case len(rules.Strategies) == 0:
		return []ring.Strategy{ring.Quorum}
	case len(r.reported.writers) > 0:
		return r.reported.writers
	default:
		return rules.Strategies
	}
}

// ExtendsWrites reports whether a write may go to one more instance for each of its replicas that is not ACTIVE.
func (r *Ring) ExtendsWrites() bool { return r.strategies(0)[0] != ring.Unextended }

// extensionUnknown reports whether neither the cluster, the user nor the product settles if writes are extended.
func (r *Ring) extensionUnknown() bool {
	return len(r.reported.writers) == 0 && len(r.ingesters().Strategies) > 1
}

// mayStayInactive returns the ingesters among ids that may stay LEAVING or JOINING for more than a moment when they
// restart. An instance that has not responded is judged by the settings of the others. If none has responded, all may.
func (r *Ring) mayStayInactive(ids []string) []string {
	responded := r.idsWhere(func(i *Instance) bool { return i.process != nil })
	inactive := r.idsWhere(func(i *Instance) bool {
		shown := func(c product.Condition) bool { return c.Shown(i.process.Config) }
		if i.process == nil {
			return false
		}
		rules := product.Named(i.process.Product).Ring(r.Key).Ingesters
		return rules != nil && slices.ContainsFunc(rules.StaysInactive, shown)
	})
	others := len(responded) == 0 || len(inactive) > 0
	return r.idsWhere(func(i *Instance) bool {
		mayStay := (i.process == nil && others) || slices.Contains(inactive, i.ID)
		return mayStay && slices.Contains(ids, i.ID)
	})
}

// transitions yields the variants of an attempt in which instances change their state, and reports whether to go on.
// stopped are the instances that the attempt stops.
func (j *judge) transitions(a attempt, stopped []string, yield func(attempt) bool) bool {
	r := j.ring
	base := a.after
	if !r.Kind.hasReplicas() {
		return true
	}
	try := func(doubt Doubt, ids []string, placed *ring.Ring) bool {
		variant := a
		variant.after = base.changed(func(c *scenario) { c.placed = placed })
		variant.after.quorums = map[ring.Operation]*Quorum{ring.Read: base.quorum(ring.Read)} // states only move writes
		if a.doubt != IfNotReady && a.doubt != IfTimedOut {
			variant.doubt = doubt
			variant.suspects = ids
		}
		return yield(variant)
	}
	// Writes avoid a joining instance. It can become ACTIVE without being ready, or be so already in a late heartbeat.
	joining := r.idsWhere(func(i *Instance) bool {
		return (i.State == "JOINING" || i.State == "PENDING") && base.down[i.ID]
	})
	if len(joining) > 0 && !try(IfJoined, joining, base.placed.Joined(tokensPerInstance(r), joining...)) {
		return false
	}
	// Only a majority of the replica set grows when the set is extended.
	if len(r.ingesters().Strategies) == 0 || base.placed.Config().Strategy != ring.Quorum {
		return true
	}
	leaving := r.idsWhere(func(i *Instance) bool { return i.State == "LEAVING" })
	for _, some := range mixesOf(r.mayStayInactive(slices.Concat(stopped, leaving))) {
		if !try(IfLeaving, some, base.placed.Leaving(some...)) {
			return false
		}
	}
	return true
}

// mixesOf returns the sets of instances that are LEAVING in the worst cases: all, each one, and all but one. The others stay
// ACTIVE in the ring, because they are killed or end before gossip has spread their state. Writes are not extended for them.
func mixesOf(ids []string) [][]string {
	if len(ids) == 0 {
		return nil
	}
	mixes := [][]string{ids}
	for n := 0; n < len(ids) && len(ids) > 1; n++ {
		mixes = append(mixes, ids[n:n+1], slices.Concat(ids[:n], ids[n+1:]))
	}
	return mixes
}

// RestartsByZone reports whether the settings of a ring allow all instances of a zone to restart together.
func (s *Snapshot) RestartsByZone(r *Ring) bool {
	if !r.ZoneAware || r.Read != nil && !r.ZoneAwareFrom.Known() {
		return false
	}
	grows := len(r.ingesters().Strategies) > 0 && slices.Contains(r.strategies(r.ReplicationFactor), ring.Quorum)
	if !s.Probed() || !grows {
		return true
	}
	return !slices.ContainsFunc(r.Zones, func(z Zone) bool {
		return z.Instances > 1 && len(r.mayStayInactive(r.idsWhere(func(i *Instance) bool { return i.Zone == z.Name }))) > 0
	})
}

// extensionFact describes whether writes are extended where that can decide: in a zone-aware ring of ingesters.
func (s *Snapshot) extensionFact(r *Ring) []Fact {
	if !s.Probed() || !r.ZoneAware {
		return nil
	}
	mayExtend := len(r.ingesters().Strategies) > 0 && !r.known().Native
	if !mayExtend || slices.Contains(r.reported.writers, ring.ZoneMajority) {
		return nil
	}
	f := Fact{Ring: r.Name, Name: "extended writes", Source: SourceCluster}
	var values []bool
	for _, strategy := range r.strategies(0) {
		values = append(values, strategy != ring.Unextended)
	}
	switch f.Value = alternatives(values); {
	case r.extensionUnknown():
		f.Value = "any"
		f.Source = SourceUnknown
	case s.contents.options.ExtendWrites != nil:
		f.Source = SourceGiven
	case len(r.reported.writers) == 0:
		f.Source = SourceDefault
	}
	return []Fact{f}
}
