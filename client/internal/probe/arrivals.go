package probe

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	// arrivalWindow is the time for which the writes to a distributor count. It holds three polls of the exporter.
	arrivalWindow = 75 * time.Second
	// Refusals are steady if there are steadyRefusals of them, spread over steadyIntervals between readings. Fewer may
	// come from an occasional stranger.
	steadyRefusals  = 5
	steadyIntervals = 3
)

// interval has the writes between two readings of a distributor's counters.
type interval struct {
	ended time.Time
	ringapi.Arrivals
}

// arrivedSince returns the writes since an earlier sample, and the refusals among them that no tenant is charged with.
func (s *sample) arrivedSince(before *sample) ringapi.Arrivals {
	writes, earlier := s.writes[""], before.writes[""]
	if early := writes.refusedEarly(earlier); early > 0 {
		return ringapi.Arrivals{Total: int(writes.total-earlier.total) + early, Refused: early,
			Reason: "the spans have no valid tenant; check the header X-Scope-OrgID and multitenancy_enabled"}
	}
	refused := s.refused.since(before.refused)
	// A request with the status 400 or 429 may be stored in part, and the counters of its tenant then tell the share.
	// Only if these counters stand still was the request refused before its data was read.
	if maps.Equal(s.tenants, before.tenants) {
		faulted := s.faulted.since(before.faulted)
		refused.Failed, refused.Error = refused.Failed+faulted.Failed, cmp.Or(refused.Error, faulted.Error)
	}
	if refused.Error != "" {
		refused.Error += "; the senders' logs have the reason, and 401 means that the header X-Scope-OrgID is missing"
	}
	return ringapi.Arrivals{Total: refused.Total, Refused: refused.Failed, Reason: refused.Error}
}

// follow continues the intervals of the sample before.
func (s *sample) follow(before *sample) {
	if s.at.IsZero() || s.at.Sub(before.at) > arrivalWindow {
		return
	}
	s.intervals = append(slices.Clone(before.intervals), interval{s.at, s.arrivedSince(before)})
	s.intervals = slices.DeleteFunc(s.intervals, func(i interval) bool { return s.at.Sub(i.ended) > arrivalWindow })
}

// arrivals adds up the intervals. undecided is true if there are refusals, but too few to call them steady.
func (s *sample) arrivals() (sum *ringapi.Arrivals, undecided bool) {
	sum, refusing := new(ringapi.Arrivals), 0
	for _, i := range s.intervals {
		sum.Total, sum.Refused, sum.Reason = sum.Total+i.Total, sum.Refused+i.Refused, cmp.Or(i.Reason, sum.Reason)
		refusing += min(i.Refused, 1)
	}
	if refusing < steadyIntervals || sum.Refused < steadyRefusals {
		return &ringapi.Arrivals{Total: sum.Total}, refusing > 0
	}
	return sum, false
}

// refusedEarly returns how many of the failures since an earlier count were refused before the total has counted them.
func (c count) refusedEarly(before count) int {
	if !c.countsSuccess || c.total < before.total {
		return 0
	}
	unsuccessful := max((c.total-before.total)-(c.succeeded-before.succeeded), 0)
	return int(max(c.failed[""]-before.failed[""]-unsuccessful, 0))
}
