package tenant

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Limits bounds what one tenant may use. Names and meaning are those of Tempo's
// overrides, except where noted. Its slices are shared and never changed.
type Limits struct {
	Ingestion  Ingestion  `yaml:"ingestion"`
	Read       Read       `yaml:"read"`
	Compaction Compaction `yaml:"compaction"`
	Global     Global     `yaml:"global"`

	MetricsGenerator MetricsGenerator `yaml:"metrics_generator"`
	CostAttribution  CostAttribution  `yaml:"cost_attribution,omitempty"`
	// Forwarders lists the entries of distributor.forwarders that get a copy of the tenant's spans.
	Forwarders []string `yaml:"forwarders,omitempty"`
}

// RateStrategy selects how distributors share RateLimitBytes.
type RateStrategy string

// The rate strategies: each distributor allows the whole limit, or its share.
const (
	RateLocal  RateStrategy = "local"
	RateGlobal RateStrategy = "global"
)

// Ingestion limits writes.
type Ingestion struct {
	RateStrategy RateStrategy `yaml:"rate_strategy"`
	// RateLimitBytes is in bytes per second of OTLP protobuf.
	RateLimitBytes int `yaml:"rate_limit_bytes"`
	// BurstSizeBytes is the size of the token bucket, and so of the largest export.
	BurstSizeBytes int `yaml:"burst_size_bytes"`
	// MaxTracesPerUser is the number of live traces on one replica, 0 unlimited.
	MaxTracesPerUser int `yaml:"max_traces_per_user"`
	// MaxGlobalTracesPerUser is the number of live traces on all replicas, 0
	// unlimited.
	MaxGlobalTracesPerUser int `yaml:"max_global_traces_per_user"`
	// TenantShardSize is the number of ingesters or partitions that store the
	// tenant's spans, 0 all.
	TenantShardSize int `yaml:"tenant_shard_size"`
	// MaxAttributeBytes is the length to which keys and string values are
	// truncated, 0 unlimited.
	MaxAttributeBytes int `yaml:"max_attribute_bytes"`
	// ArtificialDelay is the minimum duration of a push, 0 none.
	ArtificialDelay Duration `yaml:"artificial_delay"`
	// WritePath is "replicated", "partitions" or "kafka"; empty selects the distributor's.
	WritePath string `yaml:"write_path"`
	// RetryInfoEnabled tells refused senders when to retry.
	RetryInfoEnabled bool `yaml:"retry_info_enabled"`
}

// Read limits queries.
type Read struct {
	MaxBytesPerTagValuesQuery  int      `yaml:"max_bytes_per_tag_values_query"`
	MaxBlocksPerTagValuesQuery int      `yaml:"max_blocks_per_tag_values_query"` // 0 unlimited
	MaxSearchDuration          Duration `yaml:"max_search_duration"`             // 0: the frontend's
	MaxMetricsDuration         Duration `yaml:"max_metrics_duration"`            // 0: the frontend's
	UnsafeQueryHints           bool     `yaml:"unsafe_query_hints"`
	// MaxQueryBytes bounds the memory of all queries of the tenant in one process;
	// 0 selects the querier's limit. Tempo has no such limit.
	MaxQueryBytes int64 `yaml:"max_query_bytes"`
	// LeftPadTraceIDs keeps leading zeros in the trace ids of search results.
	LeftPadTraceIDs bool `yaml:"left_pad_trace_ids"`
	// SpanPruning prunes the trace of a lookup that has no parameter span_pruning. If it is not set, the
	// query-frontend's span_pruning_enabled_by_default applies.
	SpanPruning Switch `yaml:"span_pruning_enabled,omitempty"`
	// AllowPartialResults returns results that lack data instead of an error, although Grafana shows them as complete.
	AllowPartialResults bool `yaml:"allow_partial_results"`
	// BlockedQueries refuses the queries that match one of its entries.
	BlockedQueries []BlockedQuery `yaml:"blocked_queries,omitempty"`
}

// Compaction configures the retention and compaction of blocks.
type Compaction struct {
	// BlockRetention is 0 if it is not set. A zero that is written in a file means no limit, so it is not printed.
	BlockRetention     Duration `yaml:"block_retention,omitempty"`
	CompactionWindow   Duration `yaml:"compaction_window"` // 0: the compactor's
	CompactionDisabled bool     `yaml:"compaction_disabled"`
	// MaxStoredBytes limits the size of the tenant's blocks; the oldest ones are removed first. 0: no limit.
	MaxStoredBytes int64 `yaml:"max_stored_bytes"`
}

// Global holds limits that apply to writes, compaction and reads.
type Global struct {
	// MaxBytesPerTrace is the largest trace, 0 unlimited.
	MaxBytesPerTrace int `yaml:"max_bytes_per_trace"`
}

// DefaultLimits returns Tempo's defaults, except that nothing cuts attributes or limits the size of a trace.
func DefaultLimits() Limits {
	return Limits{
		Ingestion: Ingestion{
			RateStrategy:     RateLocal,
			RateLimitBytes:   30_000_000,
			BurstSizeBytes:   30_000_000,
			MaxTracesPerUser: 10_000,
			RetryInfoEnabled: true,
		},
		Read: Read{MaxBytesPerTagValuesQuery: 1_000_000},
	}
}

