package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/lru"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Config configures a Catalog. Zero values mean the defaults.
type Config struct {
	// Poll is the interval between polls of the bucket. Default 30s.
	Poll time.Duration
	// Stale is the age at which an index is ignored and the blocks are listed instead.
	// Default [StaleAfter] of Poll.
	Stale time.Duration
	// ListEvery is the interval at which all objects are listed even if the indexes are
	// fresh, to find tenants without one. Default Stale.
	ListEvery time.Duration
	// CacheBytes limits the cache that open blocks share for decoded dictionaries and
	// trace tables. Default 256 MiB.
	CacheBytes int64
	// OpenBytes limits the metadata of open blocks. Default half of CacheBytes, at least 128 MiB.
	OpenBytes int64
	// Data and Metadata are pools that take the place of CacheBytes and OpenBytes as limits. They may be nil.
	Data, Metadata *lru.Pool
	// Unlisted is for processes that only open blocks by id. The catalog then keeps no list: it checks
	// once that the bucket responds, and closes blocks that are no longer used.
	Unlisted bool
	// FewReads makes blocks read ahead, join nearby ranges, and keep them within CacheBytes. Set it for object storage.
	FewReads bool
	// Reads is the bucket through which Open reads blocks. Default the polled bucket.
	Reads bucket.Bucket
	// Announced reports that writers use [Announcing], so that new tenants are found without listing all objects.
	Announced bool
	// Now replaces time.Now.
	Now func() time.Time
}

// StaleAfter returns the default of Config.Stale.
func StaleAfter(poll time.Duration) time.Duration { return 10 * poll }

func (c *Config) setDefaults() {
	if c.Poll <= 0 {
		c.Poll = 30 * time.Second
	}
	if c.Stale <= 0 {
		c.Stale = StaleAfter(c.Poll)
	}
	if c.ListEvery <= 0 {
		c.ListEvery = c.Stale
	}
	if c.CacheBytes <= 0 {
		c.CacheBytes = 256 << 20
	}
	if c.OpenBytes <= 0 {
		c.OpenBytes = max(128<<20, c.CacheBytes/2)
	}
	if c.Now == nil {
		c.Now = time.Now
	}
}

// Catalog lists and opens the blocks of a bucket. It is safe for concurrent use.
// What it returns is shared and read-only.
type Catalog struct {
	cfg   Config
	b     bucket.Bucket
	log   *slog.Logger
	m     *metrics
	cache *block.Cache
	open  *openBlocks

	parsing *semaphore.Weighted // see parsingBytes

	snapshot atomic.Pointer[snapshot]
	failed   atomic.Pointer[error] // error of the last poll

	mu      slowlock.Mutex // held during a poll
	scanner *Scanner
	tenants map[string]*tenantState
	listed  time.Time // last listing of all objects
	cost    ListCost
	polled  time.Time // last listing of the indexes
	damaged map[block.ID]bool

	renewals map[objectVersion]*renewal
}

// snapshot holds the visible blocks by tenant, newest first.
type snapshot struct {
	blocks map[string][]*block.Meta
	tempo  map[blockKey]*block.Meta // blocks that Tempo wrote
	listed map[blockKey]*block.Meta // all blocks
	traces map[string][]tracesOf
	// complete holds the last time at which all blocks of a tenant were known, and for "" all tenants.
	complete map[string]time.Time

	summaries map[string][]string
}

// tenantState holds the blocks of one tenant and their origin.
type tenantState struct {
	blocks   []*block.Meta
	asOf     time.Time     // when the bucket had these blocks
	complete time.Time     // the last asOf at which every block could be read
	index    bucket.Object // the index object read last
	content  *Index        // of that object
	digest   string        // of that content
	built    time.Time     // its Built time, or that of its last renewal
	unusable bool          // the index could not be used
	traces   []tracesOf    // of the index read last

	summaries  []string  // as of blocks
	superseded time.Time // see [Catalog.isSuperseded]
}

