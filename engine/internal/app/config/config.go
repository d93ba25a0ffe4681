package config

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/engine/internal/node/remotecache"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/engine/internal/write/forwarders"
	"github.com/ringctl/ringctl/engine/internal/write/usage"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/secret"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Config is the configuration of tempod. Keys have Tempo's names where the meaning is the same. [Default] creates it; a file, the
// environment and flags change it. After [Config.Validate] it does not change.
type Config struct {
	Target       string             `yaml:"target"`               // comma-separated names of Targets
	MultiTenant  bool               `yaml:"multitenancy_enabled"` // take tenants from X-Scope-OrgID
	Instance     InstanceConfig     `yaml:"instance"`
	Server       ServerConfig       `yaml:"server"`
	TLS          security.Config    `yaml:"tls"`
	Memory       MemoryConfig       `yaml:"memory"`
	Distributor  DistributorConfig  `yaml:"distributor"`
	Ingester     IngesterConfig     `yaml:"ingester"`
	LiveStore    LiveStoreConfig    `yaml:"live_store"`
	Querier      QuerierConfig      `yaml:"querier"`
	Frontend     FrontendConfig     `yaml:"query_frontend"`
	Worker       WorkerConfig       `yaml:"backend_worker"`
	Generator    GeneratorConfig    `yaml:"metrics_generator"`
	Builder      BuilderConfig      `yaml:"block_builder"`
	Ingest       IngestConfig       `yaml:"ingest"`
	Storage      StorageConfig      `yaml:"storage"`
	Cache        remotecache.Config `yaml:"cache"`
	Memberlist   gossip.Config      `yaml:"memberlist"`
	Overrides    OverridesConfig    `yaml:"overrides"`
	RingAdmin    RingAdminConfig    `yaml:"ring_admin"`
	Tenants      TenantsConfig      `yaml:"tenants"`
	ShutdownWait time.Duration      `yaml:"shutdown_delay"` // between the first failure of /ready and the shutdown of the services
	// HandoverTimeout bounds how long an ingester or live-store still serves after the request to stop, until the others
	// can do without it. 0: it stops at once.
	HandoverTimeout time.Duration `yaml:"shutdown_handover_timeout"`

	HTTPPrefix string `yaml:"http_api_prefix"` // before the paths of the query API

	chosen     choices
	warnings   []string // about keys of Tempo, for the log
	unexpanded error    // names a reference to a variable that was left as it is
	file       string   // from which it was read

	listenHost string // see SetListenAddress
}

// InstanceConfig identifies this process in the rings that it joins.
type InstanceConfig struct {
	ID   string `yaml:"id"`   // default: the host name
	Zone string `yaml:"zone"` // availability zone; replicas of a span go to different zones
	// Addr is the HOST or HOST:PORT at which other nodes call this process. If it is an address of this machine, gossip
	// advertises it too. Default: the advertised gossip address, or one of this machine.
	Addr string `yaml:"addr"`
	// InterfaceNames selects the address by network interface, if addr has no host. The first with an address counts.
	InterfaceNames *[]string      `yaml:"interface_names,omitempty"`
	Ports          AnnouncedPorts `yaml:"ports"`
}

// Interfaces returns the names in InterfaceNames. That field is a pointer because programs compare this type.
func (c InstanceConfig) Interfaces() []string {
	if c.InterfaceNames == nil {
		return nil
	}
	return *c.InterfaceNames
}

