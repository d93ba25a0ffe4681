package engine

import (
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/remotecache"
	"github.com/ringctl/ringctl/engine/internal/write/forwarders"
	"github.com/ringctl/ringctl/engine/internal/write/usage"
)

// Config is the configuration of tempod. Start from [Default]. The easiest way to change it is [ParseConfig], with the
// YAML keys of docs/reference/configuration.md. These are its fields, with their types and keys:
//
//	Target           string             target
//	MultiTenant      bool               multitenancy_enabled
//	Instance         InstanceConfig     instance
//	Server           ServerConfig       server
//	TLS              TLSConfig          tls
//	Memory           MemoryConfig       memory
//	Distributor      DistributorConfig  distributor
//	Ingester         IngesterConfig     ingester
//	LiveStore        LiveStoreConfig    live_store
//	Querier          QuerierConfig      querier
//	Frontend         FrontendConfig     query_frontend
//	Worker           WorkerConfig       backend_worker
//	Generator        GeneratorConfig    metrics_generator
//	Builder          BuilderConfig      block_builder
//	Ingest           IngestConfig       ingest
//	Storage          StorageConfig      storage
//	Cache            CachesConfig       cache
//	Memberlist       MemberlistConfig   memberlist
//	Overrides        OverridesConfig    overrides
//	RingAdmin        RingAdminConfig    ring_admin
//	Tenants          TenantsConfig      tenants
//	ShutdownWait     time.Duration      shutdown_delay
//	HandoverTimeout  time.Duration      shutdown_handover_timeout
//	HTTPPrefix       string             http_api_prefix
//
// To see the fields of a section, run for example:
//
//	go doc github.com/ringctl/ringctl/engine/internal/app/config.ServerConfig
type Config = config.Config

