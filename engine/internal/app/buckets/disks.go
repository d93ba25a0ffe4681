package assembly

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// minFreeKey is the setting of retention by free space.
const minFreeKey = "backend_worker.compaction.min_free_disk_percent"

// disks are the file systems that a process writes to.
type disks struct {
	// wal and blocks are nil if the process writes nothing there, and the same if one file system has both.
	wal, blocks *diskspace.Disk
	watched     []watchedDisk
}

type watchedDisk struct {
	*diskspace.Watcher
	holds   string
	setting string // see ringapi.Disk
}

// openDisks watches the file systems of the log and of a local bucket, and lets the small objects that upkeep depends
// on use the ballast. It follows the opening of the bucket, before anything else wraps that.
func (e *Engine) openDisks() error {
	storage, keep := &e.cfg.Storage.Trace, e.cfg.Worker.Compaction.MinFreePercent
	folder, isLocal := e.bucket.(*local.Bucket)
	writers := []string{config.TargetIngester, config.TargetLiveStore, config.TargetBuilder, config.TargetWorker}
	hasWAL := slices.ContainsFunc(writers, e.cfg.Has)
	hasBlocks := isLocal && (hasWAL || e.cfg.Has(config.TargetFrontend) || e.cfg.Has(config.TargetScheduler))
	wal := diskspace.Config{Dir: storage.WAL.Path, Ballast: "reserve"}
	if hasWAL && hasBlocks && diskspace.Same(storage.WAL.Path, storage.Local.Path) {
		wal.KeepPercent = keep
		e.disks.wal = e.watchDisk("wal and blocks", wal, true)
		e.disks.blocks = e.disks.wal
	}
	if hasWAL && e.disks.wal == nil {
		e.disks.wal = e.watchDisk("wal", wal, false)
	}
	if !hasBlocks {
		return nil
	}
	if e.disks.blocks == nil {
		blocks := diskspace.Config{Dir: folder.Root(), Ballast: "~reserve", KeepPercent: keep}
		e.disks.blocks = e.watchDisk("blocks", blocks, true)
	}
	if keep > 0 && e.disks.blocks.Usage().Size.Bytes == 0 {
		return fmt.Errorf("%s: the file system of %s does not report its size; use max_stored_bytes instead",
			minFreeKey, folder.Root())
	}
	e.bucket = e.disks.blocks.Spending(e.bucket, "~marks/", "~cluster/", "overrides/", retention.Prefix,
		register.Prefix)
	if e.cfg.Has(config.TargetWorker) {
		e.services = append(e.services, e.removeUnfinished(folder))
	}
	return nil
}

func (e *Engine) watchDisk(holds string, c diskspace.Config, hasBlocks bool) *diskspace.Disk {
	w, advice := watchedDisk{holds: holds}, "enlarge it, or remove other files from it"
	if hasBlocks && c.KeepPercent == 0 {
		w.setting = minFreeKey
		advice = "enlarge it, shorten block_retention, or set " + minFreeKey + " to delete the oldest blocks"
	}
	d := diskspace.New(c)
	w.Watcher = diskspace.NewWatcher(d, holds, advice, e.log, e.reg)
	e.disks.watched = append(e.disks.watched, w)
	e.services = append(e.services, service{"disk for " + holds, w.Run})
	return d
}

// removeUnfinished frees the space of uploads that a crash has interrupted, while the disk is short of it.
func (e *Engine) removeUnfinished(folder *local.Bucket) service {
	return service{"unfinished uploads", func(ctx context.Context) error {
		for clock.Sleep(ctx, time.Minute) == nil {
			if !e.disks.blocks.Usage().BelowTarget().Any() {
				continue
			}
			if err := folder.RemoveUnfinished(diskspace.AbandonedAfter); err != nil {
				e.log.Warn("cannot remove the files of interrupted uploads", "err", err)
			}
		}
		return nil
	}}
}

// uploadBesideReserve is uploadBlock for a writer that has not set space aside for the block on the disk of the bucket.
func (e *Engine) uploadBesideReserve(ctx context.Context, tenantID, dir string, m *block.Meta) error {
	if err := e.disks.blocks.Check(m.Bytes()); err != nil {
		e.disks.blocks.Want(m.Bytes())
		return fmt.Errorf("the disk of the bucket: %w", err)
	}
	return e.uploadBlock(ctx, tenantID, dir, m)
}

// isRemoved reports whether a block is missing from a local bucket. With object storage it reports false, because
// asking for each block would cost requests.
func (e *Engine) isRemoved(ctx context.Context, tenantID string, id block.ID) bool {
	if e.disks.blocks == nil {
		return false
	}
	_, err := e.bucket.Stat(ctx, block.Path(tenantID, id)+block.MetaName)
	return errors.Is(err, bucket.ErrNotFound)
}

// fillingDisks returns the disks that are full or will be soon.
func (e *Engine) fillingDisks() (out []ringapi.Disk) {
	for _, w := range e.disks.watched {
		if o := w.Outlook(); o.State != diskspace.Roomy {
			out = append(out, ringapi.Disk{Holds: w.holds, SizeBytes: o.Size.Bytes, FreeBytes: o.Free.Bytes,
				SecondsLeft: o.SecondsLeft, Setting: w.setting})
		}
	}
	return out
}
