package config

import (
	"path/filepath"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Names of the rings in pages, metrics, messages and ringctl.
const (
	RingDistributor = "distributor"
	RingIngester    = "ingester"
	RingLiveStore   = "live-store"
	RingPartitions  = "livestore-partitions"
	RingQuerier     = "querier"
	RingWorker      = "backend-worker"
	RingGenerator   = "metrics-generator"
	RingGenerators  = "metrics-generator-partitions"
	RingBuilder     = "block-builder"
)

// RingSpec describes one ring. Exactly one of Instances and Partitions is set.
type RingSpec struct {
	Name   string
	Key    string // in the KV store, after the configured prefix; the same as Tempo's
	Title  string // of the admin page
	Path   string // of the admin page
	Config string // key of the ring's settings in the configuration file

	// Instances returns the settings of an instance ring.
	Instances func(*Config) *RingConfig
	// lookup returns how readers of the ring choose instances. Nil: one replica, no zones.
	lookup func(*Config) ring.Config
	// Register completes the entry of a process that joins the ring. Nil: no tokens.
	Register func(*Config, *membership.Config)

	// Partitions returns the settings of a partition ring.
	Partitions func(*Config) *PartitionRingConfig
	// Owners names the instance ring that the owners of partitions join.
	Owners string
	// Own completes the entry of a process that owns a partition. A negative partition is that of the instance ID.
	Own func(*Config, *membership.PartitionConfig)
}

// RingTable lists every ring of tempod. Validation, gossip, admin pages, readiness and the components read it:
// a ring that is added here needs only a component that joins or watches it by name.
var RingTable = []RingSpec{
	{Name: RingDistributor, Key: "distributor", Title: "Distributor ring", Path: "/distributor/ring", Config: "distributor.ring",
		Instances: func(c *Config) *RingConfig { return &c.Distributor.Ring }},
	{Name: RingIngester, Key: "ring", Title: "Ingester ring", Path: "/ingester/ring", Config: "ingester.lifecycler.ring",
		Instances: func(c *Config) *RingConfig { return &c.Ingester.Lifecycler.Ring.RingConfig },
		lookup:    (*Config).ingesterLookup, Register: registerIngester},
	{Name: RingLiveStore, Key: "live-store", Title: "Live-store ring", Path: "/live-store/ring", Config: "live_store.ring",
		Instances: func(c *Config) *RingConfig { return &c.LiveStore.Ring }},
	{Name: RingQuerier, Key: "querier", Title: "Querier ring", Path: "/querier/ring", Config: "querier.ring",
		Instances: func(c *Config) *RingConfig { return &c.Querier.Ring }},
	{Name: RingWorker, Key: "backend-worker", Title: "Backend-worker ring", Path: "/backend-worker/ring", Config: "backend_worker.ring",
		Instances: func(c *Config) *RingConfig { return &c.Worker.Ring }, lookup: func(c *Config) ring.Config { return taskLookup(&c.Worker.Ring) },
		Register: func(_ *Config, m *membership.Config) { m.NumTokens = workerTokens }},
	{Name: RingGenerator, Key: "metrics-generator", Title: "Metrics-generator ring", Path: "/metrics-generator/ring", Config: "metrics_generator.ring",
		Instances: func(c *Config) *RingConfig { return &c.Generator.Ring }, lookup: (*Config).generatorLookup,
		Register: func(c *Config, m *membership.Config) { // it must get the same traces after a restart
			m.NumTokens, m.TokensFile = generatorTokens, filepath.Join(c.Generator.Storage.Path, "tokens.json")
		}},
	{Name: RingBuilder, Key: "block-builder", Title: "Block-builder ring", Path: "/block-builder/ring", Config: "block_builder.ring",
		Instances: func(c *Config) *RingConfig { return &c.Builder.Ring }, lookup: func(c *Config) ring.Config { return taskLookup(&c.Builder.Ring) },
		Register: func(_ *Config, m *membership.Config) { m.NumTokens = workerTokens }},
	{Name: RingPartitions, Key: "livestore-partitions", Title: "Live-store partitions", Path: "/partition-ring", Config: "live_store.partition_ring",
		Partitions: func(c *Config) *PartitionRingConfig { return &c.LiveStore.PartitionRing }, Owners: RingLiveStore,
		Own: func(c *Config, p *membership.PartitionConfig) {
			p.Partition, p.RemoveOwnerOnShutdown = int32(c.LiveStore.Partition), c.LiveStore.RemoveOwner
			p.MarkerFile = filepath.Join(c.Storage.Trace.WAL.Path, "prepared-downscale")
			if c.Clustered() {
				p.StateFile = filepath.Join(c.Storage.Trace.WAL.Path, "partition-state")
			}
		}},
	{Name: RingGenerators, Key: "metrics-generator-partitions", Title: "Metrics-generator partitions", Path: "/partition/ring", Config: "metrics_generator.partition_ring",
		Partitions: func(c *Config) *PartitionRingConfig { return &c.Generator.PartitionRing }, Owners: RingGenerator,
		Own: func(_ *Config, p *membership.PartitionConfig) { p.Partition, p.RemoveOwnerOnShutdown = -1, true }},
}

// workerTokens spreads maintenance jobs evenly over backend workers.
const workerTokens = 512

// RingNamed returns the entry of a ring. An unknown name is a mistake of the program.
func RingNamed(name string) *RingSpec {
	for i := range RingTable {
		if RingTable[i].Name == name {
			return &RingTable[i]
		}
	}
	panic("engine: ring " + name + " is not in RingTable")
}

// KVStore returns the settings of the store of the ring.
func (s *RingSpec) KVStore(c *Config) *KVStoreConfig {
	if s.Partitions != nil {
		return &s.Partitions(c).KVStore
	}
	return &s.Instances(c).KVStore
}

// StoreKey returns the ring's key in its KV store.
func (s *RingSpec) StoreKey(c *Config) string { return s.KVStore(c).Prefix + s.Key }

// LookupConfig returns how readers of the ring choose instances.
func (s *RingSpec) LookupConfig(c *Config) ring.Config {
	if s.lookup != nil {
		return s.lookup(c)
	}
	return ring.Config{ReplicationFactor: 1, HeartbeatTimeout: s.Instances(c).HeartbeatTimeout}
}

func (c *Config) ingesterLookup() ring.Config {
	l := c.Ingester.Lifecycler.Ring
	return ring.Config{ReplicationFactor: c.ReplicationFactor(), SingleCopyAlone: l.ReplicationFactor == 0, ZoneAwareness: l.ZoneAwareness, HeartbeatTimeout: l.HeartbeatTimeout,
		Strategy: ring.ZoneMajority, FollowsFactor: true}
}

func registerIngester(c *Config, m *membership.Config) {
	l := c.Ingester.Lifecycler
	m.NumTokens, m.JoinAfter, m.ObservePeriod, m.MinReadyDuration = l.NumTokens, l.JoinAfter, l.ObservePeriod, l.MinReadyDuration
	m.UnregisterOnShutdown, m.EvenTokens = l.UnregisterOnShutdown, true
	m.Excluded, m.Versions = c.excluded(), map[uint64]uint64{ring.MarkZones: ring.ZonesIgnored}
	m.Versions[ring.MarkFactor] = uint64(c.ReplicationFactor())
	if l.Ring.ZoneAwareness {
		m.Versions[ring.MarkZones] = ring.ZonesUsed
	}
	m.FollowsZones = c.followsZones()
	m.TokensFile = filepath.Join(c.Storage.Trace.WAL.Path, "ingester-tokens.json")
}

// generatorTokens spreads traces evenly over generators.
const generatorTokens = 256

// generatorLookup lets another generator take the traces of one that is down.
func (c *Config) generatorLookup() ring.Config {
	return ring.Config{ReplicationFactor: 1, Strategy: ring.IgnoreUnhealthy, HeartbeatTimeout: c.Generator.Ring.HeartbeatTimeout}
}

// taskLookup configures a ring whose instances share tasks, so that others take those of one that is down.
func taskLookup(c *RingConfig) ring.Config {
	return ring.Config{ReplicationFactor: 1, Strategy: ring.IgnoreUnhealthy, HeartbeatTimeout: c.HeartbeatTimeout}
}
