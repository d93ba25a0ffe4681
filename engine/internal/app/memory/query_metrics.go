package memory

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// queryMemoryMetrics exports the memory of queries. A tenant appears while it has
// queries in progress.
type queryMemoryMetrics struct {
	m                                      budget.Bounds
	held, most, tenant, queries, refusedBy *prometheus.Desc
	waiting                                *prometheus.Desc
}

// NewQueryMetrics returns the collector that exports the memory of queries.
func NewQueryMetrics(m budget.Bounds) prometheus.Collector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("tempod_query_memory_"+name, help, labels, nil)
	}
	return &queryMemoryMetrics{m: m,
		held:    desc("bytes", "Memory that all running queries hold, by estimate."),
		most:    desc("limit_bytes", "Memory that all queries together may hold."),
		tenant:  desc("tenant_bytes", "Memory that the queries of a tenant hold, by estimate.", "tenant"),
		queries: desc("tenant_queries", "Running queries of a tenant, jobs for other nodes included.", "tenant"),
		waiting: desc("waiting_values", "Memory allocations of queries that are waiting for free memory."),
		refusedBy: desc("refused_total", "Memory allocations of queries that were refused, by the limit that was reached: "+
			"query, tenant or process.", "bound"),
	}
}

// Describe implements prometheus.Collector.
func (c *queryMemoryMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.held, c.most, c.tenant, c.queries, c.refusedBy, c.waiting} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c *queryMemoryMetrics) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, n int64, labels ...string) {
		ch <- metric.NewConst(d, prometheus.GaugeValue, float64(n), labels...)
	}
	gauge(c.held, c.m.All.Used())
	gauge(c.most, c.m.All.Limit())
	gauge(c.waiting, int64(c.m.All.WaitingValues()))
	for _, u := range c.m.Tenants.Use() {
		gauge(c.tenant, u.Bytes, u.Tenant)
		gauge(c.queries, int64(u.Queries), u.Tenant)
	}
	for _, r := range []struct {
		bound string
		n     int64
	}{{"query", c.m.Refused.Load()}, {"tenant", c.m.Tenants.Refused()}, {"process", c.m.All.Refused()}} {
		ch <- metric.NewConst(c.refusedBy, prometheus.CounterValue, float64(r.n), r.bound)
	}
}
