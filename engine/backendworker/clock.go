package backendworker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/compactor"
)

// maxClockAhead is how far the clock of a worker may be ahead of that of the bucket.
const maxClockAhead = 10 * time.Minute

// checkClock compares the start of a cycle with the time that the bucket has given to an index of that cycle. A worker
// whose clock is ahead would delete blocks before their retention ends, so it deletes nothing while w.clockError is
// set. Every jump of the clock makes the indexes due, so a comparison comes before the next removal.
func (w *Worker) checkClock(ctx context.Context, tenantID string, began time.Time) {
	if w.clockChecked.Equal(began) && w.clockError == nil {
		return
	}
	index, err := w.b.Stat(ctx, catalog.IndexName(tenantID))
	w.clockChecked, w.clockError = began, nil
	if err != nil {
		delete(w.indexes, tenantID) // the next cycle compares again
		w.clockError = fmt.Errorf("compare the clock with that of the bucket: %w", err)
		return
	}
	ahead := began.Sub(index.Modified)
	w.clockAhead.Store(ahead > maxClockAhead)
	if ahead > maxClockAhead {
		w.clockError = fmt.Errorf("the clock of this worker is %s ahead of that of the bucket, so it deletes nothing; "+
			"correct the clock", ahead.Round(time.Minute))
	}
}

// expired returns the blocks that leave the index because of their age. A clock that is ahead would hide blocks from
// all queries without a notice. So a clock that is new or has jumped is checked first, with an index that lacks only
// the blocks which had left it before.
func (w *Worker) expired(
	ctx context.Context, tenantID string, now time.Time, h *catalog.TenantBlocks, rules compactor.Config,
) ([]*block.Meta, error) {
	over := compactor.Expired(now, h.Metas(), rules)
	before := slices.DeleteFunc(slices.Clone(over), func(m *block.Meta) bool { return w.unlisted[m.ID].IsZero() })
	checked := w.clockError == nil && now.Round(0).Sub(w.clockChecked.Round(0)).Abs() <= maxClockAhead
	if checked || len(before) == len(over) {
		return over, nil
	}
	if w.clockError == nil {
		delete(w.indexes, tenantID) // makes the index due
	}
	err := w.writeIndex(ctx, tenantID, now, h, slices.Concat(before, compactor.Oversized(h.Metas(), rules)))
	if err != nil || w.clockError != nil {
		return before, err
	}
	return over, nil
}
