package recent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Config configures a store. Zero values mean the defaults, which suit a laptop.
type Config struct {
	// Dir is the folder of the log and the blocks.
	Dir string
	// MaxRows cuts a head at this number of spans. Default 131,072.
	MaxRows int
	// MaxAge cuts a head when its oldest span is this old. Default 5m.
	MaxAge time.Duration
	// HoldBack keeps traces that got a span this recently out of a cut by age, so that
	// few traces are split. Default 5s.
	HoldBack time.Duration
	// TenantBytes and NodeBytes bound the spans, in OTLP bytes, that are not yet in a
	// block. Defaults 128 MiB and 256 MiB.
	TenantBytes, NodeBytes int64
	// Scarce reports whether the process is close to its memory limit. The store then makes do with a quarter of
	// NodeBytes, and frees large buffers instead of reusing them. It may be nil.
	Scarce func() bool
	// Limits returns the limits of a tenant and is called for each push; nil means no
	// limits.
	Limits func(tenantID string) Limits
	// PushWait bounds how long a push waits for room before it is refused. Default 2s.
	PushWait time.Duration
	// KeepLocal keeps an uploaded block here until every querier finds it in the
	// bucket. Default 15m.
	KeepLocal time.Duration
	// Upload copies a finished block to the bucket; nil keeps blocks here for good. It
	// may be called again for the same block after an error or a crash.
	Upload func(ctx context.Context, tenantID, dir string, m *block.Meta) error
	// FlushConcurrency is the number of tenants that Flush and Run work on at once. Above 1, Upload is called
	// concurrently for small blocks of different tenants. Default 1.
	FlushConcurrency int
	// Tick is the period of all checks for age. Default 1s.
	Tick time.Duration
	// Level is the zstd level of blocks. Default 1, because they will be merged.
	Level int
	// CacheBytes bounds the cache for reading local blocks. Default 32 MiB.
	CacheBytes int64
	// Cache takes its place if it is not nil. Several stores may share it.
	Cache *block.Cache
	// Count gets a function that returns the bytes that count against NodeBytes. Close calls stop. It may be nil.
	Count func(reserved func() int64) (stop func())
	// Now replaces time.Now.
	Now func() time.Time
	// WAL is handed to the log.
	WAL wal.Options
	// Disk is the file system of Dir, whose reserve pushes leave free, and BucketDisk that of a local bucket. Blocks are
	// kept small enough for both. Nil: it has room for everything.
	Disk, BucketDisk *diskspace.Disk
	// Removed reports whether an uploaded block has left the bucket again. While Disk is short of space, the copy of
	// such a block is removed early. It may be nil.
	Removed func(ctx context.Context, tenantID string, id block.ID) bool
	// BlockID returns the ID of the block that the current spans of a tenant will become. Set it when the spans come from
	// a log elsewhere that keeps them: the store then starts empty, logs nothing, and cuts heads only in CutAll and Flush.
	// The spans between two such calls are accepted even above TenantBytes and NodeBytes, so the caller must bound them.
	BlockID func(tenantID string) block.ID
}

// isScratch reports whether the next start discards the folder, so that nothing needs to wait for the disk.
func (c *Config) isScratch() bool { return c.BlockID != nil }

func (c *Config) setDefaults() {
	def := func(v *int64, d int64) {
		if *v <= 0 {
			*v = d
		}
	}
	dur := func(v *time.Duration, d time.Duration) {
		if *v <= 0 {
			*v = d
		}
	}
	if c.MaxRows <= 0 {
		c.MaxRows = 131072
	}
	dur(&c.MaxAge, 5*time.Minute)
	dur(&c.HoldBack, 5*time.Second)
	dur(&c.PushWait, 2*time.Second)
	dur(&c.KeepLocal, 15*time.Minute)
	dur(&c.Tick, time.Second)
	def(&c.TenantBytes, 128<<20)
	def(&c.NodeBytes, 256<<20)
	def(&c.CacheBytes, 32<<20)
	c.FlushConcurrency = max(c.FlushConcurrency, 1)
	if c.Level <= 0 {
		c.Level = 1
	}
	if c.Limits == nil {
		c.Limits = func(string) Limits { return Limits{} }
	}
	if c.Scarce == nil {
		c.Scarce = func() bool { return false }
	}
	if c.Cache == nil {
		c.Cache = block.NewCache(c.CacheBytes)
	}
	if c.Count == nil {
		c.Count = func(func() int64) func() { return func() {} }
	}
	if c.Now == nil {
		c.Now = time.Now
	}
}

