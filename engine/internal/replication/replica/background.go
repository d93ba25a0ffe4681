package replica

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

const (
	// A replica that has seen neither a span nor a change for quietAfter compares only once per quietPeriod. It cannot
	// stop, because it may be the only one that distributors do not reach.
	quietAfter  = 10 * time.Second
	quietPeriod = 3 * exchangePeriod
)

// reconcile keeps this replica equal to all healthy replicas until ctx ends.
func (r *Reconciler) reconcile(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	defer r.end()
	exchange := func(to *conn) { r.refreshOrDetach(ctx, to, &wg) }
	// Replicas that may hang have a backlog of their own, so that they do not hold up a repair.
	usual := &backlog{wg: &wg, exchange: exchange}
	mayHang := &backlog{wg: &wg, exchange: exchange}
	tick := time.NewTicker(exchangePeriod)
	defer tick.Stop()
	for round := 0; ; {
		responsive, doubtful := r.due(ctx, round)
		usual.add(ctx, responsive)
		mayHang.add(ctx, doubtful)
		r.digests.expire()
		r.tidy()
		var soon <-chan time.Time
		if r.hastens() {
			soon = time.After(exchangePeriod / 10)
		}
		select {
		case <-ctx.Done():
			return
		case <-soon:
		case <-tick.C:
			if round++; round%int(progressPeriod/exchangePeriod) != 0 {
				continue
			}
			if hasUploaded := r.followUploads(); hasUploaded || r.digests.changedWithin(2*progressPeriod) {
				r.saveProgress()
			}
		}
	}
}

// refreshOrDetach refreshes a link for a backlog. It returns early from a large backfill, which goes on in wg, so that
// the backfill does not hold up the exchanges with this peer and with the others.
func (r *Reconciler) refreshOrDetach(ctx context.Context, to *conn, wg *sync.WaitGroup) {
	done := make(chan struct{})
	wg.Go(func() {
		defer close(done)
		if err := r.refresh(ctx, to, r.cfg.Now(), flightTime, ""); err != nil && ctx.Err() == nil {
			r.log.Debug("replica not reconciled", "replica", to.link.id, "err", err)
		}
	})
	tick := time.NewTicker(longCopy)
	defer tick.Stop()
	for {
		select {
		case <-done:
			return
		case <-tick.C:
			if to.backfilling.many.Load() && !to.exchanging.runs() {
				return
			}
		}
	}
}

// due returns the replicas that need an exchange in a round; the doubtful ones may not respond. Without a survey, all
// replicas need one.
func (r *Reconciler) due(ctx context.Context, round int) (responsive, doubtful []*conn) {
	every := exchangePeriod
	coordinates := r.coordinator.expire()
	if r.isQuiet() {
		every = quietPeriod
	}
	if round%int(every/exchangePeriod) != 0 {
		return nil, nil
	}
	f, err := r.consult(ctx, "", every)
	if err != nil { // the next round leaves out the coordinators that have failed
		r.log.Debug("no survey of the replicas", "err", err)
		return nil, nil
	}
	now := r.lock()
	defer r.mu.Unlock()
	conns := r.connect(now)
	limit := slowLimit(conns)
	var silent []*conn
	for _, to := range conns {
		// A replica that misses one survey is usually back for the next, so not all others call it at once.
		mayWait := to.failed.Load() || now.Sub(to.link.agreement.until.here(0)) < 2*quietPeriod
		switch standing := r.core.extend(to.link, f, to.exchanging.runs()); {
		case errors.Is(standing, errUnreachable) && mayWait && !coordinates:
			silent = append(silent, to)
		case errors.Is(standing, errUnreachable), to.failed.Load(), to.isSlowerThan(limit):
			doubtful = append(doubtful, to) // also if it is equal, because only a call can show that it has recovered
		case errors.Is(standing, errUndecided):
			responsive = append(responsive, to)
		case to.link.agreement.exceptDebt && r.core.needsBackfill(to.link, now) && !to.backfilling.runs():
			responsive = append(responsive, to) // no survey can pay this debt
		}
	}
	// The coordinator notices when a silent replica returns, unless only the coordinator cannot reach it. For that case
	// each replica tries one of them in turn. Trying all would make the loss of a zone cost the square of the ring.
	if len(silent) > 0 {
		doubtful = append(doubtful, silent[round%len(silent)])
	}
	return responsive, doubtful
}

// isQuiet reports whether nothing has happened lately, and nothing is left to do.
func (r *Reconciler) isQuiet() bool {
	if r.digests.changedWithin(quietAfter) {
		return false
	}
	now := r.lock()
	defer r.mu.Unlock()
	hasWork := func(to *conn) bool {
		lacksSpans := to.link.hasDebt() || to.link.lacking
		return lacksSpans || to.failed.Load() || to.link.disagreement != nil
	}
	return now.Sub(r.core.changed).Abs() > quietAfter && !slices.ContainsFunc(r.connect(now), hasWork)
}
