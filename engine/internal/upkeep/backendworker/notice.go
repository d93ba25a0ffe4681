package backendworker

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// announceRetention logs how much a new retention deletes, before the blocks leave the index. For a worker that has
// just started, a retention is new if blocks are so far beyond it that they would be gone already.
func (w *maintenanceWorker) announceRetention(
	t *ownedTenant, now time.Time, over []*block.Meta, rules compactor.Config,
) {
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

// earlyRemoval is the newest block of a tenant that was removed before its retention, and when.
type earlyRemoval struct{ at, latest time.Time }

func (w *maintenanceWorker) noteAge(m *block.Meta) {
	w.cutShortMu.Lock()
	defer w.cutShortMu.Unlock()
	if !m.KeptSince().Before(w.cutShort[m.Tenant].latest) {
		w.cutShort[m.Tenant] = earlyRemoval{w.cfg.Now(), m.KeptSince()}
	}
	select {
	case w.evictions <- struct{}{}:
	default:
	}
}

// Evicted signals to one receiver that a block was removed before its retention, so that it can warn at once.
func (w *maintenanceWorker) Evicted() <-chan struct{} { return w.evictions }

// CutShort returns the tenants that keep less than a quarter of their retention, or less than a day if that has no
// limit, because a block was removed for space or size within the last six hours.
func (w *maintenanceWorker) CutShort() (tenants []string) {
	now := w.cfg.Now()
	w.cutShortMu.Lock()
	maps.DeleteFunc(w.cutShort, func(_ string, r earlyRemoval) bool { return now.Sub(r.at) > 6*time.Hour })
	removals := maps.Clone(w.cutShort)
	w.cutShortMu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(removals)) {
		rules, _ := w.tenantConfig(id)
		if now.Sub(removals[id].latest) < cmp.Or(max(rules.Retention, 0)/4, 24*time.Hour) {
			tenants = append(tenants, id)
		}
	}
	return tenants
}
