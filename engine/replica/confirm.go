package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/internal/clock"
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

// scarceCopies returns [query.Response.FewestCopies] and [query.Response.SoleHolders]. A confirmation has taken both
// into account already.
func (r *Reconciler) scarceCopies(q *query.Request) (fewest int, soleHolders []string) {
	if q.Confirm || !r.mayHold(q) {
		return 0, nil
	}
	return r.FewestCopies(), slices.Sorted(maps.Keys(decide(r, (*core).soleHolders)))
}

// check returns an error if spans may be missing for a request: a replica confirms if the request requires it, and otherwise only
// tells that it has lost its disk, or that the last copy of some spans may be out of reach.
func (r *Reconciler) check(ctx context.Context, q *query.Request) error {
	if q.Confirm {
		tokens, _ := q.Tokens()
		return r.explainShard(q, r.Confirm(ctx, q.Tenant, tokens))
	}
	if err := r.checkDepartures(ctx, q.Tenant); err != nil {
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
	deadline := time.Now().Add(confirmTimeout)
	for attempt := uint64(1); ; attempt++ {
		err := r.confirm(ctx, &confirmation{tenant: tenantID, tokens: tokens})
		if err == nil {
			return nil
		}
		// Gossip needs a moment to spread a change.
		passing := errors.Is(err, errOwners) || errors.Is(err, errChanged)
		if !passing || clock.Sleep(ctx, 100*time.Millisecond) != nil || time.Now().After(deadline) {
			r.m.unconfirmed.Inc()
			return err
		}
		if ticket := peer.TicketOf(ctx); ticket != 0 { // the next attempts of all replicas share a new survey
			ctx = peer.WithTicket(ctx, hashOf(ticket, attempt))
		}
	}
}

// confirm finds out which healthy replicas are equal to this one, and lets the core judge whether these are enough. It
// counts a replica as equal only for a survey or an exchange that began after the query. The state of a link does not
// tell that: the comparisons of every second change it meanwhile.
//
// Replicas that are slow, or that the coordinator has not reached, first count as unreachable. The rules of the core
// hold whatever the reason for that is. Only if the rules then refuse does the query wait for these replicas.
func (r *Reconciler) confirm(ctx context.Context, f *confirmation) error {
	since := r.lock()
	f.epoch = r.core.epoch
	r.mu.Unlock()
	found, err := r.consult(ctx, f.tenant, 0)
	if err != nil {
		return err
	}
	needed, reserve, err := r.sortOut(f, found)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	err = r.judgeWith(ctx, f, needed, since)
	if err != nil && len(reserve) > 0 && ctx.Err() == nil {
		return r.judgeWith(ctx, f, reserve, since)
	}
	return err
}

// sortOut sets the results of a confirmation that need no exchange. It returns the replicas that need one, and the
// replicas that the confirmation should try to do without.
func (r *Reconciler) sortOut(f *confirmation, found *findings) (needed, reserve []*conn, _ error) {
	now := r.lock()
	defer r.mu.Unlock()
	conns := r.connect(now)
	limit := slowLimit(conns)
	f.results = make(map[string]error, len(conns))
	for _, l := range conns {
		result := r.core.vouch(l.link, found, f, now)
		switch {
		case result == nil:
		case errors.Is(result, errOwners):
			return nil, nil, result
		case l.failed.Load():
			result = errUnreachable
		case r.isCopying(l):
			result = errCopying
		case errors.Is(result, errUnreachable), l.isSlowerThan(limit):
			result, reserve = errUnreachable, append(reserve, l)
		default:
			needed = append(needed, l)
		}
		f.results[l.link.id] = result
	}
	// Replicas that hang come last, because each of them holds up the following ones.
	slices.SortStableFunc(reserve, func(a, b *conn) int { return cmp.Compare(b.link.agreed, a.link.agreed) })
	return needed, reserve, nil
}

// judgeWith adds the results of exchanges with some replicas to a confirmation, and returns the decision of the core.
func (r *Reconciler) judgeWith(ctx context.Context, f *confirmation, conns []*conn, since time.Time) error {
	errs := inGrowingWindow(ctx, conns, func(l *conn) error { return r.catchUp(ctx, l, since, f.tenant) })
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
