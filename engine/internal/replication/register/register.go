package register

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Config configures a [Register].
type Config struct {
	Bucket bucket.Bucket
	// BucketName is the same for all processes that use the bucket, and usually differs for a copy of the bucket.
	BucketName string
	// File keeps the records for the next process.
	File string
	// View returns the rings as they are now.
	View func() View
	// Poll is the time between two reads of the bucket while no disk is away. With 0, it is not read then.
	Poll time.Duration
	// Visible is the time after which every query usually reads a block that was uploaded. After Listed, a list of
	// blocks that lacks the block says that it is out of date.
	Visible, Listed time.Duration
	// Exchange calls [Register.Exchange] of another process.
	Exchange func(ctx context.Context, addr string, ours *peerpb.Records) (*peerpb.Records, error)
	// Prove returns a context with which Exchange succeeds only at a process that uses the same bucket. If it is nil,
	// every address is trusted.
	Prove func(context.Context) (context.Context, error)
	// Label names the cluster in its records. IsOwnLabel reports whether a record with a label belongs to this
	// installation; if it is nil, the records of all clusters do.
	Label      string
	IsOwnLabel func(label string) bool
	// Retention returns the longest time for which spans are kept, or 0 for no limit. It may be nil.
	Retention func() time.Duration
	// Built returns when block-builders had read all records of a partition, or the zero time. It may be nil.
	Built func(ctx context.Context, partition int32) time.Time
}

// Register holds the records of all disks. Safe for concurrent use.
type Register struct {
	peerpb.UnimplementedRegisterServer
	cfg      Config
	log      *slog.Logger
	openedAt time.Time
	wake     chan struct{}
	queried  chan struct{}  // signals readAhead
	reading  slowlock.Mutex // held while the bucket is read
	writing  slowlock.Mutex // held while it is written
	saving   sync.Mutex     // held while the file is written

	mu           sync.Mutex
	installation installation       // of this process
	records      map[string]*record // by disk
	owners       map[string]*Own    // of this process, by disk
	single       *Single            // nil in a cluster
	unsaved      bool               // the file lacks a change
	readAt       time.Time          // when the last successful read of the bucket began
	changedAt    time.Time          // when a disk last stopped serving
	newDiskAt    time.Time          // when this process last learned of a disk
	failure      error              // of the last read of the bucket
	fenced       chan struct{}      // closed and replaced when a record of this process is fenced
}

// entry is a record as processes store and exchange it.
type entry struct {
	ringapi.Holder
	installation
	Addr  string `json:"addr,omitempty"`  // of its process
	Count int64  `json:"count,omitempty"` // see [identity]
	Idle  bool   `json:"idle,omitempty"`  // the record is open, but all spans of the disk are in the bucket
}

// record holds the latest record of a disk, and its state in this process.
type record struct {
	entry
	digest  uint64   // see digestOf
	count   int64    // the highest that this process has heard of
	objects []object // that the bucket has, as far as this process knows
	isRead  bool     // these have been read, so that a first read that takes several rounds comes to an end
	isDue   bool     // this process has made the record, and writes it at once
	// At the last look, its ring showed it as serving, or as not serving. Both are false if that ring is not followed.
	serves, isDown bool
	learnedAt      time.Time // of its present version and state
	heardAt        time.Time // when its process last took part in an exchange
	absentSince    time.Time // zero while a ring has it
	memberAddr     string    // the last address with which a ring of this process has shown it
}

// Open loads the records of the last process. [Register.Run] reads the bucket.
func Open(cfg Config, log *slog.Logger) *Register {
	r := &Register{
		cfg: cfg, log: log, wake: make(chan struct{}, 1), records: map[string]*record{}, owners: map[string]*Own{},
		openedAt: time.Now(), changedAt: time.Now(), fenced: make(chan struct{}), queried: make(chan struct{}, 1),
		installation: installation{Label: cfg.Label, Bucket: cfg.BucketName, Began: time.Now().UnixMilli()},
	}
	r.loadFile()
	return r
}

