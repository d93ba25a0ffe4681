package register

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// Replica is the replica whose disk an [Own] describes.
type Replica interface {
	Redundancy() replica.Redundancy
	NoteDisk(mark uint64)
	NoteAbsent(id, zone string)
	CopyAbsentShares()
	CaughtUp() error
	OthersAreComplete(ctx context.Context) bool
}

// OwnConfig configures an [Own].
type OwnConfig struct {
	// Holder has the fields that never change: Ring, Instance, Zone, Partition and Gossip.
	Holder ringapi.Holder
	// File keeps the ID of the disk. It must be lost together with the spans.
	File    string
	Replica Replica
	// Pushed has the spans that distributors send. FromKafka has those that the replica reads, and may be nil.
	Pushed, FromKafka *recent.Store
	// Done reports whether queries find all spans in the bucket, because a drain has finished.
	Done func() bool
	// Publish replaces the marks in the ring entry of the replica. It must not block.
	Publish func(marks map[uint64]uint64)
}

// Own keeps the record of a disk of this process. The mutex of its [Register] guards its fields.
type Own struct {
	r       *Register
	cfg     OwnConfig
	isNew   bool            // the disk had no ID
	record  ringapi.Holder  // the last one that this process has made
	arrived extent          // of the pushes since the last update began
	proof   uint64          // see proofOf
	noted   map[string]bool // the absent disks of which the replica knows
	// awaitedUntil ends the wait of pushes for the last record that a push has caused.
	awaitedUntil time.Time
	stored       extent // of the pushes that need not wait, because an earlier record in the bucket covers them
	reunions     int    // of the register, at the last change
	lastCopies   int    // see [Own.Stopping]
	caughtUpAt   time.Time
	isReady      bool
}

// extent is a range of timestamps. The zero value is empty.
type extent struct{ from, to time.Time }

func (e extent) union(o extent) extent {
	if e.to.IsZero() || (!o.to.IsZero() && o.from.Before(e.from)) {
		e.from = o.from
	}
	if o.to.After(e.to) {
		e.to = o.to
	}
	return e
}

func (e extent) covers(o extent) bool { return !o.from.Before(e.from) && !o.to.After(e.to) }

// Keep starts the record of a replica's disk, and makes its pushes wait for the record. Call [Own.Run] before the
// replica runs, and end it after the replica has ended.
func (r *Register) Keep(cfg OwnConfig) *Own {
	o := &Own{r: r, cfg: cfg, record: cfg.Holder}
	var err error
	o.record.Disk, o.isNew, err = diskID(cfg.File)
	if err != nil {
		r.log.Warn("cannot store the ID of the disk, so the next start will look like a new disk", "err", err)
	}
	cfg.Replica.NoteDisk(ringapi.HolderMarks(&o.record)[ring.MarkDisk])
	r.mu.Lock()
	if last := r.records[o.record.Disk]; last != nil {
		o.record.Copies, o.record.ZoneAware, o.record.KeysPercent = last.Copies, last.ZoneAware, last.KeysPercent
	}
	r.mu.Unlock()
	o.update()
	cfg.Pushed.OnArrival(o.cover)
	return o
}

var validDiskID = regexp.MustCompile(`^[0-9a-f]{12}$`)

// diskID returns the ID in a file, or stores a new one.
func diskID(path string) (id string, isNew bool, _ error) {
	if text, err := os.ReadFile(path); err == nil && validDiskID.MatchString(strings.TrimSpace(string(text))) {
		return strings.TrimSpace(string(text)), false, nil
	}
	random := make([]byte, 6)
	rand.Read(random) // never returns an error
	random[0] |= 1    // a mark of 0 stands for none
	id = hex.EncodeToString(random)
	return id, true, durable.WriteFile(path, []byte(id+"\n"))
}

// recordWait bounds the time for which a push waits until the bucket has its record. After that, or while the bucket
// fails, the ring entry has to do.
const recordWait = 500 * time.Millisecond