// ServerConfig configures the listeners for the HTTP API and for other nodes.
type ServerConfig struct {
	HTTPAddress string `yaml:"http_listen_address"`
	HTTPPort    int    `yaml:"http_listen_port"`
	GRPCAddress string `yaml:"grpc_listen_address"`
	GRPCPort    int    `yaml:"grpc_listen_port"`
	// AllowedHosts lists the names under which the HTTP API, the admin listener and receivers on loopback respond,
	// such as tempo.example.org or *.example.org, besides IP addresses, localhost and the name of the machine. Empty:
	// no other public names over loopback, and all names from other machines.
	AllowedHosts *[]string `yaml:"http_allowed_hosts,omitempty"`
	// HTTPTLS and GRPCTLS replace the certificates of the tls block for these ports.
	HTTPTLS *security.ListenerConfig `yaml:"http_tls_config,omitempty"`
	GRPCTLS *security.ListenerConfig `yaml:"grpc_tls_config,omitempty"`
	// GRPCCompression has the compression of this process's calls to other nodes.
	GRPCCompression CallCompression `yaml:"grpc_compression"`
	// AdminAddress is the host:port for profiles, the configuration and the log level. Empty: none.
	AdminAddress string `yaml:"admin_listen_address"`
	LogLevel     string `yaml:"log_level"`  // debug, info, warn, error
	LogFormat    string `yaml:"log_format"` // logfmt, json
}

// Hosts returns the names in AllowedHosts. That field is a pointer because programs compare this type.
func (s ServerConfig) Hosts() []string {
	if s.AllowedHosts == nil {
		return nil
	}
	return *s.AllowedHosts
}

// MemoryConfig sets the soft memory limit of the process. The variable GOMEMLIMIT wins over it.
type MemoryConfig struct {
	Limit int64   `yaml:"limit"`                // bytes; 0: see Auto
	Auto  bool    `yaml:"automemlimit_enabled"` // use Ratio of the control group's limit, if there is one
	Ratio float64 `yaml:"automemlimit_ratio"`
}

// DistributorConfig configures receivers and distributors.
type DistributorConfig struct {
	Receivers ReceiversConfig `yaml:"receivers"`
	WritePath string          `yaml:"write_path"` // replicated, partitions, kafka
	Carrier   string          `yaml:"carrier"`    // of the partitions path: direct
	Ring      RingConfig      `yaml:"ring"`
	Timeout   time.Duration   `yaml:"remote_timeout"` // of a push to one replica
	RetryHint time.Duration   `yaml:"retry_after_on_resource_exhausted"`
	// ReadyWithoutReplicas lets a process with a distributor and an ingester be ready before enough ingesters have joined for the
	// configured replication factor. It is the default on Kubernetes, where the next pod may start only after this one is ready.
	ReadyWithoutReplicas bool `yaml:"ready_without_replicas"`

	Usage usage.Config `yaml:"usage"`
	// Forwarders send copies of spans to other receivers, for the tenants whose overrides name them.
	Forwarders []forwarders.Config `yaml:"forwarders,omitempty"`

	LogReceived LogSpansConfig `yaml:"log_received_spans"`
}

// LogSpansConfig configures a line in the log for each span.
type LogSpansConfig struct {
	Enabled       bool `yaml:"enabled"`                // log the IDs of each valid span within the rate limit
	AllAttributes bool `yaml:"include_all_attributes"` // also log its name, duration, kind, status and attributes
	OnlyErrors    bool `yaml:"filter_by_status_error"` // log only spans with the status error
}

// RingConfig configures an instance ring.
type RingConfig struct {
	KVStore          KVStoreConfig `yaml:"kvstore"`
	HeartbeatPeriod  time.Duration `yaml:"heartbeat_period"`
	HeartbeatTimeout time.Duration `yaml:"heartbeat_timeout"`
	AutoForget       int           `yaml:"auto_forget_unhealthy_periods"` // remove others after this many heartbeat timeouts; 0: never
}

// KVStoreConfig selects the store of a ring.
type KVStoreConfig struct {
	Store  string       `yaml:"store"`  // memberlist, consul, etcd, inmemory, multi
	Prefix string       `yaml:"prefix"` // before every ring key
	Consul ConsulConfig `yaml:"consul"`
	Etcd   EtcdConfig   `yaml:"etcd"`
	Multi  MultiConfig  `yaml:"multi"`
}

// ConsulConfig configures the client of a Consul agent.
type ConsulConfig struct {
	Host     string `yaml:"host"`
	ACLToken Secret `yaml:"acl_token"`
}

// IngesterConfig configures the replica of the replicated write path.
type IngesterConfig struct {
	Lifecycler LifecyclerConfig `yaml:"lifecycler"`
	Recent     RecentConfig     `yaml:",inline"`
}

