package backendworker

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// logExempt warns once a day about blocks of Tempo that are kept because no retention is configured.
func (w *maintenanceWorker) logExempt(t *ownedTenant, now time.Time, h *catalog.TenantBlocks, rules compactor.Config) {
	if rules.Retention <= 0 || now.Sub(t.exempt) < 24*time.Hour {
		return
	}
	kept := 0
	for _, b := range h.Blocks {
		if rules.Exempts(b.Meta) && now.Sub(b.Meta.KeptSince()) > rules.Retention {
			kept++
		}
	}
	if kept > 0 {
		t.exempt = now
		w.log.Warn("keeping blocks of Tempo that are older than the default retention; set backend_worker.compaction.block_retention",
			"tenant", t.id, "blocks", kept, "default", rules.Retention)
	}
}

// indexedBlocks returns the blocks for the index of a tenant, without the expired ones. A kept original of Tempo takes the
// place of its expired copy at once, although the copy is deleted later.
func (w *maintenanceWorker) indexedBlocks(tenantID string, h *catalog.TenantBlocks, over []*block.Meta) []*block.Meta {
	expired := func(m *block.Meta) bool { return slices.Contains(over, m) }
	blocks := slices.DeleteFunc(h.Visible(), expired)
	if rules, _ := w.tenantConfig(tenantID); len(over) == 0 || !rules.KeepConverted {
		return blocks
	}
	for _, m := range catalog.Visible(slices.DeleteFunc(h.Metas(), expired)) {
		if m.Format != "" && !slices.Contains(blocks, m) {
			blocks = append(blocks, m)
		}
	}
	slices.SortStableFunc(blocks, func(a, b *block.Meta) int { return b.End.Compare(a.End) })
	return blocks
}

// removeCompacted removes blocks that Tempo has marked for deletion. While Tempo may still run, they are left to it until the
// mark is older than the retention.
func (w *maintenanceWorker) removeCompacted(
	ctx context.Context, tenantID string, now time.Time, h *catalog.TenantBlocks, rules compactor.Config,
) error {
	for _, b := range h.Compacted {
		age := now.Sub(b.Modified)
		expired := rules.Retention > 0 && age > rules.Retention
		if age < rules.Delay || rules.KeepConverted && !expired {
			continue
		}
		if err := w.remove(ctx, tenantID, b.ID, "replaced", "by", "Tempo"); err != nil {
			return err
		}
	}
	return nil
}
