package recent

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// A column of a head takes about a kilobyte however few values it has, which Config.NodeBytes does not count. So the
// heads of a store share spareColumns, and each earns further ones with its spans. Attributes without a column are in
// the overflow list, where queries find them too.
const (
	// maxColumns is a little more than a block has. The values of further columns would be looked up twice: in thousands
	// of dictionaries that no processor cache holds, and again when the block moves them to its overflow list.
	maxColumns      = 512
	spareColumns    = 32 * maxColumns
	minSpareColumns = 32
	bytesPerColumn  = 4 << 10
	// columnShare lets an attribute exceed these limits once 1 in so many rows, and at least 64, have it in the list.
	columnShare = 512
)

// spareOfHead returns the columns that each head may have however few its spans are. Cuts count too, because thousands
// may wait in a store that reads a backlog.
func (s *Store) spareOfHead() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(spareColumns/max(len(s.tenants)+int(s.cuts.Load()), 1), minSpareColumns)
}

// mayAddColumn reports whether a key may get another column.
func (h *head) mayAddColumn(k *attrKey) bool {
	frequent := int(k.overflowed) >= max(64, h.rows/columnShare)
	return frequent || len(h.order) < min(h.spare+h.bytes/bytesPerColumn, maxColumns)
}

// maxKeys is the number of attribute keys from which a tenant is reported, because most of them lack a column.
const maxKeys = 4096

// overLimit reports whether the head has more attributes than maxKeys.
func (h *head) overLimit() bool { return len(h.order) >= maxKeys || h.over.key.Len() > maxKeys }

// OverColumnLimit returns the tenants whose recent spans have far more attribute keys than
// a block has columns. Searching for their rare attributes takes longer.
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

// manyKeys reports whether the head of a block had more attribute keys than maxKeys.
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
		"1 if the recent spans of the tenant have more than about 4,000 attribute keys, or 4 MiB of them, "+
			"which makes searches for rare attributes slower.", []string{"tenant"}, nil)}
}

// Describe implements prometheus.Collector.
func (c *columnLimitCollector) Describe(out chan<- *prometheus.Desc) { out <- c.desc }

// Collect implements prometheus.Collector.
func (c *columnLimitCollector) Collect(out chan<- prometheus.Metric) {
	for _, t := range c.s.OverColumnLimit() {
		out <- metric.NewConst(c.desc, prometheus.GaugeValue, 1, t)
	}
}
