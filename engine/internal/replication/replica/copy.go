package replica

import (
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// longCopy is the time after which a copy is not expected to end soon. Few spans can take long too, if they are large
// or belong to many tenants.
const longCopy = 250 * time.Millisecond

// transfer copies the spans of one step that are not here.
type transfer struct {
	step
	from *conn
	task *task // of from, whose turn the caller has
	// forQuery ends the transfer with errCopying if it has many spans.
	forQuery bool
	// isOutdated reports whether the rest of the spans may no longer be needed. It may be nil.
	isOutdated func() bool

	keys  *peerpb.KeysRequest
	times *peerpb.Times // of the listed spans
	ahead time.Duration // the peer's clock of this replica's
}

// copy runs a transfer.
func (r *Reconciler) copy(ctx context.Context, t *transfer) error {
	if len(t.tokens) == 0 {
		return nil
	}
	t.ahead = decide(r, func(*core, time.Time) time.Duration { return t.from.link.process.ahead })
	defer t.task.many.Store(false)
	defer r.repairs.end(t)
	req := &peerpb.KeysRequest{Role: r.cfg.Role, Tenant: t.tenant, Since: int64(t.since), Parts: 1}
	for _, tokens := range t.tokens {
		req.Tokens = append(req.Tokens, tokens.First, tokens.Last)
	}
	t.keys = req
	for req.Part = 0; req.Part < req.Parts; req.Part++ {
		reply, err := call(ctx, t.from, copyTimeout, r.peers.Keys, req)
		if err != nil {
			return err
		}
		switch n := reply.GetParts(); {
		case n > maxParts:
			return fmt.Errorf("replica %s has too many spans: %d parts", t.from.link.id, n)
		case n > req.Parts && t.forQuery:
			return errCopying
		case n > req.Parts:
			req.Part = ^uint64(0)
			req.Parts = n // the loop starts again at 0
			t.task.many.Store(true)
			continue
		}
		t.times = reply.GetTimes()
		copied, err := r.copyAbsent(ctx, t, reply.GetKeys())
		if copied > 0 {
			r.log.InfoContext(ctx, "copied spans that were missing here", "from", t.from.link.id, "tenant", t.tenant,
				"spans", copied)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// copyAbsent copies the listed spans that are not here, and returns how many.
func (r *Reconciler) copyAbsent(ctx context.Context, t *transfer, keys []uint64) (int, error) {
	missing := setOf(keys)
	began := r.cfg.Now()
	if err := r.removeHeld(ctx, t, missing); err != nil {
		return 0, err
	}
	r.repairs.expect(t, len(missing)*int(t.keys.GetParts()-t.keys.GetPart()), began)
	turn := r.turnFor(t.keys, len(missing))
	if turn == r.bulk && t.forQuery {
		return 0, errCopying
	}
	if turn == r.bulk {
		t.task.many.Store(true)
	}
	if turn != nil {
		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
		case <-ctx.Done():
			return 0, errCopying
		}
		// The copy that had the turn may have brought the same spans.
		err := r.store.RemoveHeld(ctx, t.tenant, began.Add(-flightTime), missing)
		if err != nil {
			return 0, err
		}
	}
	return r.fetch(ctx, t, takeFrom(missing, keys))
}

// fewSpans is more than a few failed pushes usually have.
const fewSpans = 256

// turnFor returns the turn that a copy of some spans must take; nil if it needs none. After a change of the owners,
// every former owner offers the same spans at the same moment, and without turns each of them would send them all.
// The few spans of a failed push take no turn, so that no query waits behind a replica that hangs.
func (r *Reconciler) turnFor(req *peerpb.KeysRequest, spans int) chan struct{} {
	switch {
	case spans > keysPerFetch:
		return r.bulk
	case spans > fewSpans, spans > 0 && req.GetSince() == 0:
		return r.turns[crc32.ChecksumIEEE([]byte(req.GetTenant()))%uint32(len(r.turns))]
	}
	return nil
}

func setOf(keys []uint64) map[uint64]struct{} {
	set := make(map[uint64]struct{}, len(keys))
	for _, key := range keys {
		set[key] = struct{}{}
	}
	return set
}

// takeFrom empties a set into a list in the order of keys. That is the order in which the other replica stores the
// spans, so it reads each row group for one or two batches instead of for all.
func takeFrom(set map[uint64]struct{}, keys []uint64) []uint64 {
	out := make([]uint64, 0, len(set))
	for _, key := range keys {
		if _, ok := set[key]; ok {
			delete(set, key)
			out = append(out, key)
		}
	}
	return out
}

// removeHeld removes the keys of the spans that this replica holds, of those that a transfer has listed. Spans that are
// on their way here arrive within arrivalWait.
func (r *Reconciler) removeHeld(ctx context.Context, t *transfer, keys map[uint64]struct{}) error {
	since := t.since.here(t.ahead)
	held := r.store
	if r.cfg.Now().Sub(since) < 2*flightTime {
		if t.from.listsOld.Load() { // the wait for old spans would delay every count during the peer's copy
			if err := held.RemoveHeld(ctx, t.tenant, since.Add(-flightTime), keys); err != nil {
				return err
			}
			if err := t.removeOld(ctx, held, keys); err != nil {
				return err
			}
		}
		if err := t.awaitArrivals(ctx, held, since.Add(-flightTime), keys); err != nil || len(keys) == 0 {
			return err
		}
	}
	return t.removeOld(ctx, held, keys)
}

// awaitArrivals removes the keys of the spans that have arrived since a time, until none is left or arrivalWait
// is over.
func (t *transfer) awaitArrivals(
	ctx context.Context, held Store, since time.Time, keys map[uint64]struct{},
) error {
	for wait := time.Millisecond; wait < arrivalWait; wait *= 2 {
		if err := held.RemoveHeld(ctx, t.tenant, since, keys); err != nil || len(keys) == 0 {
			return err
		}
		if len(keys) > keysPerFetch { // so many are not just late
			return nil
		}
		if err := clock.Sleep(ctx, wait); err != nil {
			return err
		}
	}
	return nil
}

// removeOld removes the keys of the held spans, whenever they arrived, and notes whether there were any.
//
// Old spans are new to a replica that has just copied them, perhaps from here. Copying them back would make them new
// here too, and so on. So their timestamps tell where to look, and not their arrival.
func (t *transfer) removeOld(ctx context.Context, held Store, keys map[uint64]struct{}) error {
	before := len(keys)
	if before == 0 {
		return nil
	}
	err := held.RemoveHeldWithin(ctx, t.tenant, t.times.GetStart(), t.times.GetEnd(), keys)
	t.from.listsOld.Store(len(keys) < before)
	return err
}

// fetch copies spans by their keys and returns how many.
func (r *Reconciler) fetch(ctx context.Context, t *transfer, keys []uint64) (copied int, err error) {
	missing := len(keys)
	r.m.missing.Add(float64(missing))
	defer func() { r.m.missing.Sub(float64(missing)) }()
	later := missing * int(t.keys.GetParts()-t.keys.GetPart()-1) // about as many in each further part
	for len(keys) > 0 {
		if t.isOutdated != nil && t.isOutdated() {
			return copied, errChanged
		}
		r.repairs.expect(t, len(keys)+later, r.cfg.Now())
		batch := keys[:min(len(keys), r.repairs.batchSize())]
		began := time.Now()
		left, stored, err := r.fetchBatch(ctx, t, batch)
		r.repairs.noteBatch(len(batch), time.Since(began))
		if err != nil {
			return copied, err
		}
		copied += stored
		r.m.repaired.Add(float64(stored))
		r.repairs.copied(stored, r.cfg.Now())
		keys = slices.Concat(left, keys[len(batch):])
		if missing > keysPerFetch && len(keys)+later > 0 && !r.repairs.isUrgent(r.cfg.Now()) {
			if err := clock.Sleep(ctx, min(time.Since(began), copyTimeout)); err != nil { // see repairs
				return copied, err
			}
		}
	}
	return copied, nil
}

// fetchBatch copies some spans with one call. It returns the keys for which the response had no room.
func (r *Reconciler) fetchBatch(ctx context.Context, t *transfer, batch []uint64) (left []uint64, stored int, _ error) {
	reply, err := call(ctx, t.from, copyTimeout, r.peers.Spans, &peerpb.SpansRequest{
		Role: r.cfg.Role, Tenant: t.tenant, Since: int64(t.since), Keys: batch,
	})
	if err != nil || len(reply.GetOtlp()) == 0 { // without spans, they are in blocks of the bucket now
		return nil, 0, err
	}
	began := r.cfg.Now()
	// A write that its caller gives up may still be stored, and the spans would then be in no digest.
	storing, cancel := context.WithTimeout(context.WithoutCancel(ctx), copyTimeout)
	defer cancel()
	arrivals, err := r.store.Repair(storing, t.tenant, reply.GetOtlp())
	if err != nil {
		return nil, 0, err
	}
	r.received(t.tenant, r.cfg.Now(), arrivals)
	absent := setOf(batch)
	if err := r.store.RemoveHeld(ctx, t.tenant, began, absent); err != nil {
		return nil, 0, err
	}
	if len(absent) == len(batch) {
		return nil, 0, fmt.Errorf("replica %s sends other spans than requested", t.from.link.id)
	}
	stored = len(batch) - len(absent)
	return takeFrom(absent, batch), stored, nil
}
