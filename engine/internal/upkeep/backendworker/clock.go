package backendworker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// maxClockAhead is how far the clock of a worker may be ahead of that of the bucket.
const maxClockAhead = 10 * time.Minute

// clockCheck is a comparison of the worker's clock with that of the bucket.
type clockCheck struct {
	cycle time.Time // start of the cycle that made it
	err   error
}

func (c clockCheck) passedIn(cycle time.Time) bool { return c.err == nil && c.cycle.Equal(cycle) }

// lastCheck returns the last comparison. It waits for one in progress.
func (w *maintenanceWorker) lastCheck() clockCheck {
	w.clockMu.Lock()
	defer w.clockMu.Unlock()
	return w.clock
}

// checkClock compares the start of a cycle with the time that the bucket has given to an object of that cycle. A worker
// whose clock is ahead would delete blocks before their retention ends, so it deletes nothing after a failed
// comparison. Every jump of the clock makes the indexes due, so a comparison comes before the next removal.
func (w *maintenanceWorker) checkClock(ctx context.Context, t *ownedTenant, began time.Time, object string) {
	w.compareClock(t, began, func() (time.Time, error) {
		written, err := w.b.Stat(ctx, object)
		return written.Modified, err
	})
}

// compareClock is [maintenanceWorker.checkClock] with any source of the bucket's time.
func (w *maintenanceWorker) compareClock(t *ownedTenant, began time.Time, bucketTime func() (time.Time, error)) {
	w.clockMu.Lock()
	defer w.clockMu.Unlock()
	if w.clock.passedIn(began) {
		return
	}
	theirs, err := bucketTime()
	w.clock = clockCheck{cycle: began}
	if err != nil {
		t.index = nil // the next cycle compares again
		w.clock.err = fmt.Errorf("compare the worker's clock with the bucket's clock: %w", err)
		return
	}
	ahead := began.Sub(theirs)
	w.clockAhead.Store(ahead > maxClockAhead)
	if ahead > maxClockAhead {
		w.clock.err = fmt.Errorf("the clock of this worker is %s ahead of the bucket's clock, "+
			"so the worker deletes nothing; correct the clock", ahead.Round(time.Minute))
	}
}

// expired returns the blocks that leave the index because of their age. A clock that is ahead would hide blocks from
// all queries without a notice. So a clock that is new or has jumped is checked first, with an index that lacks only
// the blocks which had left it before.
func (w *maintenanceWorker) expired(
	ctx context.Context, t *ownedTenant, now time.Time, h *catalog.TenantBlocks, rules compactor.Config,
) ([]*block.Meta, error) {
	over := compactor.Expired(now, h.Metas(), rules)
	before := slices.DeleteFunc(slices.Clone(over), func(m *block.Meta) bool { return t.unlisted[m.ID].IsZero() })
	last := w.lastCheck()
	checked := last.err == nil && now.Round(0).Sub(last.cycle.Round(0)).Abs() <= maxClockAhead
	if checked || len(before) == len(over) {
		return over, nil
	}
	if last.err == nil {
		t.index = nil // makes the index due
	}
	err := w.writeIndex(ctx, t, now, h, slices.Concat(before, compactor.Oversized(h.Metas(), rules), w.evictedOf(h)))
	if err != nil || w.lastCheck().err != nil {
		return before, err
	}
	return over, nil
}
