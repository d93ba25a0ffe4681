package backendworker

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// writtenIndex is the index of a tenant as this worker last wrote it.
type writtenIndex struct {
	built   time.Time
	renewed time.Time // readers count its age from here; not before built
	checked time.Time // the last cycle that found it right; not before renewed
	blocks  []*block.Meta
	traces  []string // ids of the trace indexes
	digest  string

	summaries   []string
	mustRewrite bool // see [maintenanceWorker.prepareRemoval]

	read   time.Time     // when the bucket last had it for certain; see [maintenanceWorker.mayRenew]
	object bucket.Object // as listed then
}

// maintenanceWorker writes the tenant indexes, and is the only part of a worker that deletes blocks.
type maintenanceWorker struct {
	*workplace
	id        string // names its renewal
	merges    *mergeWorker
	pins      *marksWorker // copies the pinned traces of a block before its removal
	indexes   *indexWorker
	lastCycle atomic.Pointer[cycleOutcome]

	// These belong to the maintenance loop.
	owned   map[string]*ownedTenant
	space   spaceState
	renewal renewalState

	clockMu sync.Mutex // held during a comparison
	clock   clockCheck

	cutShortMu sync.Mutex
	cutShort   map[string]earlyRemoval // by tenant
	evictions  chan struct{}
}

func newMaintenanceWorker(
	p *workplace, merges *mergeWorker, pins *marksWorker, indexes *indexWorker,
) *maintenanceWorker {
	return &maintenanceWorker{
		workplace: p, id: uuid.NewString(), merges: merges, pins: pins, indexes: indexes,
		owned: map[string]*ownedTenant{}, space: spaceState{spared: map[block.ID]time.Time{}},
		cutShort: map[string]earlyRemoval{}, evictions: make(chan struct{}, 1),
	}
}

func (w *maintenanceWorker) maintenanceLoop(ctx context.Context) {
	tick := time.NewTicker(w.cfg.Every)
	defer tick.Stop()
	for ctx.Err() == nil {
		began := time.Now()
		err := w.Maintain(ctx)
		w.lastCycle.Store(&cycleOutcome{ended: time.Now(), failed: err != nil})
		pause := time.Since(began)
		if !w.space.removed {
			pause = max(4*pause, time.Second)
		}
		if err != nil && ctx.Err() == nil {
			w.m.errors.Inc()
			w.log.Warn("bucket maintenance failed, retrying", "err", err, "retry_in", w.cfg.Every)
		}
		w.awaitCycle(ctx, tick.C, pause)
	}
}

// Maintain runs one maintenance cycle for all tenants that this worker owns. It
// tries each tenant and returns the joined errors.
func (w *maintenanceWorker) Maintain(ctx context.Context) error {
	now := w.cfg.Now()
	if err := w.scan(ctx); err != nil {
		return err
	}
	tenants := w.tenants()
	owned := w.claim(tenants, now)
	w.planSpace(now)
	errs := []error{w.maintainAll(ctx, owned, now), w.freeSpace(ctx, now)}
	if err := ctx.Err(); err != nil {
		return err
	}
	errs = append(errs, w.removeEmptyTenants(ctx, tenants, now), w.renewIndexes(ctx, now))
	if w.cfg.Announced {
		errs = append(errs, w.expireAnnouncements(ctx))
	}
	w.prune()
	return errors.Join(errs...)
}

// maintainTenant runs maintenance for one tenant.
func (w *maintenanceWorker) maintainTenant(ctx context.Context, t *ownedTenant, now time.Time) error {
	h := w.tenantBlocks(t.id)
	w.m.damaged.WithLabelValues(t.id).Set(float64(h.LogDamaged(w.log, t.damaged)))
	if h.ReadError != nil {
		return h.ReadError // with a block missing, other blocks could seem visible
	}
	rules, _ := w.tenantConfig(t.id)
	w.logExempt(t, now, h, rules)
	over, err := w.expired(ctx, t, now, h, rules)
	if err != nil {
		return err
	}
	if w.lastCheck().err == nil {
		w.announceRetention(t, now, over, rules)
	}
	oversized := slices.DeleteFunc(compactor.Oversized(h.Metas(), rules), func(m *block.Meta) bool { return slices.Contains(over, m) })
	evicted := w.evictedOf(h)
	w.prepareRemoval(t, now, over, slices.Concat(oversized, evicted), rules)
	if err := w.writeIndex(ctx, t, now, h, slices.Concat(over, oversized, evicted)); err != nil {
		return err
	}
	if err := w.lastCheck().err; err != nil {
		return err
	}
	t.forgetRelisted(h, slices.Concat(over, oversized))
	t.maintained = now
	if exceedsSizeLimit(h, rules) || w.space.belowTarget {
		rules.Delay = w.readerDelay()
	}
	if w.space.belowFloor || t.lacksIndex {
		rules.Abandon = min(rules.Abandon, time.Hour)
		t.undelayed, over, oversized = []removal{{over, "retention"}, {oversized, "size"}}, nil, nil
	}
	return errors.Join(
		w.removeReplaced(ctx, t, now, h, rules),
		w.removeExpired(ctx, t, now, h, over, rules),
		w.removeOversized(ctx, t, now, oversized),
		w.removeCompacted(ctx, t.id, now, h, rules),
		w.removeAbandoned(ctx, t, now, h, rules))
}