// Open returns a catalog of a bucket. reg may be nil. The catalog is empty until
// Run or Refresh polls the bucket.
func Open(b bucket.Bucket, cfg Config, log *slog.Logger, reg prometheus.Registerer) (*Catalog, error) {
	cfg.setDefaults()
	if cfg.Reads == nil {
		cfg.Reads = b
	}
	data := cmp.Or(cfg.Data, lru.NewPool(cfg.CacheBytes))
	if cfg.FewReads && rangecache.For(cfg.Reads, false).Ahead() == nil { // one reader for all blocks
		ranges := rangecache.Config{Pool: data, AheadBytes: cfg.CacheBytes / 2}
		cfg.Reads = rangecache.New(rangecache.StoreOf(cfg.Reads), ranges)
	}
	c := &Catalog{cfg: cfg, b: b, log: log, cache: block.NewCacheIn(data, cfg.CacheBytes), scanner: NewScanner(b),
		tenants: map[string]*tenantState{}, damaged: map[block.ID]bool{}}
	c.open = newOpenBlocks(cmp.Or(cfg.Metadata, lru.NewPool(cfg.OpenBytes)), c.cache.Forget)
	c.parsing = semaphore.NewWeighted(cfg.maxParsing())
	c.snapshot.Store(&snapshot{})
	var err error
	if c.m, err = newMetrics(c, reg); err != nil {
		return nil, fmt.Errorf("open catalog: %w", err)
	}
	return c, nil
}

// Run polls immediately and then every Config.Poll, with 10% jitter, until ctx
// ends. Failed polls are logged and counted; the catalog keeps its previous state.
func (c *Catalog) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := c.Refresh(ctx); err != nil && ctx.Err() == nil {
			c.log.Warn("cannot list blocks, retrying", "err", err, "retry_in", c.cfg.Poll)
		}
		if clock.Sleep(ctx, c.cfg.Poll-c.cfg.Poll/10+rand.N(c.cfg.Poll/5+1)) != nil {
			break
		}
	}
	return nil
}

// Ready returns nil once the bucket has been read, and the reason before that.
func (c *Catalog) Ready() error {
	switch err := c.failed.Load(); {
	case err == nil:
		return errors.New("the blocks of the bucket have not been listed yet")
	case *err != nil && len(c.snapshot.Load().blocks) == 0:
		return *err
	}
	return nil
}

// CompleteAt returns the start of the last complete listing of a tenant's blocks, or the zero time. The list has all
// spans that were uploaded before.
func (c *Catalog) CompleteAt(tenantID string) time.Time {
	v := c.snapshot.Load()
	if at, ok := v.complete[tenantID]; ok {
		return at
	}
	return v.complete[""]
}

// Current returns an error if the list of a tenant may lack blocks that replicas no longer keep. Replicas keep an uploaded
// block for at least Config.Stale and two polls.
func (c *Catalog) Current(tenantID string) error {
	switch at := c.CompleteAt(tenantID); {
	case at.IsZero():
		return errors.New("blocks: the bucket could not be listed yet")
	case c.cfg.Now().Sub(at) > max(c.cfg.Stale+2*c.cfg.Poll, time.Minute):
		return fmt.Errorf("blocks written after %s: the bucket could not be listed since", at.UTC().Format(time.RFC3339))
	}
	return nil
}

// Tenants returns the tenants that have blocks, sorted.
func (c *Catalog) Tenants() []string { return slices.Sorted(maps.Keys(c.snapshot.Load().blocks)) }

// Blocks returns the visible blocks of a tenant, newest
// first. Their Groups and Fields are empty; open a block to get them.
func (c *Catalog) Blocks(tenantID string) []*block.Meta { return c.snapshot.Load().blocks[tenantID] }

// Overlapping returns the visible blocks with spans in [start, end], in Unix
// nanoseconds. An end of 0 means no upper bound. See [block.Meta.Within].
func (c *Catalog) Overlapping(tenantID string, start, end int64) []*block.Meta {
	var out []*block.Meta
	narrowed := false
	for _, m := range c.Blocks(tenantID) {
		if part := m.Within(start, end); part != nil {
			out, narrowed = append(out, part), narrowed || part != m
		}
	}
	if narrowed {
		sortNewest(out)
	}
	return out
}
