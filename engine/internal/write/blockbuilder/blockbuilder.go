package blockbuilder

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// Log is the part of a spanlog.Client that a builder uses.
type Log interface {
	Status(ctx context.Context) (map[int32]spanlog.PartitionStatus, error)
	End(ctx context.Context, partition int32) (int64, error)
	Read(partition int32, from int64) (*spanlog.Reader, error)
	CloseSection(ctx context.Context, partition int32, tenantID string) error
	Commit(ctx context.Context, partition int32, p spanlog.Progress, offset int64, now time.Time) (spanlog.Progress, error)
	SkipDeleted(ctx context.Context, partition int32, s spanlog.PartitionStatus) error
	Skip(ctx context.Context, partition int32, p spanlog.Progress, offset int64, until time.Time) (spanlog.Progress, error)
	Rewind(ctx context.Context, partition int32, p spanlog.Progress, end int64) (spanlog.Progress, error)
}

// Store turns the spans of one section into blocks. A recent.Store does.
type Store interface {
	Push(ctx context.Context, tenantID string, otlp []byte) error
	Flush(ctx context.Context) error // writes and uploads the blocks
	Close() error
}

// Config configures a builder.
type Config struct {
	// Owns reports whether this builder is responsible for a partition.
	Owns func(partition int32) bool
	// Open returns an empty store for one section. blockID is final when the store is flushed.
	Open func(partition int32, blockID func(tenantID string) string) (Store, error)
	// Concurrency is the number of partitions that are built at once; it bounds the memory.
	Concurrency int
	// Interval is the time between two polls of the log. Default 1s.
	Interval time.Duration
}

// Builder builds blocks. Safe for concurrent use.
type Builder struct {
	cfg     Config
	spans   Log
	log     *slog.Logger
	slots   chan struct{}
	running sync.WaitGroup
	metrics metrics

	mu   sync.Mutex
	busy map[int32]bool
	due  map[int32]time.Time // when the first section that is not in blocks can be read to its end
	next map[int32]time.Time // when that section began

	oldest    atomic.Pointer[time.Time] // see Backlog
	finishing atomic.Bool               // see Finish
}

type metrics struct {
	lag           *spanlog.Lag
	skipped, lost *prometheus.CounterVec
	built, failed prometheus.Counter
}

// New returns a builder that reads from spans.
func New(cfg Config, spans Log, log *slog.Logger, reg prometheus.Registerer) *Builder {
	if cfg.Interval <= 0 {
		cfg.Interval = time.Second
	}
	b := &Builder{cfg: cfg, spans: spans, log: log, slots: make(chan struct{}, max(1, cfg.Concurrency)), busy: map[int32]bool{},
		due: map[int32]time.Time{}, next: map[int32]time.Time{}}
	b.metrics = metrics{
		lag:     spanlog.NewLag(reg),
		skipped: metric.NewCounterVec(prometheus.CounterOpts{Name: "tempod_block_builder_records_skipped_total", Help: "Records that could not be decoded."}, []string{"partition"}),
		lost:    metric.NewCounterVec(prometheus.CounterOpts{Name: "tempod_block_builder_records_lost_total", Help: "Records that Kafka deleted before they were in a block."}, []string{"partition"}),
		built:   prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_block_builder_sections_total", Help: "Sections written into blocks."}),
		failed:  prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_block_builder_failures_total", Help: "Sections that failed and are repeated."}),
	}
	reg.MustRegister(b.metrics.skipped, b.metrics.lost, b.metrics.built, b.metrics.failed)
	return b
}

