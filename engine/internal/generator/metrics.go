package generator

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/generator/processor"
	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// metrics of the generator about itself. Names are those of Tempo, so that its dashboards and alerts work.
type metrics struct {
	spans, bytes, collections, failed *prometheus.CounterVec // tenant
	discarded                         *prometheus.CounterVec // tenant, reason
	lag                               *spanlog.Lag
}

func newMetrics(g *Generator, reg prometheus.Registerer) metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return metric.NewCounterVec(prometheus.CounterOpts{Name: "tempo_metrics_generator_" + name, Help: help}, append([]string{"tenant"}, labels...))
	}
	m := metrics{
		spans:       counter("spans_received_total", "Spans received."),
		bytes:       counter("bytes_received_total", "Bytes of spans received."),
		discarded:   counter("spans_discarded_total", "Spans that were not counted.", "reason"),
		collections: counter("registry_collections_total", "Collections of all series."),
		failed:      counter("registry_collections_failed_total", "Collections that failed."),
	}
	m.lag = spanlog.NewLag(reg)
	reg.MustRegister(m.spans, m.bytes, m.discarded, m.collections, m.failed, seriesMetrics{g})
	return m
}

func (m *metrics) count(tenantID string, c *counts) {
	m.spans.WithLabelValues(tenantID).Add(float64(c.spans))
	m.bytes.WithLabelValues(tenantID).Add(float64(c.bytes))
	if c.repeated > 0 {
		m.discarded.WithLabelValues(tenantID, "repeated").Add(float64(c.repeated))
	}
	if c.late > 0 {
		m.discarded.WithLabelValues(tenantID, "outside_metrics_ingestion_slack").Add(float64(c.late))
	}
}

// seriesMetrics describes the series of each tenant.
type seriesMetrics struct{ g *Generator }

type seriesMetric struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(s *registry.Stats, p processor.ServiceGraphStats, maxSeries int) int
}

func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("tempo_metrics_generator_"+name, help, append([]string{"tenant"}, labels...), nil)
}

var seriesDescs = []seriesMetric{
	{describe("registry_active_series", "Active series."), prometheus.GaugeValue, func(s *registry.Stats, _ processor.ServiceGraphStats, _ int) int { return s.Series }},
	{describe("registry_max_active_series", "Limit of active series, 0 for none."), prometheus.GaugeValue, func(_ *registry.Stats, _ processor.ServiceGraphStats, most int) int { return most }},
	{describe("registry_active_entities", "Active label sets."), prometheus.GaugeValue, func(s *registry.Stats, _ processor.ServiceGraphStats, _ int) int { return s.Entities }},
	{describe("registry_entities_demand_estimate", "Estimate of the label sets that there would be without limits."), prometheus.GaugeValue, func(s *registry.Stats, _ processor.ServiceGraphStats, _ int) int { return s.Demand }},
	{describe("registry_series_added_total", "Label sets that were added."), prometheus.CounterValue, func(s *registry.Stats, _ processor.ServiceGraphStats, _ int) int { return s.Added }},
	{describe("registry_series_removed_total", "Label sets that were removed."), prometheus.CounterValue, func(s *registry.Stats, _ processor.ServiceGraphStats, _ int) int { return s.Removed }},
	{describe("registry_series_limited_total", "Updates that went to an overflow series."), prometheus.CounterValue, func(s *registry.Stats, _ processor.ServiceGraphStats, _ int) int { return s.Limited }},
	{describe("processor_service_graphs_edges", "Requests between services that were recorded."), prometheus.CounterValue, func(_ *registry.Stats, p processor.ServiceGraphStats, _ int) int { return p.Edges }},
	{describe("processor_service_graphs_dropped_spans", "Service graph spans that were dropped because too many spans "+
		"were waiting for a match."), prometheus.CounterValue,
		func(_ *registry.Stats, p processor.ServiceGraphStats, _ int) int { return p.Dropped }},
	{describe("processor_service_graphs_waiting_spans", "Service graph spans that wait for the matching client or "+
		"server span."), prometheus.GaugeValue,
		func(_ *registry.Stats, p processor.ServiceGraphStats, _ int) int { return p.Waiting }},
}

var (
	labelDemand     = describe("registry_label_cardinality_demand_estimate", "Estimate of the distinct values of a label.", "label_name")
	labelLimited    = describe("registry_label_values_limited_total", "Label values that were replaced because the label has too many.", "label_name")
	activeProcessor = describe("active_processors", "1 for each processor that is on.", "processor")
	expiredEdges    = describe("processor_service_graphs_expired_edges",
		"Service graph spans whose matching client or server span did not arrive.", "unmatched_span_kind")
)

// Describe implements [prometheus.Collector].
func (c seriesMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range seriesDescs {
		ch <- d.desc
	}
	ch <- labelDemand
	ch <- labelLimited
	ch <- activeProcessor
	ch <- expiredEdges
}

// Collect implements [prometheus.Collector].
func (c seriesMetrics) Collect(ch chan<- prometheus.Metric) {
	for _, i := range c.g.instances() {
		i.mu.Lock()
		s, limits := i.registry.Stats(), i.limits
		var p processor.ServiceGraphStats
		if i.graphs != nil {
			p = i.graphs.Stats()
		}
		i.mu.Unlock()
		for _, d := range seriesDescs {
			ch <- metric.NewConst(d.desc, d.kind, float64(d.value(&s, p, limits.MaxActiveSeries)), i.tenant)
		}
		for kind, n := range p.Expired {
			ch <- metric.NewConst(expiredEdges, prometheus.CounterValue, float64(n), i.tenant, processor.EndKinds[kind])
		}
		for _, l := range s.Labels {
			ch <- metric.NewConst(labelDemand, prometheus.GaugeValue, float64(l.Values), i.tenant, l.Name)
			ch <- metric.NewConst(labelLimited, prometheus.CounterValue, float64(l.Limited), i.tenant, l.Name)
		}
		for _, name := range limits.Processors {
			ch <- metric.NewConst(activeProcessor, prometheus.GaugeValue, 1, i.tenant, name)
		}
	}
}
