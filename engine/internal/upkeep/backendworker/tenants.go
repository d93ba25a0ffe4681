package backendworker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
)

// ownedTenant holds the state of the maintenance for a tenant while this worker owns it. A new owner starts without
// it, which at most delays a removal.
type ownedTenant struct {
	id         string
	index      *writtenIndex // nil if it has to be written
	pageChecks map[block.ID]pageCheck
	proofs     map[block.ID]proof
	verified   map[block.ID]bool      // merged blocks that could be opened in this cycle
	damaged    map[block.ID]bool      // damaged blocks that were logged
	unlisted   map[block.ID]time.Time // expired blocks, with the time they left the index
	foreign    map[block.ID]time.Time // see [maintenanceWorker.removeIfOwn]
	exempt     time.Time              // when its blocks that outlive the retention were last logged

	retention  *time.Duration // of the last cycle; nil before the first
	maintained time.Time      // the last cycle that has brought the index up to date and may remove blocks
	lacksIndex bool           // see [maintenanceWorker.dropIndex]
	undelayed  []removal      // left to [maintenanceWorker.freeSpace]
}

// claim returns those of some tenants that this worker owns now, and forgets the others.
func (w *maintenanceWorker) claim(tenants []string, now time.Time) (owned []*ownedTenant) {
	for _, id := range tenants {
		w.m.outstanding.WithLabelValues(id).Set(w.merges.outstanding(id, now))
		if !w.ownsIndex(id) {
			delete(w.owned, id)
			w.indexes.forgetTraces(id)
			w.m.builder.WithLabelValues(id).Set(0)
			continue
		}
		w.m.builder.WithLabelValues(id).Set(1)
		if w.owned[id] == nil {
			w.owned[id] = &ownedTenant{
				id: id, verified: map[block.ID]bool{}, damaged: map[block.ID]bool{}, unlisted: map[block.ID]time.Time{},
				pageChecks: map[block.ID]pageCheck{}, foreign: map[block.ID]time.Time{}, proofs: map[block.ID]proof{},
			}
		}
		owned = append(owned, w.owned[id])
	}
	return owned
}

// concurrentTenants is the number of tenants that are maintained at once. Writing an index takes one request and
// removing a block five. Sent in a row, those of many active tenants would take longer than the blocks take to arrive.
const concurrentTenants = 32

// maintainAll maintains some tenants and returns the joined errors.
func (w *maintenanceWorker) maintainAll(ctx context.Context, tenants []*ownedTenant, now time.Time) error {
	errs, unlisted := make([]error, len(tenants)), w.scanGained(ctx, tenants, now)
	var group errgroup.Group
	group.SetLimit(concurrentTenants)
	for i, t := range tenants {
		maintain := func() {
			if !w.ownsIndex(t.id) { // the ring has changed during the cycle
				t.index = nil
				return
			}
			err := unlisted[t.id]
			if err == nil {
				err = w.maintainTenant(ctx, t, now)
			}
			if err != nil {
				errs[i] = fmt.Errorf("tenant %s: %w", t.id, err)
			}
		}
		if i == 0 { // after a jump of the clock, its index lets the others be renewed instead of written, see mayRenew
			maintain()
		} else if ctx.Err() == nil && !pause.InTurn(ctx, maintain) {
			group.Go(func() error {
				maintain()
				return nil
			})
		}
	}
	_ = group.Wait() // the errors are in errs
	return errors.Join(errs...)
}

// scanGained lists the tenants whose index this worker has yet to write, unless the cycle has listed all blocks: the
// previous owner may have deleted some. It returns the errors by tenant.
func (w *maintenanceWorker) scanGained(ctx context.Context, tenants []*ownedTenant, now time.Time) map[string]error {
	var ids []string
	for _, t := range tenants {
		if t.index == nil {
			ids = append(ids, t.id)
		}
	}
	if len(ids) == 0 || !w.listedBefore(now) {
		return nil
	}
	return w.scanTenants(ctx, ids...)
}

// removeEmptyTenants removes the indexes of the tenants that had no blocks in a listing of this cycle.
func (w *maintenanceWorker) removeEmptyTenants(ctx context.Context, withBlocks []string, now time.Time) error {
	indexes := w.scanner.Indexes()
	errs := make([]error, len(indexes))
	var group errgroup.Group
	group.SetLimit(concurrentTenants)
	for i, id := range indexes {
		if _, found := slices.BinarySearch(withBlocks, id); found || !w.ownsIndex(id) || w.listedBefore(now) {
			continue
		}
		group.Go(func() error {
			errs[i] = errors.Join(catalog.RemoveIndex(ctx, w.b, id), w.indexes.removeTraceIndexes(ctx, id, nil, 0))
			return nil
		})
		delete(w.owned, id)
		w.indexes.forgetTraces(id)
		w.m.builder.DeleteLabelValues(id)
		w.m.damaged.DeleteLabelValues(id)
		w.m.outstanding.DeleteLabelValues(id)
	}
	_ = group.Wait() // the errors are in errs
	return errors.Join(errs...)
}

// prune drops the state of blocks that no longer exist.
func (w *maintenanceWorker) prune() {
	there := w.existingBlocks()
	for _, t := range w.owned {
		keepOnly(t.damaged, there)
		keepOnly(t.unlisted, there)
		keepOnly(t.foreign, there)
	}
	w.merges.forgetFailures(there)
}

func keepOnly[V any](of map[block.ID]V, keep map[block.ID]bool) {
	maps.DeleteFunc(of, func(id block.ID, _ V) bool { return !keep[id] })
}
