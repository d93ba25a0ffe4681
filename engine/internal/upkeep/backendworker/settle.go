package backendworker

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// planSettling is [compactor.PlanSettling] within the space of the scratch directory. A job holds its inputs, the same
// without copies, and its output.
func (w *mergeWorker) planSettling(now time.Time, all []*block.Meta, rules compactor.Config) []compactor.Job {
	rules.MaxBytes = min(rules.MaxBytes, max(w.cfg.ScratchDisk.Recent().Spare()/4, 1))
	return compactor.PlanSettling(now, all, rules)
}

// settle writes the output of a job of [compactor.PlanSettling] below a folder.
func (w *mergeWorker) settle(ctx context.Context, job compactor.Job, dir string) (_ *block.Meta, err error) {
	defer panics.Recover(&err)
	if err := w.checkRecords(ctx, job); err != nil {
		return nil, err
	}
	return compactor.Settle(ctx, w.b, w.backgroundReads(), job, dir)
}

// checkRecords returns errObsolete if a job was planned from the index of an earlier release, which leaves out what
// blocks record of their neighbours. The worker then reads all metas of the tenant instead of settling them again.
func (w *mergeWorker) checkRecords(ctx context.Context, job compactor.Job) error {
	for _, listed := range slices.Concat(job.Inputs, job.Settling.Neighbours()) {
		if listed.Level == 0 || listed.Settled {
			continue
		}
		stored, err := block.ReadMeta(ctx, w.b, job.Tenant, listed.ID)
		if err != nil {
			return err
		}
		if stored.Settled {
			w.scanMu.Lock()
			w.scanner.Reread(job.Tenant)
			w.scanMu.Unlock()
			if err := w.scanTenants(ctx, job.Tenant)[job.Tenant]; err != nil {
				return err
			}
			return errObsolete
		}
	}
	return nil
}

// backgroundReads returns a bucket that reads ahead, without the caches of queries.
func (w *workplace) backgroundReads() bucket.Bucket {
	if shared, ok := w.cfg.Reads.(*rangecache.Reader); ok {
		return rangecache.New(shared.Store, rangecache.Config{MemoryBytes: summaryCache, AheadBytes: summaryCache})
	}
	return w.b
}
