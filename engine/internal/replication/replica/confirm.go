package replica

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

var errOtherView error = gap.Gap{Code: gap.OtherView, Text: query.OtherView}

// checkView returns an error if the querier has planned a request with other rings than this replica knows.
func (r *Reconciler) checkView(q *query.Request) error {
	hasOtherOwners := q.View != 0 && q.View != r.cfg.View()
	isOlder := q.ViewTime != 0 && r.cfg.ViewTime != nil && q.ViewTime < r.cfg.ViewTime()
	if hasOtherOwners || isOlder {
		return errOtherView
	}
	if q.Placement == nil {
		return nil
	}
	placed := r.cfg.snapshot()
	theirs := spread{q.Placement.Factor, q.Placement.ZoneAware}
	if own := placed.spread(); own.differs(theirs) {
		return gap.New(gap.OtherView, "%s", own.contrast(r.cfg.ID, theirs, q.Placement.Process))
	}
	return nil
}

// mayHold reports whether replicas of this role may hold recent spans for a request.
func (r *Reconciler) mayHold(q *query.Request) bool {
	return q.Placement == nil || q.Placement.Receives || slices.Contains(r.store.Tenants(), q.Tenant)
}

// missingPushes returns an error if spans that distributors have pushed may be missing for a request. Otherwise it
// returns [query.Response.Heard].
func (r *Reconciler) missingPushes(ctx context.Context, q *query.Request) (heard []uint64, _ error) {
	switch disk := r.disk.Load(); {
	case disk == UncheckedDisk:
		return nil, errStarting
	case q.Disk != 0 && disk != 0 && q.Disk != disk: // the earlier disk may have had spans of any tenant
		return nil, errOtherView
	}
	mayHold := r.mayHold(q)
	if err := r.checkView(q); err != nil && (mayHold || r.cfg.Follower != nil) {
		return nil, err
	}
	if !mayHold || !q.Confirm {
		return nil, nil
	}
	tokens, _ := q.Tokens()
	f := &confirmation{tenant: q.Tenant, wanted: tokenset.Of(tokens), mayDecline: q.MayDecline}
	f.needsAll = q.Placement != nil && q.Placement.NeedsAll
	err := r.confirmPatiently(ctx, f)
	return f.heard, r.explainShard(q, err)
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

// declinedError says that this replica would have to copy many spans of some tokens first.
type declinedError struct {
	error
	tokens []ring.TokenRange
}

func (e declinedError) Unwrap() error { return e.error }

// decline returns the error with which a confirmation leaves some tokens to their other owners.
func decline(why error, tokens []ring.TokenRange) error {
	return declinedError{error: why, tokens: slices.Clone(tokens)}
}

// confirmPatiently returns nil when this replica has every wanted span that the disks in f.heard had before the call,
// and these disks are enough for its ring. With mayDecline, it returns a [declinedError] instead of waiting for a large
// copy.
func (r *Reconciler) confirmPatiently(ctx context.Context, f *confirmation) error {
	deadline := time.Now().Add(confirmTimeout)
	for attempt := uint64(1); ; attempt++ {
		err := r.confirm(ctx, f)
		if err == nil {
			return nil
		}
		if why, ok := errors.AsType[gap.Gap](err); ok && why.Code == gap.Copying {
			return r.refuseForCopy(f, err)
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

// refuseForCopy returns the error of a confirmation that would have to wait for a copy.
func (r *Reconciler) refuseForCopy(f *confirmation, err error) error {
	if _, declined := errors.AsType[declinedError](err); declined {
		return err
	}
	if f.mayDecline {
		return decline(err, tokenset.Of(nil))
	}
	r.m.unconfirmed.Inc()
	r.repairs.skipRests(r.cfg.Now())
	return err
}

// errNewOwner says that this replica has not copied the earlier spans of some tokens.
var errNewOwner error = gap.New(gap.Copying, "it has become an owner of these tokens only just now")

var errStarting error = gap.New(gap.Copying, "it has just started")

// begin prepares a confirmation. If the replica lacks the earlier spans of a wanted token, and will for a while, it
// declines all such tokens. If it may not decline, it stops waiting for absent instances.
func (r *Reconciler) begin(f *confirmation) (now time.Time, _ error) {
	now = r.lock()
	defer r.mu.Unlock()
	c := r.core
	f.epoch = c.epoch
	if f.mayDecline && r.checkStart(now) != nil { // its caches are empty too
		return now, decline(errStarting, tokenset.Of(nil))
	}
	var lacks []ring.TokenRange
	waits := c.awaitsReturn(now)
	for _, to := range r.connect(now) {
		if !to.link.hasDebt() || to.failed.Load() {
			continue
		}
		switch {
		case f.mayDecline && to.backfilling.isLong(now):
			o := c.owed(to.link, f.tenant)
			lacks = tokenset.Union(lacks, tokenset.Union(o.old, o.recent))
		case (waits || f.mayDecline) && to.link.debt.from != nil:
			lacks = tokenset.Union(lacks, c.owed(to.link, f.tenant).old)
		}
	}
	switch {
	case len(tokenset.Intersect(lacks, f.wanted)) == 0:
	case f.mayDecline:
		return now, decline(errNewOwner, lacks)
	default:
		c.stopWaiting()
	}
	return now, nil
}

// confirm finds out which healthy replicas are equal to this one, and lets the core judge whether these are enough. It
// counts a replica as equal only for a survey or an exchange that began after the query. The state of a link does not
// tell that: the comparisons of every second change it meanwhile.
//
// Replicas that are slow, or that the coordinator has not reached, first count as unreachable. The rule
// holds whatever the reason for that is. Only if it then refuses does the query wait for these replicas.
func (r *Reconciler) confirm(ctx context.Context, f *confirmation) error {
	since, err := r.begin(f)
	if err != nil {
		return err
	}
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
	if f.needsAll {
		needed = append(needed, reserve...)
		reserve = nil
	}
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
	for _, to := range conns {
		result := r.core.vouch(to.link, found, f, now)
		switch {
		case result == nil:
		case errors.Is(result, errOwners):
			return nil, nil, result
		case to.failed.Load():
			result = errUnreachable
		case to.exchanging.isLong(now), to.backfilling.isLong(now) && r.core.owes(to.link, f.tenant, f.wanted):
			result = errCopying
		case errors.Is(result, errUnreachable), to.isSlowerThan(limit):
			result = errUnreachable
			reserve = append(reserve, to)
		default:
			result = errUnreachable
			needed = append(needed, to) // until its exchange has ended
		}
		f.results[to.link.id] = result
	}
	// Replicas that hang come last, because each of them holds up the following ones. Whole zones often hang together.
	inZone := map[string]int{}
	for _, to := range reserve {
		inZone[to.link.zone]++
	}
	slices.SortStableFunc(reserve, func(a, b *conn) int {
		return cmp.Or(cmp.Compare(inZone[a.link.zone], inZone[b.link.zone]),
			cmp.Compare(b.link.agreement.until, a.link.agreement.until))
	})
	return needed, reserve, nil
}

// judgeWith adds the results of exchanges with some replicas to a confirmation, and returns the decision of the core.
// If the exchanges take long, it does without the remaining ones as soon as the core allows that.
func (r *Reconciler) judgeWith(ctx context.Context, f *confirmation, conns []*conn, since time.Time) error {
	judge := func(c *core, _ time.Time) error { return c.judge(f, r.disk.Load()) }
	if len(conns) == 0 {
		return decide(r, judge)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		from *conn
		err  error
	}
	results := make(chan result, len(conns))
	go inGrowingWindow(ctx, conns, func(to *conn) error { return r.catchUp(ctx, to, since, f) },
		func(to *conn, err error) { results <- result{to, err} })
	tick := time.NewTicker(slowFrom)
	defer tick.Stop()
	for pending := len(conns); pending > 0; {
		select {
		case x := <-results:
			f.results[x.from.link.id] = x.err
			pending--
		case <-tick.C:
			if !f.needsAll && decide(r, judge) == nil {
				return nil
			}
			now := r.cfg.Now()
			if left, _ := r.repairs.left(1, now); left > 0 && f.mayDecline && now.Sub(since) > longCopy {
				return errCopying // as after a hang, when it has missed some spans of every other replica
			}
		}
	}
	return decide(r, judge)
}

// catchUp returns nil when this replica has all wanted spans that another one had at a time.
func (r *Reconciler) catchUp(ctx context.Context, to *conn, since time.Time, f *confirmation) error {
	owes := func() bool {
		return decide(r, func(c *core, _ time.Time) bool { return c.owes(to.link, f.tenant, f.wanted) })
	}
	var x *exchange
	var err error
	g := goal{since: since, tenant: f.tenant, forQuery: true}
	if !owes() {
		x, err = r.exchange(ctx, to, g)
	}
	if err == nil && (x == nil || owes()) { // the exchange may have found that the peer's clock went back
		x, err = r.backfillForQuery(ctx, to, g, f.mayDecline)
	}
	switch {
	case err == nil && x.disagreement == nil && owes():
		return errChanged
	case err == nil:
		return x.disagreement
	case to.failed.Load():
		return errUnreachable
	case ctx.Err() != nil && slices.Contains(r.Uncopied(), to.link.id):
		return gap.New(gap.Copying, "%v", err)
	}
	return err
}

// backfillForQuery pays the debt of a link for one tenant. A query that may go elsewhere waits only briefly for that.
func (r *Reconciler) backfillForQuery(ctx context.Context, to *conn, g goal, mayDecline bool) (*exchange, error) {
	patience := confirmTimeout
	if mayDecline {
		patience = longCopy
	}
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if to.backfilling.acquire(waiting) != nil {
		return nil, errCopying
	}
	defer to.backfilling.release()
	return r.backfill(ctx, to, g, patience)
}
