package buckets

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// minFreeKey is the setting of retention by free space.
const minFreeKey = "backend_worker.compaction.min_free_disk_percent"

type watchedDisk struct {
	*diskspace.Watcher
	holds   string
	setting string // see ringapi.Disk
}

// openDisks watches the file systems of the log and of a local bucket, and lets the small objects that upkeep depends
// on use the ballast. It follows the opening of the bucket, before anything else wraps that.
func (s *Storage) openDisks() error {
	storage, keep := &s.cfg.Storage.Trace, s.cfg.Worker.Compaction.MinFreePercent
	folder, isLocal := s.Bucket.(*local.Bucket)
	writers := []string{config.TargetIngester, config.TargetLiveStore, config.TargetBuilder, config.TargetWorker}
	hasWAL := slices.ContainsFunc(writers, s.cfg.Has)
	hasBlocks := isLocal && (hasWAL || s.cfg.Has(config.TargetFrontend) || s.cfg.Has(config.TargetScheduler))
	wal := diskspace.Config{Dir: storage.WAL.Path, Ballast: "reserve"}
	if hasWAL && hasBlocks && diskspace.Same(storage.WAL.Path, storage.Local.Path) {
		wal.KeepPercent = keep
		s.WALDisk = s.watchDisk("wal and blocks", wal, true)
		s.BlocksDisk = s.WALDisk
	}
	if hasWAL && s.WALDisk == nil {
		s.WALDisk = s.watchDisk("wal", wal, false)
	}
	if !hasBlocks {
		return nil
	}
	if s.BlocksDisk == nil {
		blocks := diskspace.Config{Dir: folder.Root(), Ballast: "~reserve", KeepPercent: keep}
		s.BlocksDisk = s.watchDisk("blocks", blocks, true)
	}
	if keep > 0 && s.BlocksDisk.Usage().Size.Bytes == 0 {
		return fmt.Errorf("%s: the file system of %s does not report its size; use max_stored_bytes instead",
			minFreeKey, folder.Root())
	}
	s.Bucket = s.BlocksDisk.Spending(s.Bucket, "~marks/", "~cluster/", "overrides/", retention.Prefix,
		retention.ClockPrefix, register.Prefix)
	if s.cfg.Has(config.TargetWorker) {
		s.removeUnfinished(folder)
	}
	return nil
}

func (s *Storage) watchDisk(holds string, c diskspace.Config, hasBlocks bool) *diskspace.Disk {
	w, advice := watchedDisk{holds: holds}, "enlarge it, or remove other files from it"
	if hasBlocks && c.KeepPercent == 0 {
		w.setting = minFreeKey
		advice = "enlarge it, shorten block_retention, or set " + minFreeKey + " to delete the oldest blocks"
	}
	d := diskspace.New(c)
	w.Watcher = diskspace.NewWatcher(d, holds, advice, s.log, s.process.Metrics)
	s.watched = append(s.watched, w)
	s.process.Add("disk for "+holds, w.Run)
	return d
}

// removeUnfinished adds the service that frees the space of interrupted uploads, while the disk is short of it.
func (s *Storage) removeUnfinished(folder *local.Bucket) {
	s.process.Add("unfinished uploads", func(ctx context.Context) error {
		for clock.Sleep(ctx, time.Minute) == nil {
			if !s.BlocksDisk.Usage().BelowTarget().Any() {
				continue
			}
			if err := folder.RemoveUnfinished(diskspace.AbandonedAfter); err != nil {
				s.log.Warn("cannot remove the files of interrupted uploads", "err", err)
			}
		}
		return nil
	})
}

// FillingDisks returns the disks that are full or will be soon.
func (s *Storage) FillingDisks() (out []ringapi.Disk) {
	for _, w := range s.watched {
		if o := w.Outlook(); o.State != diskspace.Roomy {
			out = append(out, ringapi.Disk{Holds: w.holds, SizeBytes: o.Size.Bytes, FreeBytes: o.Free.Bytes,
				SecondsLeft: o.SecondsLeft, Setting: w.setting})
		}
	}
	return out
}
