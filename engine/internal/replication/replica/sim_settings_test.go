package replica_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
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
	pathChanged bool // a simulation is shorter than the time for which queriers remember that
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
		s.settings.partitioned, s.settings.pathChanged = !s.settings.partitioned, true
	}
	return fmt.Sprintf("the operator sets factor %d, zones %t, %+v", s.wanted.ReplicationFactor, s.wanted.ZoneAwareness,
		s.settings)
}

// publish gives a starting node the present configuration, which an ingester writes into the ring. The caller holds mu.
func (s *sim) publish(n *node) {
	n.cfg = s.wanted
	i, ok := s.instances.Instances[n.id]
	if !ok || n.isLiveStore() {
		return
	}
	i.Versions = map[uint64]uint64{ring.MarkFactor: uint64(n.cfg.ReplicationFactor), ring.MarkZones: ring.ZonesIgnored}
	if n.cfg.ZoneAwareness {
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
	o := replica.Overrides{Paths: 1, Receives: func(string) bool { return v.partitioned == n.isLiveStore() }}
	if v.partitioned {
		o.Paths = 2
	}
	if !n.isLiveStore() {
		o.Shards, o.ShardSize = uint64(1+v.shardSize), func(string) int { return v.shardSize }
	}
	return o
}

// shard returns the ingesters that own the tenant's spans.
func (v view) shard() *ring.Ring { return v.ring.ShuffleShard(simTenant, v.settings.shardSize) }

// placement returns what a distributor sends with a push.
func (v view) placement() *query.Placement {
	if v.settings.partitioned {
		return nil
	}
	return &query.Placement{
		Factor: v.ring.PublishedFactor(), ZoneAware: v.ring.Config().ZoneAwareness, ShardSize: v.settings.shardSize,
	}
}

// querierView returns the view of a querier that runs beside a distributor, or apart from it if there are clients.
func (s *sim) querierView(distributor view) view {
	if len(s.clients) == 0 {
		return distributor
	}
	return s.anyView()
}

// ackedFor returns the spans by trace that a querier with a view must find now.
//
// docs/reference/exact-results.md has one exception: a change that a distributor has used, and that has reached neither
// the querier nor the replicas that it asks. They cannot notice it if it leads to replicas which share no span with the
// former ones, as with a single copy or another write path.
func (s *sim) ackedFor(v view) map[trace.ID]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := map[trace.ID]int{}
	for _, a := range s.acked {
		newerRing := a.by.version > v.version && (s.mayHaveSoleCopies() || slices.Contains(s.changes, zoneSetting))
		newerPath := a.by.settings.version > v.settings.version && a.by.settings.partitioned != v.settings.partitioned
		if !newerRing && !newerPath {
			out[a.id] += a.spans
		}
	}
	return out
}
