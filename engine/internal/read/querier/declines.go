package querier

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// A replica that has just become an owner of some tokens lacks their earlier spans. If the request allows that, the
// replica declines these tokens instead of copying their spans first, and the querier gives them to their other owners.
// Only if no other owner can answer does the querier insist.

// errDeclinedElsewhere cancels the calls of a round in which a replica has declined. The next round calls all replicas
// again, so waiting for the others would only add their time.
var errDeclinedElsewhere = errors.New("another replica has declined its tokens")

// declineWait delays the end of a later round after a decline. A drain makes every replica of a zone decline, and each
// of them would otherwise cost a round of its own.
const declineWait = 100 * time.Millisecond

// endAfterDecline cancels the other calls of a round. A query that has already run for long lets them finish, so that
// replicas which keep declining cannot prevent a result.
func (r *round) endAfterDecline(cancel context.CancelCauseFunc) {
	switch {
	case !r.q.CountOnce():
	case len(r.earlier) == 0:
		cancel(errDeclinedElsewhere)
	case r.mayAbandon:
		time.AfterFunc(declineWait, func() { cancel(errDeclinedElsewhere) })
	}
}

// decline is the reason for excluding a replica from some tokens.
type decline struct {
	view uint64                  // it holds for this ring only
	has  func(token uint32) bool // nil for all tokens
}

func newDecline(view uint64, tokens []ring.TokenRange) *decline {
	if dedup.HasAllTokens(tokens) {
		return &decline{view: view}
	}
	return &decline{view, dedup.HasToken(tokens)}
}

// covers reports whether the replica has declined a range of a ring. Declined tokens are ranges of the same ring or of
// an earlier one, so the two ends usually tell. If they do not, the replica declines again.
func (d *decline) covers(view uint64, keys ring.TokenRange) bool {
	if d == nil || d.view != view {
		return false
	}
	return d.has == nil || d.has(keys.First) || d.has(keys.Last)
}

// declinedFor limits a querier's memory of a decline. Without that memory, each query would take two rounds for as
// long as a replica copies.
const declinedFor = 5 * time.Second

// declines remembers the latest declines. Safe for concurrent use.
type declines struct {
	mu sync.Mutex
	of map[decliner]datedExclusion
}

type decliner struct {
	ReplicaKey
	tenant string
}

type datedExclusion struct {
	Exclusion
	at time.Time
}

// note remembers the declines among some exclusions.
func (d *declines) note(tenantID string, excluded Excluded, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for key, x := range excluded {
		if x.declined != nil {
			d.of[decliner{key, tenantID}] = datedExclusion{x, now}
		}
	}
}

// with returns some exclusions together with the remembered declines of a tenant.
func (d *declines) with(tenantID string, excluded Excluded, now time.Time) Excluded {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := Excluded{}
	for key, x := range d.of {
		if now.Sub(x.at) > declinedFor {
			delete(d.of, key)
		} else if key.tenant == tenantID {
			out[key.ReplicaKey] = x.Exclusion
		}
	}
	maps.Copy(out, excluded)
	return out
}
