package backendworker

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/compactor"
)

const (
	// fewTenants is the number of tenants up to which a worker rewrites unchanged indexes instead of renewing them.
	// That costs little, and spares readers that know no renewals the listing of all blocks.
	fewTenants = 100
	// rewriteAfter is the age at which an index is rewritten in any case, because it may be damaged or gone.
	rewriteAfter = time.Hour
)

// isDue reports whether readers would soon consider an index of some time stale. It uses the wall clock, to notice its
// jumps.
func (w *Worker) isDue(written, now time.Time) bool {
	return now.Round(0).Sub(written.Round(0)).Abs() >= w.cfg.Stale/3
}

// prepareRemoval makes a cycle rewrite an old index if blocks that it leaves out will soon be removed. A reader that
// knows no renewals would otherwise find these blocks by listing, and miss them in a query.
func (w *Worker) prepareRemoval(t *ownedTenant, now time.Time, over, oversized []*block.Meta, rules compactor.Config) {
	soon := func(m *block.Meta) bool { return compactor.Removable(now.Add(w.readerDelay()), m, rules) }
	if x := t.index; x != nil {
		x.mustRewrite = w.isDue(x.built, now) && (len(oversized) > 0 || slices.ContainsFunc(over, soon))
	}
}

// mayRenew reports whether a renewal may stand for rewriting an index that is due. The first index of a cycle is always
// rewritten, because [Worker.checkClock] needs its time before anything is removed.
func (w *Worker) mayRenew(x *writtenIndex, now time.Time) bool {
	return len(w.owned) > fewTenants && w.lastCheck().passedIn(now) &&
		now.Round(0).Sub(x.built.Round(0)).Abs() < rewriteAfter
}

// renewIndexes renews the indexes that this cycle has found unchanged, if any of them is due.
func (w *Worker) renewIndexes(ctx context.Context, now time.Time) error {
	digests, due := map[string]string{}, false
	for tenantID, t := range w.owned {
		if x := t.index; x != nil && x.checked.Equal(now) {
			digests[tenantID], due = x.digest, due || w.isDue(x.renewed, now)
		}
	}
	if !due {
		return nil
	}
	if err := catalog.RenewIndexes(ctx, w.b, w.id, now, digests); err != nil {
		return err
	}
	for tenantID := range digests {
		w.owned[tenantID].index.renewed = now
	}
	return catalog.RemoveRenewals(ctx, w.b, now.Add(-rewriteAfter-w.cfg.Stale))
}
