package replica

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// checkpoint records that this replica has once had all spans of a peer.
//
// Invariant 9: each span that the peer counted before the cursor, and whose token is in the share, is here or in a
// block. That stays true whatever the ring does afterwards, and also for the next process on this disk. So a replica
// that owns these tokens again copies only what the peer has got since.
type checkpoint struct {
	share   *share
	cursor  peerTime
	started peerTime // the process of the peer, by whose clock the cursor is
}

// takeCheckpoints renews the checkpoints of the links without a debt. It keeps those from before an absence, of this
// replica or of another one, because their share is the one that will come back.
func (c *core) takeCheckpoints() {
	if len(c.share.tokens) == 0 || len(c.absent) > 0 {
		return
	}
	for _, l := range c.links {
		if l.hasDebt() || l.process.started == 0 {
			continue
		}
		cursor := l.cursor
		for _, since := range l.missing {
			cursor = min(cursor, since)
		}
		l.debt.from = &checkpoint{c.share, cursor, l.process.started}
	}
}

// owing divides the debt of a link for one tenant.
type owing struct {
	recent []ring.TokenRange // this replica lacks only the spans since the checkpoint
	old    []ring.TokenRange // it may lack any span
}

// owed returns the tokens of a tenant whose earlier spans this replica has yet to copy from a peer.
func (c *core) owed(l *link, tenantID string) owing {
	if !l.hasDebt() {
		return owing{}
	}
	tokens := c.share.of(tenantID)
	if c.placed.shardSize(tenantID) == 0 { // the ring does not show which tokens of a shard are new
		tokens = tokenset.Intersect(tokens, l.debt.gained)
	}
	tokens = tokenset.Subtract(tokens, l.debt.done[tenantID])
	if l.debt.from == nil || len(tokens) == 0 {
		return owing{old: tokens}
	}
	old := tokenset.Subtract(tokens, l.debt.from.share.formerOf(tenantID, c.share))
	return owing{tokenset.Subtract(tokens, old), old}
}

// owes reports whether the debt of a link has any of some tokens of a tenant.
func (c *core) owes(l *link, tenantID string, tokens []ring.TokenRange) bool {
	o := c.owed(l, tenantID)
	return len(tokenset.Intersect(o.recent, tokens)) > 0 || len(tokenset.Intersect(o.old, tokens)) > 0
}

// backfill pays the debt of a link. A link has one backfill at a time. Exchanges go on meanwhile, so that queries for
// the other tokens do not wait for a large copy.
//
// Its order is prepare, exchange, list the tenants, copy. The exchange begins after the backfill was prepared, and has
// ended before the copies begin. So each span of a gained token is either listed by a copy, or comes later and is found
// by an exchange that looks for this token.
//
// A change of the owners ends a backfill. The spans that it has copied stay, and so does the link's record of the
// tenants that it has finished.
type backfill struct {
	link    *link
	tenant  string // "" for all
	changes int    // of the debt, when the copies began
	step    step   // to take now
	queue   []step
	skipped bool // old spans, because an instance is absent
	err     error
}

// needsBackfill reports whether a link has a debt that cannot wait.
func (c *core) needsBackfill(l *link, now time.Time) bool {
	return l.hasDebt() && (!l.debt.postponed || !c.letsWait(l, now))
}

// prepareBackfill decides whether a backfill copies old spans too. The caller must call endBackfill.
func (c *core) prepareBackfill(l *link, tenantID string, now time.Time) *backfill {
	l.debt.takesOld = !c.letsWait(l, now)
	return &backfill{link: l, tenant: tenantID}
}

func (c *core) endBackfill(b *backfill) { b.link.debt.takesOld = false }

// beginBackfill sets the first step of a backfill, after its exchange.
func (c *core) beginBackfill(b *backfill, x *exchange) {
	l := b.link
	b.changes = l.debt.changes
	switch {
	case !l.hasDebt():
	case x.epoch != c.epoch:
		b.err = errChanged
	case l.compared.epoch != c.epoch:
		b.err = x.err()
	case b.tenant != "":
		c.queueCopies(b, b.tenant)
		c.nextCopy(b)
	default:
		b.step = step{kind: stepList, request: &peerpb.DigestRequest{Replica: c.id}}
	}
}

// advanceBackfill takes the outcome of the present step of a backfill, and sets the next step.
func (c *core) advanceBackfill(b *backfill, o outcome) {
	switch {
	case b.isOutdated():
		b.step = step{}
		b.err = errChanged
		return
	case o.err != nil:
		b.err = b.step.explain(o.err)
		b.step = step{}
		return
	case !b.link.hasDebt(): // a survey has shown meanwhile that nothing is left to copy
		b.step = step{}
		return
	case b.step.kind == stepCopy:
		b.link.copiedTokens(b.step.tenant, b.step.tokens)
	}
	for _, t := range o.digest.GetTenants() {
		c.queueCopies(b, t.GetTenant())
	}
	c.nextCopy(b)
}

// isOutdated reports whether the debt has changed since the copies began.
func (b *backfill) isOutdated() bool { return b.link.debt.changes != b.changes }

func (c *core) queueCopies(b *backfill, tenantID string) {
	o := c.owed(b.link, tenantID)
	d := &b.link.debt
	if len(o.recent) > 0 {
		b.queue = append(b.queue, step{kind: stepCopy, tenant: tenantID, tokens: o.recent, since: d.from.cursor})
	}
	switch {
	case len(o.old) == 0:
	case d.takesOld:
		b.queue = append(b.queue, step{kind: stepCopy, tenant: tenantID, tokens: o.old})
	default:
		b.skipped = true
	}
}

func (c *core) nextCopy(b *backfill) {
	if len(b.queue) > 0 {
		b.step = b.queue[0]
		b.queue = b.queue[1:]
		return
	}
	l := b.link
	b.step = step{}
	switch {
	case b.tenant != "" || !l.hasDebt(): // only the list of the tenants shows that all are done
	case b.skipped, l.debt.leftOut && !l.debt.takesOld: // perhaps of a tenant that is newer than the list
		l.debt.postponed = true
	default:
		l.paidDebt()
		if len(l.missing) == 0 {
			l.caughtUp = l.compared
		}
	}
}