// ExhaustedError refuses a push because too many spans wait for their block. No
// span of the push was stored.
type ExhaustedError struct {
	Tenant     string
	What       string // "tenant" or "node"
	Bytes, Max int64
	RetryAfter time.Duration
	Scarce     bool // Max is lower than configured, see [Config.Scarce]
}

// Error implements error.
func (e *ExhaustedError) Error() string {
	why := ""
	if e.Scarce {
		why = ", a quarter of max_bytes while the process is close to its memory limit"
	}
	return fmt.Sprintf("recent spans of tenant %s: the %s holds %d bytes of at most %d%s; retry in %s",
		e.Tenant, e.What, e.Bytes, e.Max, why, e.RetryAfter)
}

// RetryIn returns the time after which a retry may succeed.
func (e *ExhaustedError) RetryIn() time.Duration { return e.RetryAfter }

// ErrClosed is returned after Close.
var ErrClosed = errors.New("recent store is closed")

// Store holds the recent spans of all tenants. Safe for concurrent use.
type Store struct {
	cfg        Config
	log        *slog.Logger
	m          *storeMetrics
	wal        *wal.Log
	bucket     *local.Bucket
	cache      *block.Cache
	stopCount  func()        // see Config.Count
	bytes      atomic.Int64  // in heads and cuts
	cuts       atomic.Int64  // of all tenants
	batches    sync.Pool     // *trace.Batch
	segment    atomic.Uint64 // no later record is in an earlier log segment
	walFailing atomic.Bool   // the last write to the log failed
	lacksSpace atomic.Bool   // a push has found the disk too full; see freeLog
	fullLogged atomic.Int64  // when a failure for a full disk was last logged; Unix ns
	lastWrite  writeOutcome
	damaged    bool      // a restart found damage
	complete   time.Time // see CompleteSince
	loss       atomic.Pointer[Loss]
	times      logTimes
	onArrival  func(from, to time.Time) // nil for none
	setAside   setAside

	// cutting excludes cuts while a push is in the log but not yet in the head. Lock
	// order: cutting, mu, tenantState.mu.
	cutting sync.RWMutex
	mu      sync.Mutex
	tenants map[string]*tenantState
	closed  bool
	room    chan struct{} // closed and replaced when bytes decrease

	work chan struct{} // signals that a head is full

	smallWriters, largeWriter *writerPool

	uploadMu  slowlock.Mutex // one upload of a large block at a time
	uploadNow chan struct{}

	lent lentHeads
}

// tenantState holds the spans of one tenant.
type tenantState struct {
	id       string
	sealMu   sync.Mutex     // held while its cuts are sealed
	uploadMu slowlock.Mutex // held while its blocks are uploaded; taken before Store.uploadMu
	// received counts the spans of pushes, those that limits drop included.
	received atomic.Int64

	mu           sync.Mutex
	head         *head
	floor        uint64 // first log segment with spans of the head
	pushFloor    uint64 // the same without the spans that the last cut held back
	pushed       int64  // time of the last push, Unix ns
	headShared   bool   // a snapshot of the head may be in use
	spareHead    *head
	heldBack     map[trace.ID]bool // traces that a cut has held back once
	copied       []int64           // ascending times of the latest copies from other replicas
	earlier      liveTraces        // live traces with spans in earlier heads
	cuts         []*cutHead
	blocks       []*localBlock
	snapshotted  *segment // the head at snapshotRows
	snapshotRows int
}

