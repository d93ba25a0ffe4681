package backendworker

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// rereadAfter is the time after which an unchanged index is read, because it may be damaged, gone or another worker's.
const rereadAfter = time.Hour

// renewalState belongs to the maintenance loop.
type renewalState struct {
	stored bool      // the bucket has a renewal of this worker
	tidied time.Time // the last removal of old renewals
}

// isDue reports whether readers would soon consider an index of some time stale. It uses the wall clock, to notice its
// jumps.
func (w *maintenanceWorker) isDue(written, now time.Time) bool {
	return now.Round(0).Sub(written.Round(0)).Abs() >= w.cfg.Stale/3
}

// prepareRemoval makes a cycle rewrite an old index if blocks that it leaves out will soon be removed. A reader that
// knows no renewals would otherwise find these blocks by listing, and miss them in a query.
func (w *maintenanceWorker) prepareRemoval(
	t *ownedTenant, now time.Time, over, oversized []*block.Meta, rules compactor.Config,
) {
	soon := func(m *block.Meta) bool { return compactor.Removable(now.Add(w.readerDelay()), m, rules) }
	if x := t.index; x != nil {
		x.mustRewrite = w.isDue(x.built, now) && (len(oversized) > 0 || slices.ContainsFunc(over, soon))
	}
}

// mayRenew reports whether a renewal may stand for rewriting an index that is due. After a jump of the clock an index
// is rewritten instead, because [maintenanceWorker.checkClock] needs its time before anything is removed.
func (w *maintenanceWorker) mayRenew(ctx context.Context, t *ownedTenant, now time.Time) bool {
	x, last, wall := t.index, w.lastCheck(), now.Round(0)
	jumped := wall.Sub(last.cycle.Round(0)).Abs() > min(w.cfg.Stale+w.cfg.Every, maxClockAhead)
	if last.err != nil || jumped || wall.Before(x.built.Round(0)) {
		return false
	}
	if wall.Sub(x.read.Round(0)) < rereadAfter && !w.isOverwritten(t) {
		return true
	}
	stored, err := catalog.ReadIndex(ctx, w.b, t.id)
	if err != nil || !stored.Built.Equal(x.built) || catalog.IndexDigest(stored.Blocks, stored.Traces) != x.digest {
		return false
	}
	x.read, x.object = now, w.listedIndex(t.id)
	return true
}

// isOverwritten reports whether the last listing shows another object for an index than the one that was last read.
func (w *maintenanceWorker) isOverwritten(t *ownedTenant) bool {
	listed := w.listedIndex(t.id)
	return !w.listedBefore(t.index.read.Add(time.Nanosecond)) &&
		(listed.Name == "" || listed.Size != t.index.object.Size || !listed.Modified.Equal(t.index.object.Modified))
}

func (w *maintenanceWorker) listedIndex(tenantID string) bucket.Object {
	w.scanMu.Lock()
	defer w.scanMu.Unlock()
	return w.scanner.IndexObject(tenantID)
}

// renewIndexes renews the indexes that this cycle has found unchanged, if any of them is due.
func (w *maintenanceWorker) renewIndexes(ctx context.Context, now time.Time) error {
	if len(w.owned) == 0 && w.renewal.stored {
		w.renewal.stored = false
		return w.b.Delete(ctx, catalog.RenewalName(w.id))
	}
	digests := map[string]string{}
	var due *ownedTenant
	for tenantID, t := range w.owned {
		if x := t.index; x != nil && x.checked.Equal(now) {
			digests[tenantID] = x.digest
			if w.isDue(x.renewed, now) {
				due = t
			}
		}
	}
	if due == nil {
		return nil
	}
	if err := catalog.RenewIndexes(ctx, w.b, w.id, now, digests); diskspace.IsFull(err) {
		return nil // readers list the blocks, as after [maintenanceWorker.dropIndex]
	} else if err != nil {
		return err
	}
	for tenantID := range digests {
		w.owned[tenantID].index.renewed = now
	}
	w.renewal.stored = true
	w.checkClock(ctx, due, now, catalog.RenewalName(w.id))
	if err := w.lastCheck().err; err != nil || now.Sub(w.renewal.tidied).Abs() < rereadAfter {
		return err
	}
	w.renewal.tidied = now
	return catalog.RemoveRenewals(ctx, w.b, now.Add(-w.cfg.Stale-2*maxClockAhead))
}
