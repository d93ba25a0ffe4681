package assembly

import (
	"cmp"
	"path/filepath"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket/bucketio"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/node/remotecache"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// openBucketReads opens the caches, puts the scheduler in front of object storage, and tells the catalog to read through them.
func (e *Engine) openBucketReads(c *catalog.Config) (err error) {
	if e.caches, err = remotecache.Open(e.cfg.Cache, e.log, e.reg); err != nil {
		return err
	}
	e.closers = append(e.closers, e.caches.Close)
	if len(e.cfg.Cache.Caches) > 0 {
		e.services = append(e.services, service{"remote caches", e.caches.Run})
	}
	storage := &e.cfg.Storage.Trace
	ranges := rangecache.Config{
		Pool:       e.blockCaches,
		AheadBytes: cmp.Or(storage.ReadAheadBytes, e.shares.ReadAhead),
		Remote:     remoteRanges(e.caches),
	}
	if storage.Backend == "local" {
		if len(ranges.Remote) > 0 {
			e.log.Warn("blocks of the local backend are read directly; only the cache with the role frontend-search is used")
		}
		return nil
	}
	if ranges.Disk, err = e.openDiskCache(); err != nil {
		return err
	}
	scheduler := bucketio.New(e.bucket, schedulerConfig(&storage.BucketConfig, storage.MaxConcurrentReads), e.log, e.reg)
	e.closers = append(e.closers, scheduler.Close)
	e.bucket, e.blockReads = catalog.Announcing(scheduler), rangecache.New(scheduler, ranges)
	c.Reads, c.FewReads, c.Announced = e.blockReads, true, true
	return nil
}

func schedulerConfig(b *config.BucketConfig, concurrency int) bucketio.Config {
	hedging := b.Hedging()
	c := bucketio.Config{Concurrency: concurrency, HedgeUpTo: hedging.HedgeUpTo}
	switch {
	case hedging.HedgeAt == nil:
	case *hedging.HedgeAt == 0:
		c.HedgeUpTo = 1
	default:
		c.HedgeAt, c.HedgeUpTo = *hedging.HedgeAt, cmp.Or(c.HedgeUpTo, 2)
	}
	if b.Backend == "s3" {
		c.Attempts = max(b.S3.MaxRetries, 0)
	}
	return c
}

// remoteRanges assigns the caches to the parts of blocks. Page indexes are read together with the footer.
func remoteRanges(caches *remotecache.Caches) map[rangecache.Role]rangecache.Remote {
	out := map[rangecache.Role]rangecache.Remote{}
	for role, names := range map[rangecache.Role][]string{
		rangecache.Footer:     {remotecache.RoleFooter, remotecache.RoleColumnIndex, remotecache.RoleOffsetIndex},
		rangecache.Bloom:      {remotecache.RoleBloom},
		rangecache.TraceIndex: {remotecache.RoleTraceIndex},
		rangecache.Page:       {remotecache.RolePage},
	} {
		if cache := caches.ForRole(names...); cache != nil {
			out[role] = cache
		}
	}
	return out
}

// openDiskCache returns nil unless this process is a querier with a disk cache.
func (e *Engine) openDiskCache() (*rangecache.Disk, error) {
	c := e.cfg.Storage.Trace.DiskCache
	if c.MaxBytes == 0 || !e.cfg.Has(config.TargetQuerier) {
		return nil, nil
	}
	dir := cmp.Or(c.Path, filepath.Join(e.cfg.Storage.Trace.WAL.Path, "block-cache"))
	disk, err := rangecache.OpenDisk(dir, c.MaxBytes, e.log, e.reg)
	if diskspace.IsFull(err) {
		e.log.Warn("no space for the disk cache directory; running without it until the next start", "err", err)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	space := diskspace.New(diskspace.Config{Dir: dir})
	disk.KeepWithin(func() int64 { return space.Recent().Spare() })
	e.services, e.closers = append(e.services, service{"disk cache", disk.Run}), append(e.closers, disk.Close)
	return disk, nil
}