// cover makes the record cover the timestamps of a push, before the push is acknowledged. That takes a request only
// after a pause of the traffic, and for spans with unusual timestamps.
func (o *Own) cover(from, to time.Time) {
	r, pushed := o.r, extent{from, to}
	r.mu.Lock()
	o.arrived = o.arrived.union(pushed)
	h := &o.record
	isCovered := h.State == ringapi.HolderHolds && !h.InKafka && extent{h.From, h.To}.covers(pushed)
	r.mu.Unlock()
	var spread replica.Redundancy
	if !isCovered {
		spread = o.cfg.Replica.Redundancy()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !isCovered {
		if h.State == ringapi.HolderHolds {
			pushed = pushed.union(extent{h.From, h.To.Add(-ringapi.HolderStep)})
		}
		o.change(o.holding(pushed, false, spread))
		o.awaitedUntil = time.Now().Add(recordWait)
	}
	rec := r.records[h.Disk]
	if !o.stored.covers(extent{from, to}) && time.Now().Before(o.awaitedUntil) {
		r.await(o.awaitedUntil, rec.isStored)
	}
}

// holding returns the record for some spans. It reaches one step further, so that current spans never wait for it.
func (o *Own) holding(spans extent, inKafka bool, spread replica.Redundancy) ringapi.Holder {
	h := o.record
	h.State, h.InKafka = ringapi.HolderHolds, inKafka
	h.From, h.To = spans.from.UTC(), spans.to.Add(ringapi.HolderStep).UTC()
	if spread.Copies > 0 { // otherwise the ring is not known yet
		h.Copies, h.ZoneAware = spread.Copies, spread.ZoneAware
	}
	if h.Copies == 0 || inKafka {
		h.Copies = 1
	}
	if h != o.record && spread.KeysPercent != nil { // alone it is not worth a change
		h.KeysPercent = spread.KeysPercent()
	}
	return h
}

// change publishes a record, unless it is the current one. The caller holds the mutex.
func (o *Own) change(h ringapi.Holder) {
	r := o.r
	known := cmp.Or(r.records[h.Disk], new(record))
	// Others may close the record while they cannot reach this disk. A new version overrules that. This process may not
	// have read their change yet, so it also takes a new version whenever it hears a silent replica again.
	if h == o.record && known.Holder == h && o.reunions == r.reunions {
		return
	}
	if last := (extent{o.record.From, o.record.To}); known.isStored() && known.Holder == o.record && !o.record.InKafka {
		o.stored = last
	} else if !last.covers(o.stored) {
		o.stored = extent{}
	}
	h.Version, o.reunions = max(time.Now().UnixMilli(), known.Version+1), r.reunions
	o.record = h
	r.learn(&h).own = true
	o.publish()
	r.nudge()
}

func (o *Own) publish() {
	marks := ringapi.HolderMarks(&o.record)
	if o.proof != 0 {
		marks[ring.MarkCopied] = o.proof
	}
	o.cfg.Publish(marks)
}

// held returns the spans that queries may not find in the bucket, if they find blocks after some time.
func (o *Own) held(visible time.Duration) (spans extent, inKafka bool) {
	if o.cfg.Done() {
		return extent{}, false
	}
	spans.from, spans.to = o.cfg.Pushed.Held(visible)
	if inKafka = spans.to.IsZero() && o.cfg.FromKafka != nil; o.cfg.FromKafka != nil {
		from, to := o.cfg.FromKafka.Held(visible)
		spans = spans.union(extent{from, to})
	}
	return spans, inKafka
}

// update makes the record describe the disk as it is now, and returns the redundancy that it has used.
func (o *Own) update() replica.Redundancy {
	r := o.r
	r.mu.Lock()
	o.arrived = extent{} // the store has these spans now
	r.mu.Unlock()
	spans, inKafka := o.held(r.cfg.Visible)
	spread := o.cfg.Replica.Redundancy()
	r.mu.Lock()
	defer r.mu.Unlock()
	if spans = spans.union(o.arrived); spans.to.IsZero() {
		o.change(o.empty())
	} else {
		o.change(o.holding(spans, inKafka && o.arrived.to.IsZero(), spread))
	}
	return spread
}

func (o *Own) empty() ringapi.Holder {
	h := o.cfg.Holder
	h.Disk, h.Version, h.State = o.record.Disk, o.record.Version, ringapi.HolderEmpty
	return h
}

// Run keeps the record up to date until ctx ends. It then writes the last record.
func (o *Own) Run(ctx context.Context) error {
	tick := time.NewTicker(lookPeriod)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			o.end(context.WithoutCancel(ctx))
			return nil
		case <-tick.C:
			o.prove(o.update().CompleteUntil) // in this order, so that the record has the copies before the proof
		}
	}
}

