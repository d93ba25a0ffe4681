package register

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// This file decides what the record of a replica says about its disk.

// extent is a range of timestamps. The zero value is empty.
type extent struct{ from, to time.Time }

func heldBy(s Store, visible time.Duration) (e extent) {
	if s != nil {
		e.from, e.to = s.Held(visible)
	}
	return e
}

func (e extent) isEmpty() bool { return e.to.IsZero() }

func (e extent) union(o extent) extent {
	if e.isEmpty() || (!o.isEmpty() && o.from.Before(e.from)) {
		e.from = o.from
	}
	if o.to.After(e.to) {
		e.to = o.to
	}
	return e
}

// countPeriod bounds the age of the count in the bucket, which is all that is left if every volume is restored. While
// the disk has spans outside the bucket, these writes also tell other installations that its process runs.
const countPeriod = time.Minute

// contents classifies the spans on a disk, as far as queries must know them.
type contents int

const (
	// nothing is on a disk that no query needs, such as that of a drained ingester.
	nothing contents = iota
	// pushes are spans that distributors have sent, and that queries cannot find in the bucket yet.
	pushes
	// futurePushes marks an idle ingester, which may acknowledge a push at any moment. Its record is open before the
	// first push, so that no disk can take spans and vanish unnoticed.
	futurePushes
	// kafkaCopies are the spans that a live-store has read from Kafka, which has them too.
	kafkaCopies
)

// diskState has the facts about a disk at one moment.
type diskState struct {
	pushed, fromKafka extent
	expectsPushes     bool // see [OwnConfig].Expects
	isDone            bool // see [OwnConfig].Done
	isApart           bool // see [Own.staysApart]
}

func (d diskState) contents() contents {
	switch {
	case d.isDone, d.isApart:
		return nothing
	case !d.pushed.isEmpty():
		return pushes
	case d.expectsPushes:
		return futurePushes
	case !d.fromKafka.isEmpty():
		return kafkaCopies
	}
	return nothing
}

// update makes the record describe the disk as it is now.
func (o *Own) update() {
	r := o.r
	r.mu.Lock()
	arrivals := o.arrivals
	r.mu.Unlock()
	disk := diskState{pushed: heldBy(o.cfg.Pushed, r.cfg.Visible), fromKafka: heldBy(o.cfg.FromKafka, r.cfg.Visible)}
	redundancy := o.cfg.Replica.Redundancy()
	disk.expectsPushes = o.cfg.Expects()
	disk.isDone = o.cfg.Done()
	v := r.cfg.View()

	r.mu.Lock()
	defer r.mu.Unlock()
	if o.arrivals != arrivals && disk.pushed.isEmpty() { // the first span has come just now
		nudge(o.wake)
		return
	}
	if redundancy.Copies > 0 && redundancy.Spread != o.spread {
		o.spread = redundancy.Spread
		o.weakAt = time.Now()
	}
	last := o.lastRecord()
	o.hasSpans = !disk.pushed.isEmpty()
	o.isApart = o.staysApart(v)
	o.isWitness = o.isWitness && !o.isApart // it may have needed no record before it could read the bucket
	disk.isApart = o.isApart
	h := o.describe(disk, last)
	if h != o.record && h.State == ringapi.HolderHolds && redundancy.KeysPercent != nil { // alone it is not worth a change
		h.KeysPercent = redundancy.KeysPercent()
	}
	o.change(h)
}

// describe returns the record that follows the last one. The caller holds mu.
func (o *Own) describe(disk diskState, last ringapi.Holder) ringapi.Holder {
	switch disk.contents() {
	case pushes:
		return holding(last, disk.pushed.union(disk.fromKafka), o.spreadOfPushes(&last))
	case futurePushes:
		return holding(last, extentWhileIdle(disk.fromKafka, &last), o.spreadWhileIdle(&last))
	case kafkaCopies:
		h := holding(last, disk.fromKafka, ringapi.Spread{Copies: 1})
		h.InKafka = true
		return h
	default:
		return o.empty()
	}
}

// spreadOfPushes returns the fewest copies that a pushed span of the disk may have. Only evidence raises them, so the
// claim of the last record stands. The caller holds mu.
func (o *Own) spreadOfPushes(last *ringapi.Holder) ringapi.Spread {
	if last.State != ringapi.HolderHolds || last.InKafka {
		return o.spread
	}
	if o.arrivals != o.counted { // a copy has as many other copies as the ring has owners
		return ringapi.SpreadOf(last).Weakest(o.spread)
	}
	return ringapi.SpreadOf(last)
}

// spreadWhileIdle returns the copies that a disk without pushed spans claims for its next push. The caller holds mu.
func (o *Own) spreadWhileIdle(last *ringapi.Holder) ringapi.Spread {
	claimed := ringapi.SpreadOf(last)
	if o.isAlone() { // the bucket must know that before the first push, at which it may be down
		claimed = o.spread
	} else if !isOpen(last) { // only a push shows that there are single copies; a ring may be small because gossip is late
		claimed = ringapi.Spread{Copies: 2}
	}
	return claimed.Strongest(o.spread)
}

