package memory

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/support/lru"
	"github.com/ringctl/ringctl/internal/support/metric"
)

func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("tempod_memory_"+name, help, labels, nil)
}

var (
	classNames = [classes]string{Ingest: "ingest", Queries: "queries", Caches: "caches", Other: "other"}

	usedDesc   = describe("bytes", "Memory by class: ingest, queries, caches, and the other live heap.", "class")
	scarceDesc = describe("scarce", "1 while the process is near its memory limit and ingest and queries get less.")
	limitDesc  = describe("cache_limit_bytes", "Memory that all caches may hold now. It falls when others need it.")

	cachedDesc    = describe("cache_bytes", "Memory of a cache: columns, ranges, results or blocks.", "cache")
	hitsDesc      = describe("cache_hits_total", "Lookups that a cache could serve.", "cache")
	missesDesc    = describe("cache_misses_total", "Lookups that a cache could not serve.", "cache")
	evictionsDesc = describe("cache_evictions_total", "Values evicted from a cache to free memory.", "cache")
)

// Describe implements prometheus.Collector.
func (a *Accountant) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(a, ch) }

// Collect implements prometheus.Collector.
func (a *Accountant) Collect(ch chan<- prometheus.Metric) {
	send := func(d *prometheus.Desc, t prometheus.ValueType, n int64, labels ...string) {
		ch <- metric.NewConst(d, t, float64(n), labels...)
	}
	for class, bytes := range a.settle() {
		send(usedDesc, prometheus.GaugeValue, bytes, classNames[class])
	}
	scarce := int64(0)
	if a.scarce.Load() {
		scarce = 1
	}
	send(scarceDesc, prometheus.GaugeValue, scarce)
	_, limit := a.caches.Usage()
	send(limitDesc, prometheus.GaugeValue, limit)
	for kind, s := range a.caches.Stats() {
		name := lru.Kind(kind).String()
		send(cachedDesc, prometheus.GaugeValue, s.Bytes, name)
		send(hitsDesc, prometheus.CounterValue, s.Hits, name)
		send(missesDesc, prometheus.CounterValue, s.Misses, name)
		send(evictionsDesc, prometheus.CounterValue, s.Evictions, name)
	}
}