// proofDelay spares the ring the proofs for a replica that only restarts.
const proofDelay = 20 * time.Second

// prove publishes that this replica has copied from all others since the absent disks have gone.
func (o *Own) prove(completeUntil time.Time) {
	r, v := o.r, o.r.cfg.View()
	var unnoted []ringapi.Absence
	var goneAt time.Time
	noted := map[string]bool{}
	r.mu.Lock()
	away := r.look(v)
	absent, mayReturn := toCopy(away, &o.cfg.Holder), false
	for i := range absent {
		rec := r.records[absent[i].Disk]
		if rec.awaySince.After(goneAt) {
			goneAt = rec.awaySince
		}
		mayReturn = mayReturn || (rec.State != ringapi.HolderForgotten && absent[i].Name == rec.Instance)
		noted[rec.Disk] = true
		if !o.noted[rec.Disk] {
			unnoted = append(unnoted, absent[i])
		}
	}
	o.noted = noted
	isReplaced := len(absent) > 0 && (o.isNew && !o.isReady || r.newDiskAt.After(goneAt))
	isDue := len(absent) > 0 && (isReplaced || !mayReturn || time.Since(goneAt) > proofDelay)
	if proof := proofOf(absent); isDue && r.readAfter == r.changes && completeUntil.After(goneAt) && proof != o.proof {
		o.proof = proof
		o.publish()
	}
	r.mu.Unlock()
	for i := range unnoted {
		o.cfg.Replica.NoteAbsent(unnoted[i].Instance, unnoted[i].Zone)
	}
	if isReplaced {
		o.cfg.Replica.CopyAbsentShares()
	}
}

// replaceWait bounds the wait of [Own.Ready], because a member that is down withholds its proof.
const replaceWait = 15 * time.Second

// Ready returns an error while a new disk waits for the record of the disk that it replaces to be closed. If a rollout
// destroyed the next disk before that, the two disks would count as a loss.
func (o *Own) Ready() error {
	r := o.r
	if !o.isNew || o.cfg.Replica.CaughtUp() != nil { // the replica reports that itself
		return nil
	}
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	if o.caughtUpAt.IsZero() {
		o.caughtUpAt = time.Now()
	}
	if o.isReady || time.Since(o.caughtUpAt) > replaceWait {
		o.isReady = true
		return nil
	}
	if r.readAfter == 0 && r.failure == nil && (r.runningSince.IsZero() || time.Since(r.runningSince) < readWait) {
		return errors.New("the records in the bucket are not read yet")
	}
	if absent := toCopy(r.look(v), &o.cfg.Holder); len(absent) > 0 {
		return fmt.Errorf("the replicas are still copying the spans of %s", strings.Join(ringapi.AbsentNames(absent), ", "))
	}
	o.isReady = true
	return nil
}

const (
	// askTimeout and endTimeout bound the delay of a shutdown while a replica or the bucket is down.
	askTimeout = 500 * time.Millisecond
	endTimeout = 2 * time.Second
)

// Stopping asks the other replicas whether they have all their spans, before this one leaves the ring. If so, its last
// record counts all owners of a span as copies, and a second replica may leave without an operator.
func (o *Own) Stopping(ctx context.Context) {
	if spans, _ := o.held(o.r.cfg.Visible); spans.to.IsZero() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	if o.cfg.Replica.OthersAreComplete(ctx) {
		owners := o.cfg.Replica.Redundancy().Owners
		o.r.mu.Lock()
		defer o.r.mu.Unlock()
		o.lastCopies = owners
	}
}

// end writes the record of a replica that has stopped.
func (o *Own) end(ctx context.Context) {
	r := o.r
	o.update()
	unuploaded, _ := o.held(0)
	r.mu.Lock()
	if h := o.record; h.State == ringapi.HolderHolds {
		if unuploaded.to.IsZero() {
			h.State, h.UploadedAt = ringapi.HolderUploaded, time.Now().UTC()
		}
		if !h.InKafka {
			h.Copies = max(h.Copies, o.lastCopies)
		}
		o.change(h)
	}
	r.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, endTimeout)
	defer cancel()
	if err := r.sync(ctx, false); err != nil {
		r.log.Warn("the bucket lacks the last record of this replica", "err", err)
	}
}
