package backendworker

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/backoff"
)

// A failed job is retried after minBackoff, doubled each time up to maxBackoff.
const (
	minBackoff = time.Minute
	maxBackoff = time.Hour
)

// smallMerges is the number of small jobs that run beside the others. They mostly wait for a dozen round trips, and
// many tenants make more of them than could run in turn.
const smallMerges = 4

// mergeWorker runs the merges that this worker owns, and keeps other jobs from replacing the same blocks.
type mergeWorker struct {
	*workplace
	isSmall   func(*compactor.Job) bool // tests replace it
	lastMerge atomic.Pointer[time.Time] // when the latest merge began

	mu         sync.Mutex // guards all below; not held during bucket operations
	running    []runningJob
	failed     map[uint32]*failedJob  // jobs that failed, by hash
	unreadable map[block.ID]time.Time // blocks that a merge could not read or hold, until they are tried again
	last       string                 // tenant of the last merge
}

func newMergeWorker(p *workplace) *mergeWorker {
	return &mergeWorker{
		workplace:  p,
		isSmall:    (*compactor.Job).IsSmall,
		failed:     map[uint32]*failedJob{},
		unreadable: map[block.ID]time.Time{},
	}
}

// failedJob delays the next attempt of a failed job.
type failedJob struct {
	failures int
	until    time.Time
}

// forgetFailures drops what it knows of failed jobs that are long over, and of blocks that no longer exist.
func (w *mergeWorker) forgetFailures(existing map[block.ID]bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	keepOnly(w.unreadable, existing)
	now := w.cfg.Now()
	maps.DeleteFunc(w.failed, func(_ uint32, b *failedJob) bool { return now.Sub(b.until) > maxBackoff })
}

// mergeLoop runs merges until ctx ends.
func (w *mergeWorker) mergeLoop(ctx context.Context) {
	var small errgroup.Group
	small.SetLimit(smallMerges)
	for ctx.Err() == nil {
		changed := w.nextChange()
		switch job, ok := w.next(); {
		case !ok:
			select {
			case <-ctx.Done():
			case <-changed:
			}
		case w.isSmall(&job):
			small.Go(func() error {
				w.runOwn(ctx, job)
				return nil
			})
		default:
			w.runOwn(ctx, job)
		}
	}
	_ = small.Wait() // runOwn logs the errors
}

// MergeOne runs the next merge that this worker owns. It returns false if there is
// none or ctx has ended.
func (w *mergeWorker) MergeOne(ctx context.Context) bool {
	if ctx.Err() != nil {
		return false
	}
	w.planAllAgain() // time may have passed without a cycle
	job, ok := w.next()
	if ok {
		w.runOwn(ctx, job)
	}
	return ok
}

// runOwn runs a reserved job. It uploads the output only if this worker still owns the job by then.
func (w *mergeWorker) runOwn(ctx context.Context, job compactor.Job) {
	start := time.Now()
	w.lastMerge.Store(&start)
	m, err := w.merge(ctx, job, func() bool { return w.owner.Owns(job.Hash()) })
	w.finish(ctx, job, m, err, time.Since(start))
}

// next selects a job, alternating between tenants, and reserves it. A tenant without jobs is not planned again until
// its next scan. Otherwise each merge would cost a plan for every tenant.
func (w *mergeWorker) next() (compactor.Job, bool) {
	tenants := w.unplannedTenants()
	w.mu.Lock()
	last := w.last
	w.mu.Unlock()
	at, found := slices.BinarySearch(tenants, last)
	if found {
		at++
	}
	now := w.cfg.Now()
	for i := range tenants {
		t := tenants[(at+i)%len(tenants)]
		scanned := w.tenantBlocks(t)
		jobs := w.jobs(t, now)
		if len(jobs) == 0 {
			w.setPlanned(t, scanned)
		}
		for _, j := range jobs {
			if w.reserveIfCurrent(&j, now) {
				return j, true
			}
		}
	}
	return compactor.Job{}, false
}

// jobs returns the merges of a tenant that this worker owns.
func (w *mergeWorker) jobs(tenantID string, now time.Time) []compactor.Job {
	return slices.DeleteFunc(w.plan(tenantID, now), func(j compactor.Job) bool { return !w.owner.Owns(j.Hash()) })
}

// plan returns the merges of a tenant that are due at a time, of all workers. Settling comes last.
func (w *mergeWorker) plan(tenantID string, now time.Time) []compactor.Job {
	return w.planWithin(w.mergeBytes(), tenantID, now)
}

// planWithin is plan for disks with room for a merge of some bytes.
func (w *mergeWorker) planWithin(room int64, tenantID string, now time.Time) []compactor.Job {
	rules, merge := w.tenantConfig(tenantID)
	h := w.tenantBlocks(tenantID)
	rules.MaxBytes = min(rules.MaxBytes, room)
	if !merge || h.ReadError != nil || rules.MaxBytes <= 0 {
		return nil
	}
	w.mu.Lock()
	rules.Exclude = map[block.ID]bool{}
	for id, until := range w.unreadable {
		rules.Exclude[id] = now.Before(until)
	}
	w.mu.Unlock()
	for _, m := range slices.Concat(compactor.Oversized(h.Metas(), rules), w.evictedOf(h)) {
		rules.Exclude[m.ID] = true
	}
	all := h.Metas()
	return compactor.WithoutLosers(append(compactor.Plan(now, all, rules), w.planSettling(now, all, rules)...), all)
}

