package replica

import (
	"errors"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// This file has the decisions of the core about surveys. An exchange starts an agreement with another replica
// (invariant 8 of [link]), and surveys extend it for as long as they find no difference. Whatever a survey does not
// decide is left to an exchange, so a survey that fails or omits a replica costs messages, but never a span.

const (
	// surveyFrom is the number of other replicas from which surveys are used. A survey takes two calls for each replica
	// and one more hop for a query, so it gains little over comparing with three others.
	surveyFrom = 4
	// maxSkew is the largest difference between clocks with which a replica takes part in surveys. A survey has one range
	// of time for all members, so a clock that is far off would widen the range for all of them.
	maxSkew = 10 * time.Second
	// maxReach bounds how far back a survey compares. Older cells may have expired.
	maxReach = retention - 2*maxSkew
)

// errUndecided says that only an exchange can tell whether another replica has spans that are missing here.
var errUndecided = errors.New("it has not been compared")

// roster has the members of a survey by their IDs. It does not change.
type roster struct {
	hash    uint64
	members map[string]*peerpb.Member
}

// findings is the result of a survey for this replica. Nil stands for no survey.
type findings struct {
	*peerpb.SurveyResponse
	members map[string]*peerpb.Member
	silent  map[string]bool
	began   time.Time // by the clock of this replica; no member has responded earlier
}

// canSurvey reports whether a survey can extend the agreement with the other replica.
func (l *link) canSurvey(now time.Time) bool {
	return l.canCoordinate() && l.agreement.until.here(0).After(now.Add(-maxReach)) // the clocks are close
}

func (l *link) canCoordinate() bool {
	return l.process.started != 0 && l.process.ahead.Abs() <= maxSkew
}

// surveyRequest returns the request for a survey that covers some links, or nil if exchanges are the better way.
func (c *core) surveyRequest(links []*link, now time.Time) *peerpb.SurveyRequest {
	since := now.UnixNano()
	useful := 0
	for _, l := range links {
		if l.canSurvey(now) {
			useful++
			since = min(since, int64(l.agreement.until))
		}
	}
	if useful < surveyFrom {
		return nil
	}
	return &peerpb.SurveyRequest{Replica: c.id, Since: since, Roster: c.roster.hash}
}

// noteSurvey takes the response to a request that was sent at a time, and that named the hash of known.
func (c *core) noteSurvey(response *peerpb.SurveyResponse, known roster, sent time.Time) *findings {
	if response.GetRoster() != known.hash {
		known = roster{response.GetRoster(), make(map[string]*peerpb.Member, len(response.GetMembers()))}
		for _, m := range response.GetMembers() {
			known.members[m.GetId()] = m
		}
	}
	c.roster = known
	f := &findings{
		SurveyResponse: response, members: known.members, silent: map[string]bool{},
		began: sent.Add(-time.Duration(response.GetAge())),
	}
	for _, id := range response.GetSilent() {
		f.silent[id] = true
	}
	return f
}

// standing returns nil if a survey shows that this replica has the spans that another one had then. errOwners says the
// same of the spans that the other replica takes this one to own. errUnreachable says that the coordinator got no
// response, and errUndecided that the survey shows nothing.
func (c *core) standing(l *link, f *findings) error {
	if f == nil {
		return errUndecided
	}
	m := f.members[l.id]
	a := l.agreement
	switch {
	case f.silent[l.id]:
		return errUnreachable
	case m == nil, peerTime(m.GetStarted()) != l.process.started, m.GetDisk() != l.process.disk:
		return errUndecided // the agreement is with another process
	case m.GetShards() != c.placed.Shards, c.placed.spread().differs(spreadOf(m.GetPlacement())):
		return errUndecided // its sums are of other spans
	case a.until < peerTime(f.GetSince()), a.until <= peerTime(f.GetDifferences()[l.id]):
		return errUndecided
	case a.epoch != c.epoch && a.made >= peerTime(f.GetEarliest()):
		// The agreement is newer than the survey and was made under other owners, so it may have skipped a move that
		// matters under the owners of the survey.
		return errUndecided
	case m.GetOwners() != c.share.owners:
		return errOwners
	}
	return nil
}

// extend applies a survey of all tenants to a link, and returns its standing. While an exchange runs, only the
// agreement changes, because the exchange owns the rest of the link.
func (c *core) extend(l *link, f *findings, exchanging bool) error {
	standing := c.standing(l, f)
	if standing != nil && !errors.Is(standing, errOwners) {
		return standing
	}
	until := peerTime(f.GetUntil())
	l.agreement.until = max(l.agreement.until, until)
	if exchanging || len(l.missing) > 0 {
		return errUndecided
	}
	// A survey from before a change of the owners does not have the last spans that the former owners got.
	at := f.began.Add(-flightTime)
	if at.Before(c.changed) && c.changed.Sub(at) < maxSkew {
		return standing
	}
	if at.Before(c.changed) { // the clock has gone back, and an exchange does not depend on it
		return errUndecided
	}
	l.disagreement = standing
	if standing != nil {
		return standing
	}
	if l.hasDebt() && !l.agreement.exceptDebt { // the peer has reported no move, so it has no span of the gained tokens
		l.paidDebt()
		l.cursor = until
	}
	l.cursor = max(l.cursor, until)
	if l.caughtUp.epoch != c.epoch || l.caughtUp.at < own(at) || l.compared.at > own(at.Add(maxSkew)) {
		l.compared = mark{own(at), c.epoch}
		if !l.hasDebt() {
			l.caughtUp = l.compared
		}
	}
	return nil
}

// vouch applies the survey for a confirmation to a link, and returns its standing.
func (c *core) vouch(l *link, f *findings, of *confirmation, now time.Time) error {
	standing := c.standing(l, f)
	switch {
	case standing != nil:
	case l.agreement.exceptDebt && c.owes(l, of.tenant, of.wanted):
		return errUndecided
	case l.agreement.made >= peerTime(f.GetEarliest()):
		// The other replica may have stopped offering a block of the survey before this later agreement was made.
	case !l.agreement.exceptDebt && of.epoch == c.epoch:
		c.cover(c.share, of.tenant, f.GetBlocks()[l.id].GetIds(), now)
	}
	return standing
}
