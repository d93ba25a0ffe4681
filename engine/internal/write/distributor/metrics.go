package distributor

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

type metrics struct {
	spans, bytes       *prometheus.CounterVec // tenant
	discarded, refused *prometheus.CounterVec // tenant, reason
	truncated          *prometheus.CounterVec // tenant, scope
	pushFailures       *prometheus.CounterVec // replica
	push, delay        prometheus.Histogram
	tenantsRefused     prometheus.Counter
	kafka              kafkaMetrics
}

func newMetrics(reg prometheus.Registerer) metrics {
	m := metrics{
		spans:        counter("tempo_distributor_spans_received_total", "Valid spans received.", "tenant"),
		bytes:        counter("tempo_distributor_bytes_received_total", "Bytes of exports received.", "tenant"),
		discarded:    counter("tempo_discarded_spans_total", "Spans that were not stored.", "tenant", "reason"),
		refused:      counter("tempo_distributor_refused_exports_total", "Exports refused with a request to retry.", "tenant", "reason"),
		truncated:    counter("tempo_distributor_attributes_truncated_total", "Attribute keys and values that were shortened.", "tenant", "scope"),
		pushFailures: counter("tempo_distributor_push_failures_total", "Failed pushes to a replica.", "replica"),
		push: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "tempo_distributor_push_duration_seconds",
			Help: "Time until a quorum has stored an export.", Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15)}),
		delay: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "tempo_distributor_added_latency_seconds",
			Help: "Time that exports were delayed by artificial_delay.", Buckets: prometheus.ExponentialBuckets(0.01, 2, 13)}),
		tenantsRefused: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_distributor_tenant_limit_refused_total",
			Help: "Exports refused because of tenants.max_tenants."}),
	}
	reg.MustRegister(m.tenantsRefused, m.spans, m.bytes, m.discarded, m.refused, m.truncated, m.pushFailures, m.push, m.delay)
	m.kafka = newKafkaMetrics(reg)
	// An autoscaler takes a pod without its signal for a busy one. The series without a tenant is there from the start.
	m.bytes.WithLabelValues("")
	return m
}

// forget removes the metrics of a tenant.
func (m metrics) forget(tenantID string) {
	for _, c := range []*prometheus.CounterVec{m.spans, m.bytes, m.discarded, m.refused, m.truncated} {
		c.DeletePartialMatch(prometheus.Labels{"tenant": tenantID})
	}
}

func counter(name, help string, labels ...string) *prometheus.CounterVec {
	return metric.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
}
