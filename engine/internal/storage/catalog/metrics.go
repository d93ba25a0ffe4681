package catalog

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

// metrics uses the names that Tempo's dashboards expect.
type metrics struct {
	length      *prometheus.GaugeVec
	age         *prometheus.GaugeVec
	damaged     *prometheus.GaugeVec
	errors      *prometheus.CounterVec
	indexErrors *prometheus.CounterVec
	duration    prometheus.Histogram

	spans         *prometheus.CounterVec
	summaryErrors prometheus.Counter
}

func newMetrics(c *Catalog, reg prometheus.Registerer) (*metrics, error) {
	gauge := func(name, help string) *prometheus.GaugeVec {
		return metric.NewGaugeVec(prometheus.GaugeOpts{Namespace: "tempodb", Name: name, Help: help}, []string{"tenant"})
	}
	counter := func(name, help string) *prometheus.CounterVec {
		return metric.NewCounterVec(prometheus.CounterOpts{Namespace: "tempodb", Name: name, Help: help}, []string{"tenant"})
	}
	m := &metrics{
		length:      gauge("blocklist_length", "Blocks that queries read, by tenant."),
		age:         gauge("blocklist_tenant_index_age_seconds", "Age of the tenant's index at the last poll."),
		damaged:     gauge("blocklist_damaged_blocks", "Damaged blocks in the bucket."),
		errors:      counter("blocklist_poll_errors_total", "Failed polls. The tenant is empty if the bucket could not be read at all."),
		indexErrors: counter("blocklist_tenant_index_errors_total", "Tenant indexes that could not be used."),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{Namespace: "tempodb", Name: "blocklist_poll_duration_seconds",
			Help: "Duration of a poll.", Buckets: prometheus.ExponentialBuckets(0.01, 3, 9)}),
	}
	m.spans = metric.NewCounterVec(prometheus.CounterOpts{Name: "tempod_metrics_query_spans_total",
		Help: "Spans that metrics queries covered, by the source that was read: summary or scan."}, []string{"source"})
	m.summaryErrors = prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_summary_read_errors_total",
		Help: "Summaries that a query could not read. The query scanned the blocks of that hour instead."})
	if reg == nil {
		return m, nil
	}
	open := func(name, help string, f func(n int, size int64) float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "tempodb", Name: name, Help: help}, func() float64 { return f(c.open.stats()) })
	}
	all := []prometheus.Collector{m.length, m.age, m.damaged, m.errors, m.indexErrors, m.duration,
		open("open_blocks", "Open blocks in the cache.", func(n int, _ int64) float64 { return float64(n) }),
		open("open_blocks_bytes", "Approximate memory used by metadata of open blocks.", func(_ int, size int64) float64 { return float64(size) })}
	all = append(all, prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "tempod_block_cache_bytes",
		Help: "Memory used by decoded columns and results of blocks. It grows up to its part of storage.trace.cache_bytes."},
		func() float64 { return float64(c.cache.Bytes()) }))
	all = append(all, m.spans, m.summaryErrors)
	for i, one := range all {
		if err := reg.Register(one); err != nil {
			for _, done := range all[:i] {
				reg.Unregister(done)
			}
			return nil, fmt.Errorf("register metrics: %w", err)
		}
	}
	return m, nil
}

// update sets the gauges of each tenant after a poll.
func (m *metrics) update(tenants map[string]*tenantState, now time.Time) {
	m.length.Reset()
	m.age.Reset()
	for t, s := range tenants {
		m.length.WithLabelValues(t).Set(float64(len(s.blocks)))
		if !s.built.IsZero() {
			m.age.WithLabelValues(t).Set(now.Sub(s.built).Seconds())
		}
	}
}
