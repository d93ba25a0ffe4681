package backendworker

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// exceedsSizeLimit reports whether the blocks of a tenant exceed its limit, together with those that wait for their removal.
func exceedsSizeLimit(h *catalog.TenantBlocks, rules compactor.Config) bool {
	size := int64(0)
	for _, b := range h.Blocks {
		size += b.Meta.Bytes()
	}
	return rules.MaxStored > 0 && size > rules.MaxStored
}

// removeOversized removes the blocks beyond the size limit, in order, once they have been out of the index long enough.
func (w *maintenanceWorker) removeOversized(
	ctx context.Context, t *ownedTenant, now time.Time, oversized []*block.Meta,
) error {
	for _, m := range oversized {
		if t.unlisted[m.ID].IsZero() {
			t.unlisted[m.ID] = now
		}
		if now.Sub(t.unlisted[m.ID]) < w.readerDelay() {
			continue
		}
		if err := w.removeUnlisted(ctx, m, "size"); err != nil {
			return err
		}
	}
	return nil
}

// forgetRelisted restarts the delay of blocks that are in the index again, because a limit was raised or a merge made room.
func (t *ownedTenant) forgetRelisted(h *catalog.TenantBlocks, unlisted []*block.Meta) {
	for _, b := range h.Blocks {
		if _, waits := t.unlisted[b.Meta.ID]; waits && !slices.Contains(unlisted, b.Meta) {
			delete(t.unlisted, b.Meta.ID)
		}
	}
}
