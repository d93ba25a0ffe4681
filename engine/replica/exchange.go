package replica

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/peer/peerpb"
	"github.com/ringctl/ringctl/engine/ring"
)

// goal describes the result that an exchange must achieve.
type goal struct {
	since  time.Time     // a comparison after this time need not be repeated
	settle time.Duration // spans that arrived less long ago are left out
	tenant string        // whose missing spans are copied; "" for all
}

// exchange brings the spans of another replica here, under one placement. A link has one exchange at a time.
//
// The order of its steps is compare, list, copy gained, copy missing. The first comparison only sets verified, so the
// copy of all earlier spans must come after it, or spans that arrive in between would be in neither. synced and
// complete change only at the end, so that no reader sees a time for which the copying still runs (invariant 6).
//
// If the placement changes meanwhile, the exchange goes on with the one that it began with. What it achieves then
// counts for that epoch only, and the link remembers the change for the next exchange.
type exchange struct {
	goal
	link  *link
	began time.Time
	// These are the values of the core and of the link when the exchange began.
	placed        snapshot
	epoch         int64
	owned, gained []ring.TokenRange
	changes       int
	uncopied      bool

	step      step     // to take now
	queue     []string // the tenants for further steps of this kind
	compared  bool
	agreedAt  int64     // the time of the response, if both replicas had the same placement
	copyBegan time.Time // of the missing spans
	errs      []error
	// disagreement records the link's disagreement at the end of the exchange.
	disagreement error
}

type stepKind int

const (
	stepCompare     stepKind = iota // send the request, and compare the response with the own digests
	stepList                        // send the request, whose response lists all tenants
	stepCopyGained                  // copy the tenant's spans of exchange.tokens
	stepCopyMissing                 // the same for the spans that the other replica has got since a time
	stepEnd
)

// step holds the next task for the caller of the core.
type step struct {
	kind    stepKind
	request *peerpb.DigestRequest
	tenant  string
	since   int64
}

// outcome is the result of a step.
type outcome struct {
	err    error
	digest *peerpb.DigestResponse
	// differences has the tenants whose digests differ, each with the time from which spans may be missing here.
	differences map[string]int64
	queryWaits  bool // for the end of this exchange
}

// tokens returns the tokens that the present step copies.
func (x *exchange) tokens(self string) []ring.TokenRange {
	switch {
	case x.placed.shardSize(x.step.tenant) > 0: // the ring does not show which tokens of a shard are new
		return ownedBy(self, x.placed.of(x.step.tenant))
	case x.step.kind == stepCopyGained:
		return x.gained
	}
	return x.owned
}

// err returns why spans of the goal may still be missing.
func (x *exchange) err() error { return errors.Join(x.errs...) }

// begin starts an exchange.
func (c *core) begin(l *link, g goal, now time.Time) *exchange {
	x := &exchange{
		goal: g, link: l, began: now, placed: c.placed, epoch: c.epoch, owned: c.owned,
		gained: l.gained, changes: l.changes, uncopied: l.uncopied(),
	}
	// A comparison that is dated after now was made while the clock was ahead, and is not a recent one.
	if l.synced > g.since.UnixNano() && l.synced <= now.UnixNano() && l.syncedEpoch == c.epoch {
		c.listTenants(x, now)
		return x
	}
	req := &peerpb.DigestRequest{
		Replica: c.id, Since: l.verified, Owners: c.hash, Shards: c.placed.Shards,
		Placement: c.placed.spread().message(), WantsCompleteAge: c.thin.copies > 0,
	}
	if _, lacks := l.missing[g.tenant]; !lacks && !x.uncopied { // invariant 7
		req.BlocksOf = g.tenant
	}
	x.step = step{kind: stepCompare, request: req}
	return x
}

