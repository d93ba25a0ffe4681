package assembly

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/folderlock"
)

// ownedJobs selects the maintenance jobs that belong to this process.
type ownedJobs struct{ instance *membership.Instance }

// Owns reports whether this process runs a job.
func (o ownedJobs) Owns(hash uint32) bool {
	return taskOwner(o.instance.Ring(), hash, time.Now()) == o.instance.ID()
}

// taskOwner returns the first healthy instance for a task. It is empty without one.
func taskOwner(r *ring.Ring, hash uint32, now time.Time) string {
	if r == nil {
		return ""
	}
	set, err := r.GetRF(hash, ring.WriteNoExtend, now, len(r.Instances()), nil)
	if err != nil {
		return ""
	}
	return set.Instances[0].ID
}

// openWorker starts compaction and retention, if this process is a backend worker.
func (e *Engine) openWorker() error {
	if !e.cfg.Has(config.TargetWorker) {
		return nil
	}
	instance, err := e.rings.join(config.RingWorker)
	if err != nil {
		return err
	}
	e.takeRingServices()
	scratch := filepath.Join(e.cfg.Storage.Trace.WAL.Path, "compaction") // a worker removes what it finds there
	if err := os.MkdirAll(scratch, 0o700); err != nil {
		return fmt.Errorf("backend worker: %w", err)
	}
	lock, err := folderlock.Acquire(scratch)
	if err != nil {
		return fmt.Errorf("backend worker: %w", err)
	}
	e.closers = append(e.closers, lock.Close)
	c := e.cfg.Worker.Compaction
	log := e.log.With("component", config.TargetWorker)
	kept := &retentions{cfg: &e.cfg, limits: e.limits, record: retention.NewRecord(e.bucket, log), log: log}
	dir, _ := filepath.Abs(scratch) // without it, the instance alone names the claim
	kept.workers = retention.NewWorkers(e.bucket, e.cfg.Instance.ID, dir)
	w, err := backendworker.New(backendworker.Config{
		Dir: scratch, Every: c.Every, Poll: e.cfg.Storage.Trace.Poll, Merges: e.cfg.Worker.Merges,
		Team:       workerTeam{instance, e.peers},
		Compaction: compactionRules(&e.cfg),
		Tenant:     kept.compaction,
		Reads:      e.blockReads, Announced: e.blockReads != nil,
		Marks: e.marks, Open: e.catalog.OpenSource, OwnDirs: e.ownDirs,
		BucketDisk: e.disks.blocks, ScratchDisk: e.disks.wal,
		Changed: func(ctx context.Context) { _ = e.catalog.Refresh(ctx) }, // its next poll reports an error
	}, e.bucket, ownedJobs{instance}, log, e.reg)
	if err != nil {
		return err
	}
	e.risks.worker = w
	watch := &bucketWatch{e: e, kept: kept, instance: instance}
	run := func(ctx context.Context) error {
		ctx = budget.NewContext(ctx, e.memory.All.Background())
		return kept.during(pause.NewContext(ctx, e.queriesNeedCores, c.Settle/2), func(ctx context.Context) error {
			return watch.during(ctx, w.Run)
		})
	}
	e.services = append(e.services, service{config.TargetWorker, run})
	if e.cfg.Storage.Trace.Backend != "local" && e.env == nil { // it opens a connection of its own to the store
		e.services = append(e.services, service{"lifecycle rules", e.watchLifecycle})
	}
	return nil
}

// ownDirs returns the folders in which the replicas of this process would have a block.
func (e *Engine) ownDirs(tenantID, id string) (dirs []string) {
	for _, r := range e.replicas {
		dirs = append(dirs, r.Store().BlockDir(tenantID, id))
	}
	return dirs
}

// queriesNeedCores reports whether merges should give way. With more cores, the one of a merge matters little.
func (e *Engine) queriesNeedCores() bool {
	return e.querier != nil && runtime.GOMAXPROCS(0) <= 4 && e.querier.Busy()
}

// compactionRules returns the settings for all tenants.
func compactionRules(cfg *config.Config) compactor.Config {
	c := cfg.Worker.Compaction
	return compactor.Config{
		Window: c.Window, MaxInputs: c.MaxInputs, MaxSpans: c.MaxSpans, Settle: c.Settle, Retention: c.BlockRetention, Delay: c.KeepCompacted,
		ConvertTempo: c.ConvertTempo, KeepConverted: !cfg.Worker.MigrationFinished, KeepExpiredTempo: !config.RetentionChosen(cfg),
		SettleSmall: config.SettleSmall(cfg), SettleWindow: settledAfter(cfg), Recent: mergedAgainAfter(cfg),
	}
}

// compaction applies the limits of a tenant to the settings for all.
func (o *overrides) compaction(tenantID string, c compactor.Config) (compactor.Config, bool) {
	l := o.limits(tenantID).Compaction
	if l.BlockRetention > 0 {
		c.Retention, c.KeepExpiredTempo = time.Duration(l.BlockRetention), false
	}
	if l.CompactionWindow > 0 {
		c.Window = time.Duration(l.CompactionWindow)
	}
	c.MaxStored = l.MaxStoredBytes
	return c, !l.CompactionDisabled
}
