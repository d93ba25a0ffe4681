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
	exchange := func(l *conn) {
		if err := r.refresh(ctx, l, r.cfg.Now(), settle, ""); err != nil && ctx.Err() == nil {
			r.log.Debug("replica not reconciled", "replica", l.link.id, "err", err)
		}
	}
	// Replicas that may hang have a backlog of their own, so that they do not hold up a repair.
	usual, mayHang := &backlog{wg: &wg, exchange: exchange}, &backlog{wg: &wg, exchange: exchange}
	tick := time.NewTicker(exchangePeriod)
	defer tick.Stop()
	for round := 0; ; round++ {
		responsive, doubtful := r.due(ctx, round)
		usual.add(ctx, responsive)
		mayHang.add(ctx, doubtful)
		r.digests.expire()
		r.tidy()
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// due returns the replicas that need an exchange in a round; the doubtful ones may not respond. Without a survey, all
// replicas need one.
func (r *Reconciler) due(ctx context.Context, round int) (responsive, doubtful []*conn) {
	every, coordinates := exchangePeriod, r.coordinator.expire()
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
	for _, l := range conns {
		// A replica that misses one survey is usually back for the next, so not all others call it at once.
		mayWait := l.failed.Load() || now.Sub(time.Unix(0, l.link.agreed)) < 2*quietPeriod
		switch standing := r.core.extend(l.link, f, len(l.busy) > 0); {
		case errors.Is(standing, errUnreachable) && mayWait && !coordinates:
			silent = append(silent, l)
		case errors.Is(standing, errUnreachable), l.failed.Load(), l.isSlowerThan(limit):
			doubtful = append(doubtful, l) // also if it is equal, because only a call can show that it has recovered
		case errors.Is(standing, errUnsettled):
			responsive = append(responsive, l)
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
	hasWork := func(l *conn) bool {
		return l.failed.Load() || l.link.uncopied() || l.link.lacking || l.link.disagreement != nil
	}
	return now.Sub(r.core.changed).Abs() > quietAfter && r.core.thin.copies == 0 &&
		!slices.ContainsFunc(r.connect(now), hasWork)
}