// extentWhileIdle returns the times in the record of a disk without pushed spans. They stay as they are, so that an
// idle replica writes nothing.
func extentWhileIdle(fromKafka extent, last *ringapi.Holder) extent {
	if !fromKafka.isEmpty() {
		return fromKafka
	}
	if !last.To.IsZero() {
		return extent{last.From, last.To.Add(-ringapi.HolderStep)}
	}
	step := time.Now().Truncate(ringapi.HolderStep)
	return extent{step, step}
}

// staysApart reports whether this is a new disk without spans, whose ring has no more disks than it lacks. The absent
// disks may be a running cluster that this process cannot reach, and an open record would count against the queries of
// that cluster. The first push opens the record. It cannot be overlooked, because without a majority, a fence needs
// the bucket. The caller holds mu.
func (o *Own) staysApart(v View) bool {
	isUsed := o.arrivals > 0 || o.hasSpans || o.cfg.FromKafka != nil
	if !o.id.isNew || o.hasMet || isUsed {
		return false
	}
	absent, _ := o.absentPartners(v)
	open := slices.DeleteFunc(absent, func(d census.Disk) bool { return !isOpen(&d.Holder) })
	return len(open) > 0 && len(open) >= len(v.members(&o.cfg.Holder))
}

// isAlone reports whether neither the ring nor the bucket has shown a partner for a while. The caller holds mu.
func (o *Own) isAlone() bool {
	for disk, rec := range o.r.records {
		isOther := disk != o.id.disk && !o.r.isForeign(rec)
		if isOther && mayHold(&rec.Holder) && isPartner(&rec.Holder, &o.cfg.Holder) {
			return false
		}
	}
	return o.spread.Copies == 1 && !o.r.readAt.IsZero() && time.Since(o.weakAt) >= closerDelay
}

// lastRecord returns the last record of the spans on this disk, at the start from the last process. It
// renews the ID of a copy. The caller holds mu.
func (o *Own) lastRecord() ringapi.Holder {
	h := o.record
	if h.State == "" {
		h = o.empty()
		known := cmp.Or(o.r.records[o.id.disk], new(record))
		if mayHold(&known.Holder) {
			h.State = ringapi.HolderHolds
			h.From = known.From
			h.To = known.To
			h.InKafka = known.InKafka
			h.Copies = known.Copies
			h.ZoneAware = known.ZoneAware
		} else if o.hadSpans && (known.State == "" || known.State == ringapi.HolderEmpty) {
			h.State = ringapi.HolderHolds
			h.Copies = 1 // the last process may have been no part of a cluster
		}
	}
	if o.isCopy {
		o.r.log.Warn("this disk is an older copy of the disk that has run here; it lacks the later spans", "disk", o.id.disk)
		o.renew()
	}
	h.Disk = o.id.disk
	return h
}

// holding returns a record for some spans. Its range reaches one step further, so that it seldom changes.
func holding(h ringapi.Holder, spans extent, s ringapi.Spread) ringapi.Holder {
	h.State = ringapi.HolderHolds
	h.InKafka = false
	h.Copies = max(s.Copies, 1)
	h.ZoneAware = s.ZoneAware
	h.From = spans.from.UTC()
	h.To = spans.to.Add(ringapi.HolderStep).UTC()
	return h
}

func (o *Own) empty() ringapi.Holder {
	h := o.cfg.Holder
	h.Disk = o.id.disk
	h.Version = o.record.Version
	h.State = ringapi.HolderEmpty
	return h
}

// change publishes a record, unless it is the current one. The caller holds mu.
func (o *Own) change(h ringapi.Holder) {
	r := o.r
	known := cmp.Or(r.records[h.Disk], new(record))
	// Others may close the record while they cannot reach this disk. A new version overrules that.
	if known.Holder != o.record || h.State != ringapi.HolderHolds || h.InKafka {
		o.fenced = ringapi.Spread{}
	}
	isOld := time.Since(time.UnixMilli(h.Version)).Abs() > countPeriod
	isCountDue := isOld && (known.Count != o.id.count || o.hasSpans)
	isIdle := isOpen(&h) && !o.hasSpans
	isPublished := h == o.record && known.Holder == h && known.Idle == isIdle
	if isPublished && !isCountDue {
		return
	}
	if o.fenced.Copies > 0 { // a query may learn this record at once
		o.fenced = o.fenced.Strongest(ringapi.SpreadOf(&h))
	}
	h.Version = max(time.Now().UnixMilli(), known.Version+1)
	o.record = h
	o.isWitness = o.isWitness || (h.State == ringapi.HolderEmpty && !o.isApart)
	own := r.learn(&entry{Holder: h, Addr: o.cfg.Addr, Count: o.id.count, installation: r.installation, Idle: isIdle})
	own.isDue = true
	marks := ringapi.HolderMarks(&h)
	o.cfg.Replica.NoteDisk(marks[ring.MarkDisk])
	o.cfg.Publish(marks)
	nudge(r.wake)
}
