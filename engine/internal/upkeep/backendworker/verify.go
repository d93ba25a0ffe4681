package backendworker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// recheckPages keeps a block from being read whole in every cycle while its inputs cannot be removed.
const recheckPages = time.Hour

// pageCheck is the result of reading a merged block whole.
type pageCheck struct {
	at     time.Time
	damage error
}

// verify reports whether a merged block can be read, before the blocks that it
// replaced are removed. If it cannot and its inputs still exist, verify removes it,
// which makes the inputs visible again.
func (w *maintenanceWorker) verify(
	ctx context.Context, t *ownedTenant, now time.Time, id block.ID, h *catalog.TenantBlocks,
) (bool, error) {
	err := w.readWhole(ctx, t, now, id)
	switch {
	case !isLost(err):
		return err == nil, err
	case !catalog.Replaceable(h.Metas(), id):
		return false, fmt.Errorf("merged block is damaged and some of its inputs no longer exist; restore it from a backup: %w", err)
	}
	w.log.Error("merged block is damaged, using its inputs again", "tenant", t.id, "block", id, "err", err)
	return false, w.remove(ctx, t.id, id, "damaged")
}

// readWhole returns an error unless a block can be opened in this cycle, and its pages have been read lately.
func (w *maintenanceWorker) readWhole(ctx context.Context, t *ownedTenant, now time.Time, id block.ID) error {
	if t.verified[id] {
		return nil
	}
	b, err := block.Open(ctx, w.b, t.id, id, block.OpenOptions{})
	if err == nil {
		err = w.checkPages(ctx, t, now, id, b)
	}
	t.verified[id] = err == nil
	return err
}

// checkPages finds damage that a sound footer does not show, while the inputs can still repair it.
func (w *maintenanceWorker) checkPages(
	ctx context.Context, t *ownedTenant, now time.Time, id block.ID, b *block.Block,
) error {
	if c, ok := t.pageChecks[id]; ok {
		return c.damage
	}
	err := b.Check(ctx, w.b)
	if _, isDamage := errors.AsType[*block.CorruptError](err); err == nil || isDamage {
		t.pageChecks[id] = pageCheck{now, err}
	}
	return err
}
