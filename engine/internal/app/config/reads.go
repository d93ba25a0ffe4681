package config

import (
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"maps"
	"slices"
	"strings"
	"time"
)

// ReadsConfig configures how blocks are read from object storage.
type ReadsConfig struct {
	// MaxConcurrentReads bounds the reads from object storage that a process has in progress; 0: 128.
	MaxConcurrentReads int `yaml:"max_concurrent_reads"`
	// ReadAheadBytes bounds what all queries of a process have fetched in advance; 0: 48 MiB for each core, up to half
	// of cache_bytes, and between 32 and 256 MiB; down to 16 MiB under a small memory limit.
	ReadAheadBytes int64           `yaml:"read_ahead_bytes"`
	DiskCache      DiskCacheConfig `yaml:"disk_cache"`
}

// DiskCacheConfig configures the cache of queriers on their local disk.
type DiskCacheConfig struct {
	// MaxBytes is the size of a querier's cache of object storage on local disk; 0 disables it.
	MaxBytes int64 `yaml:"max_bytes"`
	// Path is the directory of the disk cache; empty: block-cache in wal.path.
	Path string `yaml:"path"`
}

// SLOConfig decides which queries count in tempo_query_frontend_queries_within_slo_total.
type SLOConfig struct {
	// Duration is the time within which a query meets the SLO; 0 sets none.
	Duration time.Duration `yaml:"duration_slo"`
	// Throughput is the rate of inspected bytes per second at which a slower query meets the SLO too; 0 sets none.
	Throughput float64 `yaml:"throughput_bytes_slo"`
}

// SLOs returns the objectives by the label op of the metrics.
func SLOs(c *Config) map[string]SLOConfig {
	f := &c.Frontend
	return map[string]SLOConfig{
		"search": f.Search.SLOConfig, "metadata": f.Search.Metadata, "metrics": f.Metrics,
		"traces": f.TraceByID,
	}
}

// LoggedHeaders returns the names in log_query_request_headers.
func LoggedHeaders(c *Config) []string {
	return strings.Fields(strings.ReplaceAll(c.Frontend.LogHeaders, ",", " "))
}

// Hedging returns the settings of the selected backend.
func (c *BucketConfig) Hedging() bucket.Hedging {
	return map[string]bucket.Hedging{"s3": c.S3.Hedging, "gcs": c.GCS.Hedging, "azure": c.Azure.Hedging}[c.Backend]
}

func (p *problems) reads(c *Config) {
	t := &c.Storage.Trace
	p.check(t.MaxConcurrentReads >= 0, "storage.trace.max_concurrent_reads must not be negative")
	p.check(t.ReadAheadBytes >= 0, "storage.trace.read_ahead_bytes must not be negative")
	p.check(t.DiskCache.MaxBytes >= 0, "storage.trace.disk_cache.max_bytes must not be negative")
	p.check(t.DiskCache.Path == "" || t.DiskCache.MaxBytes > 0, "storage.trace.disk_cache.path needs max_bytes")
	p.check(t.Backend != "local" || t.ReadsConfig == ReadsConfig{},
		"storage.trace: disk_cache, max_concurrent_reads and read_ahead_bytes need the backend s3, gcs or azure")
	p.check(c.Frontend.SlowQuery >= 0, "query_frontend.log_queries_longer_than must not be negative")
	p.check(!slices.ContainsFunc(slices.Collect(maps.Values(SLOs(c))), func(s SLOConfig) bool {
		return s.Duration < 0 || s.Throughput < 0
	}), "query_frontend: duration_slo and throughput_bytes_slo must not be negative")
	p.check(c.RingAdmin.JournalRetention >= 0, "ring_admin.journal_retention must not be negative")
	for _, name := range LoggedHeaders(c) {
		p.check(!slices.Contains([]string{"authorization", "proxy-authorization", "cookie"}, strings.ToLower(name)),
			"query_frontend.log_query_request_headers: %s would put credentials into the log; remove it", name)
	}
	err := t.Hedging().Validate()
	p.check(err == nil, "storage.trace.%s: %v", t.Backend, err)
	err = c.Overrides.User.Client.Hedging().Validate()
	p.check(err == nil, "overrides.user_configurable_overrides.client: %v", err)
	err = c.Cache.Validate()
	p.check(err == nil, "cache: %v", err)
}
