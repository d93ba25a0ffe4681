package replica

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// survey finds the pairs of replicas that differ, with one message for each replica. It has no lock, clock or call.
//
// Both replicas of a pair compute the same fingerprint of a cell if they have the same spans in it. So the exclusive or
// of all fingerprints of a period, its balance, is zero if no pair differs. That is the usual case, and it ends the
// survey. Otherwise the members send their fingerprints of the open periods by pair, which shows the differing pairs.
//
// For example, A, B and C share spans pairwise, with the fingerprints ab, ac and bc. A sends ab^ac, B sends ab^bc, and
// C sends ac^bc. Each fingerprint occurs twice, so the balance is zero. Now suppose that C has missed a span that it
// shares only with A. C then has ac' in place of ac, and the balance is ac^ac'. The sums by pair show that only A and C
// differ, so only these two run an exchange.
//
// A replica that takes no part cannot make others seem equal: the fingerprints that concern it stay in the balance.
// Nor does it matter that the members respond at different moments. Cells only grow, so a replica whose cell is equal
// to another one's at any moment of the survey has all spans that the other cell had when the survey began.
type survey struct {
	since, until, earliest int64 // as in [peerpb.SurveyResponse]

	members map[string]*peerpb.SumsResponse // the first response of each
	silent  []string
	calm    bool    // as in [peerpb.SurveyResponse]
	open    []int64 // the periods whose balance is not zero, ascending
	// differing has the pairs that have not been seen equal in the open periods, each with the time of its last change.
	differing map[pair]int64

	// These are set by finish.
	common      *peerpb.SurveyResponse // what all callers are told
	differences map[string]map[string]int64
}

// pair names a replica that may have spans which another one lacks.
type pair struct{ has, lacks string }

// newSurvey adds up the balances of the members. It leaves out the periods that every member began within flightTime.
func newSurvey(
	since int64, flightTime time.Duration, members map[string]*peerpb.SumsResponse, silent []string,
) *survey {
	type total struct {
		balance uint64
		first   int64
		landed  bool
	}
	s := &survey{since: since, earliest: math.MaxInt64, members: members, silent: silent}
	totals := map[int64]total{}
	for _, m := range members {
		s.earliest = min(s.earliest, m.GetNow())
		for _, p := range m.GetPeriods() {
			t := totals[p.GetPeriod()]
			t.balance ^= p.GetBalance()
			if first := p.GetFirst(); first != 0 {
				t.first = min(first, cmp.Or(t.first, first))
				t.landed = t.landed || first <= m.GetNow()-int64(flightTime)
			}
			totals[p.GetPeriod()] = t
		}
	}
	s.until = s.earliest
	for number, t := range totals {
		switch {
		case t.balance == 0 || t.first == 0:
		case t.landed:
			s.open = append(s.open, number)
		default: // the next survey compares it
			s.until = min(s.until, t.first-1)
		}
	}
	slices.Sort(s.open)
	return s
}

// narrow takes the sums of the open periods by pair. The first call finds the pairs that differ, and later calls
// remove the pairs that have become equal.
func (s *survey) narrow(responses map[string]*peerpb.SumsResponse) {
	sums := map[pair]*peerpb.PairSum{}
	for id, first := range s.members {
		again := responses[id]
		if again == nil || again.GetMember().GetStarted() != first.GetMember().GetStarted() {
			delete(s.members, id)
			s.silent = append(s.silent, id)
			continue
		}
		first.From = max(first.GetFrom(), again.GetFrom()) // cells may have expired meanwhile
		for _, p := range again.GetPairs() {
			sums[pair{id, p.GetReplica()}] = p
		}
	}
	differing := map[pair]int64{}
	for p, sum := range sums {
		if sum.GetSum() != sums[pair{p.lacks, p.has}].GetSum() {
			differing[p] = sum.GetChanged()
		}
	}
	if s.differing == nil {
		s.differing = differing
		return
	}
	maps.DeleteFunc(s.differing, func(p pair, _ int64) bool { return differing[p] == 0 })
}

// pairsPerMember bounds the differing pairs that a query leaves to their own comparisons without waiting. A ring of up
// to twelve replicas in three zones never has more.
const pairsPerMember = 8

// pause returns how long to wait before the open periods are compared again, or 0 if that is not worth it. Under heavy
// load nearly all pairs differ in the present period, because its spans are still on their way. They are equal soon
// after the period has ended.
func (s *survey) pause(now time.Time) time.Duration {
	pairs := 0
	for p := range s.differing {
		if s.members[p.lacks] != nil {
			pairs++
		}
	}
	if pairs <= pairsPerMember*len(s.members) {
		return 0
	}
	left := time.Unix(0, (s.open[len(s.open)-1]+1)*int64(period)).Sub(now)
	if left < -arrivalWait {
		return 0
	}
	return min(max(left, 0), period) + arrivalWait/4
}

// finish prepares the responses. The survey does not change afterwards.
func (s *survey) finish() {
	c := &peerpb.SurveyResponse{Differences: map[string]int64{}, Blocks: map[string]*peerpb.BlockList{}}
	s.common = c
	s.differences = map[string]map[string]int64{}
	note := func(p pair, at int64) {
		if s.differences[p.lacks] == nil {
			s.differences[p.lacks] = map[string]int64{}
		}
		s.differences[p.lacks][p.has] = max(s.differences[p.lacks][p.has], at)
	}
	for p, changed := range s.differing {
		note(p, changed)
	}
	for id, m := range s.members {
		c.Members = append(c.Members, m.GetMember())
		c.Roster += hashOfMember(m.GetMember())
		for owner, at := range m.GetMoves() {
			note(pair{id, owner}, at)
		}
		if m.GetFrom() >= s.since {
			c.Differences[id] = m.GetFrom()
		}
		if len(m.GetBlocks()) > 0 {
			c.Blocks[id] = &peerpb.BlockList{Ids: m.GetBlocks()}
		}
	}
	s.members = nil
	s.differing = nil
}

// response returns the result for one replica.
func (s *survey) response(req *peerpb.SurveyRequest) *peerpb.SurveyResponse {
	c := s.common
	out := &peerpb.SurveyResponse{
		Since: s.since, Until: s.until, Earliest: s.earliest, Silent: s.silent, Roster: c.GetRoster(),
		Differences: maps.Clone(c.GetDifferences()), Blocks: c.GetBlocks(), Calm: s.calm,
	}
	if req.GetRoster() != c.GetRoster() {
		out.Members = c.GetMembers()
	}
	for id, at := range s.differences[req.GetReplica()] {
		out.Differences[id] = max(out.GetDifferences()[id], at)
	}
	return out
}

func hashOfMember(m *peerpb.Member) uint64 {
	settings := uint64(m.GetPlacement().GetFactor()) << 2
	if m.GetPlacement().GetZoneAware() {
		settings |= 1
	}
	return hashOf(xxhash.Sum64String(m.GetId()), uint64(m.GetStarted()), uint64(m.GetComplete()), m.GetOwners(),
		m.GetShards(), settings, m.GetDisk())
}
