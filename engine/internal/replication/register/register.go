// Package register knows which disks may hold acknowledged spans that are not in the bucket, also after every process
// has restarted.
//
// Each replica keeps the record of its own disk ([Own]), and publishes it in the bucket and in its ring entry. Each
// process collects the records ([Register]), and saves them in a file. A disk with a record that is in no ring
// is absent. Queries then fail if the absent disks may have all copies of a span.
//
// Invariant: a record stops counting only through evidence. Its replica has uploaded the spans, all other replicas
// have copied them, or an operator has given them up. Time and the removal of a ring entry are no evidence.
//
// docs/decisions/0032-absent-replicas.md explains the design.
package register

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/shell"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Config configures a [Register].
type Config struct {
	Bucket bucket.Bucket
	// File keeps the records for the next process.
	File string
	// View returns the rings as they are now.
	View func() View
	// Poll is the time between two reads of the bucket while no disk is away. With 0, it is not read then.
	Poll time.Duration
	// Visible is the time after which every query reads a block that was uploaded.
	Visible time.Duration
	// Built returns when block-builders had read all records of a partition, or the zero time. It may be nil.
	Built func(ctx context.Context, partition int32) time.Time
}

// Register holds the records of all disks. Safe for concurrent use.
type Register struct {
	cfg     Config
	log     *slog.Logger
	started time.Time
	wake    chan struct{}
	syncing slowlock.Mutex // held during the requests to the bucket
	saving  sync.Mutex     // held while the file is written

	mu      sync.Mutex
	records map[string]*record // by disk
	unsaved bool               // the file lacks a change
	// A disk can hold spans for a moment before its ring entry says so. So the bucket is read after each change of the
	// disks that serve. changes counts them, and readAfter is that count when the last successful read began.
	changes, readAfter int
	changedAt, readAt  time.Time
	runningSince       time.Time     // zero until Run
	reunions           int           // counts the disks that serve again after their heartbeat had timed out
	newDiskAt          time.Time     // when a disk without a record last joined a ring
	failure            error         // of the last requests to the bucket
	synced             chan struct{} // closed and replaced when they have ended
}

// record holds the latest record of a disk, and its state in this process.
type record struct {
	ringapi.Holder
	own       bool
	objects   []object  // that the bucket has, as far as this process knows
	serves    bool      // at the last look at the rings
	awaySince time.Time // zero while it serves
	wasSilent bool      // its heartbeat has timed out since it last served
	failedAt  time.Time // see noteFailure
}

// Open loads the records of the last process. [Register.Run] reads the bucket.
func Open(cfg Config, log *slog.Logger) *Register {
	r := &Register{
		cfg: cfg, log: log, started: time.Now(), wake: make(chan struct{}, 1), records: map[string]*record{},
		changes: 1, changedAt: time.Now(), synced: make(chan struct{}),
	}
	r.loadFile()
	return r
}

// learn keeps a record unless a later one is known. The caller holds mu.
func (r *Register) learn(h *ringapi.Holder) *record {
	known := r.records[h.Disk]
	if known == nil {
		known = new(record)
		r.records[h.Disk] = known
	}
	if objectOf(h).compare(objectOf(&known.Holder)) > 0 {
		r.unsaved = r.unsaved || mayHold(h) || mayHold(&known.Holder)
		known.Holder = *h
	}
	return known
}

// close gives a record the state that the evidence shows. The caller holds mu.
func (r *Register) close(h ringapi.Holder, state ringapi.HolderState) {
	h.State = state
	r.learn(&h)
	r.nudge()
}

func mayHold(h *ringapi.Holder) bool {
	return h.State == ringapi.HolderHolds || h.State == ringapi.HolderForgotten
}

func (r *Register) nudge() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// readWait bounds the time for which queries wait for the bucket after a disk has gone. Afterwards they rely on the
// last ring entry of the disk.
const readWait = time.Second

// returnWait is the time after a change in which an absent disk is probably restarting.
const returnWait = 30 * time.Second

// Gaps returns what a query lacks that reads the replicas of a view, and covers a range of time. mayClose says that
// the gaps are so new that the query should wait a moment.
func (r *Register) Gaps(v View, from, to time.Time) (gaps []gap.Gap, mayClose bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	away := r.missedHere(v)
	if r.readAfter < r.changes && r.failure == nil && time.Since(r.changedAt) < readWait {
		changes := r.changes
		r.await(r.changedAt.Add(readWait), func() bool { return r.readAfter >= changes })
		away = r.missedHere(v)
	}
	mayClose = time.Since(r.changedAt) < returnWait
	if r.readAfter == 0 {
		why := cmp.Or(r.failure, context.DeadlineExceeded)
		return []gap.Gap{gap.FromError(gap.Unlisted, "the records of absent replicas", why)}, mayClose
	}
	away = slices.DeleteFunc(away, func(a ringapi.Absence) bool { return !ringapi.HolderOverlaps(&a.Holder, from, to) })
	var needed []ringapi.Absence
	for _, a := range judge(away) {
		if a.Needed && a.Ring == ringapi.HeldByKafka {
			gaps = append(gaps, gap.New(gap.Unreadable, "lost spans %s, which Kafka has deleted before they were in a "+
				"block; accept that with: ringctl forget %s", ringapi.HolderExtent(a.Holder), shell.Quote(a.Name)))
		} else if a.Needed {
			needed = append(needed, a)
		}
	}
	if len(needed) == 0 {
		return gaps, false
	}
	return append(gaps, gap.New(gap.Unreachable, "recent spans of absent replicas: %s; %s",
		ringapi.DescribeAbsences(needed), wayOut(needed))), mayClose
}

