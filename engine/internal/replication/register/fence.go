package register

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// A record is fenced when no later query can overlook it. A span is acknowledged only under a fenced record that is
// open, and that claims no more copies than the span has. So a query that does without some disks knows all the disks
// that may have acknowledged a span, and how many of them it may do without.

var errUnfenced = status.Error(codes.Unavailable,
	"it cannot tell the other replicas that it takes spans; see: ringctl status")

// Admit returns nil when a stored push with a spread may be acknowledged. That takes calls only for the first push of
// a cluster, and for a push with fewer copies than all before it.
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
		isOpen := h.State == ringapi.HolderHolds && ringapi.HolderIsOpen(&h) && s.Copies > 0
		if isOpen && !s.Has(ringapi.SpreadOf(&h)) {
			weakest := s.Weakest(ringapi.SpreadOf(&h))
			h.Copies, h.ZoneAware = weakest.Copies, weakest.ZoneAware
			o.change(h)
		}
		if isOpen && o.fenced.Copies > 0 && s.Has(o.fenced) && r.records[h.Disk].Holder == o.record {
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
func (o *Own) fence(ctx context.Context) {
	r := o.r
	r.mu.Lock()
	h := o.record
	if h.State != ringapi.HolderHolds || h.InKafka || o.fenced == ringapi.SpreadOf(&h) {
		r.mu.Unlock()
		return
	}
	news := []entry{r.records[h.Disk].entry}
	r.mu.Unlock()
	witnesses := o.witnesses()
	mostOf := func(responded responses, onlyHealthy bool) bool {
		var counted []witness
		for _, w := range witnesses {
			if w.isHealthy || !onlyHealthy {
				counted = append(counted, w)
			}
		}
		n, of := responded.lead(counted, h.Ring)
		return n > 0 || of == 0
	}
	isMajority := func(responded responses) bool { return mostOf(responded, false) }
	stored := make(chan error, 1)
	go func() { stored <- r.writeDue(context.WithoutCancel(ctx), false) }()
	responded := r.poll(ctx, witnesses, news, isMajority)
	r.saveFile()
	witnesses = o.witnesses() // with the disks of which the responses have told
	isFenced := isMajority(responded)
	var impatient <-chan time.Time
	if isFenced { // the bucket only matters if all these witnesses lose their disks
		impatient = time.After(patience / 2)
	}
	select {
	case err := <-stored:
		isFenced = isFenced || (err == nil && mostOf(responded, true))
	case <-impatient:
	case <-ctx.Done():
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if now := &o.record; isFenced && now.Disk == h.Disk && ringapi.HolderIsOpen(now) &&
		ringapi.SpreadOf(&h).Has(ringapi.SpreadOf(now)) {
		o.fenced, o.isWitness = ringapi.SpreadOf(&h), true
		r.announce()
	}
}

// isJoining reports whether the disk may not know the records that were fenced before it came. It learns them when it
// fences its own record. The caller holds mu.
func (o *Own) isJoining() bool { return o.id.isNew && !o.isWitness && !o.record.InKafka }

// handOver writes the records that the bucket lacks, before the own record ends. This replica may be the only witness
// of a record that a query would ask, and a query that has read its last record asks it no more.
func (o *Own) handOver(ctx context.Context) {
	r := o.r
	r.mu.Lock()
	isNeedless := r.failure != nil || o.record.State != ringapi.HolderHolds || o.record.InKafka
	r.mu.Unlock()
	if isNeedless || r.read(ctx) != nil {
		return
	}
	r.mu.Lock()
	for _, rec := range r.records {
		rec.isDue = rec.isDue || mayHold(&rec.Holder)
	}
	r.mu.Unlock()
	_ = r.writeDue(ctx, false) // then the last record fails too
}
