package recent

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

// usageCollector exports what each tenant takes of a store, and the store's limits. The series of a tenant end with
// its state, so their number is bounded by the tenants that have spans here.
type usageCollector struct {
	store                       *Store
	spans, traces, bytes, limit *prometheus.Desc
}

func newUsageCollector(s *Store) *usageCollector {
	desc := func(name, help, label string) *prometheus.Desc {
		return prometheus.NewDesc("tempod_recent_"+name, help, []string{label}, nil)
	}
	return &usageCollector{
		store:  s,
		spans:  desc("received_spans_total", "Spans of writes, without replayed ones and repair copies.", "tenant"),
		traces: desc("live_traces", "Traces that count against max_traces_per_user.", "tenant"),
		bytes:  desc("tenant_unsealed_bytes", "OTLP bytes that count against max_bytes_per_tenant.", "tenant"),
		limit:  desc("limit_bytes", "The settings max_bytes and max_bytes_per_tenant.", "limit"),
	}
}

// Describe implements prometheus.Collector.
func (c *usageCollector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.spans, c.traces, c.bytes, c.limit} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (c *usageCollector) Collect(out chan<- prometheus.Metric) {
	s := c.store
	out <- metric.NewConst(c.limit, prometheus.GaugeValue, float64(s.cfg.NodeBytes), "max_bytes")
	out <- metric.NewConst(c.limit, prometheus.GaugeValue, float64(s.cfg.TenantBytes), "max_bytes_per_tenant")
	since := s.liveSince()
	for _, t := range s.allTenants() {
		t.mu.Lock()
		live := t.liveTraces(since)
		t.mu.Unlock()
		out <- metric.NewConst(c.spans, prometheus.CounterValue, float64(t.received.Load()), t.id)
		out <- metric.NewConst(c.traces, prometheus.GaugeValue, float64(live), t.id)
		out <- metric.NewConst(c.bytes, prometheus.GaugeValue, float64(t.unsealedBytes()), t.id)
	}
}
