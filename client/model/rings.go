package model

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// fillRings fills and judges the instance rings and the partition rings.
func (s *Snapshot) fillRings(keys []string, nodes *nodeIndex, reuse reuse) {
	c := s.contents
	probes := s.Probes()
	known := cmp.Or(probes.Product(), c.options.Product)
	likely := cmp.Or(c.options.Product, known)
	if likely == "" && len(s.Products) == 1 {
		likely = s.Products[0]
	}
	short := shortNames(keys, likely)
	unused := func(key, productName string) bool {
		return slices.Contains(c.options.Unused, key) || probes.unused(short[key]) ||
			c.shown(key, specOf(productName, key).Unused)
	}
	for i := range s.Rings {
		r := &s.Rings[i]
		r.Name = short[r.Key]
		r.Product = productOfKey(r.Key, likely)
		r.described = specOf(r.Product, r.Key)
		r.knownProduct = known
		r.Store = probes.Stores[r.Key]
		r.Unused = unused(r.Key, r.Product)
		s.fillRing(r, c.rings[r.Key], c.settings(r.Key, r.Name, r.Product, known, reuse), nodes, reuse)
	}
	steady := reuse.sameRings(s)
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		r.Name = short[r.Key]
		r.Product = productOfKey(r.Key, likely)
		r.Unused = unused(r.Key, r.Product)
		if !steady || !reuse.partitions(s, r) {
			s.fillPartitions(r, c.partitions[r.Key], c.settings(r.Key, r.Name, r.Product, known, reuse))
		}
		r.partitionRules = s.rulesOf(r, known)
		s.judgePartitions(r)
	}
	for i := range s.Rings {
		s.judgeRing(&s.Rings[i])
	}
}

func (s *Snapshot) fillRing(r *Ring, d *ring.Desc, p ringSettings, nodes *nodeIndex, reuse reuse) {
	now := s.At
	r.HeartbeatTimeout = Duration(p.HeartbeatTimeout)
	r.HeartbeatTimeoutFrom = p.timeoutFrom
	r.States = map[string]int{}
	old := reuse.ring(s, r, p)
	ids := idsOf(d, old)
	if old != nil && len(old.Instances) > 0 {
		r.Instances = make([]Instance, 0, len(old.Instances))
	}
	r.Kind = p.Kind
	r.Stateless = !p.Kind.hasReplicas()
	r.reported = p.reported
	judge := instanceJudge{options: &s.contents.options, ring: r, nodes: nodes, processes: s.Probes().Index(r.Key),
		calls: s.Probes().callsTo(r), gossiped: r.Store == "", timeout: p.HeartbeatTimeout}
	if !p.timeoutFrom.Known() {
		judge.longest = product.Named(r.Product).LongestTimeout(r.Key)
	}
	drainsByTokens := r.ingesters().TokenDrain != nil
	for _, id := range ids {
		i := withReadOnlyFlag(d.Instances[id])
		if i.State == ring.Left {
			r.Tombstones = append(r.Tombstones, TombstoneOf(id, &i))
			continue
		}
		if drainsByTokens && i.State == ring.Active && len(i.Tokens) == 0 {
			i.ReadOnly = true
		}
		r.Instances = append(r.Instances, judge.judge(id, &i))
	}
	judge.separateAddresses()
	for n := range r.Instances {
		i := &r.Instances[n]
		i.Pod = nodes.pods.find(i.ID, i.Addr)
		i.explainByPod(now)
		r.States[i.State]++
		r.Tokens += i.Tokens
		if i.Health == Healthy {
			r.HealthyCount++
		}
	}
	r.fillSettings(p)
	r.possible = s.possibleSettings(r)
	r.strategy = r.strategies(r.ReplicationFactor)[0]
	r.electors = max(p.Electors, 1)
	cfg := ring.Config{ReplicationFactor: r.ReplicationFactor, ZoneAwareness: r.ZoneAware,
		HeartbeatTimeout: p.HeartbeatTimeout, ExcludedZones: r.reported.excluded, Strategy: r.strategy}
	s.contents.configs[r.Key] = cfg
	s.contents.down[r.Key] = r.idsWhere(func(i *Instance) bool { return !i.serves || i.refuses })
	if old != nil && !old.draft && r.sameHealth(old) {
		r.copyPlacement(old)
		return
	}
	r.draft = s.contents.options.Draft
	if !r.draft {
		cfg.HeartbeatTimeout = 0 // the health of the instances decides
		built := placedRing(d, cfg)
		share := make(map[string]float64, len(r.Instances))
		writable := built.Writable()
		for _, o := range writable.Ownership() {
			share[o.ID] = roundedPercent(o.Percent)
		}
		r.fillOwnership(share)
		r.fillEffectiveOwnership(built)
		s.fillQuorums(r, built)
		r.Copies = r.copiesOf(writable)
	}
	if old != nil {
		r.Hash = old.Hash
		r.DuplicateTokens = old.DuplicateTokens
	} else {
		r.Hash = d.TopologyHash().String()
		for _, dup := range d.DuplicateTokens() {
			r.DuplicateTokens = append(r.DuplicateTokens, DuplicateToken{Token: dup.Token, Instances: dup.Holders})
		}
	}
}

