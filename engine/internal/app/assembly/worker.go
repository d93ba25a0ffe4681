package assembly

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/app/workers"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/support/folderlock"
)

// openWorker starts compaction and retention, if this process is a backend worker.
func (e *Engine) openWorker() error {
	if !e.cfg.Has(config.TargetWorker) {
		return nil
	}
	instance, err := e.rings.Join(config.RingWorker)
	if err != nil {
		return err
	}
	e.rings.AddServices()
	scratch := filepath.Join(e.cfg.Storage.Trace.WAL.Path, "compaction") // a worker removes what it finds there
	if err := os.MkdirAll(scratch, 0o700); err != nil {
		return fmt.Errorf("backend worker: %w", err)
	}
	lock, err := folderlock.Acquire(scratch)
	if err != nil {
		return fmt.Errorf("backend worker: %w", err)
	}
	e.life.OnClose(lock.Close)
	c, s, poll := e.cfg.Worker.Compaction, e.storage, e.cfg.Storage.Trace.Poll
	log := e.log.With("component", config.TargetWorker)
	dir, _ := filepath.Abs(scratch) // without it, the instance alone names the claim
	claims := retention.NewWorkers(s.Bucket, e.claimant(), e.cfg.Instance.ID, dir)
	kept := limits.NewRetentions(e.limits, s.Bucket, claims, log)
	e.worker, err = backendworker.New(backendworker.Config{
		Dir: scratch, Every: c.Every, Poll: poll, Merges: config.Merges(e.cfg, runtime.GOMAXPROCS(0)),
		Compaction: limits.CompactionRules(e.cfg), Tenant: kept.Compaction,
		Reads: s.Reads, Announced: s.Reads != nil, Marks: s.Marks, Open: s.Catalog.OpenSource,
		OwnDirs: e.replicas.OwnDirs, BucketDisk: s.BlocksDisk, ScratchDisk: s.WALDisk,
		Changed: func(ctx context.Context) { _ = s.Catalog.Refresh(ctx) }, // its next poll reports an error
	}, s.Bucket, workers.Share{Instance: instance}, log, e.life.Metrics)
	if err != nil {
		return err
	}
	e.bucketWatch = &workers.BucketWatch{
		Bucket: s.Bucket, Poll: poll, Instance: instance, Claims: claims, Applied: kept.Applied, Log: log,
	}
	e.life.Add(config.TargetWorker, e.rings.AfterJoin(func(ctx context.Context) error {
		ctx = budget.NewContext(ctx, e.memory.queries.All.Background())
		return kept.During(pause.NewContext(ctx, e.queriesNeedCores, c.Settle/2), func(ctx context.Context) error {
			return e.bucketWatch.During(ctx, e.worker.Run)
		})
	}))
	if e.cfg.Storage.Trace.Backend != "local" && e.env == nil { // it opens a connection of its own to the store
		e.life.Add("lifecycle rules", func(ctx context.Context) error {
			return workers.WatchLifecycleRules(ctx, &e.cfg.Storage.Trace.BucketConfig, e.limits.LongestRetention, e.log)
		})
	}
	return nil
}

// claimant names the installation of this process: a cluster by its label, and a single process by its disk.
func (e *Engine) claimant() string {
	if e.single != nil {
		return "disk " + e.single.Disk()
	}
	return "cluster " + e.cfg.Memberlist.ClusterLabel
}

// queriesNeedCores reports whether merges should give way. With more cores, the one of a merge matters little.
func (e *Engine) queriesNeedCores() bool {
	return e.querier != nil && runtime.GOMAXPROCS(0) <= 4 && e.querier.Busy()
}
