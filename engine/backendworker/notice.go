package backendworker

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/compactor"
)

// announceRetention logs how much a new retention deletes, before the blocks leave the index. For a worker that has
// just started, a retention is new if blocks are so far beyond it that they would be gone already.
func (w *Worker) announceRetention(t *ownedTenant, now time.Time, over []*block.Meta, rules compactor.Config) {
	before := t.retention
	t.retention = &rules.Retention
	isNew := before != nil && *before != rules.Retention
	if before == nil {
		isNew = slices.ContainsFunc(over, func(m *block.Meta) bool { return compactor.Removable(now, m, rules) })
	}
	if !isNew || len(over) == 0 {
		return
	}
	delay := w.readerDelay()
	if w.space.belowFloor {
		delay = 0
	}
	w.log.Warn("blocks are older than the retention and will be deleted; a longer block_retention keeps them",
		append(describeBlocks(t.id, catalog.Visible(over)), "retention", rules.Retention, "deleted_in", delay)...)
}

// describeBlocks returns the attributes of a log line about some blocks of a tenant.
func describeBlocks(tenantID string, blocks []*block.Meta) []any {
	var spans, bytes int64
	from, to := blocks[0].Start, blocks[0].End
	for _, m := range blocks {
		spans, bytes = spans+m.Spans, bytes+m.Bytes()
		if m.Start.Before(from) {
			from = m.Start
		}
		if m.End.After(to) {
			to = m.End
		}
	}
	return []any{"tenant", tenantID, "blocks", len(blocks), "spans", spans, "bytes", bytes, "from", from, "to", to}
}
