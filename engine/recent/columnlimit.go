package recent

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/metric"
)

// OverColumnLimit returns the tenants whose recent spans have more attribute keys than
// columns. Searching for their rare attributes takes longer.
func (s *Store) OverColumnLimit() []string {
	var out []string
	for _, t := range s.allTenants() {
		t.mu.Lock()
		if t.head.overLimit() || slices.ContainsFunc(t.blocks, func(b *localBlock) bool { return b.manyKeys }) {
			out = append(out, t.id)
		}
		t.mu.Unlock()
	}
	return out
}

// manyKeys reports whether the head of a block had more attribute keys than columns.
func manyKeys(m *block.Meta) bool {
	n := 0
	for i := range m.Fields {
		if m.Fields[i].Scope == columnar.ScopeSpan.String() {
			n++
		}
	}
	return m.FieldsTruncated || n > maxKeys
}

// columnLimitCollector exports OverColumnLimit.
type columnLimitCollector struct {
	s    *Store
	desc *prometheus.Desc
}

func newColumnLimitCollector(s *Store) *columnLimitCollector {
	return &columnLimitCollector{s, prometheus.NewDesc("tempod_recent_over_column_limit",
		"1 if the recent spans of the tenant have more attribute keys than columns, which makes searches for rare attributes slower.", []string{"tenant"}, nil)}
}

// Describe implements prometheus.Collector.
func (c *columnLimitCollector) Describe(out chan<- *prometheus.Desc) { out <- c.desc }

// Collect implements prometheus.Collector.
func (c *columnLimitCollector) Collect(out chan<- prometheus.Metric) {
	for _, t := range c.s.OverColumnLimit() {
		out <- metric.NewConst(c.desc, prometheus.GaugeValue, 1, t)
	}
}