// LifecyclerConfig configures an ingester's entry in its ring.
type LifecyclerConfig struct {
	Ring struct {
		RingConfig        `yaml:",inline"`
		ReplicationFactor int  `yaml:"replication_factor"`     // 0: 3, or 1 as long as there is one ingester
		ZoneAwareness     bool `yaml:"zone_awareness_enabled"` // if it is not written: on while there are enough zones
		// ExcludedZones are comma-separated zones whose ingesters are read-only. Each ingester applies it to itself.
		ExcludedZones string `yaml:"excluded_zones"`
	} `yaml:"ring"`
	NumTokens            int           `yaml:"num_tokens"`
	JoinAfter            time.Duration `yaml:"join_after"`
	ObservePeriod        time.Duration `yaml:"observe_period"`
	MinReadyDuration     time.Duration `yaml:"min_ready_duration"`
	UnregisterOnShutdown bool          `yaml:"unregister_on_shutdown"`
}

// RecentConfig bounds the recent data of a replica.
type RecentConfig struct {
	TraceIdle       time.Duration `yaml:"trace_idle_period"`      // a trace without new spans for this long may be cut
	MaxBlockAge     time.Duration `yaml:"max_block_duration"`     // a head is cut after this long
	MaxBlockSpans   int           `yaml:"max_block_spans"`        // a head is cut at this many spans
	KeepBlocks      time.Duration `yaml:"complete_block_timeout"` // an uploaded block is kept this long for queries, at least 12 times blocklist_poll
	MaxTenantBytes  int64         `yaml:"max_bytes_per_tenant"`   // memory of one tenant's heads
	MaxNodeBytes    int64         `yaml:"max_bytes"`              // memory of all heads
	FlushOnShutdown bool          `yaml:"flush_all_on_shutdown"`
}

// LiveStoreConfig configures the replica of the partitions write path.
type LiveStoreConfig struct {
	Ring          RingConfig          `yaml:"ring"`
	PartitionRing PartitionRingConfig `yaml:"partition_ring"`
	Partition     int                 `yaml:"partition"` // the partition owned; -1: the number at the end of the instance id
	RemoveOwner   bool                `yaml:"remove_owner_on_shutdown"`
	Recent        RecentConfig        `yaml:",inline"`
}

// PartitionRingConfig configures when partitions become active and are deleted.
type PartitionRingConfig struct {
	KVStore             KVStoreConfig `yaml:"kvstore"`
	MinOwners           int           `yaml:"min_partition_owners_count"`
	MinOwnersFor        time.Duration `yaml:"min_partition_owners_duration"`
	DeleteInactiveAfter time.Duration `yaml:"delete_inactive_partition_after"`
	ActivateOnStartup   bool          `yaml:"activate_on_startup"` // an INACTIVE partition becomes ACTIVE when its owner starts
}

// QuerierConfig configures how jobs run.
type QuerierConfig struct {
	Ring           RingConfig    `yaml:"ring"`
	MaxConcurrent  int           `yaml:"max_concurrent_queries"`
	ReplicaTimeout time.Duration `yaml:"ask_timeout"`         // until a replica is left out
	MaxQueryBytes  int64         `yaml:"max_bytes_per_query"` // memory of one query in one process
	// MaxTenantBytes bounds the memory of a tenant's queries in one process; read.max_query_bytes in the overrides of the tenant
	// wins. 0: half of MaxBytes with several tenants, all of it with one.
	MaxTenantBytes int64 `yaml:"max_bytes_per_tenant"`
	MaxBytes       int64 `yaml:"max_bytes"` // memory of all queries in one process
}

