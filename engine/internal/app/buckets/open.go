// Package buckets opens the bucket of a process, and puts around it what the configuration asks for: the watch of the
// disks, the caches, the catalog of blocks, and the deletions and pins. Start with [Open].
package buckets

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/app/memory"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/bucketio"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/node/remotecache"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/support/lru"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Storage is the bucket of a process, with what the process knows about its content.
type Storage struct {
	Bucket  bucket.Bucket
	Reads   bucket.Bucket // the same behind caches; nil for a local folder
	WasDown bool          // the process has started while the bucket was down
	Catalog *catalog.Catalog
	Marks   *tracemarks.Store
	Caches  *remotecache.Caches
	// WALDisk and BlocksDisk are nil if the process writes nothing there, and the same if one file system has both.
	WALDisk, BlocksDisk *diskspace.Disk

	cfg     *config.Config
	process *lifecycle.Process
	log     *slog.Logger
	watched []watchedDisk
}

// Memory is the memory for the caches of a [Storage].
type Memory struct {
	Shares         memory.Shares
	Data, Metadata *lru.Pool
}

// Open opens the bucket and its catalog, and adds their services to the process.
func Open(ctx context.Context, cfg *config.Config, m Memory, p *lifecycle.Process) (_ *Storage, err error) {
	s := &Storage{cfg: cfg, process: p, log: p.Log}
	c := &cfg.Storage.Trace
	s.Bucket, err = s.openDespiteOutage(ctx, &c.BucketConfig)
	if err != nil {
		return nil, err
	}
	if err := s.openDisks(); err != nil {
		return nil, err
	}
	if c.Backend != "local" {
		s.Bucket = &listedBlocks{Bucket: s.Bucket, log: s.log}
	}
	s.nameForeignEntries(&c.BucketConfig)
	if err := s.viewBackup(ctx); err != nil {
		return nil, err
	}
	s.Bucket = sharedbucket.Wrap(s.Bucket, config.HidesBlocks(s.cfg))
	// Some releases converted Tempo's blocks for queries, and left the copies here.
	if err := os.RemoveAll(filepath.Join(c.WAL.Path, "tempo-blocks")); err != nil {
		s.log.Warn("cannot remove local copies of Tempo's blocks", "err", err)
	}
	return s, s.openCatalog(m) //nolint:contextcheck // the scheduler runs until it is closed
}

// openCatalog follows the blocks, the deletions and the pins. A process that lists no blocks reads the deletions when a
// request names new ones.
func (s *Storage) openCatalog(m Memory) (err error) {
	poll := s.cfg.Storage.Trace.Poll
	lists := slices.ContainsFunc([]string{config.TargetFrontend, config.TargetQuerier, config.TargetWorker}, s.cfg.Has)
	c := catalog.Config{
		Poll: poll, CacheBytes: m.Shares.Cache, OpenBytes: m.Shares.Metadata, Data: m.Data, Metadata: m.Metadata,
		Unlisted: !lists,
	}
	if err := s.openBucketReads(&c, m); err != nil {
		return err
	}
	s.Catalog, err = catalog.Open(s.Bucket, c, s.log, s.process.Metrics)
	if err != nil {
		return err
	}
	s.process.Add("catalog", s.Catalog.Run)
	s.process.Ready.Add("catalog", func() error {
		if err := s.Catalog.Ready(); !s.WasDown {
			return err
		}
		return nil // spans must get here; queries say that they lack the blocks
	})
	s.process.Metrics.MustRegister(sizeCollector{s})
	s.Marks = tracemarks.NewStore(s.Bucket, s.log)
	if lists {
		s.process.Add("deletions and pins", func(ctx context.Context) error { return s.Marks.Run(ctx, poll) })
	}
	return nil
}

// OpenAnother opens a further bucket of the process, such as the one with the limits that tenants set themselves.
func (s *Storage) OpenAnother(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	b, err := s.openDespiteOutage(ctx, c)
	if err != nil {
		return nil, err
	}
	scheduler := bucketio.New(b, schedulerConfig(c, 0), s.log, nil) //nolint:contextcheck // it runs until it is closed
	s.process.OnClose(scheduler.Close)
	return scheduler, nil
}

// outageTimeout is the time after which a process that takes spans starts without a response of the bucket.
const outageTimeout = 10 * time.Second

// openDespiteOutage opens a bucket. A process that takes spans starts although the store is down, because it keeps
// them on its disk meanwhile. Other processes wait for the store. Wrong credentials or a missing bucket stop
// every process.
func (s *Storage) openDespiteOutage(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	if !s.takesSpans() {
		return s.awaitBucket(ctx, c)
	}
	limited, cancel := context.WithTimeout(ctx, outageTimeout)
	defer cancel()
	b, err := OpenBucket(limited, c)
	if errors.Is(err, bucket.ErrDown) && ctx.Err() == nil {
		s.log.Error("starting without the bucket; blocks are uploaded when it is back", "err", err)
		s.WasDown = true
		return b, nil
	}
	return b, err
}

// awaitBucket opens a bucket as soon as the store is up.
func (s *Storage) awaitBucket(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	pauses := backoff.Policy{First: time.Second, Max: 15 * time.Second, Jitter: 0.5}
	for try := 0; ; try++ {
		b, err := OpenBucket(ctx, c)
		if !errors.Is(err, bucket.ErrDown) || ctx.Err() != nil {
			return b, err
		}
		s.log.Error("waiting for the bucket; this process starts when the store is back", "err", err)
		if clock.Sleep(ctx, pauses.Delay(try)) != nil {
			return nil, errors.Join(ctx.Err(), err)
		}
	}
}

// takesSpans reports whether the process is on the write path.
func (s *Storage) takesSpans() bool {
	return s.cfg.Has(config.TargetDistributor) || s.cfg.Has(config.TargetIngester) || s.cfg.Has(config.TargetLiveStore)
}

// viewBackup protects the backups, if the bucket is a copy. While the store is down, the first request finds that out.
func (s *Storage) viewBackup(ctx context.Context) (err error) {
	view := backup.NewView(s.Bucket, s.log)
	s.Bucket = view
	if !s.WasDown {
		ctx, cancel := context.WithTimeout(ctx, outageTimeout)
		defer cancel()
		s.Bucket, err = view.Resolve(ctx)
	}
	if errors.Is(err, backup.ErrUnusable) {
		return err
	}
	return nil
}

// nameForeignEntries logs what the folder of a local bucket has besides tenants and the folders of tempod.
func (s *Storage) nameForeignEntries(c *config.BucketConfig) {
	if c.Backend != "local" {
		return
	}
	if _, err := os.Stat(filepath.Join(c.Local.Path, "blocks", "~backup")); err == nil {
		s.log.Warn("the storage path is the directory of a backup, whose traces are one level below and are not shown; "+
			"copy them to another directory with tempod restore --from, "+
			"or pass this directory as --data.dir to test the backup",
			"path", c.Local.Path, "backup", filepath.Join(c.Local.Path, "blocks"))
	}
	entries, _ := os.ReadDir(c.Local.Path) // the catalog reports an error
	for _, entry := range entries {
		if name := entry.Name(); !entry.IsDir() || (tenant.Valid(name) != nil && !strings.HasPrefix(name, "~")) {
			s.log.Warn("an entry of the bucket is not a tenant and is skipped", "path", filepath.Join(c.Local.Path, name))
		}
	}
}
