package replica

import (
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Promise is an invariant of a link that only the stores can check: this replica has the spans of Tokens that Peer had
// counted before a time. The clocks of both replicas must be equal.
type Promise struct {
	Invariant int
	Peer      string
	Before    time.Time
	Tokens    []ring.TokenRange
}

// CheckInvariants checks the invariants of every [link], and returns the promises that only the caller can check.
// running returns the process of a peer, or nil. All goroutines of the reconcilers must be blocked.
func (r *Reconciler) CheckInvariants(tenantID string, running func(id string) *Reconciler) ([]Promise, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var promises []Promise
	c := r.core
	for _, l := range c.links {
		if err := l.check(r.cfg.Now(), r.conns[l.id].exchanging.runs()); err != nil {
			return nil, fmt.Errorf("link to %s: %w", l.id, err)
		}
		if at := l.caughtUp.at.time(); at.After(c.changed) {
			promises = append(promises, Promise{6, l.id, at, c.share.of(tenantID)})
		}
		if tokens := c.agreedTokens(l, tenantID, running(l.id)); tokens != nil {
			promises = append(promises, Promise{8, l.id, l.agreement.until.here(0), tokens})
		}
		if from := l.debt.from; from != nil {
			promises = append(promises, Promise{9, l.id, from.cursor.here(0), from.share.formerOf(tenantID, c.share)})
		}
	}
	return promises, nil
}

// agreedTokens returns the tokens of invariant 8. It returns nil if the peer's next sums will end the agreement.
func (c *core) agreedTokens(l *link, tenantID string, peer *Reconciler) []ring.TokenRange {
	if peer == nil || l.agreement.until == 0 {
		return nil
	}
	d := peer.digests
	d.mu.Lock()
	defer d.mu.Unlock()
	mayMove := len(d.former) > 0 || d.scan != nil || peerTime(max(d.moves[c.id], d.movesFrom)) >= l.agreement.until
	if mayMove || peerTime(d.started) != l.process.started || d.placed.ring == nil {
		return nil
	}
	tokens := ownedBy(c.id, d.placed.uncached(tenantID))
	if l.agreement.exceptDebt { // the survey counts only if the peer has the same placement
		owed := c.owed(l, tenantID)
		tokens = tokenset.Subtract(tokenset.Intersect(tokens, c.share.of(tenantID)), tokenset.Union(owed.old, owed.recent))
	}
	return tokens
}

func (l *link) check(now time.Time, exchanging bool) error {
	d, compared, caughtUp := &l.debt, l.compared.at, l.caughtUp.at
	switch {
	case d.paid < 0 || d.paid > d.changes:
		return fmt.Errorf("invariant 1: %d changes, paid at %d", d.changes, d.paid)
	case !l.hasDebt() && (len(d.gained) > 0 || len(d.done) > 0):
		return fmt.Errorf("invariant 2: %v were gained and %v done, and no backfill is due", d.gained, d.done)
	case l.cursor == 0 && (compared != 0 || caughtUp != 0 || len(l.missing) > 0):
		return fmt.Errorf("invariant 3: no cursor, but compared %d, caught up %d, missing %v", compared, caughtUp, l.missing)
	case l.lacking && len(l.missing) == 0 && !exchanging:
		return errors.New("invariant 4: lacking, but nothing is missing")
	case compared > own(now) || caughtUp > compared+ownTime(flightTime):
		return fmt.Errorf("invariant 5: caught up %d, compared %d, now %d", caughtUp, compared, own(now))
	}
	for tenantID, since := range l.missing {
		if since > l.cursor.add(flightTime) {
			return fmt.Errorf("invariant 4: spans of %s are missing since %d, cursor %d", tenantID, since, l.cursor)
		}
	}
	return nil
}
