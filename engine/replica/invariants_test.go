package replica

import (
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/ring"
)

// Promise is invariant 6 of a link: this replica has the spans of Tokens that Peer had before a time.
type Promise struct {
	Peer   string
	Before time.Time
	Tokens []ring.TokenRange
}

// CheckInvariants checks the invariants of every [link], and returns the promises that only the caller can check. All
// goroutines of the reconciler must be blocked.
func (r *Reconciler) CheckInvariants(tenantID string) (promises []Promise, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.core
	for _, l := range c.links {
		if err := l.check(r.cfg.Now(), len(r.conns[l.id].busy) > 0); err != nil {
			return nil, fmt.Errorf("link to %s: %w", l.id, err)
		}
		if at := time.Unix(0, l.complete); at.After(c.changed) {
			promises = append(promises, Promise{l.id, at, ownedBy(c.id, c.placed.of(tenantID))})
		}
	}
	return promises, nil
}

func (l *link) check(now time.Time, busy bool) error {
	synced, complete := l.synced, l.complete
	switch {
	case l.copied < 0 || l.copied > l.changes || l.lastMove < 1 || l.lastMove > l.changes:
		return fmt.Errorf("invariant 1: %d changes, copied at %d, last move at %d", l.changes, l.copied, l.lastMove)
	case l.copied == l.changes && len(l.gained) > 0:
		return fmt.Errorf("invariant 2: %v were gained, and no copy is due", l.gained)
	case l.verified == 0 && (synced != 0 || complete != 0 || len(l.missing) > 0):
		return fmt.Errorf("invariant 3: nothing is verified, but synced %d, complete %d, missing %v",
			synced, complete, l.missing)
	case l.lacking && len(l.missing) == 0 && !busy:
		return errors.New("invariant 4: lacking, but nothing is missing")
	case synced > now.UnixNano() || complete > synced+int64(settle):
		return fmt.Errorf("invariant 5: complete %d, synced %d, now %d", complete, synced, now.UnixNano())
	}
	for tenantID, since := range l.missing {
		if since > l.verified+int64(settle) {
			return fmt.Errorf("invariant 4: spans of %s are missing since %d, verified %d", tenantID, since, l.verified)
		}
	}
	return nil
}
