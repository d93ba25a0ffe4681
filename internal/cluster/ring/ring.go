package ring

import (
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Strategy determines how many instances of a replica set must be healthy.
type Strategy int8

// The replication strategies.
const (
	// Quorum needs a majority of the replica set.
	Quorum Strategy = iota
	// IgnoreUnhealthy needs one healthy instance.
	IgnoreUnhealthy
	// ZoneMajority is Quorum, except that with zone awareness it needs a majority of the replication factor. Each leaving
	// instance of a zone enlarges the replica set, so a majority of that would not outlast the restart of one zone.
	ZoneMajority
	// Unextended is Quorum for writers that use [WriteNoExtend] in place of [Write].
	Unextended
	// FactorMajority needs a majority of the replication factor, however far the replica set is extended.
	FactorMajority
)

// Config configures lookups in a ring. It is not part of the value that nodes
// exchange.
type Config struct {
	// ReplicationFactor is the number of instances that own a key; values below
	// 1 mean 1.
	ReplicationFactor int
	// FollowsFactor lets the highest [MarkFactor] of the instances replace ReplicationFactor. All readers then change
	// their factor with the same change of the ring.
	FollowsFactor bool
	// SingleCopyAlone stores one copy while the ring has one instance.
	SingleCopyAlone bool
	// ZoneAwareness spreads the replicas of a key over zones. Instances that
	// publish [MarkZones] override it.
	ZoneAwareness bool
	// HeartbeatTimeout is the age from which an instance is unhealthy; 0
	// ignores heartbeats.
	HeartbeatTimeout time.Duration
	// ExcludedZones are not part of the ring.
	ExcludedZones []string
	Strategy      Strategy
}

// Ring is an immutable snapshot of a ring under a [Config]. It is safe for
// concurrent use.
type Ring struct {
	cfg       Config
	given     Config // to New; cfg may have another replication factor
	topo      *topology
	instances []Instance // sorted by id
	liveness  []liveness // by instance, for lookups
	subsets   *subsets   // nil without read-only instances
	published int        // see PublishedFactor
}

// liveness is the part of an instance that heartbeats change.
type liveness struct {
	timestamp int64
	state     Operation // the state's bit
	zone      uint32    // 0 for all instances without zone awareness
}

// topology is the part of a snapshot that heartbeats do not change.
type topology struct {
	index  Index
	zones  []string // sorted distinct zones of all instances
	zoneOf []uint32 // zone of each instance
	placed []uint32 // by zone: instances that own at least one point
	named  []bool   // by zone: limits the replicas per zone
	// contested reports that a token has two instances, so that their states
	// determine its owner.
	contested bool
	last      lastSubsets
	hashed    atomic.Pointer[ownersHash]
}

// New returns a snapshot of d without tombstones. It shares the token slices
// with d. A token of two instances belongs to the one that [Merge] would
// select.
func New(d *Desc, cfg Config) *Ring {
	if cfg.ReplicationFactor < 1 {
		cfg.ReplicationFactor = 1
	}
	instances := make([]Instance, 0, len(d.Instances))
	for id, i := range d.Instances {
		if !cfg.member(&i) {
			continue
		}
		i.ID = id
		instances = append(instances, i)
	}
	slices.SortFunc(instances, func(a, b Instance) int { return strings.Compare(a.ID, b.ID) })
	given := cfg
	cfg.ZoneAwareness = zoneAwareness(instances, cfg.ZoneAwareness)
	published := 0
	if cfg.FollowsFactor {
		published = publishedFactor(instances)
	}
	switch {
	case len(instances) == 1 && (cfg.SingleCopyAlone || cfg.ReplicationFactor == 1):
		cfg.ReplicationFactor = 1
	case published > 0:
		cfg.ReplicationFactor = published
	}
	r := fromInstances(instances, cfg)
	r.given, r.published = given, published
	return r
}

// fromInstances returns a snapshot that owns the slice.
func fromInstances(instances []Instance, cfg Config) *Ring {
	cfg.SingleCopyAlone, cfg.FollowsFactor = false, false // a part of a ring keeps the replication factor of the whole
	return newSnapshot(cfg, cfg, newTopology(instances, cfg.ZoneAwareness), instances)
}

func newTopology(instances []Instance, zoneAware bool) *topology {
	t := &topology{zoneOf: make([]uint32, len(instances))}
	lists := make([][]uint32, len(instances))
	for n := range instances {
		lists[n] = instances[n].Tokens
		t.zones = append(t.zones, instances[n].Zone)
	}
	slices.Sort(t.zones)
	t.zones = slices.Clip(slices.Compact(t.zones))
	t.index = NewIndex(lists, func(a, b uint32) uint32 {
		if la, lb := instances[a].State == Leaving, instances[b].State == Leaving; la != lb {
			if la {
				return b
			}
			return a
		}
		return min(a, b)
	})
	for n := range instances {
		z, _ := slices.BinarySearch(t.zones, instances[n].Zone)
		t.zoneOf[n] = uint32(z)
	}
	t.placeZones(lists, zoneAware)
	return t
}

// placeZones counts the instances per zone that own at least one point.
func (t *topology) placeZones(lists [][]uint32, zoneAware bool) {
	walkZones := 1
	if zoneAware {
		walkZones = max(1, len(t.zones))
	}
	t.placed, t.named = make([]uint32, walkZones), make([]bool, walkZones)
	for z := range t.named {
		t.named[z] = zoneAware && z < len(t.zones) && t.zones[z] != ""
	}
	onRing, contested := t.index.owners(lists)
	t.contested = contested
	for n, on := range onRing {
		switch {
		case !on:
		case zoneAware:
			t.placed[t.zoneOf[n]]++
		default:
			t.placed[0]++
		}
	}
}

func newLiveness(instances []Instance, t *topology, zoneAware bool) []liveness {
	vitals := make([]liveness, len(instances))
	for n := range instances {
		vitals[n] = liveness{timestamp: instances[n].Timestamp, state: stateBit(instances[n].State)}
		if zoneAware {
			vitals[n].zone = t.zoneOf[n]
		}
	}
	return vitals
}

// WithHeartbeats returns a snapshot of d with the config of prev. It shares
// prev's lookup tables if d differs only in heartbeats, states, addresses or
// flags.
func WithHeartbeats(prev *Ring, d *Desc) *Ring {
	if prev.cfg.members(d) != len(prev.instances) {
		return New(d, prev.given)
	}
	instances := make([]Instance, len(prev.instances))
	for n := range prev.instances {
		old, i := &prev.instances[n], &instances[n]
		var ok bool
		*i, ok = d.Instances[old.ID]
		if !ok || i.State == Left || i.Zone != old.Zone || !sameTokens(i.Tokens, old.Tokens) ||
			prev.topo.contested && i.State != old.State || i.Versions[MarkZones] != old.Versions[MarkZones] {
			return New(d, prev.given)
		}
		i.ID, i.Tokens = old.ID, old.Tokens
	}
	if prev.given.FollowsFactor && publishedFactor(instances) != prev.published {
		return New(d, prev.given)
	}
	r := newSnapshot(prev.cfg, prev.given, prev.topo, instances)
	r.published = prev.published
	return r
}

// members returns the number of entries in a snapshot of d.
func (cfg *Config) members(d *Desc) int {
	n := 0
	for _, i := range d.Instances {
		if cfg.member(&i) {
			n++
		}
	}
	return n
}

func (cfg *Config) member(i *Instance) bool {
	return i.State != Left && !slices.Contains(cfg.ExcludedZones, i.Zone)
}

// Config returns the config of the snapshot.
func (r *Ring) Config() Config { return r.cfg }

// Instances returns all instances, sorted by id. They belong to the snapshot
// and must not be changed.
func (r *Ring) Instances() []Instance { return r.instances }

// Zones returns the sorted zones of all instances, including an empty one.
func (r *Ring) Zones() []string { return slices.Clone(r.topo.zones) }

// TokenCount returns the number of distinct tokens.
func (r *Ring) TokenCount() int { return r.topo.index.Len() }

// InstanceByID returns an instance. It belongs to the snapshot and must not be
// changed.
func (r *Ring) InstanceByID(id string) (*Instance, bool) {
	n, ok := r.find(id)
	if !ok {
		return nil, false
	}
	return &r.instances[n], true
}

func (r *Ring) find(id string) (int, bool) {
	return slices.BinarySearchFunc(r.instances, id, func(i Instance, id string) int {
		return strings.Compare(i.ID, id)
	})
}

// Owner returns the instance with the first token after key, in any state; nil
// for a ring without tokens.
func (r *Ring) Owner(key uint32) *Instance {
	x := &r.topo.index
	if x.Len() == 0 {
		return nil
	}
	return &r.instances[x.points[x.Search(key)].owner()]
}