// FrontendConfig configures the HTTP API.
type FrontendConfig struct {
	Timeout        time.Duration `yaml:"api_timeout"`
	DefaultLimit   int           `yaml:"default_result_limit"`
	MaxLimit       int           `yaml:"max_result_limit"`
	MaxSearchTime  time.Duration `yaml:"max_duration"`
	MaxMetricsTime time.Duration `yaml:"metrics_max_duration"`
	MaxOutstanding int           `yaml:"max_outstanding_per_tenant"` // queries in progress
	MCP            struct {
		Enabled bool `yaml:"enabled"` // serve /api/mcp, through which AI assistants read traces
	} `yaml:"mcp_server"`
	Page struct {
		Enabled bool   `yaml:"enabled"`  // show the web UI at /; otherwise it shows the process
		LogsURL string `yaml:"logs_url"` // link from a span to its logs, with placeholders such as {trace_id}
	} `yaml:"page"`
	SeveralTenants bool `yaml:"multi_tenant_queries_enabled"` // accept queries over several tenants

	DefaultSpansPerSet int `yaml:"default_spans_per_span_set"` // of a search without spss; 0: as many as allowed
	MaxSpansPerSet     int `yaml:"max_spans_per_span_set"`     // the largest spss of a search; 0: no limit
	MaxSeries          int `yaml:"max_response_series"`        // of a metrics result; 0: only the built-in limit
	MaxExemplars       int `yaml:"max_exemplars"`              // of a metrics result without a hint in the query; at most 100
	// SlowQuery is the duration from which a query is logged with its requests to object storage; 0 logs none.
	SlowQuery time.Duration `yaml:"log_queries_longer_than"`
	// LogQueries logs every query when it ends, with its tenant, text and cost.
	LogQueries bool `yaml:"log_queries"`
	// LogHeaders names request headers, separated by commas. If it is set, every query is logged with their values.
	LogHeaders string `yaml:"log_query_request_headers"`

	Search struct {
		SLOConfig `yaml:",inline"`
		Metadata  SLOConfig `yaml:"metadata_slo"` // for the names and values of tags
	} `yaml:"search"`
	Metrics   SLOConfig `yaml:"metrics"`
	TraceByID SLOConfig `yaml:"trace_by_id"`
	// PrunesByDefault prunes the trace of a lookup that has no parameter span_pruning, unless its tenant has the
	// override read.span_pruning_enabled.
	PrunesByDefault bool `yaml:"span_pruning_enabled_by_default"`

	maxMetricsInFile, maxSearchInFile bool
}

const (
	defaultMaxMetrics = 24 * time.Hour
	defaultMaxSearch  = 168 * time.Hour
)

// MaxSearchChosen reports whether max_duration was set, even if to the default.
func MaxSearchChosen(c *Config) bool {
	return c.Frontend.maxSearchInFile || c.Frontend.MaxSearchTime != defaultMaxSearch
}

// MaxMetricsChosen reports whether metrics_max_duration was set, even if to the default.
func MaxMetricsChosen(c *Config) bool {
	return c.Frontend.maxMetricsInFile || c.Frontend.MaxMetricsTime != defaultMaxMetrics
}

// WorkerConfig configures compaction and retention.
type WorkerConfig struct {
	Ring       RingConfig `yaml:"ring"`
	Compaction struct {
		Every          time.Duration `yaml:"compaction_cycle"`
		BlockRetention time.Duration `yaml:"block_retention"`
		KeepCompacted  time.Duration `yaml:"compacted_block_retention"`
		Window         time.Duration `yaml:"compaction_window"`
		MaxSpans       int64         `yaml:"max_compaction_spans"`
		MaxInputs      int           `yaml:"max_input_blocks"`
		Settle         time.Duration `yaml:"compaction_settle"`
		ConvertTempo   bool          `yaml:"convert_tempo_blocks"`
		// MinFreePercent keeps this share of the disk of a local bucket free, by deleting the oldest blocks before their
		// retention ends. 0: off, and a full disk refuses spans.
		MinFreePercent float64 `yaml:"min_free_disk_percent"`
		// RemoveCopiesAfter is the time without new spans after which the blocks of a window are settled. 0: about 25
		// minutes. The key compaction_settle has no effect on this time.
		RemoveCopiesAfter time.Duration `yaml:"remove_copies_after"`
	} `yaml:"compaction"`
	// Merges is the number of large merges that run at once, also for one hour of one tenant. Each takes a core,
	// about a tenth of the memory limit, and temporary disk space of its own. At most 4. With 0, a process that is only
	// a backend worker uses all cores but one, and any other process a quarter of its cores.
	Merges int `yaml:"concurrent_merges"`
	// MaxBackupAge is the age of the last complete backup above which tempod warns, once a backup has run. 0: never.
	MaxBackupAge time.Duration `yaml:"max_backup_age"`
	// MigrationFinished declares that Tempo will not use the bucket again. The originals of converted blocks, and blocks that
	// Tempo has marked as compacted, are then deleted before their retention ends.
	MigrationFinished bool `yaml:"tempo_migration_finished"`

	retentionInFile, settleInFile bool
	tenantRetentionInFile         bool // in overrides.defaults
	compactorDisabled             bool // Tempo's compactor.disabled
}

