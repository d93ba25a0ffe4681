package config

import (
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/engine/internal/write/usage"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Names of what a process can be asked to be.
const (
	// Targets that Config.Target may contain.
	TargetAll         = "all"
	TargetDistributor = "distributor"
	TargetIngester    = "ingester"
	TargetLiveStore   = "live-store"
	TargetQuerier     = "querier"
	TargetFrontend    = "query-frontend"
	TargetWorker      = "backend-worker"
	TargetGenerator   = "metrics-generator"
	TargetBuilder     = "block-builder"
	TargetScheduler   = "backend-scheduler" // of Tempo; takes only redactions, because workers divide the jobs themselves
)

// Targets lists the names that Config.Target may hold.
func Targets() []string {
	return []string{TargetAll, TargetDistributor, TargetIngester, TargetLiveStore, TargetQuerier, TargetFrontend, TargetWorker, TargetGenerator, TargetBuilder, TargetScheduler}
}

// Values of DistributorConfig.WritePath.
const (
	PathReplicated = "replicated"
	PathPartitions = "partitions"
	PathKafka      = "kafka"
)

// maxMessageBytes is the largest export that fits a record of the write-ahead
// log (64 MiB) with its tenant.
const maxMessageBytes = receiver.MaxMessageLimit

// Default returns a configuration for a laptop: everything in one process, one copy
// of each span, data under dataDir, reachable only from this machine. A cluster
// sets memberlist.join_members and stores three copies.
func Default(target, dataDir string) Config {
	var c Config
	c.Target = target
	c.Instance.ID, _ = os.Hostname()
	c.Server = ServerConfig{HTTPPort: 3200, GRPCPort: 9095, AdminAddress: DefaultAdminAddress, LogLevel: "info", LogFormat: "logfmt"}
	c.Server.GRPCCompression = defaultCallCompression()
	c.Memory = MemoryConfig{Auto: true, Ratio: 0.8}
	c.Distributor = defaultDistributor()
	c.Ingester.Recent = defaultRecent()
	c.Ingester.Lifecycler = defaultLifecycler()
	c.LiveStore = LiveStoreConfig{Ring: defaultRing(2), Partition: -1, Recent: defaultRecent()}
	c.LiveStore.PartitionRing = defaultPartitionRing()
	c.Querier = QuerierConfig{Ring: defaultRing(2), MaxConcurrent: 20, ReplicaTimeout: 10 * time.Second, MaxQueryBytes: 256 << 20, MaxBytes: 512 << 20}
	c.Frontend = FrontendConfig{
		Timeout: time.Minute, DefaultLimit: 20, MaxLimit: 262144, MaxSearchTime: defaultMaxSearch,
		MaxMetricsTime: defaultMaxMetrics, MaxOutstanding: 2000, SeveralTenants: true,
	}
	c.Frontend.Page.Enabled = true
	c.Frontend.DefaultSpansPerSet, c.Frontend.MaxSpansPerSet, c.Frontend.MaxExemplars = 3, 100, 100
	c.RingAdmin.JournalRetention = 14 * 24 * time.Hour
	c.Frontend.SlowQuery = 5 * time.Second
	c.Worker.Ring = defaultRing(2)
	c.Worker.MaxBackupAge = 36 * time.Hour
	c.Worker.Compaction.Every = 10 * time.Second
	c.Worker.Compaction.Settle = defaultSettle
	c.Worker.Compaction.BlockRetention = defaultRetention
	c.Worker.Compaction.KeepCompacted = time.Hour
	c.Worker.Compaction.Window = time.Hour
	c.Worker.Compaction.MaxSpans = 20_000_000
	c.Worker.Compaction.MaxInputs = 16
	c.Worker.Compaction.ConvertTempo = true
	c.Generator = defaultGenerator(dataDir)
	c.Ingest.Kafka = spanlog.DefaultConfig()
	c.Builder = BuilderConfig{Ring: defaultRing(2), Concurrency: 2}
	c.Builder.Ring.HeartbeatPeriod, c.Builder.Ring.HeartbeatTimeout = 2*time.Second, 10*time.Second // another builder takes over soon
	c.Storage.Trace.Backend = "local"
	c.Storage.Trace.Local.Path = filepath.Join(dataDir, "blocks")
	c.Storage.Trace.WAL.Path = filepath.Join(dataDir, "wal")
	c.Storage.Trace.Poll = 30 * time.Second
	c.Memberlist = gossip.DefaultConfig()
	c.Memberlist.ClusterLabel = "tempod"
	c.Overrides.Defaults = defaultLimits()
	c.Overrides.Reload, c.Overrides.User.Poll = 10*time.Second, time.Minute
	c.Tenants.Max = 1000
	c.RingAdmin.AuditFile = filepath.Join(dataDir, "ring-audit.jsonl")
	return c
}

// defaultLimits returns Tempo's defaults without a rate limit: replicas bound their
// memory and refuse further spans.
func defaultLimits() tenant.Limits {
	l := tenant.DefaultLimits()
	l.Ingestion.RateLimitBytes, l.Ingestion.BurstSizeBytes, l.Ingestion.MaxTracesPerUser = 1_000_000_000, 1_000_000_000, 0
	l.MetricsGenerator.Processors = []string{"service-graphs", "span-metrics"}
	l.MetricsGenerator.MaxActiveSeries, l.MetricsGenerator.MaxCardinalityPerLabel = 200_000, 5_000
	return l
}

func defaultGenerator(dataDir string) GeneratorConfig {
	g := GeneratorConfig{Ring: defaultRing(2), PartitionRing: defaultPartitionRing(), Processor: generator.DefaultProcessors(), MaxQueueBytes: 128 << 20}
	g.Registry.MaxLabelNameLength, g.MaxSeriesBytes, g.MaxPendingBytes = 1024, 64<<30, 64<<30
	g.Registry.CollectionInterval, g.Registry.StaleDuration, g.Registry.MaxLabelValueLength = 15*time.Second, 15*time.Minute, 2048
	g.Storage.Path = filepath.Join(dataDir, "generator")
	g.Storage.FlushDeadline, g.Storage.AddOrgID, g.Storage.MaxQueueBytes = 10*time.Second, true, 512<<20
	return g
}

func defaultKV() KVStoreConfig { return KVStoreConfig{Store: "memberlist", Prefix: "collectors/"} }

func defaultRing(autoForget int) RingConfig {
	return RingConfig{KVStore: defaultKV(), HeartbeatPeriod: 5 * time.Second, HeartbeatTimeout: time.Minute, AutoForget: autoForget}
}

func defaultPartitionRing() PartitionRingConfig {
	return PartitionRingConfig{KVStore: defaultKV(), MinOwners: 1, MinOwnersFor: 10 * time.Second, DeleteInactiveAfter: 35 * time.Minute}
}

func defaultDistributor() DistributorConfig {
	d := DistributorConfig{WritePath: PathReplicated, Carrier: "direct", Ring: defaultRing(2), Timeout: 5 * time.Second, RetryHint: 5 * time.Second}
	d.Usage = usage.DefaultConfig()
	d.Receivers.OTLP.Protocols.GRPC.Endpoint = autoHost + ":4317"
	d.Receivers.OTLP.Protocols.HTTP.Endpoint = autoHost + ":4318"
	d.Receivers.MaxMessageBytes = receiver.DefaultMaxMessage
	return d
}

func defaultLifecycler() LifecyclerConfig {
	l := LifecyclerConfig{NumTokens: 128, UnregisterOnShutdown: true}
	l.Ring.RingConfig = defaultRing(0)
	return l
}

func defaultRecent() RecentConfig {
	return RecentConfig{TraceIdle: 5 * time.Second, MaxBlockAge: 5 * time.Minute, MaxBlockSpans: 1 << 17, KeepBlocks: 15 * time.Minute,
		MaxTenantBytes: 512 << 20, MaxNodeBytes: 1 << 30, FlushOnShutdown: true}
}

// DefaultAdminAddress is the address of the admin listener. If another tempod on the same machine uses it, a free port
// replaces it.
const DefaultAdminAddress = "127.0.0.1:3201"
