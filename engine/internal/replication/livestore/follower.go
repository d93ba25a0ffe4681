package livestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Log is the part of a spanlog.Client that a follower uses.
type Log interface {
	TopicID(ctx context.Context) (string, error)
	Status(ctx context.Context) (map[int32]spanlog.PartitionStatus, error)
	End(ctx context.Context, partition int32) (int64, error)
	Read(partition int32, from int64) (*spanlog.Reader, error)
	Grow(ctx context.Context, partition int32) error
	CommitRead(ctx context.Context, group string, partition int32, offset int64, now time.Time) error
	CommitRescued(ctx context.Context, partition int32, p spanlog.Progress, offset int64, now time.Time) error
}

// Group returns the consumer group of a live-store: its ID without the number at the end, as in Tempo. Each zone is a group.
func Group(instanceID string) string {
	if i := strings.LastIndexByte(instanceID, '-'); i > 0 && strings.Trim(instanceID[i+1:], "0123456789") == "" {
		return instanceID[:i]
	}
	return instanceID
}

// FollowerConfig configures a follower.
type FollowerConfig struct {
	Partition int32
	// Visible is the time after which queriers usually read a block that was uploaded. See [Follower.MaxListAge].
	Visible time.Duration
	// Uses reports whether the log may have recent spans of a tenant.
	Uses func(tenantID string) bool
	// IsUnused reports whether the partition is known to have no recent spans, by evidence from after the call began.
	// A follower that cannot read such a partition lacks nothing. Nil: that is never known.
	IsUnused func(ctx context.Context) bool
	// Group is the consumer group under which Kafka lists the position, see [Group].
	Group string
	Lag   *spanlog.Lag
	// Store configures the store. The follower sets BlockID and Upload.
	Store recent.Config
	// Upload copies a block to the bucket whose records Kafka has lost. UploadTimeout bounds that in a shutdown.
	Upload        func(ctx context.Context, tenantID, dir string, m *block.Meta) error
	UploadTimeout time.Duration
}

// Follower holds the recent spans that a partition of the span log contains. Block-builders write them into blocks; the
// follower keeps each section until every querier reads its blocks. It starts without spans and reads them again from the
// log. If Kafka loses records first, the follower uploads them itself (rescue.go). Safe for concurrent use.
type Follower struct {
	cfg   FollowerConfig
	spans Log
	store *recent.Store
	log   *slog.Logger

	decoded []byte // memory for the spans of the current record

	position atomic.Int64 // offset of the next record
	newest   atomic.Int64 // timestamp of the last record, Unix ns
	caughtUp atomic.Bool  // with what the log contained at the start
	failure  atomic.Pointer[readFailure]

	adding sync.Mutex // held while the head changes; taken before mu

	mu      sync.Mutex
	head    head
	unbuilt map[block.ID]*unbuilt
	built   spanlog.Progress // of the log that is being read
	// stopReading makes the reader start again, for a reason. It is nil while there is no reader.
	stopReading context.CancelCauseFunc
	readFrom    int64         // the follower has read all records from here to its position
	reusedBelow int64         // Kafka may have given the offsets below this one to other records before
	unsureUntil time.Time     // see restart
	progress    chan struct{} // closed and replaced when position or unbuilt change
	// The records before skippedBelow, which the follower has not read, were in blocks at skippedUntil.
	skippedBelow int64
	skippedUntil time.Time
}

// head describes the records that the store has not cut yet. They belong to one section.
type head struct {
	section  spanlog.Section
	from     int64 // offset of the first one
	isOpen   bool  // there are such records
	isClosed bool  // the last one has ended the section
	isPart   bool  // they are not the whole section
	isCut    bool  // the store is cutting them
}

// NewFollower opens the store of a follower.
func NewFollower(cfg FollowerConfig, spans Log, log *slog.Logger, reg prometheus.Registerer) (*Follower, error) {
	f := &Follower{cfg: cfg, spans: spans, log: log, unbuilt: map[block.ID]*unbuilt{}, progress: make(chan struct{})}
	cfg.Store.BlockID = f.blockID
	cfg.Store.Upload = f.awaitBuilder
	var err error
	if f.store, err = recent.Open(cfg.Store, log, reg); err != nil {
		return nil, err
	}
	return f, nil
}

