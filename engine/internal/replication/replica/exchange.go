package replica

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// goal describes the result that an exchange must achieve.
type goal struct {
	since      time.Time     // a comparison after this time need not be repeated
	flightTime time.Duration // spans that arrived less long ago are left out
	tenant     string        // whose missing spans are copied; "" for all
	// forQuery leaves a copy of many spans to the background, because the query would not wait for it.
	forQuery bool
}

// exchange brings the latest spans of another replica here, under one placement. A link has one exchange at a time.
//
// It compares the digests, and then copies the missing spans of each tenant. The marks of the link change only at the
// end, so that no reader sees a time for which the copying still runs (invariant 6).
//
// If the placement changes meanwhile, the exchange goes on with the one that it began with. What it achieves then
// counts for that epoch only, and the link's debt has the change.
type exchange struct {
	goal
	link  *link
	began time.Time
	// These are the values of the core and of the link when the exchange began.
	share   *share
	epoch   int64
	hadDebt bool

	step      step     // to take now
	queue     []string // the tenants for further steps
	compared  bool
	agreedAt  peerTime  // the time of the response, if both replicas had the same placement
	copyBegan time.Time // of the missing spans
	errs      []error
	// disagreement records the link's disagreement at the end of the exchange.
	disagreement error
}

type stepKind int

const (
	stepEnd     stepKind = iota
	stepCompare          // send the request, and compare the response with the own digests
	stepList             // send the request, whose response lists all tenants
	stepCopy             // copy the tenant's spans of the tokens that the other replica has got since a time
)

// step holds the next task for the caller of the core.
type step struct {
	kind    stepKind
	request *peerpb.DigestRequest
	tenant  string
	tokens  []ring.TokenRange
	since   peerTime
}

// outcome is the result of a step.
type outcome struct {
	err    error
	digest *peerpb.DigestResponse
	// differences has the tenants whose digests differ, each with the time from which spans may be missing here.
	differences map[string]peerTime
	queryWaits  bool // for the end of this exchange
}

// err returns why spans of the goal may still be missing.
func (x *exchange) err() error { return errors.Join(x.errs...) }

// begin starts an exchange.
func (c *core) begin(l *link, g goal, now time.Time) *exchange {
	x := &exchange{goal: g, link: l, began: now, share: c.share, epoch: c.epoch, hadDebt: l.hasDebt()}
	// A comparison that is dated after now was made while the clock was ahead, and is not a recent one.
	if last := l.compared; last.at > own(g.since) && last.at <= own(now) && last.epoch == c.epoch {
		c.beginMissing(x, now)
		return x
	}
	req := &peerpb.DigestRequest{
		Replica: c.id, Since: int64(l.cursor), Owners: c.share.owners, Shards: c.placed.Shards,
		Placement: c.placed.spread().message(),
	}
	if _, lacks := l.missing[g.tenant]; !lacks && l.cursor != 0 { // invariant 7
		req.BlocksOf = g.tenant
	}
	x.step = step{kind: stepCompare, request: req}
	return x
}

// advance takes the outcome of the present step of an exchange, and sets the next step.
func (c *core) advance(x *exchange, o outcome, now time.Time) {
	if o.err != nil {
		x.errs = append(x.errs, x.step.explain(o.err))
	}
	switch {
	case x.step.kind == stepCopy: // the other tenants are copied even if this one has failed
		if o.err == nil {
			delete(x.link.missing, x.step.tenant)
		}
		// After a change of the ring every tenant is in the list, at all replicas at once. A query needs only its own,
		// so it goes first, and the next exchange takes the rest.
		if len(x.queue) > 0 && o.queryWaits && now.Sub(x.copyBegan) > longCopy {
			x.errs = append(x.errs, errCopying)
			x.queue = nil
		}
		c.copyNextMissing(x, now)
	case o.err != nil:
		c.end(x, false)
	default:
		c.noteComparison(x, o, now)
		c.beginMissing(x, now)
	}
}

// explain names the tenant in the error of a step.
func (s *step) explain(err error) error {
	if s.kind != stepCopy {
		return err
	}
	return fmt.Errorf("copy spans of tenant %s: %w", s.tenant, err)
}

func (c *core) beginMissing(x *exchange, now time.Time) {
	x.copyBegan = now
	x.queue = slices.DeleteFunc(slices.Sorted(maps.Keys(x.link.missing)), func(id string) bool {
		return x.tenant != "" && id != x.tenant
	})
	c.copyNextMissing(x, now)
}

func (c *core) copyNextMissing(x *exchange, now time.Time) {
	l := x.link
	if len(x.queue) == 0 {
		l.lacking = len(l.missing) > 0 // of any tenant, also one that this exchange has skipped
		c.end(x, !l.lacking)
		return
	}
	tenantID := x.queue[0]
	tokens := x.share.of(tenantID)
	// The peer lists whole blocks, and after its restart all that it has replayed. So a copy of the latest spans would
	// move some of an absent instance's share. The backfill that ends the wait begins after this exchange.
	if x.epoch == c.epoch && !l.debt.takesOld && c.letsWait(l, now) {
		old := c.owed(l, tenantID).old
		tokens = tokenset.Subtract(tokens, old)
		l.debt.leftOut = l.debt.leftOut || len(old) > 0
	}
	x.step = step{kind: stepCopy, tenant: tenantID, tokens: tokens, since: l.missing[tenantID]}
	x.queue = x.queue[1:]
}

