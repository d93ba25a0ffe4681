package backendworker

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// workplace has what all jobs of a worker share: the settings, the bucket, and the lists of its blocks.
type workplace struct {
	cfg        Config
	b          bucket.Bucket
	owner      Owner
	log        *slog.Logger
	m          *metrics
	clockAhead atomic.Bool // see [maintenanceWorker.checkClock]

	listsMu   sync.Mutex // guards the next four fields; not held during bucket operations
	blocks    map[string]*catalog.TenantBlocks
	evicted   map[block.ID]bool // blocks that are about to be removed to free space
	unplanned []string          // sorted tenants that may have a merge; see [mergeWorker.next]
	changed   chan struct{}     // closed and replaced after each scan and job

	scanMu        slowlock.Mutex // guards all below
	scanner       *catalog.Scanner
	listed        time.Time // start of the last listing of all blocks
	cost          catalog.ListCost
	searched      time.Time // start of the last listing of all or of the recent blocks
	announcements *catalog.Announcements
}

// ownsIndex reports whether this worker maintains a tenant.
func (w *workplace) ownsIndex(tenantID string) bool {
	return w.owner.Owns(compactor.Hash("build-tenant-index-0-" + tenantID))
}

// readerDelay returns the time after which every reader has noticed a change: an
// index is used until it is stale, and its content until the next poll.
func (w *workplace) readerDelay() time.Duration { return w.cfg.Stale + 2*w.cfg.Poll }

// tenantConfig returns the configuration of one tenant and whether its blocks are
// merged. Its Delay is never shorter than readerDelay.
func (w *workplace) tenantConfig(tenantID string) (compactor.Config, bool) {
	c, merge := w.cfg.Compaction, true
	if w.cfg.Tenant != nil {
		c, merge = w.cfg.Tenant(tenantID, c)
	}
	c = c.WithDefaults()
	c.Delay = max(c.Delay, w.readerDelay())
	return c, merge
}

// scan lists the blocks of all tenants.
func (w *workplace) scan(ctx context.Context) error {
	w.scanMu.Lock()
	defer w.scanMu.Unlock()
	held, err := w.list(ctx)
	if err != nil {
		return err
	}
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	w.blocks = held
	w.unplanned = slices.Sorted(maps.Keys(held))
	w.signalChange()
	return nil
}

// scanTenants lists the blocks of some tenants, and returns the errors by tenant.
func (w *workplace) scanTenants(ctx context.Context, tenants ...string) map[string]error {
	w.scanMu.Lock()
	defer w.scanMu.Unlock()
	held, failed := w.scanner.ScanTenants(ctx, tenants)
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	for _, id := range tenants {
		if held[id] != nil {
			w.blocks[id] = held[id]
			if at, found := slices.BinarySearch(w.unplanned, id); !found {
				w.unplanned = slices.Insert(w.unplanned, at, id)
			}
		} else if failed[id] == nil {
			delete(w.blocks, id)
		}
	}
	w.signalChange()
	return failed
}

// wakeMerges makes idle merge loops look for jobs again.
func (w *workplace) wakeMerges() {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	w.signalChange()
}

// signalChange is wakeMerges for a caller that holds listsMu.
func (w *workplace) signalChange() {
	close(w.changed)
	w.changed = make(chan struct{})
}

// nextChange returns a channel that the next call of wakeMerges closes.
func (w *workplace) nextChange() <-chan struct{} {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	return w.changed
}

// tenants returns the tenants of the last scan, sorted.
func (w *workplace) tenants() []string {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	return slices.Sorted(maps.Keys(w.blocks))
}

// tenantBlocks returns the blocks that the last scan found for a tenant.
func (w *workplace) tenantBlocks(tenantID string) *catalog.TenantBlocks {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	if h := w.blocks[tenantID]; h != nil {
		return h
	}
	return new(catalog.TenantBlocks)
}

// existingBlocks returns the IDs of all blocks of the last scans, also of damaged and unfinished ones.
func (w *workplace) existingBlocks() map[block.ID]bool {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	existing := map[block.ID]bool{}
	for _, h := range w.blocks {
		for i := range h.Blocks {
			existing[h.Blocks[i].Meta.ID] = true
		}
		for _, d := range h.Damaged {
			existing[d.ID] = true
		}
		for _, u := range h.Unfinished {
			existing[u.ID] = true
		}
	}
	return existing
}

// unplannedTenants returns the tenants that may have a merge, sorted.
func (w *workplace) unplannedTenants() []string {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	return slices.Clone(w.unplanned)
}

// setPlanned notes that a tenant has no merge, unless it was scanned again meanwhile.
func (w *workplace) setPlanned(tenantID string, scanned *catalog.TenantBlocks) {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	if at, found := slices.BinarySearch(w.unplanned, tenantID); found && w.blocks[tenantID] == scanned {
		w.unplanned = slices.Delete(w.unplanned, at, at+1)
	}
}

// planAllAgain notes that every tenant may have a merge.
func (w *workplace) planAllAgain() {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	w.unplanned = slices.Sorted(maps.Keys(w.blocks))
}

// setEvicted names the blocks that are about to be removed to free space.
func (w *workplace) setEvicted(ids map[block.ID]bool) {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	w.evicted = ids
}

// evictedOf returns those of a tenant's blocks.
func (w *workplace) evictedOf(h *catalog.TenantBlocks) []*block.Meta {
	w.listsMu.Lock()
	defer w.listsMu.Unlock()
	return slices.DeleteFunc(h.Metas(), func(m *block.Meta) bool { return !w.evicted[m.ID] })
}