// cutHead is a head that was cut and is not yet a block.
type cutHead struct {
	id     block.ID
	head   *head
	cols   *block.Columns
	seg    *segment
	floor  uint64
	after  uint64 // first log segment behind the cut
	bytes  int64
	shared bool
	partOf block.ID // see [partName]
}

// Open opens the folder and replays the log, so that every acknowledged span can be
// queried. Heads become blocks only while [Store.Run] runs.
func Open(cfg Config, log *slog.Logger, reg prometheus.Registerer) (*Store, error) {
	cfg.setDefaults()
	s := &Store{cfg: cfg, log: log, tenants: map[string]*tenantState{}, room: make(chan struct{}), cache: cfg.Cache,
		work: make(chan struct{}, 1), uploadNow: make(chan struct{}, 1)}
	s.smallWriters, s.largeWriter = newWriterPool(maxSmallSeals), newWriterPool(1)
	var err error
	if s.m, err = newMetrics(s, reg); err != nil {
		return nil, fmt.Errorf("open recent store: %w", err)
	}
	if s.bucket, err = local.Open(s.blocksDir()); err != nil {
		return nil, fmt.Errorf("open recent store: %w", err)
	}
	if s.wal, err = wal.Open(filepath.Join(cfg.Dir, "wal"), cfg.WAL); err != nil {
		return nil, fmt.Errorf("open recent store: %w", err)
	}
	if err = s.restore(); err != nil {
		_ = s.wal.Close()
		return nil, fmt.Errorf("open recent store: %w", err)
	}
	s.loadComplete()
	s.stopCount = cfg.Count(s.bytes.Load)
	return s, nil
}

func (s *Store) blocksDir() string { return filepath.Join(s.cfg.Dir, "blocks") }

// tenant returns the state of a tenant, created on first use.
func (s *Store) tenant(id string) (*tenantState, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.tenants[id]
	if t != nil {
		return t, nil
	}
	if err := tenant.Valid(id); err != nil {
		return nil, err
	}
	t = &tenantState{id: id, head: newHead(), heldBack: map[trace.ID]bool{}}
	s.tenants[id] = t
	return t, nil
}

// allTenants lists the tenants by id.
func (s *Store) allTenants() []*tenantState {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := slices.Collect(maps.Values(s.tenants))
	slices.SortFunc(out, func(a, b *tenantState) int {
		if a.id < b.id {
			return -1
		}
		return 1
	})
	return out
}

// Push keeps the spans of an export request. When it returns nil they are
// durable, and every query from now on sees them. Errors: a
// *trace.MalformedError when the bytes are no OTLP, an [*ExhaustedError] when
// there is no room, one that wraps wal.ErrFull when the disk is full; nothing was
// kept then. A [*RefusedError] names traces that are over a limit of the tenant;
// all others were kept. After an error of ctx the spans may or may not have been
// kept.
func (s *Store) Push(ctx context.Context, tenantID string, otlp []byte) error {
	_, err := s.PushArrivals(ctx, tenantID, otlp, nil)
	return err
}

// PushArrivals is Push that also appends what it stored to dst.
func (s *Store) PushArrivals(ctx context.Context, tenantID string, otlp []byte, dst []Arrival) ([]Arrival, error) {
	t, spans, err := s.validate(tenantID, otlp)
	if err != nil {
		return dst, err
	}
	t.received.Add(int64(spans))
	otlp, refused, err := s.applyLimits(t, otlp, spans)
	if err != nil {
		return dst, fmt.Errorf("push: %w", err)
	}
	if len(otlp) > 0 {
		dst, err = s.store(ctx, t, otlp, false, dst)
	}
	if err == nil && refused != nil {
		return dst, refused
	}
	return dst, err
}

// Repair stores spans that another replica has accepted. Only the bounds of memory apply to them.
func (s *Store) Repair(ctx context.Context, tenantID string, otlp []byte) ([]Arrival, error) {
	t, _, err := s.validate(tenantID, otlp)
	if err != nil {
		return nil, err
	}
	return s.store(ctx, t, otlp, true, nil)
}

