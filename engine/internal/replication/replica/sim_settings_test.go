package replica_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TestSimulatedReconfigurations adds changes of the placement to the faults of [TestSimulatedClusters]. They go in both
// directions and follow no procedure. Each process learns of them at its own time.
func TestSimulatedReconfigurations(t *testing.T) { simulate(t, max(*simSeeds/8, 5), true) }

// setting is a part of the placement.
type setting int

const (
	factorSetting setting = iota
	zoneSetting
	shardSetting
	pathSetting
)

// simOverrides is one version of the overrides file.
type simOverrides struct {
	version     int
	shardSize   int // of ingesters
	partitioned bool
}

// chooseChanges selects one setting for the operator to change, or all. It returns the numbers of replicas.
func (s *sim) chooseChanges(seed uint64) (ingesters, liveStores int) {
	s.changes = []setting{factorSetting, zoneSetting, shardSetting, pathSetting}
	if n := int(seed % 5); n < len(s.changes) {
		s.changes = s.changes[n : n+1]
	}
	for no := range 3 {
		s.clients = append(s.clients, &node{s: s, id: fmt.Sprint("client", no), up: true})
	}
	if slices.Contains(s.changes, factorSetting) {
		s.cfg.ReplicationFactor = 1 + 2*s.rng.IntN(2)
	}
	if slices.Contains(s.changes, pathSetting) {
		return 3 + s.rng.IntN(2), 4
	}
	return 4 + s.rng.IntN(3), 0
}

// mayHaveSoleCopies reports whether a span may have one copy only, so that a lost disk would lose it.
func (s *sim) mayHaveSoleCopies() bool { return slices.Contains(s.changes, factorSetting) }

// reconfigure runs at each tick. Now and then it changes a setting, and lets processes learn of earlier changes.
func (s *sim) reconfigure(tick int, calm bool) {
	if len(s.changes) == 0 {
		return
	}
	if !calm && tick%40 == 10 {
		s.logf("%s", s.change(s.changes[s.rng.IntN(len(s.changes))]))
	}
	for _, n := range slices.Concat(s.nodes, s.clients) {
		s.mu.Lock()
		if calm || s.rng.IntN(15) == 0 {
			n.view.settings = s.settings
		}
		outdated := n.cfg.ReplicationFactor != s.wanted.ReplicationFactor || n.cfg.ZoneAwareness != s.wanted.ZoneAwareness
		restarts := outdated && n.up && (calm || s.rng.IntN(10) == 0)
		if restarts && n.store == nil {
			n.cfg, n.view = s.wanted, s.truth(s.wanted)
		}
		s.mu.Unlock()
		if restarts && n.store != nil && s.registered(n) {
			n.kill()
			s.restart(n)
		}
	}
}

// change edits the configuration or the overrides, and describes the result.
func (s *sim) change(what setting) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch what {
	case factorSetting:
		s.wanted.ReplicationFactor = 1 + (s.wanted.ReplicationFactor+s.rng.IntN(2))%3
	case zoneSetting:
		s.wanted.ZoneAwareness = !s.wanted.ZoneAwareness
	case shardSetting:
		s.settings.version++
		s.settings.shardSize = map[int][]int{0: {3, 4}, 3: {0, 5}, 4: {3, 0}, 5: {3, 4}}[s.settings.shardSize][s.rng.IntN(2)]
	case pathSetting:
		s.settings.version++
		s.settings.partitioned = !s.settings.partitioned
	}
	return fmt.Sprintf("the operator sets factor %d, zones %t, %+v", s.wanted.ReplicationFactor, s.wanted.ZoneAwareness,
		s.settings)
}

// publish gives a starting node the present configuration, which an ingester writes into the ring. The caller holds mu.
func (s *sim) publish(n *node) {
	n.cfg = s.wanted
	i, ok := s.instances.Instances[n.id]
	if !ok {
		return
	}
	i.Versions = map[uint64]uint64{ring.MarkDisk: n.disk}
	if !n.isLiveStore() {
		i.Versions[ring.MarkFactor], i.Versions[ring.MarkZones] = uint64(n.cfg.ReplicationFactor), ring.ZonesIgnored
	}
	if n.cfg.ZoneAwareness && !n.isLiveStore() {
		i.Versions[ring.MarkZones] = ring.ZonesUsed
	}
	s.instances.Instances[n.id] = i
	s.version++
}

// mayReadOverrides sometimes lets a node read the overrides while it calls another one, so that a change falls between
// two steps of an exchange. The caller holds mu.
func (s *sim) mayReadOverrides(id string) {
	for _, n := range s.nodes {
		if n.id == id && n.view.settings != s.settings && s.calls.IntN(12) == 0 {
			n.view.settings = s.settings
		}
	}
}

// overrides implements replica.Config.Overrides.
func (n *node) overrides() replica.Overrides {
	v := n.now().settings
	var o replica.Overrides
	if !n.isLiveStore() {
		o.Shards, o.ShardSize = uint64(1+v.shardSize), func(string) int { return v.shardSize }
	}
	return o
}

// shard returns the ingesters that own the tenant's spans.
func (v view) shard() *ring.Ring { return v.ring.ShuffleShard(simTenant, v.settings.shardSize) }

// querierView returns the view of a querier that runs beside a distributor, or apart from it if there are clients.
func (s *sim) querierView(distributor view) view {
	if len(s.clients) == 0 {
		return distributor
	}
	return s.anyView()
}

// note stands in for the record of a node's disk, which says how few copies the node's spans may have. The record is
// known to every query at once, and is never closed. The caller holds mu.
func (s *sim) note(n *node, spread ringapi.Spread) {
	h := ringapi.PresumedHolder(ringapi.HeldByIngesters, 0, &ring.Instance{
		ID: n.id, Zone: n.zone, Versions: map[uint64]uint64{ring.MarkDisk: n.disk},
	}, spread)
	if n.isLiveStore() {
		h.Ring, h.Partition = ringapi.HeldByLiveStores, n.partition
	}
	if last, ok := s.records[n.disk]; ok {
		h.Copies, h.ZoneAware = min(h.Copies, last.Copies), h.ZoneAware && last.ZoneAware
	}
	s.records[n.disk] = h
}

// disks returns the records for a query with a view.
func (s *sim) disks(v view) (disks []census.Disk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for mark, h := range s.records {
		members := v.ring
		if h.Ring == ringapi.HeldByLiveStores {
			members = v.liveStores
		}
		i, ok := members.InstanceByID(h.Instance)
		inRing := ok && ringapi.MarkOf(i) == mark
		absence := ringapi.Absence{Holder: h, Name: h.Instance, InRing: inRing}
		disks = append(disks, census.Disk{Absence: absence, Mark: mark, Serves: inRing})
	}
	return disks
}
