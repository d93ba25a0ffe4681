package backendworker

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/catalog"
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
