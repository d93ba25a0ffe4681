package register

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Ask returns nil when this process knows every record under which a span was acknowledged before the call.
//
// Half of the witnesses of each ring must respond, also of those of which the responses tell. The bucket can stand in
// only for witnesses without an open record, because a replica also fences a record while the bucket is down.
func (r *Register) Ask(ctx context.Context) error {
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.readAt.IsZero() { // the exchanges must tell each disk its count in the bucket
		_ = r.readUnlessDown(ctx) // a failure is reported below
	}
	witnesses, responded := r.askHalf(ctx, v)
	r.askNewlyAbsent(ctx, witnesses)
	if r.witnessesSuffice(v, witnesses, responded) {
		return nil
	}
	if err := r.readUnlessDown(ctx); err != nil {
		return gap.FromError(gap.Unlisted, "the records of absent replicas", err)
	}
	if silent := r.silentDisks(v, responded); len(silent) > 0 {
		return census.Gaps(silent)[0]
	}
	return nil
}

// readUnlessDown reads the bucket, or returns the error of the last read, which the register repeats by itself. The
// caller holds mu, which it releases meanwhile.
func (r *Register) readUnlessDown(ctx context.Context) error {
	if r.failure != nil {
		return r.failure
	}
	r.mu.Unlock()
	defer r.mu.Lock()
	return r.read(ctx)
}

// areHalfOfEachRing reports whether at least half of the witnesses have responded in each ring.
func (responded responses) areHalfOfEachRing(witnesses []witness) bool {
	return responded.areHalf(witnesses, ringapi.HeldByIngesters) && responded.areHalf(witnesses, ringapi.HeldByLiveStores)
}

// askHalf exchanges records until half of the witnesses have responded, or all have been asked. A response may tell of
// further witnesses, so that takes rounds. The caller holds mu, which it releases meanwhile.
func (r *Register) askHalf(ctx context.Context, v View) (witnesses []witness, responded responses) {
	responded = responses{}
	for {
		asked := witnesses
		witnesses = r.witnesses(v)
		hasUnasked := slices.ContainsFunc(witnesses, func(w witness) bool { return !slices.Contains(asked, w) })
		if responded.areHalfOfEachRing(witnesses) || !hasUnasked {
			return witnesses, responded
		}
		r.mu.Unlock()
		pending := slices.DeleteFunc(slices.Clone(witnesses), func(w witness) bool { return responded[w] })
		found := r.poll(ctx, pending, nil, func(more responses) bool {
			maps.Copy(responded, more)
			return responded.areHalfOfEachRing(witnesses)
		})
		maps.Copy(responded, found)
		r.mu.Lock()
	}
}

// askNewlyAbsent calls the disks that the ring has just lost, or has never had. They may be alive, and no result may
// advise forgetting them then. The caller holds mu, which it releases meanwhile.
func (r *Register) askNewlyAbsent(ctx context.Context, witnesses []witness) {
	unknown := slices.DeleteFunc(slices.Clone(witnesses), func(w witness) bool {
		rec := r.records[w.disk]
		return rec == nil || time.Since(rec.absentSince) >= patience || rec.responds()
	})
	if len(unknown) == 0 {
		return
	}
	r.mu.Unlock()
	defer r.mu.Lock()
	r.pollAll(ctx, unknown, nil)
}

// witnessesSuffice reports whether a query can do without the bucket. It cannot if no witness has responded, or if an
// open disk does not serve. A replica may then have fenced its record through the bucket, as the first one of a cluster
// or beyond a split of the network. The caller holds mu.
func (r *Register) witnessesSuffice(v View, witnesses []witness, responded responses) bool {
	hasWitness := slices.Contains(slices.Collect(maps.Values(responded)), true)
	if r.readAt.IsZero() || !hasWitness || !responded.areHalfOfEachRing(witnesses) {
		return false
	}
	return !slices.ContainsFunc(r.look(v), func(d census.Disk) bool { return !d.Serves && isOpen(&d.Holder) })
}

// silentDisks returns the disks with pushes that have not responded, in the rings in which fewer than half of the
// witnesses have. The caller holds mu.
func (r *Register) silentDisks(v View, responded responses) (silent []census.Disk) {
	witnesses := r.witnesses(v)
	for _, d := range r.look(v) {
		holdsPushes := d.State == ringapi.HolderHolds && !d.InKafka
		if !holdsPushes || responded.areHalf(witnesses, d.Ring) {
			continue
		}
		isSilent := slices.ContainsFunc(witnesses, func(w witness) bool {
			_, hasResponded := responded[w]
			return w.disk == d.Disk && !hasResponded
		})
		if isSilent {
			silent = append(silent, d)
		}
	}
	return silent
}