// Validate reports all invalid settings by name.
func (l *Limits) Validate() error {
	var errs []error
	add := func(name, format string, args ...any) {
		errs = append(errs, fmt.Errorf("%s: %s", name, fmt.Sprintf(format, args...)))
	}
	in := &l.Ingestion
	if in.RateStrategy != RateLocal && in.RateStrategy != RateGlobal {
		add("ingestion.rate_strategy", "want %q or %q, got %q", RateLocal, RateGlobal, in.RateStrategy)
	}
	if !slices.Contains([]string{"", "replicated", "partitions", "kafka"}, in.WritePath) {
		add("ingestion.write_path", "want replicated, partitions or kafka, got %q", in.WritePath)
	}
	for _, n := range l.counts() {
		if n.value < 0 {
			add(n.name, "must not be negative, got %d", n.value)
		}
	}
	for _, d := range l.durations() {
		if d.value < 0 {
			add(d.name, "must not be negative, got %s", Duration(d.value))
		}
	}
	if in.RateLimitBytes > 0 && in.BurstSizeBytes == 0 {
		add("ingestion.burst_size_bytes", "0 refuses every export; set it to at least the size of the largest export")
	}
	if n := l.Read.MaxQueryBytes; n > 0 && n < 1<<20 {
		add("read.max_query_bytes", "less than 1 MiB refuses every query, got %d", n)
	}
	if in.ArtificialDelay > Duration(time.Minute) {
		add("ingestion.artificial_delay", "must be at most 1m, because senders would time out, got %s", in.ArtificialDelay)
	}
	for i := range l.Read.BlockedQueries {
		errs = append(errs, l.Read.BlockedQueries[i].check(i, 0))
	}
	l.MetricsGenerator.validate(add)
	l.CostAttribution.validate(add)
	return errors.Join(errs...)
}

type count struct {
	name  string
	value int64
}

func (l *Limits) counts() []count {
	return []count{
		{"ingestion.rate_limit_bytes", int64(l.Ingestion.RateLimitBytes)},
		{"ingestion.burst_size_bytes", int64(l.Ingestion.BurstSizeBytes)},
		{"ingestion.max_traces_per_user", int64(l.Ingestion.MaxTracesPerUser)},
		{"ingestion.max_global_traces_per_user", int64(l.Ingestion.MaxGlobalTracesPerUser)},
		{"ingestion.tenant_shard_size", int64(l.Ingestion.TenantShardSize)},
		{"ingestion.max_attribute_bytes", int64(l.Ingestion.MaxAttributeBytes)},
		{"read.max_bytes_per_tag_values_query", int64(l.Read.MaxBytesPerTagValuesQuery)},
		{"read.max_blocks_per_tag_values_query", int64(l.Read.MaxBlocksPerTagValuesQuery)},
		{"read.max_query_bytes", l.Read.MaxQueryBytes},
		{"global.max_bytes_per_trace", int64(l.Global.MaxBytesPerTrace)},
		{"cost_attribution.max_cardinality", int64(l.CostAttribution.MaxCardinality)},
		{"metrics_generator.ring_size", int64(l.MetricsGenerator.RingSize)},
		{"metrics_generator.max_active_series", int64(l.MetricsGenerator.MaxActiveSeries)},
		{"metrics_generator.max_active_entities", int64(l.MetricsGenerator.MaxActiveEntities)},
		{"metrics_generator.max_cardinality_per_label", int64(l.MetricsGenerator.MaxCardinalityPerLabel)},
	}
}

func (l *Limits) durations() []count {
	return []count{
		{"ingestion.artificial_delay", int64(l.Ingestion.ArtificialDelay)},
		{"read.max_search_duration", int64(l.Read.MaxSearchDuration)},
		{"read.max_metrics_duration", int64(l.Read.MaxMetricsDuration)},
		{"compaction.block_retention", int64(l.Compaction.BlockRetention)},
		{"compaction.max_stored_bytes", l.Compaction.MaxStoredBytes},
		{"compaction.compaction_window", int64(l.Compaction.CompactionWindow)},
		{"metrics_generator.collection_interval", int64(l.MetricsGenerator.CollectionInterval)},
		{"metrics_generator.ingestion_time_range_slack", int64(l.MetricsGenerator.IngestionTimeRangeSlack)},
	}
}

// Duration is a time span in the notation of Prometheus or Go: "90s", "1h30m",
// "14d", "1y", "0".
type Duration time.Duration

// Std converts to time.Duration.
func (d Duration) Std() time.Duration { return time.Duration(d) }

// String formats whole days as "14d" and everything else like time.Duration.
func (d Duration) String() string {
	const day = Duration(24 * time.Hour)
	if d != 0 && d%day == 0 {
		return strconv.FormatInt(int64(d/day), 10) + "d"
	}
	return time.Duration(d).String()
}

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(b []byte) error {
	parsed, err := humanize.ParseDuration(string(b))
	if err != nil {
		return fmt.Errorf("%q is not a duration; %w", b, err)
	}
	*d = Duration(parsed)
	return nil
}
