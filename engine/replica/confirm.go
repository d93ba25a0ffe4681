package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
)

// checkView returns an error if the querier has planned a request with other rings than this replica knows.
func (r *Reconciler) checkView(q *query.Request) error {
	if q.View != 0 && q.View != r.cfg.View() || q.ViewTime != 0 && r.cfg.ViewTime != nil && q.ViewTime < r.cfg.ViewTime() {
		return gap.Gap{Code: gap.OtherView, Text: query.OtherView}
	}
	if q.Placement == nil {
		return nil
	}
	placed, theirs := r.cfg.snapshot(), spread{q.Placement.Factor, q.Placement.ZoneAware}
	if own := placed.spread(); own.differs(theirs) {
		return gap.New(gap.OtherView, "%s", own.contrast(r.cfg.ID, theirs, q.Placement.Process))
	}
	return nil
}

// mayHold reports whether replicas of this role may hold recent spans for a request: this one or the querier knows that
// they receive them, or they did so before the tenant moved to another write path.
func (r *Reconciler) mayHold(q *query.Request) bool {
	if q.Placement != nil && q.Placement.Receives {
		return true
	}
	receives := decide(r, func(c *core, _ time.Time) bool { return c.receives(q.Tenant) })
	return receives || slices.Contains(r.store.Tenants(), q.Tenant)
}

// missingPushes returns an error if spans that distributors have pushed may be missing for a request.
func (r *Reconciler) missingPushes(ctx context.Context, q *query.Request) error {
	mayHold := r.mayHold(q)
	if err := r.checkView(q); err != nil && (mayHold || r.cfg.Follower != nil) {
		return err
	}
	if !mayHold {
		return nil
	}
	return r.check(ctx, q)
}

// fewestCopiesFor returns [query.Response.FewestCopies]. A confirmation has taken thin spans into account already.
func (r *Reconciler) fewestCopiesFor(q *query.Request) int {
	if q.Confirm || !r.mayHold(q) {
		return 0
	}
	return r.FewestCopies()
}

// check returns an error if spans may be missing for a request: a replica confirms if the request requires it, and otherwise only
// tells that it has lost its disk, or that the last copy of some spans may be out of reach.
func (r *Reconciler) check(ctx context.Context, q *query.Request) error {
	if q.Confirm {
		tokens, _ := q.Tokens()
		return r.explainShard(q, r.Confirm(ctx, q.Tenant, tokens))
	}
	if err := r.checkDepartures(ctx); err != nil {
		return err
	}
	self, ok := r.cfg.Placement.Ring().InstanceByID(r.cfg.ID)
	if !ok || r.store.CompleteSince().Unix() <= self.RegisteredTimestamp {
		return nil
	}
	for id, behind := range decide(r, (*core).notSyncedSinceLoss) {
		if behind {
			return fmt.Errorf("it has lost its disk and not yet copied the spans of %s", id)
		}
	}
	return nil
}

// explainShard replaces the error of a confirmation if its cause is that the querier knows another shard size. The
// querier then waits for the overrides to be read. A different size alone is no error: a replica that owns the tokens
// by its own size has their spans.
func (r *Reconciler) explainShard(q *query.Request, err error) error {
	if q.Placement == nil || !errors.Is(err, errNotOwner) {
		return err
	}
	placed := r.cfg.snapshot()
	if own := placed.shardSize(q.Tenant); own != q.Placement.ShardSize {
		return gap.New(gap.OtherView, "tenant_shard_size is %d for %s and %d for %s, which have read different overrides",
			own, r.cfg.ID, q.Placement.ShardSize, q.Placement.Process)
	}
	return err
}

// Confirm returns nil when this replica has every span of a tenant that was acknowledged before the call, of the traces with
// these tokens (nil: all). Otherwise the error tells why it may have less.
func (r *Reconciler) Confirm(ctx context.Context, tenantID string, tokens []dedup.TokenRange) error {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	for {
		err := r.confirm(ctx, &confirmation{tenant: tenantID, tokens: tokens})
		if !errors.Is(err, errOwners) && !errors.Is(err, errChanged) {
			if err != nil {
				r.m.unconfirmed.Inc()
			}
			return err
		}
		select { // gossip needs a moment to spread a change
		case <-ctx.Done():
			r.m.unconfirmed.Inc()
			return err
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// confirm runs an exchange with each healthy replica, and lets the core judge the results. It counts a replica as equal
// only for a comparison that began after the call. The state of a link does not tell that: the exchanges of every
// second change it meanwhile.
func (r *Reconciler) confirm(ctx context.Context, f *confirmation) error {
	since := r.lock()
	f.epoch = r.core.epoch
	conns := r.connect(since)
	r.mu.Unlock()
	errs := make([]error, len(conns))
	var wg sync.WaitGroup
	for n, l := range conns {
		switch {
		case l.failed.Load():
			errs[n] = errUnreachable
		case r.isCopying(l):
			errs[n] = errCopying
		default:
			wg.Go(func() { errs[n] = r.catchUp(ctx, l, since, f.tenant) })
		}
	}
	wg.Wait()
	f.results = make(map[string]error, len(conns))
	for n, l := range conns {
		f.results[l.link.id] = errs[n]
	}
	return decide(r, func(c *core, now time.Time) error { return c.judge(f, now) })
}

// catchUp returns nil when this replica has all spans of a tenant that another one had at a time.
func (r *Reconciler) catchUp(ctx context.Context, l *conn, since time.Time, tenantID string) error {
	x, err := r.exchange(ctx, l, goal{since: since, tenant: tenantID})
	switch {
	case err == nil:
		return x.disagreement
	case l.failed.Load():
		return errUnreachable
	case ctx.Err() != nil && slices.Contains(r.Uncopied(), l.link.id):
		return gap.New(gap.Copying, "%v", err)
	}
	return err
}