// validate returns the state of a valid tenant and the number of spans, if otlp is well-formed.
func (s *Store) validate(tenantID string, otlp []byte) (_ *tenantState, spans int, err error) {
	var f framing
	t, err := s.tenant(tenantID)
	if err == nil {
		err = trace.Walk(otlp, &f)
	}
	if err != nil {
		return nil, 0, fmt.Errorf("push: %w", err)
	}
	return t, f.spans, nil
}

// store makes spans durable and visible, and appends their arrivals to dst.
func (s *Store) store(ctx context.Context, t *tenantState, otlp []byte, isCopy bool, dst []Arrival) ([]Arrival, error) {
	if err := s.awaitSpace(ctx, int64(len(otlp))); err != nil {
		return dst, fmt.Errorf("push: %w", err)
	}
	if err := s.reserve(ctx, t, int64(len(otlp))); err != nil {
		s.m.refused.Inc()
		return dst, err
	}
	s.cutting.RLock()
	defer s.cutting.RUnlock()
	t, err := s.tenant(t.id) // its old state may have been dropped
	if err != nil {
		return dst, err
	}
	if err := s.appendToWAL(ctx, t.id, otlp); err != nil {
		s.release(int64(len(otlp)))
		return dst, fmt.Errorf("push: %w", err)
	}
	return s.addToHead(t, otlp, isCopy, s.segment.Load(), dst)
}

// appendToWAL makes a push durable.
func (s *Store) appendToWAL(ctx context.Context, tenantID string, otlp []byte) error {
	if s.isClosed() {
		return ErrClosed
	}
	if s.cfg.BlockID != nil {
		return ctx.Err()
	}
	err := s.wal.AppendParts(ctx, appendPush(make([]byte, 0, 64), tenantID, nil), otlp)
	s.logWALState(ctx, err)
	return err
}

// logWALState logs when writes to the log start failing, as on a full disk, and
// when they recover.
func (s *Store) logWALState(ctx context.Context, err error) {
	if ctx.Err() != nil || errors.Is(err, wal.ErrTooLarge) || (err != nil && s.isClosed()) {
		return // the disk is not the cause
	}
	s.lastWrite.set(s.cfg.Now(), err)
	switch {
	case err != nil && s.walFailing.CompareAndSwap(false, true):
		s.log.Error("recent spans: the WAL cannot be written, spans are refused", "err", err)
	case err == nil && s.walFailing.Load() && s.walFailing.CompareAndSwap(true, false):
		s.log.Info("recent spans: the WAL can be written again, spans are accepted")
	}
}

// framing counts spans and accepts everything, so that only the frame of a message is checked.
type framing struct{ spans int }

// Resource implements trace.Visitor.
func (*framing) Resource(*trace.Group) error { return nil }

// Scope implements trace.Visitor.
func (*framing) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (f *framing) Span([]byte) error {
	f.spans++
	return nil
}

