package replica

import (
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/peer/peerpb"
	"github.com/ringctl/ringctl/engine/ring"
)

// longCopy is the time after which a copy is not expected to end soon. Few spans can take long too, if they are large
// or belong to many tenants.
const longCopy = 250 * time.Millisecond

// isCopying reports whether a query should rather go to another replica than wait for the current exchange.
func (r *Reconciler) isCopying(l *conn) bool {
	began := l.copyBegan.Load()
	return l.copying.Load() || began != nil && r.cfg.Now().Sub(*began) > longCopy
}

// copyMissing copies the spans of a tenant that another replica has had since a time and this one has not.
func (r *Reconciler) copyMissing(
	ctx context.Context, l *conn, tenantID string, since int64, tokens []ring.TokenRange,
) error {
	if len(tokens) == 0 {
		return nil
	}
	defer l.copying.Store(false)
	req := &peerpb.KeysRequest{Role: r.cfg.Role, Tenant: tenantID, Since: since, Parts: 1, ByContent: r.hasContentKeys()}
	for _, t := range tokens {
		req.Tokens = append(req.Tokens, t.First, t.Last)
	}
	for req.Part = 0; req.Part < req.Parts; req.Part++ {
		reply, err := call(ctx, l, copyTimeout, r.peers.Keys, req)
		if err != nil {
			return err
		}
		if n := reply.GetParts(); n > maxParts {
			return fmt.Errorf("replica %s has too many spans: %d parts", l.link.id, n)
		} else if n > req.Parts {
			req.Part, req.Parts = ^uint64(0), n // the loop starts again at 0
			l.copying.Store(true)
			continue
		}
		req.ByContent = reply.GetByContent()
		r.noteWaited(l, tenantID, reply.GetWaited())
		copied, err := r.copyAbsent(ctx, l, req, reply.GetKeys())
		if copied > 0 {
			r.log.InfoContext(ctx, "copied spans that were missing here", "from", l.link.id, "tenant", tenantID, "spans", copied)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// copyAbsent copies those spans of another replica that are not here, and returns how many.
func (r *Reconciler) copyAbsent(ctx context.Context, l *conn, req *peerpb.KeysRequest, keys []uint64) (int, error) {
	missing := setOf(keys)
	if err := r.removeHeld(ctx, l, req, missing); err != nil {
		return 0, err
	}
	if turn := r.turnFor(req, len(missing)); turn != nil {
		if turn == r.bulk {
			l.copying.Store(true)
		}
		began := r.cfg.Now()
		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
		case <-ctx.Done():
			return 0, errCopying
		}
		// The copy that had the turn may have brought the same spans.
		err := r.keyed(req.GetByContent()).RemoveHeld(ctx, req.GetTenant(), began.Add(-time.Minute), missing)
		if err != nil {
			return 0, err
		}
	}
	return r.fetch(ctx, l, req, takeFrom(missing, keys))
}

// turnFor returns the turn that a copy of some spans must take; nil if it needs none. After a change of the owners,
// every former owner offers the same spans at the same moment, and without turns each of them would send them all.
// The few spans of a failed push take no turn, so that no query waits behind a replica that hangs.
func (r *Reconciler) turnFor(req *peerpb.KeysRequest, spans int) chan struct{} {
	const few = 256
	switch {
	case spans > keysPerFetch:
		return r.bulk
	case spans > few, spans > 0 && req.GetSince() == 0:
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

// scansPerCopy is about the number of held spans whose keys can be read in the time that copying one span takes.
const scansPerCopy = 256

// removeHeld removes the keys of the spans that this replica holds, of those that another one has had since a time by its clock.
// Spans that are on their way here arrive within arrivalWait.
func (r *Reconciler) removeHeld(ctx context.Context, l *conn, req *peerpb.KeysRequest, keys map[uint64]struct{}) error {
	since, held := time.Unix(0, req.GetSince()-l.ahead), r.keyed(req.GetByContent())
	if r.cfg.Now().Sub(since) < 2*settle {
		for wait := time.Millisecond; wait < arrivalWait; wait *= 2 {
			if err := held.RemoveHeld(ctx, req.GetTenant(), since.Add(-settle), keys); err != nil || len(keys) == 0 {
				return err
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(wait):
			}
		}
	}
	since = since.Add(-time.Minute)
	if err := held.RemoveHeld(ctx, req.GetTenant(), since, keys); err != nil || since.Unix() <= 0 {
		return err
	}
	// Old spans are new to a replica that has just copied them, perhaps from here. Copying them back would make them
	// new here too, and so on. A few are copied all the same, because that is cheaper, and still count once.
	if always := time.Unix(0, 0); r.store.SpansSince(req.GetTenant(), always) < scansPerCopy*len(keys) {
		return held.RemoveHeld(ctx, req.GetTenant(), always, keys)
	}
	return nil
}

// fetch copies spans by their keys and returns how many.
func (r *Reconciler) fetch(
	ctx context.Context, l *conn, req *peerpb.KeysRequest, keys []uint64,
) (copied int, err error) {
	missing := len(keys)
	r.m.missing.Add(float64(missing))
	defer func() { r.m.missing.Sub(float64(missing)) }()
	for len(keys) > 0 {
		batch := keys[:min(len(keys), keysPerFetch)]
		reply, err := call(ctx, l, copyTimeout, r.peers.Spans, &peerpb.SpansRequest{Role: req.GetRole(), Tenant: req.GetTenant(), Since: req.GetSince(), Keys: batch,
			ByContent: req.GetByContent()})
		if err != nil {
			return copied, err
		}
		if len(reply.GetOtlp()) == 0 { // now in blocks of the bucket
			keys = keys[len(batch):]
			continue
		}
		began := r.cfg.Now()
		arrivals, err := r.store.Repair(ctx, req.GetTenant(), reply.GetOtlp())
		if err != nil {
			return copied, err
		}
		r.received(req.GetTenant(), r.cfg.Now(), arrivals, nil)
		left := setOf(batch)
		if err := r.keyed(req.GetByContent()).RemoveHeld(ctx, req.GetTenant(), began, left); err != nil {
			return copied, err
		}
		if len(left) == len(batch) {
			return copied, fmt.Errorf("replica %s sends other spans than requested", l.link.id)
		}
		copied += len(batch) - len(left)
		r.m.repaired.Add(float64(len(batch) - len(left)))
		keys = slices.Concat(takeFrom(left, batch), keys[len(batch):])
	}
	return copied, nil
}
