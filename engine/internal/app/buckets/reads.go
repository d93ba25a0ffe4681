package buckets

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

// openBucketReads opens the caches, puts the scheduler in front of object storage, and tells the catalog to read
// through them.
func (s *Storage) openBucketReads(c *catalog.Config, m Memory) (err error) {
	s.Caches, err = remotecache.Open(s.cfg.Cache, s.log, s.process.Metrics)
	if err != nil {
		return err
	}
	s.process.OnClose(s.Caches.Close)
	if len(s.cfg.Cache.Caches) > 0 {
		s.process.Add("remote caches", s.Caches.Run)
	}
	storage := &s.cfg.Storage.Trace
	ranges := rangecache.Config{
		Pool:       m.Data,
		AheadBytes: cmp.Or(storage.ReadAheadBytes, m.Shares.ReadAhead),
		Remote:     remoteRanges(s.Caches),
	}
	if storage.Backend == "local" {
		if len(ranges.Remote) > 0 {
			s.log.Warn("blocks of the local backend are read directly; only the cache with the role frontend-search is used")
		}
		return nil
	}
	ranges.Disk, err = s.openDiskCache()
	if err != nil {
		return err
	}
	scheduler := bucketio.New(s.Bucket, schedulerConfig(&storage.BucketConfig, storage.MaxConcurrentReads),
		s.log, s.process.Metrics)
	s.process.OnClose(scheduler.Close)
	s.Bucket, s.Reads = catalog.Announcing(scheduler), rangecache.New(scheduler, ranges)
	c.Reads, c.FewReads, c.Announced = s.Reads, true, true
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
func (s *Storage) openDiskCache() (*rangecache.Disk, error) {
	c := s.cfg.Storage.Trace.DiskCache
	if c.MaxBytes == 0 || !s.cfg.Has(config.TargetQuerier) {
		return nil, nil
	}
	dir := cmp.Or(c.Path, filepath.Join(s.cfg.Storage.Trace.WAL.Path, "block-cache"))
	disk, err := rangecache.OpenDisk(dir, c.MaxBytes, s.log, s.process.Metrics)
	if diskspace.IsFull(err) {
		s.log.Warn("no space for the disk cache directory; running without it until the next start", "err", err)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	space := diskspace.New(diskspace.Config{Dir: dir})
	disk.KeepWithin(func() int64 { return space.Recent().Spare() })
	s.process.Add("disk cache", disk.Run)
	s.process.OnClose(disk.Close)
	return disk, nil
}
