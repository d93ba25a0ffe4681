package register

import (
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// A record is fenced when no later query can overlook it. A span is acknowledged only under a fenced record that is
// open, and that claims no more copies than the span has. So a query that does without some disks knows all the disks
// that may have acknowledged a span, and how many of them it may do without.

var errUnfenced = status.Error(codes.Unavailable,
	"it can tell neither most replicas nor the bucket that it takes spans; see: ringctl status")

// Refusal returns an error while Admit would refuse every push. A single fence can fail because the ring changes.
func (o *Own) Refusal() error {
	o.r.mu.Lock()
	defer o.r.mu.Unlock()
	if o.failures > 1 && isOpen(&o.record) && !o.isFencedFor(o.spread) {
		return errUnfenced
	}
	return nil
}

// isFencedFor reports whether every query knows that the disk may have spans with a spread. The caller holds mu.
func (o *Own) isFencedFor(s ringapi.Spread) bool { return o.fenced.Copies > 0 && s.Has(o.fenced) }

// awaitsFirstFence reports whether a starting replica still needs most witnesses before it can acknowledge a push. If
// one of them stopped now, writes would lose two replicas. While the bucket is down, the replica does not wait, because
// the missing witnesses may start only after it is ready. The caller holds mu.
func (o *Own) awaitsFirstFence() bool {
	takesPushes := isOpen(&o.record) && !o.record.InKafka
	isBucketUp := o.r.failure == nil
	return !o.isStarted && takesPushes && o.fenced.Copies == 0 && isBucketUp
}

// Admit returns nil when a stored push with a spread may be acknowledged. That takes calls only just after a
// start, and for a push with fewer copies than all before it.
func (o *Own) Admit(ctx context.Context, s ringapi.Spread) error {
	r := o.r
	r.mu.Lock()
	defer r.mu.Unlock()
	for {
		if s.Copies == 0 { // the push names no placement
			s = o.spread
		}
		if !s.Has(o.spread) {
			o.weakAt = time.Now()
		}
		h := o.record
		takes := isOpen(&h) && s.Copies > 0
		if takes && !s.Has(ringapi.SpreadOf(&h)) {
			o.change(claiming(h, s.Weakest(ringapi.SpreadOf(&h))))
		}
		if takes && o.isFencedFor(s) && r.records[h.Disk].Holder == o.record {
			return nil
		}
		nudge(o.wake)
		if !r.await(ctx) {
			return errUnfenced
		}
	}
}

// audience describes the members that have heard of a record.
type audience struct {
	mostWitnesses bool // more than half of all witnesses of its ring
	mostHealthy   bool // more than half of those that the ring shows as healthy
	bucket        bool // it has the record, and was read afterwards
}

// fences reports whether no later query can overlook the record.
//
// Usually most witnesses have noted it, and every query asks one of them. After a power cut, most may be down. The
// bucket must then have the record, since a query reads the bucket while an open disk is down. Most of the healthy
// witnesses must still be told, because a query may reach them although this process does not.
//
// A ring without witnesses counts as told. So the first disk of a cluster fences its record while the bucket is down,
// which is right because a query without a witness then fails.
func (a audience) fences() bool { return a.mostWitnesses || (a.bucket && a.mostHealthy) }

// fence tells the witnesses the record, unless it is fenced.
func (o *Own) fence(ctx context.Context) {
	r := o.r
	r.mu.Lock()
	h := o.record
	wasFenced := o.fenced == ringapi.SpreadOf(&h)
	isJoining := o.isJoining()
	if !isOpen(&h) || (wasFenced && !isJoining) {
		r.mu.Unlock()
		return
	}
	news := r.records[h.Disk].entry
	r.mu.Unlock()

	heard := o.tell(ctx, news, h.Ring, wasFenced)
	// The members that a new disk cannot reach have no reason to miss it. So it waits until their queries have read the
	// bucket again.
	isUnknown := isJoining && !wasFenced
	if isUnknown && heard.bucket && !heard.mostWitnesses {
		_ = clock.Sleep(ctx, freshFor) // ctx is checked below
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if !wasFenced {
		o.failures++
	}
	if ctx.Err() != nil || !heard.fences() || !covers(&h, &o.record) {
		return
	}
	o.fenced = ringapi.SpreadOf(&h)
	o.failures = 0
	o.isWitness = o.isWitness || heard.mostWitnesses
	o.hasMet = o.hasMet || heard.mostWitnesses
	r.announce()
}

// covers reports whether the fence of a record also holds for the record that the disk has now.
func covers(told, now *ringapi.Holder) bool {
	return now.Disk == told.Disk && ringapi.HolderIsOpen(now) && ringapi.SpreadOf(told).Has(ringapi.SpreadOf(now))
}

// tell sends a record to the witnesses and to the bucket.
//
// Disks that find no majority may not know each other, as when they found their ring together. So each reads the bucket
// after writing to it: of any two, at least one finds the other, and tells it.
func (o *Own) tell(ctx context.Context, e entry, ringName string, wasFenced bool) (heard audience) {
	r := o.r
	news := []entry{e}
	stored := make(chan error, 1)
	go func() { stored <- r.writeDue(context.WithoutCancel(ctx), false) }()
	witnesses := o.witnesses()
	responded := r.poll(ctx, witnesses, news, func(responded responses) bool {
		n, _ := responded.lead(witnesses, ringName)
		return n > 0
	})
	lead, _ := responded.lead(o.witnesses(), ringName) // responses may name more witnesses
	needsBucket := lead <= 0 && !wasFenced
	var impatient <-chan time.Time
	if !needsBucket {
		impatient = time.After(patience / 2) // the bucket only matters if all these witnesses lose their disks
	}
	select {
	case err := <-stored:
		if needsBucket {
			heard.bucket = err == nil && r.read(ctx) == nil
			maps.Copy(responded, r.pollAll(ctx, o.witnesses(), news))
		}
	case <-impatient:
	case <-ctx.Done():
	}
	r.saveFile()
	witnesses = o.witnesses()
	heard.mostWitnesses = responded.areMost(witnesses, ringName)
	healthy := slices.DeleteFunc(witnesses, func(w witness) bool { return !w.isHealthy })
	heard.mostHealthy = responded.areMost(healthy, ringName)
	return heard
}

// isJoining reports whether the disk may not know the records that were fenced before it came. It learns them when
// most witnesses note its own record; the bucket may lack some. The caller holds mu.
func (o *Own) isJoining() bool { return o.id.isNew && !o.isWitness && !o.record.InKafka }

// handOver writes the records that the bucket lacks, before this replica closes its own record or another one. That
// disk may be the only witness that a query knows, and a query that has read its last record asks it no more.
func (o *Own) handOver(ctx context.Context) {
	r := o.r
	r.mu.Lock()
	isBucketDown := r.failure != nil && !r.readAt.IsZero()
	holdsPushes := o.record.State == ringapi.HolderHolds && !o.record.InKafka
	r.mu.Unlock()
	if isBucketDown || !holdsPushes || r.read(ctx) != nil {
		return
	}
	r.mu.Lock()
	for _, rec := range r.records {
		rec.isDue = rec.isDue || (mayHold(&rec.Holder) && !r.isForeign(rec))
	}
	r.mu.Unlock()
	_ = r.writeDue(ctx, false) // then the last record fails too
}
