package limits

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/metric"
)

var (
	defaultLimitsDesc = prometheus.NewDesc("tempo_limits_defaults",
		"Default limits on writes, on distributors.", []string{"limit_name"}, nil)
	tenantLimitsDesc = prometheus.NewDesc("tempo_limits_overrides",
		"Limits on writes that differ from the default, on distributors.", []string{"limit_name", "user"}, nil)
)

// collector exports the limits on writes.
type collector struct{ limits *Overrides }

// Describe implements prometheus.Collector.
func (collector) Describe(out chan<- *prometheus.Desc) {
	out <- defaultLimitsDesc
	out <- tenantLimitsDesc
}

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	if !c.limits.process.Has(config.TargetDistributor) {
		return
	}
	all := c.limits.withTemporary()
	defaults := limitsByName(all.For(tenant.Wildcard))
	for name, value := range defaults {
		out <- metric.NewConst(defaultLimitsDesc, prometheus.GaugeValue, float64(value), name)
	}
	for _, id := range all.Tenants() {
		for name, value := range limitsByName(all.For(id)) {
			if value != defaults[name] {
				out <- metric.NewConst(tenantLimitsDesc, prometheus.GaugeValue, float64(value), name, id)
			}
		}
	}
}

func limitsByName(l tenant.Limits) map[string]int {
	in := l.Ingestion
	return map[string]int{
		"ingestion_rate_limit_bytes": in.RateLimitBytes, "ingestion_burst_size_bytes": in.BurstSizeBytes,
		"max_local_traces_per_user": in.MaxTracesPerUser, "max_global_traces_per_user": in.MaxGlobalTracesPerUser,
		"max_bytes_per_trace": l.Global.MaxBytesPerTrace, "ingestion_tenant_shard_size": in.TenantShardSize,
	}
}