// end publishes what an exchange has achieved. complete says that nothing is missing.
func (c *core) end(x *exchange, complete bool) {
	l := x.link
	x.step = step{kind: stepEnd}
	x.disagreement = l.disagreement
	if x.compared {
		l.compared = mark{own(x.began.Add(-x.flightTime)), x.epoch}
	}
	owes := x.hadDebt && (x.epoch != c.epoch || l.hasDebt()) // a backfill may have ended meanwhile
	if complete && !owes {
		l.caughtUp = l.compared
	}
	owesFromOtherEpoch := owes && x.epoch != c.epoch
	if complete && x.agreedAt != 0 && !owesFromOtherEpoch {
		l.agreement = agreement{max(l.agreement.until, l.cursor), owes, x.agreedAt, x.epoch}
	}
}

// noteComparison notes the tenants of which the other replica has had spans for longer than flightTime that are not
// here. For a query, which names its tenant, it also learns which blocks of the other replica are covered.
func (c *core) noteComparison(x *exchange, o outcome, now time.Time) {
	l := x.link
	d := o.digest
	theirNow := peerTime(o.digest.GetNow())
	x.compared = true
	if !x.hadDebt { // a backfill that ends during the call may not have copied these blocks
		c.cover(x.share, x.tenant, d.GetBlocks(), now)
	}
	c.notePlacement(x, d)
	if l.disagreement == nil && d.GetShards() == x.share.shards {
		x.agreedAt = theirNow
	}
	c.noteProcess(x, d, now)
	if l.cursor == 0 { // all that came before is in the debt
		l.cursor = theirNow
		return
	}
	landed := theirNow.add(-x.flightTime)
	next := theirNow
	for _, t := range d.GetTenants() {
		lacks := l.cursor // if the digests do not reach back that far, any span since then may be missing
		if l.cursor >= peerTime(d.GetFrom()) {
			lacks = o.differences[t.GetTenant()]
			// Spans that may be in flight were not compared, so the cursor must stay before them.
			for _, first := range t.GetFirst() {
				if peerTime(first) > landed {
					next = min(next, peerTime(first)-1)
				}
			}
			if lacks == 0 {
				continue
			}
		}
		if old, ok := l.missing[t.GetTenant()]; !ok || lacks < old { // keeps what an earlier copy has failed to get
			l.missing[t.GetTenant()] = lacks
		}
	}
	l.cursor = next
}

// notePlacement notes how the other replica places spans.
func (c *core) notePlacement(x *exchange, d *peerpb.DigestResponse) {
	l := x.link
	ours := x.share.placed.spread()
	theirs := spreadOf(d.GetPlacement())
	switch {
	case ours.differs(theirs):
		l.disagreement = fmt.Errorf("%w: %s", errOwners, ours.contrast(c.id, theirs, l.id))
	case d.GetOwners() != x.step.request.GetOwners():
		l.disagreement = errOwners
	default:
		l.disagreement = nil
	}
}

// describe completes the response to a comparison with what the core knows, and returns the time from which the
// digests can be compared. That is 0 if the caller places spans differently, because its sums are of other spans then.
func (c *core) describe(req *peerpb.DigestRequest, d *peerpb.DigestResponse, now time.Time) (since int64) {
	ours := c.placed.spread()
	d.Owners = c.share.owners
	d.Shards = c.placed.Shards
	d.Placement = ours.message()
	if req.GetWantsCompleteAge() {
		if until := c.completeUntil(now); !until.IsZero() { // an age of 0 means never
			d.CompleteAge = int64(max(now.Sub(until), 1))
		}
	}
	otherShards := req.GetShards() != 0 && req.GetShards() != c.placed.Shards
	if req.GetOwners() != c.share.owners || otherShards || ours.differs(spreadOf(req.GetPlacement())) {
		return 0
	}
	return req.GetSince()
}

// noteProcess notes what a response says about the peer's process and disk.
func (c *core) noteProcess(x *exchange, d *peerpb.DigestResponse, now time.Time) {
	l := x.link
	before := x.link.process
	p := peerProcess{started: peerTime(d.GetStarted()), disk: d.GetDisk()}
	p.ahead = time.Duration(d.GetNow() - now.UnixNano())
	l.process = p
	if p.started != before.started {
		l.agreement = agreement{}
	}
	if from := l.debt.from; from != nil && !p.continues(from.started, from.cursor) {
		l.debt.from = nil
	}
	// Other restarts need no comparison of all keys, which matters in a rollout.
	if l.cursor != 0 && p.started != 0 && !p.continues(before.started, l.cursor) {
		l.clockWentBack(c.share.tokens)
		x.hadDebt = true
	}
}

// continues reports whether the process dates all its spans after a cursor from the process that started at a time. It
// does not if it has started with an earlier clock than its predecessor had.
func (p *peerProcess) continues(started, cursor peerTime) bool {
	return p.started != 0 && (p.started == started || p.started > cursor.add(flightTime))
}