// learn keeps a record unless a later one is known. The caller holds mu.
func (r *Register) learn(e *entry) *record {
	known := r.records[e.Disk]
	if known == nil {
		known = new(record)
		r.newDiskAt = time.Now()
		r.records[e.Disk] = known
	}
	addr := cmp.Or(known.Addr, e.Addr)
	whose := known.completedBy(e.installation)
	if objectOf(&e.Holder).compare(objectOf(&known.Holder)) > 0 {
		digest := digestOf(&e.Holder)
		concernsSpans := mayHold(&e.Holder) || mayHold(&known.Holder)
		if concernsSpans && digest != known.digest {
			r.unsaved = true
		}
		addr = cmp.Or(e.Addr, addr)
		whose = e.completedBy(whose)
		known.entry = *e
		known.digest = digest
		known.learnedAt = time.Now()
		known.isDue = false
	}
	known.Addr = addr
	known.installation = whose
	if whose.Began != 0 && !r.isForeign(known) {
		r.installation.Began = min(r.installation.Began, whose.Began)
	}
	r.learnCount(e.Disk, e.Count)
	return known
}

// learnCount takes a count that a disk has had. The caller holds mu.
func (r *Register) learnCount(disk string, count int64) {
	if o := r.owners[disk]; o != nil && !o.id.hasHad(count) {
		o.isCopy = true
		o.cfg.Replica.NoteDisk(replica.UncheckedDisk)
		nudge(o.wake)
	}
	if rec := r.records[disk]; rec != nil {
		rec.count = max(rec.count, count)
	}
}

// close gives a record the state that the evidence shows. The caller holds mu.
func (r *Register) close(h ringapi.Holder, state ringapi.HolderState) {
	h.State = state
	rec := r.learn(&entry{Holder: h})
	rec.isDue = rec.State == state
	nudge(r.wake)
}

// isOpen reports whether a disk may acknowledge pushes under a record.
func isOpen(h *ringapi.Holder) bool { return h.State == ringapi.HolderHolds && ringapi.HolderIsOpen(h) }

func mayHold(h *ringapi.Holder) bool {
	return h.State == ringapi.HolderHolds || h.State == ringapi.HolderForgotten
}

// isUsed reports whether any disk is known to have stored spans. The caller holds mu.
func (r *Register) isUsed() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(r.records)), func(rec *record) bool {
		return rec.count > 0 && !r.isForeign(rec)
	})
}

// isOwn reports whether this process keeps the record of a disk. The caller holds mu.
func (r *Register) isOwn(disk string) bool {
	return r.owners[disk] != nil || (r.single != nil && r.single.has(disk))
}

// IsBlind reports whether this process has neither read the bucket nor learned of a disk that has stored spans.
func (r *Register) IsBlind() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.readAt.IsZero() && !r.isUsed()
}

func nudge(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// announce wakes the pushes that wait for a fence. The caller holds mu.
func (r *Register) announce() {
	close(r.fenced)
	r.fenced = make(chan struct{})
}

// await waits for the next fence, and returns false if ctx ends first. It releases mu meanwhile.
func (r *Register) await(ctx context.Context) bool {
	fenced := r.fenced
	r.mu.Unlock()
	defer r.mu.Lock()
	select {
	case <-fenced:
		return true
	case <-ctx.Done():
		return false
	}
}

// returnWait is the time after a change in which an absent disk is probably restarting.
const returnWait = 30 * time.Second

// Disks returns the disks that may have spans of a range of time, for a query that knows a view. mayReturn says that a
// disk has gone or has come only just now, so that the query should wait a moment for its ring to show the disk.
func (r *Register) Disks(v View, from, to time.Time) (disks []census.Disk, mayReturn bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	disks = slices.DeleteFunc(r.look(v), func(d census.Disk) bool { return !ringapi.HolderOverlaps(&d.Holder, from, to) })
	return disks, min(time.Since(r.changedAt), time.Since(r.newDiskAt)) < returnWait
}

// Absent returns the disks whose spans queries cannot read, sorted by name. It sets Needed only where no ring shows the
// cause, so not for a quorum of ingesters that are all in their ring.
func (r *Register) Absent() []ringapi.Absence {
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	disks := slices.DeleteFunc(r.look(v), func(d census.Disk) bool {
		isStarting := !d.InRing && d.Responds && r.records[d.Disk].count == 0 // its record is faster than gossip
		isReadable := d.Serves || (d.InKafka && v.hasOwner(d.Partition, time.Now()))
		return isReadable || isStarting || !mayHold(&d.Holder)
	})
	away := census.Absences(disks)
	records := census.Holders(disks)
	isUnknownToRing := func(h ringapi.Holder) bool {
		return h.Ring != ringapi.HeldByIngesters || !r.records[h.Disk].absentSince.IsZero()
	}
	for i := range away {
		a := &away[i]
		a.Needed = ringapi.HolderIsNeeded(&a.Holder, records) &&
			slices.ContainsFunc(ringapi.HolderQuorum(&a.Holder, records), isUnknownToRing)
	}
	slices.SortFunc(away, func(a, b ringapi.Absence) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.Disk, b.Disk))
	})
	return away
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

