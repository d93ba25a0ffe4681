package register

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Replica is the replica whose disk an [Own] describes.
type Replica interface {
	Redundancy() replica.Redundancy
	NoteDisk(mark uint64)
	CopyAbsentShares()
	AllAreComplete(ctx context.Context, since time.Time) bool
}

// Store has the spans of a replica. *recent.Store is one.
type Store interface {
	Held(visible time.Duration) (from, to time.Time)
}

// OwnConfig configures an [Own].
type OwnConfig struct {
	// Holder has the fields that never change: Ring, Instance, Zone, Partition and Gossip.
	Holder ringapi.Holder
	Addr   string // at which other processes call this one
	// Dir keeps the identity of the disk. It must be lost together with the spans.
	Dir     string
	Replica Replica
	// Pushed has the spans that distributors send. FromKafka has those that the replica reads, and may be nil.
	Pushed, FromKafka Store
	// Damaged says that Pushed has found damaged files at this start. EndLoss is called if the record of the former ID
	// stands for the lost spans, so that the replica need not mark its results.
	Damaged bool
	EndLoss func()
	// UploadsAtEnd says that the replica uploads its spans when it stops.
	UploadsAtEnd bool
	// LongestExport is the time after which a distributor has given up an export.
	LongestExport time.Duration
	// Expects reports whether distributors may send spans to this replica.
	Expects func() bool
	// Done reports whether queries find all spans in the bucket, because a drain has finished.
	Done func() bool
	// Publish replaces the marks in the ring entry of the replica. It must not block.
	Publish func(marks map[uint64]uint64)
}

// Own keeps the record of a disk of this process. The mutex of its [Register] guards its fields.
type Own struct {
	r    *Register
	cfg  OwnConfig
	wake chan struct{}

	id identity
	// hadSpans says that the disk has come with spans that are not in the bucket.
	hadSpans bool
	isCopy   bool // another process remembers a count that this disk has never had
	// record is the last record that this process has made. Its state is "" until the identity is checked.
	record ringapi.Holder
	// fenced is at least as weak as each record that a query may take for the latest one. Its Copies are 0 unless every
	// query knows that the disk is open.
	fenced    ringapi.Spread
	isWitness bool // under this ID, most witnesses have noted its record, or it has needed none
	isStarted bool // see [Own.awaitsFirstFence]
	hasMet    bool // most witnesses have noted a record of this process
	failures  int  // attempts to fence the record that have failed in a row

	spread   ringapi.Spread // of the ring, at the last update
	weakAt   time.Time      // when a span with a weaker spread may last have arrived
	arrivals int            // counts pushes and copies
	counted  int            // the arrivals that id.count covers
	turn     int            // of the witnesses that hear the count next
	idle     int            // updates since the last arrival
	isReady  bool
	hasSpans bool // outside the bucket, at the last update
	isApart  bool // at the last update, see [Own.staysApart]
}

// Keep starts the record of a replica's disk. Call [Own.Run] before the replica runs, and end it after the replica has
// ended.
func (r *Register) Keep(cfg OwnConfig) *Own {
	o := &Own{r: r, cfg: cfg, wake: make(chan struct{}, 1), id: loadIdentity(cfg.Dir)}
	o.hadSpans = !heldBy(cfg.Pushed, 0).isEmpty()
	r.mu.Lock()
	defer r.mu.Unlock()
	// A damaged disk is like a copy. But if the spans had no other copy, the replica marks results by itself.
	last := r.records[o.id.disk]
	hadOtherCopies := last == nil || last.Copies > 1
	if o.id.disk == "" || (cfg.Damaged && hadOtherCopies) {
		isStored := o.renew()
		if isStored && last != nil && mayHold(&last.Holder) {
			cfg.EndLoss()
		}
	}
	r.owners[o.id.disk] = o
	known := cmp.Or(r.records[o.id.disk], &record{entry: entry{Holder: ringapi.Holder{Disk: o.id.disk}}})
	r.learnCount(o.id.disk, known.count)
	cfg.Replica.NoteDisk(replica.UncheckedDisk)
	cfg.Publish(ringapi.HolderMarks(&known.Holder))
	return o
}

// renew gives the disk a new ID, and reports whether that is stored. The caller holds mu.
func (o *Own) renew() bool {
	delete(o.r.owners, o.id.disk)
	var err error
	o.id, err = o.id.renewed()
	if err != nil {
		o.r.log.Warn("cannot store the ID of the disk, so the next start will look like a new disk", "err", err)
	}
	o.r.owners[o.id.disk] = o
	o.isCopy = false
	o.isWitness = false
	o.fenced = ringapi.Spread{}
	return err == nil
}

