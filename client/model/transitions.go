package model

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/ring"
)

const unregisterKey = "ingester.lifecycler.unregister_on_shutdown"

// holdsIngesters reports whether the key is that of a ring of ingesters.
func holdsIngesters(key string) bool { return ProfileOf("", key).Name == "ingester" }

func strategyFor(extendWrites bool) ring.Strategy {
	if extendWrites {
		return ring.Quorum
	}
	return ring.Unextended
}

// writeStrategy returns the rule by which a process writes to ingesters of which some are not ACTIVE, if it shows one.
func (p *Process) writeStrategy() (ring.Strategy, bool) {
	if p.Report != nil { // older versions of tempod send none
		return ring.ZoneMajority, true
	}
	if extend, ok := p.Config.Value("distributor.extend_writes").(bool); ok && p.Product != "tempod" {
		return strategyFor(extend), true
	}
	return ring.Quorum, slices.Contains([]string{"tempod", "tempo", "cortex"}, p.Product)
}

// writeStrategies returns the rules that the distributors may use, the strictest first.
func (r *Ring) writeStrategies() []ring.Strategy {
	switch {
	case len(r.reported.writers) > 0:
		return r.reported.writers
	case !holdsIngesters(r.Key) || r.knownProduct == "tempod":
		return []ring.Strategy{ring.Quorum}
	case r.knownProduct == "mimir" || r.knownProduct == "loki":
		return []ring.Strategy{ring.Unextended}
	}
	return []ring.Strategy{ring.Quorum, ring.Unextended}
}

// ExtendsWrites reports whether a write may go to one more instance for each of its replicas that is not ACTIVE.
func (r *Ring) ExtendsWrites() bool { return r.writeStrategies()[0] != ring.Unextended }

// extensionUnknown reports whether neither the cluster, the user nor the product settles if writes are extended.
func (r *Ring) extensionUnknown() bool {
	return len(r.reported.writers) == 0 && len(r.writeStrategies()) > 1
}

// restartsInactive reports whether an ingester stays LEAVING or JOINING for more than a moment when it restarts. tempod
// uploads while it is LEAVING.
func (p *Process) restartsInactive() bool {
	c := p.Config
	return p.Product == "tempod" || c.Value(unregisterKey) == false || c.Value("blocks_storage.tsdb.flush_blocks_on_shutdown") == true ||
		c.Duration("ingester.lifecycler.final_sleep") > 0 || c.Duration("ingester.lifecycler.observe_period") > 0
}

// mayStayInactive returns the instances among ids that may stay LEAVING or JOINING during a restart. An instance that has not
// responded is judged by the settings of the others. If none has responded, all of them may.
func (r *Ring) mayStayInactive(ids []string) []string {
	responded := r.idsWhere(func(i *Instance) bool { return i.process != nil })
	inactive := r.idsWhere(func(i *Instance) bool { return i.process != nil && i.process.restartsInactive() })
	others := len(responded) == 0 || len(inactive) > 0
	return r.idsWhere(func(i *Instance) bool {
		return slices.Contains(ids, i.ID) && (i.process == nil && others || slices.Contains(inactive, i.ID))
	})
}

// lostWhileLeaving explains why writes would fail after a graceful stop, although they outlast a crash; "" if they would not.
func (c *stopCheck) lostWhileLeaving(down []string) string {
	if !holdsIngesters(c.ring.Key) {
		return ""
	}
	leaving := c.ring.mayStayInactive(down)
	for _, possible := range c.possible {
		if possible.Config().Strategy != ring.Quorum { // only a majority of the replica set grows with it
			continue
		}
		for _, some := range mixesOf(leaving) {
			if q := QuorumOf(c.ring.Kind, possible.Down(down...).Leaving(some...), ring.Write, c.view.At); q != nil && !q.OK {
				return fmt.Sprintf("writes of %s of keys would fail with %s LEAVING or JOINING, because that enlarges the quorum: %s",
					percent(q.Without), JoinSome(some), c.ring.extensionRemedy())
			}
		}
	}
	return ""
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

func (r *Ring) extensionRemedy() string {
	const remedy = "stop one at a time (rollout --by member)"
	switch {
	case r.extensionUnknown():
		return remedy + "; distributor.extend_writes could not be read: pass --http-port, or --extend-writes false if it is off"
	case r.knownProduct != "tempod":
		return remedy + ", or set distributor.extend_writes: false"
	}
	return remedy
}

// RestartsByZone reports whether the settings of a ring allow all instances of a zone to restart together.
func (s *Snapshot) RestartsByZone(r *Ring) bool {
	if !r.ZoneAware || r.Read != nil && !r.ZoneAwareFrom.Known() {
		return false
	}
	if !s.Probed() || !holdsIngesters(r.Key) || !slices.Contains(s.possibleStrategies(r, r.ReplicationFactor), ring.Quorum) {
		return true
	}
	return !slices.ContainsFunc(r.Zones, func(z Zone) bool {
		return z.Instances > 1 && len(r.mayStayInactive(r.idsWhere(func(i *Instance) bool { return i.Zone == z.Name }))) > 0
	})
}

// lostAfterJoining explains why writes would fail once the instances that are still joining are ACTIVE; "" if they would not.
// Writes avoid such an instance until then. It can become ACTIVE without being ready, or be so already in a late heartbeat.
func (c *stopCheck) lostAfterJoining(down []string) string {
	joining := c.ring.idsWhere(func(i *Instance) bool {
		return (i.State == "JOINING" || i.State == "PENDING") && (!i.serves || slices.Contains(down, i.ID))
	})
	if len(joining) == 0 {
		return ""
	}
	for _, possible := range c.possible {
		joined := possible.Down(down...).Joined(tokensPerInstance(c.ring), joining...)
		if q := QuorumOf(c.ring.Kind, joined, ring.Write, c.view.At); q != nil && !q.OK {
			return fmt.Sprintf("writes of %s of keys would fail if %s became ACTIVE without serving: wait until the start is complete",
				percent(q.Without), JoinSome(joining))
		}
	}
	return ""
}

// extensionFact describes distributor.extend_writes where it can decide: in a zone-aware ring of ingesters.
func (s *Snapshot) extensionFact(r *Ring) []Fact {
	if !s.Probed() || !holdsIngesters(r.Key) || !r.ZoneAware || r.knownProduct == "tempod" ||
		slices.Contains(r.reported.writers, ring.ZoneMajority) {
		return nil
	}
	f := Fact{Ring: r.Name, Name: "extended writes", Source: SourceCluster}
	var values []bool
	for _, strategy := range r.writeStrategies() {
		values = append(values, strategy != ring.Unextended)
	}
	switch f.Value = alternatives(values); {
	case r.extensionUnknown():
		f.Value, f.Source = "any", SourceUnknown
	case s.contents.options.ExtendWrites != nil:
		f.Source = SourceGiven
	case len(r.reported.writers) == 0:
		f.Source = SourceDefault
	}
	return []Fact{f}
}