// wayOut returns the advice for a query that needs absent disks.
func wayOut(needed []ringapi.Absence) string {
	waits := slices.DeleteFunc(slices.Clone(needed), func(a ringapi.Absence) bool {
		return a.State == ringapi.HolderUploaded
	})
	if len(waits) == 0 {
		return "their last blocks are found within a minute"
	}
	names := ringapi.AbsentNames(waits)
	if len(names) > 5 {
		return "see: ringctl doctor"
	}
	for i := range names {
		names[i] = shell.Quote(names[i])
	}
	return "bring them back with their disks, or give the spans up with: ringctl forget --everywhere " +
		strings.Join(names, " ")
}

// await waits for the bucket until a condition holds, a request fails, or the deadline. It releases mu meanwhile.
func (r *Register) await(deadline time.Time, done func() bool) {
	timer := time.NewTimer(time.Until(deadline))
	defer timer.Stop()
	for expired := false; !expired && !done() && r.failure == nil; {
		synced := r.synced
		r.nudge()
		r.mu.Unlock()
		select {
		case <-synced:
		case <-timer.C:
			expired = true
		}
		r.mu.Lock()
	}
}

// Absent returns the disks whose spans queries cannot read, sorted by name.
func (r *Register) Absent() []ringapi.Absence {
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	return judge(r.missedHere(v))
}

// Lost returns the disks that operators have given up with their spans, the oldest first.
func (r *Register) Lost() (lost []ringapi.Holder) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var forgotten []ringapi.Holder
	for _, rec := range r.records {
		if rec.State == ringapi.HolderLost {
			lost = append(lost, rec.Holder)
		} else if rec.State == ringapi.HolderForgotten {
			forgotten = append(forgotten, rec.Holder)
		}
	}
	lost = append(lost, ringapi.LostHolders(forgotten)...)
	slices.SortFunc(lost, func(a, b ringapi.Holder) int {
		return cmp.Or(a.From.Compare(b.From), strings.Compare(a.Instance, b.Instance), strings.Compare(a.Disk, b.Disk))
	})
	return lost
}

// Forget records that some disks will not return. The spans that only such disks had are lost. After an error,
// the change is in effect in this process, and reaches the bucket later.
func (r *Register) Forget(ctx context.Context, req ringapi.ForgetDisks) error {
	if err := r.sync(ctx, true); err != nil { // the last record of a disk may be only in the bucket
		r.log.Warn("forgetting disks without their records in the bucket", "err", err)
	}
	v := r.cfg.View()
	r.mu.Lock()
	r.look(v)
	var named, gone []ringapi.Holder
	for _, rec := range r.records {
		if rec.State == ringapi.HolderHolds && rec.Version <= req.Versions[rec.Disk] {
			named = append(named, rec.Holder)
		} else if rec.State == ringapi.HolderForgotten {
			gone = append(gone, rec.Holder)
		}
	}
	lost := ringapi.LostHolders(append(gone, named...))
	if len(lost) > 0 && !req.AcceptLoss {
		named, lost = nil, nil
	}
	for _, h := range named {
		r.close(h, ringapi.HolderForgotten)
	}
	for _, h := range lost {
		r.log.Warn("an operator has given up spans", "instance", h.Instance, "disk", h.Disk, "spans", ringapi.HolderExtent(h))
	}
	r.mu.Unlock()
	r.saveFile()
	if err := r.sync(ctx, false); err != nil {
		return fmt.Errorf("record the forgotten disks in the bucket: %w", err)
	}
	return nil
}

// NoteDeleted records that Kafka has deleted spans of a partition before they were in a block. The partition is -1 for
// a whole topic. The losses of a partition that begin in the same step of time share one record.
func (r *Register) NoteDeleted(ctx context.Context, topicID string, partition int32, from, to time.Time) error {
	from = from.Truncate(ringapi.HolderStep)
	h := ringapi.Holder{
		Disk:  fmt.Sprintf("%012x", digest(fmt.Sprint(topicID, " ", partition, " ", from.Unix()))>>16),
		State: ringapi.HolderHolds, Ring: ringapi.HeldByKafka, Instance: fmt.Sprint("kafka-partition-", partition),
		Version: to.UnixMilli(), Partition: partition, Copies: 1,
		// Spans are older than their records, and the clocks of senders may be ahead.
		From: from.Add(-ringapi.HolderStep).UTC(), To: to.Add(time.Minute).UTC(),
	}
	if partition < 0 {
		h.Instance = "kafka-topic"
	}
	r.mu.Lock()
	r.learn(&h).own = true
	r.mu.Unlock()
	err := r.sync(ctx, false)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.records[h.Disk].own = err != nil
	return err
}
