package frontend

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// SLO is the objective for one kind of query. A query meets it by either field, or always if both are 0.
type SLO struct {
	Duration   time.Duration
	Throughput float64 // inspected bytes per second
}

func (s SLO) isMet(took time.Duration, throughput float64) bool {
	meetsThroughput := s.Throughput > 0 && throughput >= s.Throughput
	return s == SLO{} || took < s.Duration || meetsThroughput
}

// tenantMetrics exports Tempo's counters of queries, with Tempo's meaning. It is safe for concurrent use.
type tenantMetrics struct {
	slos map[string]SLO // by op

	mu     sync.Mutex
	series map[tenantOp]*queryCounts
	uses   uint64
}

type tenantOp struct{ tenant, op string }

// queryCounts has the counters of a tenant and an op. A cancelled query is always within the SLO.
type queryCounts struct {
	completed, withinSLO, cancelled float64
	bytes, throughput, jobTime      float64
	lastUse                         uint64
}

// maxTenantSeries bounds the memory, because a client chooses the names of tenants. Beyond it, the counters that have
// been idle for longest are dropped.
const maxTenantSeries = 10_000

// maxTenantLabel cuts the label of a query over many tenants, which could have 15 KiB.
const maxTenantLabel = 512

var (
	opLabels, resultLabels = []string{"tenant", "op"}, []string{"tenant", "op", "result"}

	queriesDesc = prometheus.NewDesc("tempo_query_frontend_queries_total",
		"Queries that have ended, with or without an error (completed), or were canceled.", resultLabels, nil)
	withinSLODesc = prometheus.NewDesc("tempo_query_frontend_queries_within_slo_total",
		"Queries that have not failed for a fault of the cluster, and have met their SLO if one is set.", resultLabels, nil)
	inspectedDesc = prometheus.NewDesc("tempo_query_frontend_bytes_inspected_total",
		"Stored bytes that queries have read.", opLabels, nil)
	throughputDesc = prometheus.NewDesc("tempo_query_frontend_bytes_processed_per_second",
		"Sum of the inspected bytes per second of all queries, if throughput_bytes_slo is set.", opLabels, nil)
	jobTimeDesc = prometheus.NewDesc("tempod_query_frontend_job_seconds_total",
		"Time that the jobs of queries have spent on queriers, running or waiting.", opLabels, nil)
)

// count counts a query that has ended.
func (m *tenantMetrics) count(tenants, op string, p *querytrack.Progress, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(tenants) > maxTenantLabel {
		tenants = tenants[:maxTenantLabel] + "…"
	}
	c := m.countsOf(tenantOp{tenants, op})
	c.bytes += float64(p.Cost.Bytes)
	c.jobTime += p.Cost.JobTime
	if codeOf(err) == codes.Canceled {
		c.cancelled++
		return
	}
	c.completed++
	slo := m.slos[op]
	throughput := float64(p.Cost.Bytes) / max(p.Age, time.Microsecond).Seconds()
	if slo.Throughput > 0 && err == nil {
		c.throughput += throughput
	}
	isInTime := err == nil && slo.isMet(p.Age, throughput)
	isCallersFault := err != nil && httpStatus(err) < 500
	if isInTime || isCallersFault {
		c.withinSLO++
	}
}

// countsOf returns the counters of a key. The caller holds mu.
func (m *tenantMetrics) countsOf(key tenantOp) *queryCounts {
	c := m.series[key]
	if c == nil {
		if len(m.series) == maxTenantSeries {
			byUse := func(a, b tenantOp) int { return cmp.Compare(m.series[a].lastUse, m.series[b].lastUse) }
			for _, idle := range slices.SortedFunc(maps.Keys(m.series), byUse)[:maxTenantSeries/2] {
				delete(m.series, idle)
			}
		}
		c = new(queryCounts)
		m.series[tenantOp{strings.Clone(key.tenant), key.op}] = c
	}
	m.uses++
	c.lastUse = m.uses
	return c
}

// Describe implements prometheus.Collector.
func (m *tenantMetrics) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{queriesDesc, withinSLODesc, inspectedDesc, throughputDesc, jobTimeDesc} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (m *tenantMetrics) Collect(out chan<- prometheus.Metric) {
	m.mu.Lock()
	all := make(map[tenantOp]queryCounts, len(m.series))
	for key, c := range m.series {
		all[key] = *c
	}
	m.mu.Unlock()
	for key, c := range all {
		send := func(d *prometheus.Desc, value float64, result ...string) {
			out <- metric.NewConst(d, prometheus.CounterValue, value, append([]string{key.tenant, key.op}, result...)...)
		}
		send(queriesDesc, c.completed, "completed")
		send(withinSLODesc, c.withinSLO, "completed")
		if c.cancelled > 0 {
			send(queriesDesc, c.cancelled, "canceled")
			send(withinSLODesc, c.cancelled, "canceled")
		}
		if m.slos[key.op].Throughput > 0 {
			send(throughputDesc, c.throughput)
		}
		send(inspectedDesc, c.bytes)
		send(jobTimeDesc, c.jobTime)
	}
}