// Run builds blocks until ctx ends. A section that is not finished by then is left to the next builder.
func (b *Builder) Run(ctx context.Context) error {
	tick := time.NewTicker(b.cfg.Interval)
	defer tick.Stop()
	defer b.running.Wait()
	for {
		if err := b.assign(ctx); err != nil && ctx.Err() == nil {
			b.log.Warn("cannot read the state of the span log", "err", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// assign starts work on the partitions of this builder that have sections to build.
func (b *Builder) assign(ctx context.Context) error {
	status, err := b.spans.Status(ctx)
	if err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	var oldest time.Time
	defer b.oldest.Store(&oldest)
	for partition, s := range status {
		if !b.cfg.Owns(partition) {
			b.metrics.lag.Forget(spanlog.BuilderGroup, partition)
			continue
		}
		since := slices.MaxFunc([]time.Time{b.next[partition], s.Built.Idle()}, time.Time.Compare)
		b.metrics.lag.Set(spanlog.BuilderGroup, partition, s.End-s.Next(), since)
		if s.Next() < s.End && since.Unix() > 0 && (oldest.IsZero() || since.Before(oldest)) {
			oldest = since
		}
		if (s.Next() == s.End && !s.NeedsCommit) || s.Unverified || b.busy[partition] || now.Before(b.due[partition]) {
			continue
		}
		b.busy[partition] = true
		b.running.Go(func() {
			due, err := b.build(ctx, partition, s)
			if err != nil && ctx.Err() == nil {
				b.metrics.failed.Inc()
				b.log.Warn("building blocks failed, retrying", "partition", partition, "err", err)
				due = time.Now().Add(5 * time.Second)
			}
			b.mu.Lock()
			defer b.mu.Unlock()
			delete(b.busy, partition)
			b.due[partition] = due
		})
	}
	return nil
}

// Backlog returns since when the oldest records of this builder's partitions have waited for their blocks, or the zero
// time if no record waits. usual is a wait that needs no attention.
func (b *Builder) Backlog() (oldest time.Time, usual time.Duration) {
	return *cmp.Or(b.oldest.Load(), new(time.Time)), 150 * time.Second
}

// commit records that blocks have the records before an offset. It also counts those that any process has skipped.
func (b *Builder) commit(
	ctx context.Context, partition int32, p spanlog.Progress, offset int64,
) (spanlog.Progress, error) {
	next, err := b.spans.Commit(ctx, partition, p, offset, time.Now())
	if lost := p.Uncounted - next.Uncounted; lost > 0 {
		b.metrics.lost.WithLabelValues(label(partition)).Add(float64(lost))
	}
	return next, err
}

// truncated handles a progress behind the end of the log. Usually the end has moved on since it was read.
func (b *Builder) truncated(ctx context.Context, partition int32, p spanlog.Progress) error {
	end, err := b.spans.End(ctx, partition)
	if err == nil && end < p.Next() {
		_, err = b.spans.Rewind(ctx, partition, p, end)
	}
	return err
}

// reads records when the section began that is built next.
func (b *Builder) reads(s spanlog.Section) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.next[s.Partition] = s.Began
}

// build writes the finished sections of a partition. It returns when to try the next one.
func (b *Builder) build(ctx context.Context, partition int32, s spanlog.PartitionStatus) (due time.Time, err error) {
	switch {
	case s.Next() > s.End:
		return due, b.truncated(ctx, partition, s.Built)
	case s.Next() == s.End:
		_, err = b.commit(ctx, partition, s.Built, s.End)
		return due, err
	case s.Lost() > 0:
		return due, b.spans.SkipDeleted(ctx, partition, s)
	}
	r, err := b.spans.Read(partition, s.Next())
	if err != nil {
		return due, err
	}
	defer r.Close()
	first, err := nextWithin(ctx, r)
	if err != nil {
		return due, err
	}
	for progress := s.Built; b.cfg.Owns(partition); {
		if first.Missing < 0 {
			_, err = b.spans.Rewind(ctx, partition, progress, first.Offset)
			return due, err
		}
		if first.Missing > 0 {
			if progress, err = b.spans.Skip(ctx, partition, progress, first.Offset, first.Time); err != nil {
				return due, err
			}
		}
		b.reads(first.Section)
		if wait := untilDue(first.Section); wait > 0 && wait <= shortWait && !first.Closes && !b.finishing.Load() {
			return time.Now().Add(wait), nil
		}
		next, end, err := b.buildSection(ctx, r, first, s.End)
		if errors.Is(err, errNotDue) {
			return time.Time{}, b.await(ctx, r, first.Section, progress)
		}
		if err != nil {
			return due, err
		}
		if progress, err = b.commit(ctx, partition, progress, end); err != nil {
			return due, err
		}
		b.metrics.built.Inc()
		if next == nil {
			break
		}
		first = *next
	}
	return time.Time{}, nil
}

// buildSection writes and uploads the blocks of the section that begins with first.
func (b *Builder) buildSection(
	ctx context.Context, r *spanlog.Reader, first spanlog.Entry, logEnd int64,
) (next *spanlog.Entry, end int64, err error) {
	select {
	case b.slots <- struct{}{}:
		defer func() { <-b.slots }()
	case <-ctx.Done():
		return nil, 0, ctx.Err()
	}
	store, err := b.cfg.Open(first.Section.Partition, func(tenantID string) string {
		if next != nil && next.Missing != 0 { // a live-store may have the whole section
			return first.Section.PartID(tenantID, first.Offset, end)
		}
		return first.Section.BlockID(tenantID)
	})
	if err != nil {
		return nil, 0, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	next, end, err = b.readSection(ctx, r, store, first, logEnd)
	if err != nil {
		return nil, 0, err
	}
	return next, end, store.Flush(ctx)
}

// errNotDue reports that a section is still open. It is read again when it has ended, because keeping its spans would
// keep other partitions from being built.
var errNotDue = errors.New("the section has not ended")

// readSection stores the spans of the section that begins with first. It returns the first record of the next section, nil
// if that was not read, and the offset behind the section. Unless the section is due, it must end before logEnd.
func (b *Builder) readSection(
	ctx context.Context, r *spanlog.Reader, store Store, first spanlog.Entry, logEnd int64,
) (next *spanlog.Entry, end int64, err error) {
	for e := first; ; {
		if err := b.store(ctx, store, e); err != nil {
			return nil, 0, err
		}
		if e.Closes {
			return nil, e.Offset + 1, nil
		}
		if r.Position() >= logEnd && untilDue(e.Section) > 0 {
			return nil, 0, errNotDue
		}
		if !r.Buffered() {
			if err := b.closeIdle(ctx, r, e); err != nil {
				return nil, 0, err
			}
		}
		if e, err = nextWithin(ctx, r); err != nil {
			return nil, 0, err
		}
		if e.Section.Start != first.Section.Start || e.Missing != 0 {
			return &e, e.Offset - e.Missing, nil
		}
	}
}

// readTimeout bounds the wait for a record that the log had a moment ago. Kafka may have deleted it since.
const readTimeout = 30 * time.Second

func nextWithin(ctx context.Context, r *spanlog.Reader) (spanlog.Entry, error) {
	if r.Buffered() {
		return r.Next(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	return r.Next(ctx)
}

// closeIdle ends the section if the log ends with e: no other record would.
func (b *Builder) closeIdle(ctx context.Context, r *spanlog.Reader, e spanlog.Entry) error {
	end, err := b.spans.End(ctx, e.Section.Partition)
	if err != nil || end > r.Position() {
		return err
	}
	return b.spans.CloseSection(ctx, e.Section.Partition, e.Tenant)
}

// store adds the spans of a record. A record that cannot be decoded is counted and skipped: it stays in Kafka until its
// retention ends, and must not hold up the partition.
func (b *Builder) store(ctx context.Context, store Store, e spanlog.Entry) error {
	otlp, err := spanlog.Decode(nil, e.Value)
	if err == nil && len(otlp) > 0 {
		err = store.Push(ctx, e.Tenant, otlp)
	}
	if err == nil || ctx.Err() != nil || !spanlog.Damaged(err) {
		return err
	}
	b.metrics.skipped.WithLabelValues(label(e.Section.Partition)).Inc()
	b.log.Error("skipped a record that cannot be decoded", "partition", e.Section.Partition, "offset", e.Offset, "tenant", e.Tenant, "err", err)
	return nil
}

func label(partition int32) string { return strconv.Itoa(int(partition)) }
