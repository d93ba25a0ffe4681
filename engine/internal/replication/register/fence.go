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
	if o.failures > 1 && isOpen(&o.record) && (o.fenced.Copies == 0 || !o.spread.Has(o.fenced)) {
		return errUnfenced
	}
	return nil
}

// Admit returns nil when a stored push with a spread may be acknowledged. That takes calls only just after a
// start, and for a push with fewer copies than all before it.
func (o *Own) Admit(ctx context.Context, s ringapi.Spread) error {
	r := o.r
	r.mu.Lock()
	defer r.mu.Unlock()
	for {
		if s.Copies == 0 { // a distributor of the previous release
			s = o.spread
		}
		if !s.Has(o.spread) {
			o.weakAt = time.Now()
		}
		h := o.record
		takes := isOpen(&h) && s.Copies > 0
		if takes && !s.Has(ringapi.SpreadOf(&h)) {
			weakest := s.Weakest(ringapi.SpreadOf(&h))
			h.Copies, h.ZoneAware = weakest.Copies, weakest.ZoneAware
			o.change(h)
		}
		if takes && o.fenced.Copies > 0 && s.Has(o.fenced) && r.records[h.Disk].Holder == o.record {
			return nil
		}
		nudge(o.wake)
		if !r.await(ctx) {
			return errUnfenced
		}
	}
}

// fence tells the witnesses the record, unless it is fenced.
//
// More than half of them must note it. If so many are down, the bucket must have the record, since a query then reads
// the bucket. Most of the healthy witnesses must still be told, because a query may reach them although this process
// does not.
//
// Disks that find no majority may not know each other, as when they found their ring together. So each reads the bucket
// after writing to it: of any two, at least one finds the other, and tells it. If the bucket is down, a disk without
// any witness still fences its record, since a query without a witness then fails.
//
// The members that a new disk cannot reach have no reason to miss it. So it also waits until their queries have read
// the bucket again.
func (o *Own) fence(ctx context.Context) {
	r := o.r
	r.mu.Lock()
	h := o.record
	wasFenced := o.fenced == ringapi.SpreadOf(&h)
	if !isOpen(&h) || (wasFenced && !o.isJoining()) {
		r.mu.Unlock()
		return
	}
	news := []entry{r.records[h.Disk].entry}
	r.mu.Unlock()
	isUnknown := o.isJoining() && !wasFenced
	stored := make(chan error, 1)
	go func() { stored <- r.writeDue(context.WithoutCancel(ctx), false) }()
	witnesses := o.witnesses()
	responded := r.poll(ctx, witnesses, news, func(responded responses) bool {
		n, _ := responded.lead(witnesses, h.Ring)
		return n > 0
	})
	var impatient <-chan time.Time
	if n, _ := responded.lead(o.witnesses(), h.Ring); n > 0 || wasFenced { // responses may name more witnesses
		impatient = time.After(patience / 2) // the bucket only matters if all these witnesses lose their disks
	}
	hasBucket := false
	select {
	case err := <-stored:
		if impatient == nil {
			hasBucket = err == nil && r.read(ctx) == nil
			maps.Copy(responded, r.pollAll(ctx, o.witnesses(), news))
		}
	case <-impatient:
	case <-ctx.Done():
	}
	r.saveFile()
	witnesses = o.witnesses()
	isMajority := responded.areMost(witnesses, h.Ring)
	if isUnknown && hasBucket && !isMajority {
		_ = clock.Sleep(ctx, freshFor) // ctx is checked below
	}
	healthy := slices.DeleteFunc(witnesses, func(w witness) bool { return !w.isHealthy })
	isFenced := ctx.Err() == nil && (isMajority || (hasBucket && responded.areMost(healthy, h.Ring)))
	r.mu.Lock()
	defer r.mu.Unlock()
	if !wasFenced {
		o.failures++
	}
	if now := &o.record; isFenced && now.Disk == h.Disk && ringapi.HolderIsOpen(now) &&
		ringapi.SpreadOf(&h).Has(ringapi.SpreadOf(now)) {
		o.fenced, o.isWitness, o.failures = ringapi.SpreadOf(&h), o.isWitness || isMajority, 0
		o.hasMet = o.hasMet || isMajority
		r.announce()
	}
}

// isJoining reports whether the disk may not know the records that were fenced before it came. It learns them when
// most witnesses note its own record; the bucket may lack some. The caller holds mu.
func (o *Own) isJoining() bool { return o.id.isNew && !o.isWitness && !o.record.InKafka }

// handOver writes the records that the bucket lacks, before this replica closes its own record or another one. That
// disk may be the only witness that a query knows, and a query that has read its last record asks it no more.
func (o *Own) handOver(ctx context.Context) {
	r := o.r
	r.mu.Lock()
	isNeedless := (r.failure != nil && !r.readAt.IsZero()) || o.record.State != ringapi.HolderHolds || o.record.InKafka
	r.mu.Unlock()
	if isNeedless || r.read(ctx) != nil {
		return
	}
	r.mu.Lock()
	for _, rec := range r.records {
		rec.isDue = rec.isDue || (mayHold(&rec.Holder) && !r.isForeign(rec))
	}
	r.mu.Unlock()
	_ = r.writeDue(ctx, false) // then the last record fails too
}
