package recent

import (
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

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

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
	hadLoss    bool      // an earlier one did, and its loss still stands
	complete   time.Time // see CompleteSince
	loss       atomic.Pointer[Loss]
	times      logTimes
	setAside   setAside

	hiddenUntil atomic.Pointer[time.Time] // see [Store.HiddenUntil]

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
