package backendworker

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/slowlock"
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
	// Team lets this worker give jobs to other workers while it is behind. Nil: it runs all its jobs itself.
	Team Team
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

// Worker maintains a bucket. Run it once.
type Worker struct {
	id    string // names its renewal
	cfg   Config
	b     bucket.Bucket
	owner Owner
	log   *slog.Logger
	m     *metrics

	mu         sync.Mutex // guards all below; not held during bucket operations
	blocks     map[string]*catalog.TenantBlocks
	running    []runningJob
	occupied   int                    // merge loops that run a large job
	failed     map[uint32]*failedJob  // jobs that failed, by hash
	unreadable map[block.ID]time.Time // blocks that a merge could not read or hold, until they are tried again
	evicted    map[block.ID]bool      // blocks that are about to be removed to free space
	evictions  chan struct{}
	cutShort   map[string]earlyRemoval // by tenant
	unplanned  []string                // sorted tenants that may have a job; see [Worker.next]
	last       string                  // tenant of the last merge
	changed    chan struct{}           // closed and replaced after each scan and job

	offers  chan offer                // idle merge loops receive from it
	isSmall func(*compactor.Job) bool // tests replace it

	tracesMu sync.Mutex
	traces   map[string][]traceGroup // by tenant, once its index was read

	scanMu        slowlock.Mutex
	scanner       *catalog.Scanner
	listed        time.Time // start of the last listing of all blocks
	cost          catalog.ListCost
	searched      time.Time // start of the last listing of all or of the recent blocks
	announcements *catalog.Announcements

	// dirty holds the blocks that are known to have deleted traces, by tenant. It belongs to ApplyMarks.
	dirty map[string]map[block.ID]bool
	// refusalsExpired is when the refusals of each tenant were last listed. It belongs to ApplyMarks.
	refusalsExpired map[string]time.Time

	summaries     map[string]*summaryState // by tenant; belongs to summarize
	minSummarized int64

	pinning slowlock.Mutex // held while spans are added to a pin

	lastCycle atomic.Pointer[cycleOutcome]
	lastMerge atomic.Pointer[time.Time] // when the latest merge began

	clockAhead atomic.Bool // see checkClock
	clockMu    sync.Mutex  // held during a comparison
	clock      clockCheck

	owned map[string]*ownedTenant // belongs to the maintenance loop
	space spaceState

	renewal renewalState
}

// failedJob delays the next attempt of a failed job.
type failedJob struct {
	failures int
	until    time.Time
}

// New returns a Worker. reg may be nil.
func New(cfg Config, b bucket.Bucket, owner Owner, log *slog.Logger, reg prometheus.Registerer) (*Worker, error) {
	cfg.setDefaults()
	w := &Worker{cfg: cfg, b: b, owner: owner, log: log, blocks: map[string]*catalog.TenantBlocks{},
		offers: make(chan offer), failed: map[uint32]*failedJob{}, unreadable: map[block.ID]time.Time{},
		changed: make(chan struct{}), scanner: catalog.NewScanner(b), owned: map[string]*ownedTenant{},
		traces: map[string][]traceGroup{}, dirty: map[string]map[block.ID]bool{}}
	w.id, w.cutShort, w.evictions = uuid.NewString(), map[string]earlyRemoval{}, make(chan struct{}, 1)
	w.refusalsExpired = map[string]time.Time{}
	w.space.spared = map[block.ID]time.Time{}
	w.minSummarized, w.isSmall = minSummarized, (*compactor.Job).IsSmall
	w.announcements = catalog.NewAnnouncements(w.scanner)
	var err error
	if w.m, err = newMetrics(reg); err != nil {
		return nil, fmt.Errorf("open backend worker: %w", err)
	}
	return w, nil
}

// readerDelay returns the time after which every reader has noticed a change: an
// index is used until it is stale, and its content until the next poll.
func (w *Worker) readerDelay() time.Duration { return w.cfg.Stale + 2*w.cfg.Poll }

// tenantConfig returns the configuration of one tenant and whether its blocks are
// merged. Its Delay is never shorter than readerDelay.
func (w *Worker) tenantConfig(tenantID string) (compactor.Config, bool) {
	c, merge := w.cfg.Compaction, true
	if w.cfg.Tenant != nil {
		c, merge = w.cfg.Tenant(tenantID, c)
	}
	c = c.WithDefaults()
	c.Delay = max(c.Delay, w.readerDelay())
	return c, merge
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
	if w.cfg.Team != nil {
		wg.Go(func() { w.shareLoop(ctx) })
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

// scan lists the blocks of all tenants.
func (w *Worker) scan(ctx context.Context) error {
	w.scanMu.Lock()
	defer w.scanMu.Unlock()
	held, err := w.list(ctx)
	if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.blocks, w.unplanned = held, slices.Sorted(maps.Keys(held))
	w.wakeMerges()
	return nil
}

// scanTenants lists the blocks of some tenants, and returns the errors by tenant.
func (w *Worker) scanTenants(ctx context.Context, tenants ...string) map[string]error {
	w.scanMu.Lock()
	defer w.scanMu.Unlock()
	held, failed := w.scanner.ScanTenants(ctx, tenants)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range tenants {
		if held[id] != nil {
			w.blocks[id] = held[id]
			if at, found := slices.BinarySearch(w.unplanned, id); !found {
				w.unplanned = slices.Insert(w.unplanned, at, id)
			}
		} else if failed[id] == nil {
			delete(w.blocks, id)
		}
	}
	w.wakeMerges()
	return failed
}

// wakeMerges makes idle merge loops look for jobs again. The caller holds mu.
func (w *Worker) wakeMerges() {
	close(w.changed)
	w.changed = make(chan struct{})
}

// nextChange returns a channel that the next call of wakeMerges closes.
func (w *Worker) nextChange() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changed
}

// tenants returns the tenants of the last scan, sorted.
func (w *Worker) tenants() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Sorted(maps.Keys(w.blocks))
}

// tenantBlocks returns the blocks that the last scan found for a tenant.
func (w *Worker) tenantBlocks(tenantID string) *catalog.TenantBlocks {
	w.mu.Lock()
	defer w.mu.Unlock()
	if h := w.blocks[tenantID]; h != nil {
		return h
	}
	return new(catalog.TenantBlocks)
}