// outstanding returns the number of blocks that wait for a merge by this worker.
func (w *mergeWorker) outstanding(tenantID string, now time.Time) float64 {
	n := 0
	for _, j := range w.jobs(tenantID, now) {
		n += len(j.Inputs)
	}
	return float64(n)
}

// errObsolete reports that another worker did the job or owns it now.
var errObsolete = errors.New("merge is no longer needed")

// merge runs a job.
func (w *mergeWorker) merge(ctx context.Context, job compactor.Job, wanted func() bool) (*block.Meta, error) {
	return w.replace(ctx, job, wanted, func(dir string) (*block.Meta, error) {
		if job.Settling != nil {
			return w.settle(ctx, job, dir)
		}
		return compactor.MergeWithOwn(ctx, w.b, job, dir, w.cfg.OwnDirs)
	})
}

// replace publishes the output of a job, which write puts below a folder. Because that may take minutes, it checks again
// before the upload that the result is still needed.
func (w *mergeWorker) replace(
	ctx context.Context, job compactor.Job, owned func() bool, write func(dir string) (*block.Meta, error),
) (m *block.Meta, err error) {
	dir, err := os.MkdirTemp(w.cfg.Dir, scratchPrefix)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if m, err = write(dir); err != nil {
		return nil, err
	}
	if err := w.scanTenants(ctx, job.Tenant)[job.Tenant]; err != nil {
		return nil, err
	}
	if h := w.tenantBlocks(job.Tenant); h.ReadError != nil {
		return nil, h.ReadError
	} else if !job.Current(h.Metas()) || !owned() {
		return nil, errObsolete
	}
	job.Inherit(m, w.tenantBlocks(job.Tenant).Metas())
	if err := compactor.Publish(ctx, w.b, filepath.Join(dir, job.Tenant, m.ID), m, w.cfg.Now()); err != nil {
		return nil, err
	}
	return m, w.scanTenants(ctx, job.Tenant)[job.Tenant]
}

// postpone keeps some inputs of a job out of merges until they are twice as old. They are then tried with each other,
// and a block that never fits is tried only a few times before it expires. The caller holds mu.
func (w *mergeWorker) postpone(job compactor.Job, ids []block.ID) {
	now := w.cfg.Now()
	for _, m := range job.Inputs {
		if slices.Contains(ids, m.ID) {
			w.unreadable[m.ID] = now.Add(max(now.Sub(m.Created), minBackoff))
		}
	}
}

// finish updates metrics and state after a job.
func (w *mergeWorker) finish(ctx context.Context, job compactor.Job, m *block.Meta, err error, took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	hash := job.Hash()
	w.release(&job)
	log := w.log.With("tenant", job.Tenant, "job", job.String())
	if m != nil {
		w.m.countMerge(&job, m)
		log.Info("merged blocks", "block", m.ID, "spans", m.Spans, "duplicates", job.Duplicates(m), "bytes", m.Bytes(), "took", took.Round(time.Millisecond))
	}
	switch {
	case err == nil:
		delete(w.failed, hash)
		return
	case errors.Is(err, errObsolete):
		w.m.jobs.WithLabelValues("obsolete").Inc()
		log.Info("discarded a merge that is no longer needed", "took", took.Round(time.Millisecond))
		return
	case ctx.Err() != nil:
		return
	}
	var tooLarge *block.TraceSizeError
	if errors.As(err, &tooLarge) { // no failure: the spans stay readable, and the other blocks are merged
		w.m.jobs.WithLabelValues("postponed").Inc()
		w.postpone(job, tooLarge.Blocks)
		log.Warn("a trace is too large to merge at once, merging without some of its blocks", "err", err,
			"blocks", len(tooLarge.Blocks), "hint", "set max_bytes_per_trace, or give the backend worker more memory")
		return
	}
	w.m.jobs.WithLabelValues("failed").Inc()
	w.m.errors.Inc()
	var damage *block.CorruptError
	if errors.As(err, &damage) {
		w.unreadable[damage.Block] = w.cfg.Now().Add(maxBackoff)
		log.Error("block is damaged, merging without it", "block", damage.Block, "err", err, "retry_in", maxBackoff)
		return
	}
	b := w.failed[hash]
	if b == nil {
		b = new(failedJob)
		w.failed[hash] = b
	}
	now := w.cfg.Now()
	if !now.Before(b.until) { // jobs of a window that ran at the same time are one attempt
		b.until = now.Add(backoff.Policy{First: minBackoff, Max: maxBackoff}.Delay(b.failures))
		if !diskspace.IsFull(err) { // the job is not the cause, and a deletion may wait for it
			b.failures++
		}
	}
	if errors.Is(err, bucket.ErrNotFound) {
		log.Info("input of a merge no longer exists", "err", err)
		return
	}
	log.Warn("merge failed, retrying", "err", err, "retry_in", b.until.Sub(now).Round(time.Second))
}