// advance takes the outcome of the present step of an exchange, and sets the next step.
func (c *core) advance(x *exchange, o outcome, now time.Time) {
	if o.err != nil && x.step.tenant != "" {
		o.err = fmt.Errorf("copy spans of tenant %s: %w", x.step.tenant, o.err)
	}
	if o.err != nil {
		x.errs = append(x.errs, o.err)
	}
	switch kind := x.step.kind; {
	case kind == stepCopyMissing: // the other tenants are copied even if this one has failed
		if o.err == nil {
			delete(x.link.missing, x.step.tenant)
		}
		// After a change of the ring every tenant is in the list, at all replicas at once. A query needs only its own,
		// so it goes first, and the next exchange takes the rest.
		if len(x.queue) > 0 && o.queryWaits && now.Sub(x.copyBegan) > longCopy {
			x.errs, x.queue = append(x.errs, errCopying), nil
		}
		c.copyNextMissing(x)
	case o.err != nil:
		c.end(x, false)
	case kind == stepCompare:
		c.noteComparison(x, o, now)
		c.listTenants(x, now)
	case kind == stepList:
		for _, t := range o.digest.GetTenants() {
			x.queue = append(x.queue, t.GetTenant())
		}
		c.copyNextGained(x, now)
	case kind == stepCopyGained:
		c.copyNextGained(x, now)
	}
}

// listTenants begins the copy of the gained tokens, if one is due.
func (c *core) listTenants(x *exchange, now time.Time) {
	if !x.uncopied {
		c.beginMissing(x, now)
		return
	}
	x.step = step{kind: stepList, request: &peerpb.DigestRequest{Replica: c.id}}
}

func (c *core) copyNextGained(x *exchange, now time.Time) {
	if len(x.queue) > 0 {
		x.step, x.queue = step{kind: stepCopyGained, tenant: x.queue[0]}, x.queue[1:]
		return
	}
	l := x.link
	l.copied = x.changes        // not l.changes: a change during the copy needs another one (invariant 2)
	if l.changes == x.changes { // otherwise tokens may have been lost and gained again
		l.gained = nil
	}
	c.beginMissing(x, now)
}

func (c *core) beginMissing(x *exchange, now time.Time) {
	x.copyBegan = now
	x.queue = slices.DeleteFunc(slices.Sorted(maps.Keys(x.link.missing)), func(id string) bool {
		return x.tenant != "" && id != x.tenant
	})
	c.copyNextMissing(x)
}

func (c *core) copyNextMissing(x *exchange) {
	l := x.link
	if len(x.queue) > 0 {
		x.step = step{kind: stepCopyMissing, tenant: x.queue[0], since: l.missing[x.queue[0]]}
		x.queue = x.queue[1:]
		return
	}
	l.lacking = len(l.missing) > 0 // of any tenant, also one that this exchange has skipped
	c.end(x, !l.lacking)
}

// end publishes what an exchange has achieved.
func (c *core) end(x *exchange, complete bool) {
	l := x.link
	if x.compared {
		l.synced, l.syncedEpoch = x.began.Add(-x.settle).UnixNano(), x.epoch
	}
	if complete {
		l.complete, l.completeEpoch = l.synced, l.syncedEpoch
	}
	if complete && x.agreedAt != 0 {
		l.agreed, l.compared, l.comparedEpoch = max(l.agreed, l.verified), x.agreedAt, x.epoch
	}
	x.step, x.disagreement = step{kind: stepEnd}, l.disagreement
}

