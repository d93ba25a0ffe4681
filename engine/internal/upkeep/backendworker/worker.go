package backendworker

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// Owner decides which jobs this worker runs, given the job's position in the ring.
type Owner interface{ Owns(hash uint32) bool }

// Config configures a Worker. Zero values mean the defaults, except for Dir.
type Config struct {
	// Dir is a folder for merges in progress. Files that an earlier process left in it
	// are removed.
	Dir string
	// Every is the interval between maintenance cycles. Default 30s.
	Every time.Duration
	// Poll and Stale are the settings of the catalogs that read this bucket. A block is
	// only removed after every reader had time to notice that it is no longer needed.
	// Defaults as in package catalog.
	Poll, Stale time.Duration
	// Merges is the number of concurrent merges, apart from a few small ones. They may belong to one window.
	// Default 1.
	Merges int
	// Compaction configures all tenants.
	Compaction compactor.Config
	// Tenant returns the configuration of one tenant, based on that of all, and whether
	// its blocks are merged. If it is nil, all tenants are treated alike.
	Tenant func(tenantID string, all compactor.Config) (c compactor.Config, merge bool)
	// Reads is the bucket through which the trace ids of blocks are read. Default the maintained bucket.
	Reads bucket.Bucket
	// Announced reports that writers use [catalog.Announcing], so that a large bucket is rarely listed.
	Announced bool
	// Marks holds deletions and pins, and Open opens blocks to apply them. Nil: there are none.
	Marks *tracemarks.Store
	Open  func(ctx context.Context, tenantID string, id block.ID) (columnar.Source, error)
	// OwnDirs returns the folders of this machine that may have a copy of a block. It may be nil.
	OwnDirs func(tenantID string, id block.ID) []string
	// BucketDisk is the file system of a local bucket, and ScratchDisk that of Dir. Nil: it has room for everything.
	BucketDisk, ScratchDisk *diskspace.Disk
	// Changed makes the readers of this process poll, when blocks are removed early to free space. It may be nil.
	Changed func(ctx context.Context)
	// Now replaces time.Now.
	Now func() time.Time
}

func (c *Config) setDefaults() {
	if c.Every <= 0 {
		c.Every = 30 * time.Second
	}
	if c.Poll <= 0 {
		c.Poll = 30 * time.Second
	}
	if c.Stale <= 0 {
		c.Stale = catalog.StaleAfter(c.Poll)
	}
	c.Merges = max(c.Merges, 1)
	if c.Changed == nil {
		c.Changed = func(context.Context) {}
	}
	if c.Now == nil {
		c.Now = time.Now
	}
}

// Worker maintains a bucket. Run it once. It has one part for each of its jobs.
type Worker struct {
	*workplace
	*mergeWorker
	*marksWorker
	*indexWorker
	*summaryWorker
	*maintenanceWorker
}

// New returns a Worker. reg may be nil.
func New(cfg Config, b bucket.Bucket, owner Owner, log *slog.Logger, reg prometheus.Registerer) (*Worker, error) {
	cfg.setDefaults()
	m, err := newMetrics(reg)
	if err != nil {
		return nil, fmt.Errorf("open backend worker: %w", err)
	}
	p := &workplace{cfg: cfg, b: b, owner: owner, log: log, m: m}
	p.blocks = map[string]*catalog.TenantBlocks{}
	p.changed = make(chan struct{})
	p.scanner = catalog.NewScanner(b)
	p.announcements = catalog.NewAnnouncements(p.scanner)

	w := &Worker{workplace: p, mergeWorker: newMergeWorker(p)}
	w.marksWorker = &marksWorker{
		workplace: p, merges: w.mergeWorker, dirty: map[string]map[block.ID]bool{}, refusalsExpired: map[string]time.Time{},
	}
	w.indexWorker = &indexWorker{workplace: p, traces: map[string][]traceGroup{}}
	w.summaryWorker = &summaryWorker{workplace: p, merges: w.mergeWorker, minSummarized: minSummarized}
	w.maintenanceWorker = newMaintenanceWorker(p, w.mergeWorker, w.marksWorker, w.indexWorker)
	return w, nil
}

// Run works until ctx ends. Failures are logged, counted and retried; the only
// error it returns is a scratch folder that cannot be used.
func (w *Worker) Run(ctx context.Context) error {
	if err := w.clearScratch(); err != nil {
		return fmt.Errorf("backend worker: %w; configure a directory that this process can write to", err)
	}
	w.scanMu.Lock()
	err := w.scanner.LoadIndexes(ctx)
	w.scanMu.Unlock()
	if err != nil && ctx.Err() == nil {
		w.log.Warn("cannot read tenant indexes, listing all blocks", "err", err)
	}
	var wg sync.WaitGroup
	for range w.cfg.Merges {
		wg.Go(func() { w.mergeLoop(ctx) })
	}
	wg.Go(func() { w.traceLoop(ctx) })
	wg.Go(func() { w.summaryLoop(ctx) })
	wg.Go(func() { w.marksLoop(ctx) })
	w.maintenanceLoop(ctx)
	wg.Wait()
	return nil
}

const scratchPrefix = "merge-"

// scratchName matches the directories that a worker creates.
var scratchName = regexp.MustCompile(`^` + scratchPrefix + `(traces-)?\d+$`)

// clearScratch removes files of an earlier process.
func (w *Worker) clearScratch() error {
	if err := os.MkdirAll(w.cfg.Dir, 0o700); err != nil {
		return err
	}
	left, err := os.ReadDir(w.cfg.Dir)
	for _, entry := range left {
		if !scratchName.MatchString(entry.Name()) {
			continue
		}
		dir := filepath.Join(w.cfg.Dir, entry.Name())
		if err := os.RemoveAll(dir); err != nil {
			w.log.Warn("an entry of the scratch directory cannot be removed and is skipped", "path", dir, "err", err)
		}
	}
	return err
}