// Run keeps the record up to date until ctx ends. It then writes the last record.
func (o *Own) Run(ctx context.Context) error {
	for o.cfg.Replica.Redundancy().Copies == 0 && ctx.Err() == nil { // it is not in its ring yet
		o.pause(ctx, lookPeriod/20)
	}
	// The disk may be a copy. So before it answers or stops, it asks the bucket and the witnesses for its count.
	briefly, cancel := context.WithTimeout(ctx, patience)
	_ = o.r.read(briefly) // the register goes on trying, and a later count renews the ID too
	cancel()
	o.r.pollAll(context.WithoutCancel(ctx), o.witnesses(), nil)
	for ctx.Err() == nil {
		o.update()
		o.fence(ctx)
		isDue := o.pause(ctx, lookPeriod)
		o.spreadCount(ctx, isDue)
		if isDue {
			o.useEvidence(ctx)
		}
	}
	o.end(context.WithoutCancel(ctx))
	return nil
}

// pause reports whether the whole time has passed. A push that waits ends it early.
func (o *Own) pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-o.wake:
	case <-time.After(d):
		return true
	}
	return false
}

// witnesses returns the witnesses of all rings. A fence counts only the witnesses of the replica's own ring. The others
// are told too, because a query that knows no member of that ring yet asks them.
func (o *Own) witnesses() []witness {
	v := o.r.cfg.View()
	o.r.mu.Lock()
	defer o.r.mu.Unlock()
	return o.r.witnesses(v)
}

// idleTurns is the number of updates between two exchanges of a replica that gets no spans.
const idleTurns = 10

// spreadCount raises the count if spans have arrived, and tells it to the next two witnesses, also at the following
// updates. Their responses show too if others have closed the record while they could not reach this disk.
//
// The first span after a pause does not wait until an update is due, because the last count may be days old.
func (o *Own) spreadCount(ctx context.Context, isDue bool) {
	r := o.r
	r.mu.Lock()
	id := o.id
	arrivals := o.arrivals
	hasArrivals := arrivals != o.counted && (isDue || o.idle > 0)
	if hasArrivals {
		o.idle = 0
	} else if isDue {
		o.idle++
	}
	isIdleTurn := o.idle <= 2 || o.idle%idleTurns == 0
	isDue = hasArrivals || (isDue && isIdleTurn)
	r.mu.Unlock()
	if !isDue {
		return
	}
	if hasArrivals {
		if next, err := id.storeNextCount(); err == nil { // a full disk is reported by the store
			r.mu.Lock()
			o.id.first = cmp.Or(id.first, next)
			o.id.count = next
			o.counted = arrivals
			r.mu.Unlock()
		}
	}
	others := slices.DeleteFunc(o.witnesses(), func(w witness) bool {
		return w.disk == id.disk || w.ring != o.cfg.Holder.Ring
	})
	slices.SortFunc(others, func(a, b witness) int { return cmp.Compare(a.disk, b.disk) })
	o.turn += 2
	if len(others) > 2 {
		others = []witness{others[o.turn%len(others)], others[(o.turn+1)%len(others)]}
	}
	r.poll(ctx, others, nil, func(responses) bool { return true })
}

// NoteArrival must be called after a push or a copy is stored.
func (o *Own) NoteArrival() {
	o.r.mu.Lock()
	defer o.r.mu.Unlock()
	o.arrivals++
	if o.idle > 0 {
		nudge(o.wake)
	}
}

// end writes the record of a replica that has stopped. Only now is its range of time final.
func (o *Own) end(ctx context.Context) {
	r := o.r
	o.update()
	o.handOver(ctx)
	o.update() // the bucket may have shown that this disk is a copy
	left := heldBy(o.cfg.Pushed, 0).union(heldBy(o.cfg.FromKafka, 0))
	r.mu.Lock()
	h := o.record
	h.Stopped = o.id.isNew || !r.readAt.IsZero() // otherwise it may be a copy, and its original may have more spans
	if h.Stopped && h.State == ringapi.HolderHolds && left.isEmpty() {
		h.State = ringapi.HolderUploaded
		h.UploadedAt = time.Now().UTC()
	}
	if h.State != ringapi.HolderEmpty {
		o.change(h)
	}
	last := r.records[h.Disk].entry
	r.mu.Unlock()
	r.saveFile()
	go r.pollAll(ctx, o.witnesses(), []entry{last})
	if err := r.writeDue(ctx, false); err != nil {
		r.log.Warn("the bucket lacks the last record of this replica", "err", err)
	}
}

// FewestCopies returns the copies of the weakest recent span, if these are fewer than the ring promises. Otherwise it
// returns 0.
func (o *Own) FewestCopies() int {
	o.r.mu.Lock()
	defer o.r.mu.Unlock()
	if !o.isWeak() {
		return 0
	}
	return o.record.Copies
}