// The sections of the configuration. docs/reference/configuration.md lists every key.
type (
	// BucketConfig configures where objects are stored.
	BucketConfig = config.BucketConfig
	// InstanceConfig identifies this process in the rings that it joins.
	InstanceConfig = config.InstanceConfig
	// AnnouncedPorts holds the ports that a process announces in its rings.
	AnnouncedPorts = config.AnnouncedPorts
	// ServerConfig configures the listeners for the HTTP API and for other nodes.
	ServerConfig = config.ServerConfig
	// CallCompression names the compression of the calls to each component.
	CallCompression = config.CallCompression
	// MemoryConfig sets the soft memory limit of the process.
	MemoryConfig = config.MemoryConfig
	// DistributorConfig configures receivers and distributors.
	DistributorConfig = config.DistributorConfig
	// LogSpansConfig configures the logging of received spans.
	LogSpansConfig = config.LogSpansConfig
	// RingConfig configures an instance ring.
	RingConfig = config.RingConfig
	// KVStoreConfig selects the store of a ring.
	KVStoreConfig = config.KVStoreConfig
	// ConsulConfig configures the client of a Consul agent.
	ConsulConfig = config.ConsulConfig
	// EtcdConfig configures the client of an etcd cluster.
	EtcdConfig = config.EtcdConfig
	// IngesterConfig configures the replica of the replicated write path.
	IngesterConfig = config.IngesterConfig
	// LifecyclerConfig configures an ingester's entry in its ring.
	LifecyclerConfig = config.LifecyclerConfig
	// RecentConfig bounds the recent data of a replica.
	RecentConfig = config.RecentConfig
	// LiveStoreConfig configures the replica of the partitions write path.
	LiveStoreConfig = config.LiveStoreConfig
	// PartitionRingConfig configures when partitions become active and are deleted.
	PartitionRingConfig = config.PartitionRingConfig
	// QuerierConfig configures how jobs run.
	QuerierConfig = config.QuerierConfig
	// FrontendConfig configures the HTTP API.
	FrontendConfig = config.FrontendConfig
	// SLOConfig sets when a query counts as within its SLO.
	SLOConfig = config.SLOConfig
	// WorkerConfig configures compaction and retention.
	WorkerConfig = config.WorkerConfig
	// GeneratorConfig makes metrics of spans.
	GeneratorConfig = config.GeneratorConfig
	// BuilderConfig configures block-builders.
	BuilderConfig = config.BuilderConfig
	// IngestConfig configures the Kafka write path.
	IngestConfig = config.IngestConfig
	// StorageConfig configures the storage of blocks and of the write-ahead log.
	StorageConfig = config.StorageConfig
	// OverridesConfig configures the limits of tenants.
	OverridesConfig = config.OverridesConfig
	// UserOverridesConfig configures the limits that tenants set themselves.
	UserOverridesConfig = config.UserOverridesConfig
	// TenantsConfig bounds the tenants and authenticates their clients.
	TenantsConfig = config.TenantsConfig
	// RingAdminConfig allows changes to rings over HTTP.
	RingAdminConfig = config.RingAdminConfig
	// Secret is a string that prints as stars.
	Secret = config.Secret
	// ReceiversConfig configures the endpoints for senders.
	ReceiversConfig = config.ReceiversConfig
	// EndpointConfig configures a listener: host:port.
	EndpointConfig = config.EndpointConfig
	// HTTPEndpointConfig configures a listener that web pages may use too.
	HTTPEndpointConfig = config.HTTPEndpointConfig
	// MultiConfig keeps a ring in two stores.
	MultiConfig = config.MultiConfig
	// ReadsConfig configures how queries read from object storage.
	ReadsConfig = config.ReadsConfig
	// DiskCacheConfig configures the cache of blocks on the disk of a querier.
	DiskCacheConfig = config.DiskCacheConfig
	// CachesConfig configures the caches that processes share.
	CachesConfig = remotecache.Config
	// CacheConfig configures one of these caches.
	CacheConfig = remotecache.CacheConfig
	// CacheBackgroundConfig configures the writes to these caches.
	CacheBackgroundConfig = remotecache.BackgroundConfig
	// CacheClientConfig holds what the clients of memcached and Redis have in common.
	CacheClientConfig = remotecache.ClientConfig
	// MemcachedConfig configures a client of memcached.
	MemcachedConfig = remotecache.MemcachedConfig
	// RedisConfig configures a client of Redis.
	RedisConfig = remotecache.RedisConfig
	// UsageConfig configures the usage trackers of a distributor.
	UsageConfig = usage.Config
	// CostAttributionConfig attributes received bytes to the values of attributes.
	CostAttributionConfig = usage.CostAttribution
	// ForwarderConfig configures copies of spans for another receiver.
	ForwarderConfig = forwarders.Config
	// ForwarderTargetConfig names that receiver.
	ForwarderTargetConfig = forwarders.TargetConfig
	// ForwarderTLSConfig configures TLS to that receiver.
	ForwarderTLSConfig = forwarders.TLSConfig
	// ForwarderFilterConfig selects the spans that are not copied.
	ForwarderFilterConfig = forwarders.FilterConfig
)

// Targets that Config.Target may contain.
const (
	TargetAll         = config.TargetAll
	TargetDistributor = config.TargetDistributor
	TargetIngester    = config.TargetIngester
	TargetLiveStore   = config.TargetLiveStore
	TargetQuerier     = config.TargetQuerier
	TargetFrontend    = config.TargetFrontend
	TargetWorker      = config.TargetWorker
	TargetGenerator   = config.TargetGenerator
	TargetBuilder     = config.TargetBuilder
	TargetScheduler   = config.TargetScheduler
)

// Values of DistributorConfig.WritePath.
const (
	PathReplicated = config.PathReplicated
	PathPartitions = config.PathPartitions
	PathKafka      = config.PathKafka
)

// Targets lists the names that Config.Target may hold.
func Targets() []string { return config.Targets() }

// Default returns a configuration for a laptop: everything in one process, one copy
// of each span, data under dataDir, reachable only from this machine. A cluster
// sets memberlist.join_members and stores three copies.
func Default(target, dataDir string) Config { return config.Default(target, dataDir) }

// ReadConfigFile applies the YAML file at path to cfg. With expand, it first
// replaces ${VAR} and ${VAR:default} from the environment. Keys that only Tempo has
// become warnings. The error lists every other unknown key and wrong type with its
// line and the nearest known key.
func ReadConfigFile(cfg *Config, path string, expand bool) error {
	return config.ReadFile(cfg, path, expand)
}

// ParseConfig applies YAML text to cfg, see [ReadConfigFile].
func ParseConfig(cfg *Config, text []byte) error { return config.Parse(cfg, text) }