// maxMerges keeps concurrent merges, of which each takes about a tenth of the memory limit, within half of that limit.
const maxMerges = 4

// Merges returns the number of large merges that a process with some cores runs at once.
func Merges(c *Config, cores int) int {
	if c.Worker.Merges > 0 {
		return c.Worker.Merges
	}
	spare := cores / 4
	if c.Target == TargetWorker {
		spare = cores - 1
	}
	return min(max(spare, 1), maxMerges)
}

const defaultSettle = time.Minute

// SettleSmall returns how long small blocks wait for more before they are merged: so long that the next block of an
// active tenant joins them, unless compaction_settle was set.
func SettleSmall(c *Config) time.Duration {
	if c.Worker.settleInFile || c.Worker.Compaction.Settle != defaultSettle {
		return c.Worker.Compaction.Settle
	}
	return 3 * max(c.Ingester.Recent.MaxBlockAge, c.LiveStore.Recent.MaxBlockAge)
}

const defaultRetention = 336 * time.Hour

// RetentionChosen reports whether the retention of all tenants was set, even if to the default.
func RetentionChosen(c *Config) bool {
	return c.Worker.retentionInFile || c.Worker.Compaction.BlockRetention != defaultRetention
}

// Retention returns all settings that decide how long spans are kept, given those in the overrides file.
func Retention(c *Config, file tenant.Written) retention.Configuration {
	defaults := c.Overrides.Defaults.Compaction
	all := retention.Configuration{
		Worker:   retention.Setting{Period: c.Worker.Compaction.BlockRetention},
		Defaults: defaults, ZeroInDefaults: c.Worker.tenantRetentionInFile && defaults.BlockRetention == 0,
		CompactorDisabled: c.Worker.compactorDisabled, File: file,
	}
	if RetentionChosen(c) {
		all.Worker.Source, all.Worker.InWorker = retention.ConfigFile, true
	}
	return all
}

// GeneratorConfig makes metrics of spans.
type GeneratorConfig struct {
	Ring          RingConfig          `yaml:"ring"`
	PartitionRing PartitionRingConfig `yaml:"partition_ring"`
	// RingMode selects where the spans of the Kafka write path come from: from distributors (""), or from Kafka. The partitions
	// of the topic are shared by all generators (partition), or by those whose own partition is not INACTIVE (generator).
	RingMode  string                     `yaml:"ring_mode"`
	Processor tenant.GeneratorProcessors `yaml:"processor"`
	Registry  struct {
		CollectionInterval  time.Duration     `yaml:"collection_interval"`
		StaleDuration       time.Duration     `yaml:"stale_duration"` // series without new spans end after it
		ExternalLabels      map[string]string `yaml:"external_labels"`
		MaxLabelValueLength int               `yaml:"max_label_value_length"`
		MaxLabelNameLength  int               `yaml:"max_label_name_length"`
	} `yaml:"registry"`
	Storage struct {
		Path          string                       `yaml:"path"` // counters, and samples that wait to be sent
		RemoteWrite   []remotewrite.EndpointConfig `yaml:"remote_write"`
		FlushDeadline time.Duration                `yaml:"remote_write_flush_deadline"` // for sending what is left at shutdown
		AddOrgID      bool                         `yaml:"remote_write_add_org_id_header"`
		MaxQueueBytes int64                        `yaml:"remote_write_max_queue_bytes"` // of one tenant and endpoint
	} `yaml:"storage"`
	Slack         time.Duration `yaml:"metrics_ingestion_time_range_slack"` // older spans are left out; 0: none are
	MaxQueueBytes int64         `yaml:"max_queue_bytes"`                    // spans that a distributor holds for generators
	TenantLabel   string        `yaml:"inject_tenant_id_as"`                // the label that names the tenant in remote write; empty: none

	Limiter string `yaml:"limiter_type"`
	// MaxSeriesBytes bounds the memory of the series of all tenants; further label sets are counted as overflow.
	MaxSeriesBytes int64 `yaml:"max_series_bytes"`
	// MaxPendingBytes bounds the memory of the spans that wait for their counterpart, or are remembered so that they
	// count once. Beyond it, the tenants with the most spans give up their oldest.
	MaxPendingBytes int64 `yaml:"max_pending_bytes"`
}