// writeIndex writes the index if the blocks have changed, or if readers would soon
// consider it stale and it is not left to renewIndexes.
func (w *maintenanceWorker) writeIndex(
	ctx context.Context, t *ownedTenant, now time.Time, h *catalog.TenantBlocks, over []*block.Meta,
) error {
	blocks := w.indexedBlocks(t.id, h, over)
	groups, err := w.indexes.traceGroups(ctx, t.id)
	if err != nil {
		return err
	}
	var traces []catalog.TraceIndex
	var names []string
	for _, g := range groups {
		traces, names = append(traces, catalog.NewTraceIndex(g.id, g.blocks, blocks)), append(names, g.id)
	}
	last, summaries := t.index, h.SummariesIn(blocks)
	same := last != nil && slices.EqualFunc(last.blocks, blocks, sameBlock) && slices.Equal(last.traces, names) &&
		slices.Equal(last.summaries, summaries)
	if same && !last.mustRewrite && (!w.isDue(last.renewed, now) || w.mayRenew(ctx, t, now)) {
		last.checked = now
		return nil
	}
	index := catalog.Index{Tenant: t.id, Built: now, Blocks: blocks, Traces: traces, Summaries: summaries}
	if err := catalog.PutIndex(ctx, w.b, index); err != nil {
		w.m.indexErrors.WithLabelValues(t.id).Inc()
		if diskspace.IsFull(err) && w.cfg.BucketDisk != nil {
			return w.dropIndex(ctx, t, now, err)
		}
		return err
	}
	t.lacksIndex = false
	t.index = &writtenIndex{
		built: now, renewed: now, checked: now, blocks: blocks, traces: names, digest: catalog.IndexDigest(blocks, traces),
		summaries: summaries, read: now,
	}
	w.checkClock(ctx, t, now, catalog.IndexName(t.id))
	return nil
}

// sameBlock compares entries of an index. Entries of damaged blocks are made anew for each one.
func sameBlock(a, b *block.Meta) bool { return a == b || a.ID == b.ID && a.DataBytes == b.DataBytes }

// removeExpired removes blocks that are older than the retention, once they have
// been out of the index long enough. It also removes damaged blocks of that age.
func (w *maintenanceWorker) removeExpired(
	ctx context.Context, t *ownedTenant, now time.Time,
	h *catalog.TenantBlocks, over []*block.Meta, rules compactor.Config,
) error {
	start := time.Now()
	defer func() { w.m.retention.Observe(time.Since(start).Seconds()) }()
	for _, m := range over {
		if t.unlisted[m.ID].IsZero() {
			t.unlisted[m.ID] = now
		}
		if now.Sub(t.unlisted[m.ID]) < w.readerDelay() || !compactor.Removable(now, m, rules) {
			continue
		}
		if err := w.removeUnlisted(ctx, m, "retention"); err != nil {
			return err
		}
	}
	for _, d := range h.Damaged {
		if d.Denied() {
			continue
		}
		if rules.Retention > 0 && now.Sub(d.Modified) > rules.Retention+rules.Delay && !rules.Exempts(d.Meta) {
			if err := w.removeDamaged(ctx, t, d); err != nil {
				return err
			}
		}
	}
	return nil
}

// removeDamaged removes a damaged block that has expired. A sound meta.json names its block, and needs no other proof.
func (w *maintenanceWorker) removeDamaged(ctx context.Context, t *ownedTenant, d catalog.DamagedBlock) error {
	if d.Meta != nil {
		return w.remove(ctx, t.id, d.ID, "retention", "damage", d.Err)
	}
	if t.isForeign(d.ID, d.Modified) {
		return nil
	}
	objects, err := w.listFolder(ctx, t.id, d.ID)
	if err != nil {
		return err
	}
	return w.removeIfOwn(ctx, t, d.ID, d.Modified, objects, "retention", "damage", d.Err)
}

// removeAbandoned removes the remains of interrupted uploads and deletions. It
// lists each folder again first, because an upload may have resumed.
func (w *maintenanceWorker) removeAbandoned(
	ctx context.Context, t *ownedTenant, now time.Time, h *catalog.TenantBlocks, rules compactor.Config,
) error {
	for _, u := range h.Unfinished {
		if t.isForeign(u.ID, u.Modified) || len(compactor.Abandoned(now, []catalog.UnfinishedBlock{u}, rules)) == 0 {
			continue
		}
		objects, err := w.listFolder(ctx, t.id, u.ID)
		if err != nil {
			return err
		}
		isAlive := func(o bucket.Object) bool {
			return now.Sub(o.Modified) < rules.Abandon || o.Name == block.Path(t.id, u.ID)+block.MetaName
		}
		if slices.ContainsFunc(objects, isAlive) {
			continue
		}
		if err := w.removeIfOwn(ctx, t, u.ID, u.Modified, objects, "abandoned"); err != nil {
			return err
		}
	}
	return nil
}

// removeUnlisted removes a block that every reader knows to have left the index.
func (w *maintenanceWorker) removeUnlisted(ctx context.Context, m *block.Meta, reason string) error {
	for _, b := range w.tenantBlocks(m.Tenant).Blocks {
		if b.Meta.ID == m.ID {
			return w.removeUnpinned(ctx, b, reason, true)
		}
	}
	return nil
}

// remove deletes a block.
func (w *maintenanceWorker) remove(ctx context.Context, tenantID string, id block.ID, why string, more ...any) error {
	if err := block.Delete(ctx, w.b, tenantID, id); err != nil {
		w.m.retentionErrors.Inc()
		return err
	}
	w.scanMu.Lock()
	w.scanner.Forget(tenantID, id)
	w.scanMu.Unlock()
	w.m.deleted.WithLabelValues(why).Inc()
	w.log.Info("deleted block", append([]any{"tenant", tenantID, "block", id, "reason", why}, more...)...)
	return nil
}
