package replica

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// link holds what this replica knows of the spans of another one, its peer.
//
// A span that the peer has and this replica owns is found in one of two ways. If the span arrived while the owners were
// the same, it shows in the digests, and an [exchange] copies it. If it arrived before a change of the owners, or
// before the link existed, it is a part of the link's [debt], and a [backfill] copies it.
//
// The invariants stand beside their fields. CheckInvariants in invariants_test.go checks them after every step of the
// simulation, and testdata/transitions has examples of how the fields change.
type link struct {
	id, addr, zone string
	seen           time.Time // in the ring
	process        peerProcess

	// cursor divides the peer's spans: each earlier one is here, in missing or in the debt. It is 0 before the first
	// comparison.
	//
	// Invariant 3: if cursor is 0, so are compared and caughtUp, and missing is empty.
	cursor peerTime
	// missing has the tenants with spans that are not here, and since when the peer has these spans.
	//
	// Invariant 4: each time is at most cursor + flightTime. The cursor steps back before spans that may be in flight,
	// which only compares them again. Between exchanges, lacking implies that missing is not empty.
	missing map[string]peerTime
	lacking bool // the last exchange has left something in missing

	// compared is when this replica last knew all that the peer had.
	//
	// Invariant 5: compared is not in the future, and caughtUp is at most compared + flightTime. It may exceed
	// compared, because a periodic exchange leaves out the last moments and so sets compared back.
	compared mark
	// caughtUp is the last value of compared at which nothing was missing or owed.
	//
	// Invariant 6: if the owners have not changed since, every span that the peer had counted then, and that this
	// replica owns, is here or in a block. A span is counted before it is acknowledged. Confirmations rest on this.
	caughtUp mark

	debt      debt
	agreement agreement
	// disagreement is set if the peer knew other owners at the last comparison. It wraps errOwners.
	disagreement error
}

// peerProcess describes the peer as of its last response.
type peerProcess struct {
	started peerTime
	disk    uint64        // see [Reconciler.NoteDisk]
	ahead   time.Duration // its clock of this replica's
}

// mark is the time at which a comparison began, and the epoch of the core at that time.
type mark struct {
	at    ownTime
	epoch int64
}

// debt has the tokens whose earlier spans this replica has yet to copy from the peer.
type debt struct {
	// changes counts the changes of the owners, any of which may change the shard of a tenant. paid is its value at the
	// end of the last backfill.
	//
	// Invariant 1: 0 <= paid <= changes. A new link counts as a change.
	changes, paid int
	// gained has the tokens of the whole ring that this replica has gained since the last backfill.
	//
	// Invariant 2: gained and done are empty if paid == changes. No range is forgotten before its spans are copied.
	gained []ring.TokenRange
	// done has the tokens that a backfill has copied for each tenant, and that were not gained again since.
	done map[string][]ring.TokenRange
	// from shortens a backfill. It is nil if nothing is known.
	from *checkpoint

	postponed bool // a backfill has done all that cannot wait for an absent instance
	leftOut   bool // an exchange has left out spans, because they can wait too
	takesOld  bool // a backfill runs that lets nothing wait
}

// agreement lets surveys stand in for exchanges.
type agreement struct {
	// until is 0 if there is no agreement.
	//
	// Invariant 8: each span that the peer counted before until, and that this replica owns by the peer's present
	// placement, is here or in a block, or the peer's next sums report a move at until or later. This does not depend on
	// the placement here, so an agreement outlasts changes of the owners, but not a restart.
	until peerTime
	// exceptDebt excludes the spans of the debt from invariant 8. The debt does depend on the placement here, so such an
	// agreement ends with the epoch.
	exceptDebt bool
	made       peerTime // when the peer responded to the last exchange that has set until
	epoch      int64    // in which that exchange began
}

func newLink(id string, owned []ring.TokenRange, from *checkpoint) *link {
	return &link{id: id, missing: map[string]peerTime{}, debt: debt{changes: 1, gained: owned, from: from}}
}

// hasDebt reports whether the peer may have spans of keys that this replica has gained.
func (l *link) hasDebt() bool { return l.debt.paid < l.debt.changes }

// ownersChanged begins a new epoch, in which this replica has gained some tokens. What was done for a tenant stays done
// if keeps says that the ring shows all tokens that the tenant has gained.
func (l *link) ownersChanged(gained []ring.TokenRange, keeps func(tenantID string) bool) {
	d := &l.debt
	d.gained = tokenset.Union(d.gained, gained)
	d.postponed = false
	d.changes++
	for tenantID, tokens := range d.done {
		if keeps(tenantID) {
			d.done[tenantID] = tokenset.Subtract(tokens, gained)
		} else {
			delete(d.done, tenantID)
		}
	}
	if l.agreement.exceptDebt {
		l.agreement = agreement{}
	}
}

// clockWentBack begins anew with a peer that dates new spans before the cursor.
func (l *link) clockWentBack(owned []ring.TokenRange) {
	l.cursor = 0
	l.debt.from = nil
	l.ownersChanged(owned, func(string) bool { return false })
	for id := range l.missing {
		l.missing[id] = 0
	}
}

// copiedTokens notes that a backfill has copied the spans of some tokens of a tenant.
func (l *link) copiedTokens(tenantID string, tokens []ring.TokenRange) {
	if l.debt.done == nil {
		l.debt.done = map[string][]ring.TokenRange{}
	}
	l.debt.done[tenantID] = tokenset.Union(l.debt.done[tenantID], tokens)
}

// paidDebt notes that the peer has no earlier span of a gained token that is not here.
func (l *link) paidDebt() {
	d := &l.debt
	d.paid = d.changes
	d.gained = nil
	d.done = nil
	d.postponed = false
	d.leftOut = false
	l.agreement.exceptDebt = false
}