// Named returns the disks of a request whose records count, also those that the ring of this process still has.
func (r *Register) Named(req ringapi.ForgetDisks) []ringapi.Absence {
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	return census.Absences(slices.DeleteFunc(r.look(v), func(d census.Disk) bool {
		_, isNamed := req.Versions[d.Disk]
		return !isNamed
	}))
}

// Forget records that some disks will not return. The spans that only such disks had are lost. After an error,
// the change is in effect in this process, and reaches the bucket later.
func (r *Register) Forget(ctx context.Context, req ringapi.ForgetDisks) error {
	if err := r.read(ctx); err != nil { // the last record of a disk may be only in the bucket
		r.log.Warn("forgetting disks without their records in the bucket", "err", err)
	}
	v := r.cfg.View()
	r.mu.Lock()
	var named, gone []ringapi.Holder
	for _, d := range r.look(v) {
		// The last record of a dead process may be later than its ring entry, which the operator has seen.
		seen, isNamed := req.Versions[d.Disk]
		isSame := d.Version <= seen || (ringapi.HolderIsOpen(&d.Holder) && !d.Responds)
		if d.State == ringapi.HolderHolds && isNamed && isSame {
			named = append(named, d.Holder)
		} else if d.State == ringapi.HolderForgotten {
			gone = append(gone, d.Holder)
		}
	}
	lost := ringapi.LostHolders(append(gone, named...))
	if len(lost) > 0 && !req.AcceptLoss {
		named = nil
		lost = nil
	}
	for _, h := range named {
		r.close(h, ringapi.HolderForgotten)
	}
	for _, rec := range r.pendingElsewhere() {
		if _, isNamed := req.Versions[rec.Disk]; isNamed && req.AcceptLoss {
			lost = append(lost, rec.Holder)
			r.close(rec.Holder, ringapi.HolderLost)
		}
	}
	for _, h := range lost {
		r.log.Warn("an operator has given up spans", "instance", h.Instance, "disk", h.Disk, "spans", ringapi.HolderExtent(h))
	}
	r.mu.Unlock()
	r.saveFile()
	if err := r.writeDue(ctx, false); err != nil {
		return fmt.Errorf("record the forgotten disks in the bucket: %w", err)
	}
	return nil
}

// NoteDeleted records that Kafka has deleted spans of a partition before they were in a block. The partition is -1 for
// a whole topic. The losses of a partition that begin in the same step of time share one record.
func (r *Register) NoteDeleted(ctx context.Context, topicID string, partition int32, from, to time.Time) error {
	from = from.Truncate(ringapi.HolderStep)
	h := ringapi.Holder{
		Disk:  fmt.Sprintf("%012x", xxhash.Sum64String(fmt.Sprint(topicID, " ", partition, " ", from.Unix()))>>16),
		State: ringapi.HolderHolds, Ring: ringapi.HeldByKafka, Instance: fmt.Sprint("kafka-partition-", partition),
		Version: to.UnixMilli(), Partition: partition, Copies: 1,
		// Spans are older than their records, and the clocks of senders may be ahead.
		From: from.Add(-ringapi.HolderStep).UTC(), To: to.Add(time.Minute).UTC(),
	}
	if partition < 0 {
		h.Instance = "kafka-topic"
	}
	r.mu.Lock()
	r.learn(&entry{Holder: h}).isDue = true
	r.mu.Unlock()
	return r.writeDue(ctx, false)
}