// addToHead adds spans that are in the log to the head, and their arrivals to dst.
func (s *Store) addToHead(t *tenantState, otlp []byte, isCopy bool, floor uint64, dst []Arrival) ([]Arrival, error) {
	spare := s.spareOfHead()
	t.mu.Lock()
	t.head.spare = spare
	if t.head.rows == 0 {
		t.floor, t.pushFloor = floor, floor
	}
	t.pushed = s.cfg.Now().UnixNano()
	if isCopy {
		t.noteCopy(t.pushed, s.liveSince())
	}
	first := t.head.rows
	spans, rejected, err := t.head.add(otlp, t.pushed)
	dst = t.head.appendArrivals(dst, first)
	full, times := s.isFull(t.head), t.head.timesFrom(first)
	t.mu.Unlock()
	s.noteTimes(times)
	s.noteArrival(times)
	s.m.spans.Add(float64(spans))
	s.m.rejected.Add(float64(rejected))
	if full {
		signal(s.work)
	}
	if err != nil {
		return dst, fmt.Errorf("push: %w", err)
	}
	return dst, nil
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (s *Store) isClosed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// reserve takes room for n bytes, and waits a little for it.
func (s *Store) reserve(ctx context.Context, t *tenantState, n int64) error {
	var timeout <-chan time.Time
	for {
		refused := s.tryReserve(t, n)
		if refused == nil {
			return nil
		}
		signal(s.work)
		if timeout == nil {
			timer := time.NewTimer(s.cfg.PushWait)
			defer timer.Stop()
			timeout = timer.C
		}
		s.mu.Lock()
		room := s.room
		s.mu.Unlock()
		if again := s.tryReserve(t, n); again == nil {
			return nil
		}
		select {
		case <-room:
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout:
			return refused
		}
	}
}

// tryReserve takes room for n bytes if there is any. An empty store accepts a push
// of any size, and so does one that can free nothing before its caller cuts it.
func (s *Store) tryReserve(t *tenantState, n int64) *ExhaustedError {
	refused := s.reserveWithinLimits(t, n)
	if refused != nil && s.cfg.BlockID != nil && !slices.ContainsFunc(s.allTenants(), (*tenantState).hasCuts) {
		s.bytes.Add(n)
		return nil
	}
	return refused
}

func (t *tenantState) hasCuts() bool { return t.countCuts() > 0 }

func (t *tenantState) countCuts() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.cuts)
}

// maxWaitingCuts bounds the cuts in a store that its caller cuts. A cut takes tens of kilobytes besides the bytes of
// its spans, and a caller that reads a backlog of many tenants cuts far faster than small blocks are sealed.
const maxWaitingCuts = 2000

// hasBacklog reports whether a tenant has more than its share of maxWaitingCuts, and more than two.
func (s *Store) hasBacklog(t *tenantState) bool {
	cuts := t.countCuts()
	s.mu.Lock()
	defer s.mu.Unlock()
	return cuts > 2 && cuts*len(s.tenants) > maxWaitingCuts
}

func (s *Store) reserveWithinLimits(t *tenantState, n int64) *ExhaustedError {
	backlog := s.cfg.BlockID != nil && s.hasBacklog(t)
	if have := t.unsealedBytes(); backlog || have > 0 && have+n > s.cfg.TenantBytes {
		return &ExhaustedError{t.id, "tenant", have, s.cfg.TenantBytes, time.Second, false}
	}
	capacity := s.capacity()
	if capacity < s.cfg.NodeBytes {
		if lent := s.lent.bytes(s.cfg.Now()); lent > s.cfg.NodeBytes/2 {
			return &ExhaustedError{t.id, "node", lent + s.bytes.Load(), capacity, time.Second, true}
		}
	}
	for {
		have := s.bytes.Load()
		if have > 0 && have+n > capacity {
			return &ExhaustedError{t.id, "node", have, capacity, time.Second, capacity < s.cfg.NodeBytes}
		}
		if s.bytes.CompareAndSwap(have, have+n) {
			return nil
		}
	}
}

// unsealedBytes returns the bytes of the tenant that are not in a block.
func (t *tenantState) unsealedBytes() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := int64(t.head.bytes)
	for _, c := range t.cuts {
		n += c.bytes
	}
	return n
}

// release returns room and wakes waiting pushes.
func (s *Store) release(n int64) {
	s.bytes.Add(-n)
	s.mu.Lock()
	close(s.room)
	s.room = make(chan struct{})
	s.mu.Unlock()
}

// Close refuses further spans and closes the log. The next Open replays what is not
// in a block. Stop Run first.
func (s *Store) Close() error {
	s.cutting.Lock()
	defer s.cutting.Unlock()
	s.mu.Lock()
	was := s.closed
	s.closed = true
	s.mu.Unlock()
	if was {
		return nil
	}
	s.m.unregister()
	s.stopCount()
	err := errors.Join(s.wal.Close(), s.releaseWriters(math.MaxInt64))
	if s.cfg.BlockID != nil { // no later store reads them, and they may have traces that will be deleted
		err = errors.Join(err, s.removeBlocks())
	}
	return err
}