// noteComparison notes the tenants of which the other replica has had spans for longer than settle that are not here.
// For a query, which names its tenant, it also learns which blocks of the other replica are covered.
func (c *core) noteComparison(x *exchange, o outcome, now time.Time) {
	l, d := x.link, o.digest
	x.compared = true
	c.cover(x.epoch, x.tenant, d.GetBlocks(), now)
	l.ahead = d.GetNow() - now.UnixNano()
	c.notePlacement(x, d, now)
	if l.disagreement == nil && d.GetShards() == x.placed.Shards {
		x.agreedAt = d.GetNow()
	}
	if d.GetStarted() != l.started || d.GetComplete() != l.diskSince {
		l.agreed = 0
	}
	l.surveys, l.diskSince = d.GetSurveys(), d.GetComplete()
	c.noteLoss(l, d.GetComplete())
	c.noteRestart(x, d.GetStarted())
	if l.verified == 0 { // all that came before is copied with the gained ranges
		l.verified = d.GetNow()
		return
	}
	settled, next := d.GetNow()-int64(x.settle), d.GetNow()
	for _, t := range d.GetTenants() {
		lacks := l.verified // if the digests do not reach back that far, any span since then may be missing
		if l.verified >= d.GetFrom() {
			lacks = o.differences[t.GetTenant()]
			// Spans that have not settled were not compared, so verified must stay before them.
			for _, first := range t.GetFirst() {
				if first > settled {
					next = min(next, first-1)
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
	l.verified = next
}

// notePlacement notes how the other replica places spans, and which other placements it has seen in use.
func (c *core) notePlacement(x *exchange, d *peerpb.DigestResponse, now time.Time) {
	l, own, theirs := x.link, x.placed.spread(), spreadOf(d.GetPlacement())
	switch {
	case own.differs(theirs):
		l.disagreement = fmt.Errorf("%w: %s", errOwners, own.contrast(c.id, theirs, l.id))
	case d.GetOwners() != x.step.request.GetOwners():
		l.disagreement = errOwners
	default:
		l.disagreement = nil
	}
	if d.GetShards() != 0 && d.GetShards() != x.placed.Shards {
		c.disputed = now
	}
	c.noteMisplaced(d.GetMisplacedAge(), now)
	// The moment of the response lies between began and now. Each of these takes the one that promises less.
	if age := d.GetCompleteAge(); age > 0 && l.disagreement == nil {
		l.hasAllUntil = x.began.Add(-time.Duration(age))
	}
	if copies := int(d.GetThinCopies()); copies > 0 {
		c.noteThin(copies, now.Add(time.Duration(d.GetThinFor())))
	}
	c.noteWriter(theirs, now)
	c.endThin(now)
}

// noteMisplaced notes how long ago another replica got a push by another shard size; 0 is never.
func (c *core) noteMisplaced(age int64, now time.Time) {
	if age > 0 {
		c.disputed = later(c.disputed, now.Add(-time.Duration(age)))
	}
}

// ageOf returns the nanoseconds since a time for a message, in which 0 means never.
func ageOf(at, now time.Time) int64 {
	if at.IsZero() {
		return 0
	}
	return int64(max(now.Sub(at), 1))
}

// describe completes the response to a comparison with what the core knows, and returns the time from which the
// digests can be compared. That is 0 if the caller places spans differently, because its sums are of other spans then.
func (c *core) describe(req *peerpb.DigestRequest, d *peerpb.DigestResponse, now time.Time) (since int64) {
	own := c.placed.spread()
	d.Owners, d.Shards, d.Placement, d.MisplacedAge = c.hash, c.placed.Shards, own.message(), ageOf(c.misplaced, now)
	if c.thin.copies > 0 && !c.thin.until.IsZero() {
		d.ThinCopies, d.ThinFor = uint32(c.thin.copies), int64(c.thin.until.Sub(now))
	}
	if req.GetWantsCompleteAge() {
		d.CompleteAge = ageOf(c.completeUntil(now), now)
	}
	otherShards := req.GetShards() != 0 && req.GetShards() != c.placed.Shards
	if req.GetOwners() != c.hash || otherShards || own.differs(spreadOf(req.GetPlacement())) {
		return 0
	}
	return req.GetSince()
}

// noteRestart begins anew with a replica whose process has started with an earlier clock than its predecessor had.
// It dates new spans before verified, so only a comparison of all keys finds them. Other restarts need none, which
// matters in a rollout: a replica does not confirm while it compares many keys.
func (c *core) noteRestart(x *exchange, started int64) {
	l := x.link
	isNew := started != 0 && started != l.started
	l.started = started
	if !isNew || started > l.verified+int64(settle) {
		return
	}
	l.gained, l.verified = c.owned, 0
	l.changes++
	for id := range l.missing {
		l.missing[id] = 0
	}
	x.gained, x.uncopied = x.owned, true
	if x.epoch == c.epoch {
		x.changes = l.changes
	}
}

// noteLoss notes since when another replica has kept its spans, by its clock. One that joins with an empty disk has
// lost none.
func (c *core) noteLoss(l *link, complete int64) {
	l.keptSince = time.Unix(0, complete-l.ahead)
	i, ok := c.placed.ring.InstanceByID(l.id)
	if ok && complete/int64(time.Second) > i.RegisteredTimestamp {
		c.left = later(c.left, l.keptSince)
	}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