// BuilderConfig configures block-builders.
type BuilderConfig struct {
	Ring        RingConfig `yaml:"ring"`
	Concurrency int        `yaml:"concurrency"` // partitions that are built at once
}

// IngestConfig configures the Kafka write path.
type IngestConfig struct {
	Kafka spanlog.Config `yaml:"kafka"`
}

// StorageConfig configures the storage of blocks and of the write-ahead log.
type StorageConfig struct {
	Trace struct {
		BucketConfig `yaml:",inline"`
		WAL          struct {
			Path string `yaml:"path"`
		} `yaml:"wal"`
		Poll        time.Duration `yaml:"blocklist_poll"` // at most a minute
		CacheBytes  int64         `yaml:"cache_bytes"`    // cache of blocks in memory; 0: an eighth of the memory
		ReadsConfig `yaml:",inline"`
		// SharedWithTempo hides new blocks from a Tempo that uses the same bucket. If it is not written, blocks are
		// hidden in object storage, and in a local directory that Tempo has used.
		SharedWithTempo bool `yaml:"shared_with_tempo"`
	} `yaml:"trace"`
}

// OverridesConfig configures the limits of tenants. An entry of the file changes only the defaults that it names.
type OverridesConfig struct {
	Defaults tenant.Limits `yaml:"defaults"`
	File     string        `yaml:"per_tenant_override_config"` // see tenant.ParseOverrides; reloaded when it changes
	Reload   time.Duration `yaml:"per_tenant_override_period"`
	// User lets tenants change some limits at /api/overrides.
	User UserOverridesConfig `yaml:"user_configurable_overrides"`
}

// UserOverridesConfig configures the limits that tenants set themselves.
type UserOverridesConfig struct {
	Enabled bool          `yaml:"enabled"`
	Poll    time.Duration `yaml:"poll_interval"`
	Client  BucketConfig  `yaml:"client"` // without a backend: the bucket of the blocks
	API     struct {
		CheckConflicts bool `yaml:"check_for_conflicting_runtime_overrides"`
	} `yaml:"api"`
}

// TenantsConfig bounds the tenants and authenticates their clients.
type TenantsConfig struct {
	TokenFile string `yaml:"token_file"`  // see package auth; empty: clients need no token
	Max       int    `yaml:"max_tenants"` // with recent spans, per distributor; 0: no limit
}

// RingAdminConfig allows changes to rings over HTTP. Without a token file the ring pages are read-only.
type RingAdminConfig struct {
	TokenFile          string `yaml:"token_file"`
	tokenLine          int    // in the configuration file; 0: none
	ClientCertificates bool   `yaml:"client_certificates"`          // let verified client certificates change rings
	OpenDownscale      bool   `yaml:"downscale_without_credential"` // for rollout tools that have no credential
	OpenRedaction      bool   `yaml:"redaction_without_credential"` // lets tempo-cli redact, which has no credential, delete traces
	AuditFile          string `yaml:"audit_file"`
	// JournalRetention is the time for which a cluster keeps the events of its rings in the bucket; 0 records none.
	JournalRetention time.Duration `yaml:"journal_retention"`
}

// Secret is a string that prints as stars.
type Secret = secret.Secret