// Store returns the store of the follower.
func (f *Follower) Store() *recent.Store { return f.store }

// Run follows the log until ctx ends, then closes the store.
func (f *Follower) Run(ctx context.Context) error {
	var running sync.WaitGroup
	running.Go(func() { f.watchBuilders(ctx) })
	running.Go(func() {
		for ctx.Err() == nil {
			if err := f.follow(ctx); err != nil && ctx.Err() == nil {
				f.failure.Store(&readFailure{err, time.Now()})
				f.log.Warn("cannot read the span log, retrying", "partition", f.cfg.Partition, "err", err)
				_ = clock.Sleep(ctx, time.Second)
			}
		}
	})
	_ = f.store.Run(ctx) // returns nil
	running.Wait()
	if err := f.finish(context.WithoutCancel(ctx)); err != nil {
		f.log.Error("cannot upload spans that Kafka may have lost", "partition", f.cfg.Partition, "err", err)
	}
	return f.store.Close()
}

// follow reads the log from the first section whose blocks a querier may not know yet.
func (f *Follower) follow(ctx context.Context) error {
	all, err := f.spans.Status(ctx)
	if err != nil {
		return err
	}
	s, ok := all[f.cfg.Partition]
	if !ok {
		return cmp.Or(f.spans.Grow(ctx, f.cfg.Partition), errNewPartition)
	}
	from := max(s.Built.Until(s.End).Before(time.Now().Add(-f.cfg.Visible)), s.Begin)
	r, err := f.spans.Read(f.cfg.Partition, from)
	if err != nil {
		return err
	}
	defer r.Close()
	f.log.Info("reading the span log", "partition", f.cfg.Partition, "from", from, "end", s.End)
	reading, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	f.mu.Lock()
	f.built = s.Built
	f.readFrom = from
	f.skippedBelow = 0
	f.stopReading = stop
	f.dateSkipped()
	f.mu.Unlock()
	f.advance(from)
	f.failure.Store(nil)
	for {
		f.caughtUp.CompareAndSwap(false, r.Position() >= s.End)
		e, err := r.Next(reading)
		switch {
		case ctx.Err() != nil:
			return nil
		case reading.Err() != nil:
			return f.restart(ctx, context.Cause(reading))
		case errors.Is(err, spanlog.ErrNewTopic):
			return f.restart(ctx, err)
		case e.Missing < 0:
			return f.restart(ctx, errTruncated)
		}
		if err != nil { // the reader reconnects
			f.failure.Store(&readFailure{err, time.Now()})
			f.log.Warn("cannot read the span log", "partition", f.cfg.Partition, "err", err)
			_ = clock.Sleep(ctx, time.Second)
			continue
		}
		f.failure.Store(nil)
		if err := f.add(ctx, e); err != nil {
			return nil // only when ctx ends
		}
	}
}

var errNewPartition = errors.New("the partition is not available yet")

