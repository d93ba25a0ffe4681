package traceadmin

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// stored lists the times of a tenant's spans.
//
// It asks the replicas first. They keep a block until every frontend lists it, so a span that moves to the bucket
// meanwhile is in one of the two lists.
func (a *API) stored(r *http.Request, c caller) (any, error) {
	marks, err := a.Marks.Current(r.Context(), c.tenant)
	if err != nil {
		return nil, unavailable(err)
	}
	s := traceapi.Stored{Pins: len(marks.Pins), MaxSearch: int64(a.MaxSearch(c.tenant) / time.Second)}
	var times []int64
	for _, i := range a.inspect(r.Context(), a.Replicas.All(), &peerpb.InspectRequest{Tenant: c.tenant, ListTimes: true}) {
		if i.err != nil {
			s.Missing = append(s.Missing, i.failure())
		}
		times = append(times, i.response.GetTimes()...)
	}
	s.Ranges = joinRanges(append(times, a.BlockTimes(c.tenant)...))
	return s, nil
}

// joinRanges turns pairs of a start and an end in Unix nanoseconds into ascending, disjoint ranges of whole seconds.
func joinRanges(times []int64) []traceapi.Range {
	var all []traceapi.Range
	for i := 0; i+1 < len(times); i += 2 {
		all = append(all, traceapi.Range{Start: time.Unix(0, times[i]).Unix(), End: time.Unix(0, times[i+1]).Unix() + 1})
	}
	slices.SortFunc(all, func(a, b traceapi.Range) int { return cmp.Compare(a.Start, b.Start) })
	joined := []traceapi.Range{}
	for _, r := range all {
		if last := len(joined) - 1; last >= 0 && r.Start <= joined[last].End {
			joined[last].End = max(joined[last].End, r.End)
		} else {
			joined = append(joined, r)
		}
	}
	return joined
}