func (r *Ring) instanceOf(id string, i *ring.Instance, j assessment, now time.Time) Instance {
	out := Instance{
		ID: id, Addr: i.Addr, Zone: i.Zone, State: i.State.String(), Health: j.health, Evidence: j.evidence,
		serves: j.serves, uncertain: j.unknown,
		Heartbeat: UnixTime(i.Timestamp), Tokens: len(i.Tokens), TokenValues: i.Tokens,
		Registered: UnixTime(i.RegisteredTimestamp), ReadOnly: i.ReadOnly,
		ReadOnlySince: UnixTime(i.ReadOnlyUpdatedTimestamp),
		Versions:      i.Versions,
	}
	out.refuses = j.refuses
	out.mayHang = !j.serves && !j.ended
	out.CountsForWrite = j.serves && !j.refuses && ring.Write.Accepts(i.State)
	out.CountsForRead = j.serves && ring.Read.Accepts(i.State) && r.readsIn(out.State)
	if !out.Heartbeat.IsZero() {
		out.HeartbeatAge = Duration(now.Sub(out.Heartbeat))
	}
	return out
}

// UnixTime converts Unix seconds to a time; 0 becomes the zero time. Later years than 9999, which JSON does not allow,
// become the end of that year.
func UnixTime(s int64) time.Time {
	if s == 0 {
		return time.Time{}
	}
	const first, last = -62135596800, 253402300799
	return time.Unix(min(max(s, first), last), 0).UTC()
}

// fillSettings sets the replication factor and the zone awareness: as configured, else as the instances suggest.
func (r *Ring) fillSettings(p ringSettings) {
	zones := map[string]bool{}
	everywhere := len(r.Instances) > 0
	for _, i := range r.Instances {
		zones[i.Zone] = true
		everywhere = everywhere && i.Zone != ""
	}
	r.ReplicationFactor = p.ReplicationFactor
	r.ReplicationFactorFrom = p.replicasFrom
	r.Assumed = !p.replicasFrom.Known()
	r.ZoneAwareFrom = p.zonesFrom
	if p.reported.singleCopyAlone && p.replicasFrom == SourceCluster && len(r.Instances) == 1 {
		r.ReplicationFactor = 1
		r.reported.factors = nil
	}
	if r.ReplicationFactor == 0 {
		r.ReplicationFactor = defaultReplicationFactor
		if len(r.Instances) < 2 { // two instances may be the rest of three, so do not assume a single copy
			r.ReplicationFactor = 1
		}
	}
	if p.ZoneAware != nil {
		r.ZoneAware = *p.ZoneAware
	} else {
		r.ZoneAware = everywhere && len(zones) > 1 && len(zones) >= r.ReplicationFactor
	}
	publishes := func(mark uint64) bool {
		return slices.ContainsFunc(r.Instances, func(i Instance) bool { return i.Versions[ring.MarkZones] == mark })
	}
	// All processes of tempod follow these marks.
	if ignored := publishes(ring.ZonesIgnored); ignored || publishes(ring.ZonesUsed) {
		r.ZoneAware = !ignored
		r.ZoneAwareFrom = SourceCluster
	}
}