// add stores the spans of a record. The store's limits make the log wait, not the spans disappear.
func (f *Follower) add(ctx context.Context, e spanlog.Entry) error {
	f.adding.Lock()
	defer f.adding.Unlock()
	if h := f.head; h.isOpen && (h.isCut || e.Section.Start != h.section.Start) {
		if err := f.cut(ctx, h.isClosed || e.Missing == 0); err != nil {
			return err
		}
	}
	f.mu.Lock()
	if !f.head.isOpen {
		f.head = head{section: e.Section, from: e.Offset, isOpen: true, isPart: e.Offset != e.Section.Start}
		if e.Offset < f.reusedBelow {
			f.head.section = e.Section.Distinct()
		}
	}
	f.head.isClosed = e.Closes
	if e.Missing > 0 {
		f.readFrom = e.Offset
		f.dateSkipped()
	}
	f.mu.Unlock()
	otlp, err := spanlog.Decode(f.decoded[:0], e.Value)
	f.decoded = otlp
	for err == nil && len(otlp) > 0 {
		if err = f.store.Push(ctx, e.Tenant, otlp); err == nil || spanlog.Damaged(err) {
			break
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		f.log.Debug("live-store is full, so it pauses reading from Kafka", "err", err)
		err = nil
	}
	if err != nil {
		f.log.Error("skipped a record that cannot be decoded", "partition", f.cfg.Partition, "offset", e.Offset, "tenant", e.Tenant, "err", err)
	}
	f.newest.Store(e.Time.UnixNano())
	f.advance(e.Offset + 1)
	return nil
}

// advance publishes the position and wakes requests that wait for it.
func (f *Follower) advance(position int64) {
	f.position.Store(position)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.signal()
}

func (f *Follower) signal() {
	close(f.progress)
	f.progress = make(chan struct{})
}

// until waits until done returns true under f.mu.
func (f *Follower) until(ctx context.Context, done func() bool) error {
	for {
		f.mu.Lock()
		ok := done()
		changed := f.progress
		f.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// blockID returns the ID of the block that will contain the spans that are read now.
func (f *Follower) blockID(tenantID string) block.ID {
	f.mu.Lock()
	defer f.mu.Unlock()
	h := &f.head
	end := f.position.Load()
	id := h.section.BlockID(tenantID)
	if h.isPart {
		id = h.section.PartID(tenantID, h.from, end)
	}
	if h.isCut {
		f.unbuilt[id] = &unbuilt{from: h.from, to: end}
		if h.from < f.reusedBelow {
			f.unbuilt[id].fate = orphaned
		}
	}
	return id
}

// awaitBuilder is called in the place of an upload. It returns when the bucket has all spans of the block, in whatever
// sections.
func (f *Follower) awaitBuilder(ctx context.Context, _, _ string, m *block.Meta) error {
	return f.until(ctx, func() bool { return f.unbuilt[m.ID] == nil })
}

// watchBuilders follows the progress of the block-builders, and publishes that of this follower.
func (f *Follower) watchBuilders(ctx context.Context) {
	committed := int64(-1)
	for ctx.Err() == nil {
		position := f.position.Load()
		all, err := f.spans.Status(ctx)
		var failed error
		if s, ok := all[f.cfg.Partition]; err == nil && ok {
			failed = f.compare(ctx, s, position)
			position = f.position.Load()
			f.cfg.Lag.Set(f.cfg.Group, f.cfg.Partition, s.End-position, time.Unix(0, f.newest.Load()))
			if position != committed && position > 0 {
				if err = f.spans.CommitRead(ctx, f.cfg.Group, f.cfg.Partition, position, time.Now()); err == nil {
					committed = position
				}
			}
		} else {
			failed = f.rescue(ctx)
		}
		if failed != nil && ctx.Err() == nil {
			f.log.Warn("cannot upload spans that Kafka has lost, retrying", "partition", f.cfg.Partition, "err", failed)
		}
		if err != nil && ctx.Err() == nil {
			f.log.Debug("cannot compare the position with the span log", "partition", f.cfg.Partition, "err", err)
		}
		_ = clock.Sleep(ctx, 5*time.Second)
	}
}

// dateSkipped notes when blocks had the records that the follower has not read. Until they have them, checkComplete
// fails. The caller holds f.mu.
func (f *Follower) dateSkipped() {
	if at, ok := f.built.Reached(f.readFrom); ok && f.skippedBelow < f.readFrom {
		if now := time.Now(); at.After(now) { // by the clock of the block-builder
			at = now
		}
		f.skippedBelow = f.readFrom
		f.skippedUntil = later(f.skippedUntil, at)
	}
}

func later(a, b time.Time) time.Time { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }

// MaxListAge returns for how long blocks have had all spans that the follower has skipped at its start, or has dropped
// since. It is 0 if there are none.
//
// The follower chooses these spans by the time that queriers usually need to find a block. But a list of blocks can be
// much older, for example while the backend worker restarts. So the query-frontend compares this age with its list.
func (f *Follower) MaxListAge() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	until := later(f.skippedUntil, f.store.HiddenUntil())
	if until.IsZero() {
		return 0
	}
	return max(1, time.Since(until))
}

// checkComplete returns an error while the follower lacks records that queries may find neither in a block nor among
// the losses. That ends when the progress of the partition has been past them for as long as queriers need to see it.
func (f *Follower) checkComplete() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	if now.Before(f.unsureUntil) || (f.stopReading != nil && f.built.Before(now.Add(-f.cfg.Visible)) < f.readFrom) {
		return fmt.Errorf("partition %d: Kafka has lost records that this live-store lacks, and that may be in no block",
			f.cfg.Partition)
	}
	return nil
}

// checkTopic returns an error if the follower's position is one of a topic that has been replaced. The new topic may
// have acknowledged records below that position.
func (f *Follower) checkTopic(ctx context.Context) error {
	f.mu.Lock()
	reading := f.built.TopicID
	f.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	current, err := f.spans.TopicID(ctx)
	if err == nil && reading != "" && current != reading {
		err = spanlog.ErrNewTopic
	}
	if err != nil {
		return fmt.Errorf("partition %d: %w", f.cfg.Partition, err)
	}
	return nil
}

// confirmWait bounds how long a request waits for spans that were acknowledged before it.
const confirmWait = time.Second

// Confirm returns nil when every span of a tenant that Kafka acknowledged so far can be queried. The error says what is
// missing.
func (f *Follower) Confirm(ctx context.Context, tenantID string) error {
	if !f.cfg.Uses(tenantID) {
		return nil
	}
	wait, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	if f.cfg.IsUnused != nil && f.Readable() != nil && f.cfg.IsUnused(wait) {
		return nil
	}
	end, err := f.spans.End(wait, f.cfg.Partition)
	if err != nil {
		return fmt.Errorf("the end of partition %d is unknown: %w", f.cfg.Partition, err)
	}
	if f.until(wait, func() bool { return f.position.Load() >= end }) == nil {
		return cmp.Or(f.checkComplete(), f.checkTopic(ctx))
	}
	if err := f.Readable(); err != nil {
		return err
	}
	if f.newest.Load() == 0 {
		return fmt.Errorf("partition %d: this live-store has not read its first record yet", f.cfg.Partition)
	}
	age := time.Since(time.Unix(0, f.newest.Load())).Round(time.Second)
	return fmt.Errorf("partition %d: this live-store is %d records behind the span log; its newest span is %s old", f.cfg.Partition, end-f.position.Load(), age)
}

// Sources returns the spans that are in none of the blocks that without accepts.
func (f *Follower) Sources(tenantID string, without func(block.ID) bool) []columnar.Source {
	return f.store.Sources(tenantID, without)
}

// Holds returns those of some traces that the follower has in memory or on its disk, see [recent.Store.Holds].
func (f *Follower) Holds(ctx context.Context, tenantID string, ids []trace.ID) ([]trace.ID, error) {
	return f.store.Holds(ctx, tenantID, ids)
}

// Ready returns an error until the follower has read what the log contained when it started. A follower catches up with
// an empty partition without reading, so it is also not ready while Kafka denies it its first record.
func (f *Follower) Ready() error {
	last := f.failure.Load()
	isDenied := last != nil && spanlog.IsDenied(last.err) && f.newest.Load() == 0
	if !f.caughtUp.Load() || isDenied {
		return cmp.Or(f.Readable(), f.store.Ready())
	}
	return f.store.Ready()
}

// readFailure is the last error in reading the log.
type readFailure struct {
	err error
	at  time.Time
}

// failureLasts is the time for which an error counts. An idle partition shows no success, but a lasting error repeats:
// the Kafka client pauses for up to five seconds between its attempts.
const failureLasts = 12 * time.Second

// Readable returns an error until the follower has caught up with the log, and while it fails to read it.
func (f *Follower) Readable() error {
	if last := f.failure.Load(); last != nil && time.Since(last.at) < failureLasts {
		return fmt.Errorf("cannot read partition %d of the span log: %w", f.cfg.Partition, last.err)
	}
	if !f.caughtUp.Load() {
		return fmt.Errorf("reading partition %d of the span log, at offset %d", f.cfg.Partition, f.position.Load())
	}
	return nil
}
