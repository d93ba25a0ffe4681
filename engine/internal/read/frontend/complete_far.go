package frontend

import (
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// completeFromFar adds the spans in far blocks to the traces of a search result, which are complete within a range.
// These traces are few, so they are looked up by their IDs, however much is stored. A trace leaves the result if it no
// longer meets a condition on whole traces.
func (s *session) completeFromFar(req query.Request, w timeRange, found *result) error {
	if req.Search == nil {
		return nil
	}
	if req.Search.Order != "" && len(s.tenants) > 1 { // the merge of the tenants rests on the times of the parts
		return nil
	}
	far := s.farBlocks(req.Tenant, w)
	if len(far.blocks) == 0 {
		return nil
	}
	defer s.pauseStreaming()()
	joins := req.TraceUse(s.ctx).JoinsSpans()
	doubtful := doubtfulTraces(found.Search.Traces, w, joins || !s.isQuick)
	perLookup := completeBatch
	if !far.canList() {
		perLookup = far.all // see indexedTraces
		if len(doubtful) > maxLookedUp {
			found.AddGaps(gap.New(gap.Unjoined, "the spans outside the time range of %d traces, because only %d are "+
				"looked up; use a lower limit", len(doubtful)-maxLookedUp, maxLookedUp))
			doubtful = doubtful[:maxLookedUp]
		}
	}
	if req.Search.Order != "" { // the next page must continue at the position that the jobs know
		found.page = slices.Clone(found.Search.Traces)
	}
	lookups := &result{Response: &query.Response{Search: new(search.Result)}}
	rejected := map[trace.ID]bool{}
	req.Search = new(*req.Search)
	req.Search.After = nil
	for batch := range slices.Chunk(doubtful, perLookup) {
		traces := make(map[trace.ID]*search.Trace, len(batch))
		for _, t := range batch {
			traces[t.ID] = t
		}
		var err error
		if joins {
			err = s.evaluateAgain(req, lookups, traces, rejected)
		} else if err = s.completeBatch(req, timeRange{}, lookups, traces); err == nil {
			err = s.joinUnsure(req, timeRange{}, lookups, traces)
		}
		if codeOf(err) == codes.ResourceExhausted {
			lookups.AddGaps(jobGap("", err))
		} else if err != nil {
			return err
		}
	}
	found.Search.Traces = slices.DeleteFunc(found.Search.Traces, func(t search.Trace) bool { return rejected[t.ID] })
	found.Search.Stats.Bytes += lookups.Search.Stats.Bytes
	known := found.Gaps()
	for _, g := range lookups.Gaps() { // what lies outside the range must not fail the search
		if !slices.Contains(known, g) {
			found.AddGaps(gap.New(gap.Unjoined, "spans of the traces outside the time range: %s", g.Text))
		}
	}
	return nil
}

// doubtfulTraces returns the traces that lack their beginning within a range, and then the others if all is set.
func doubtfulTraces(listed []search.Trace, w timeRange, all bool) (traces []*search.Trace) {
	var others []*search.Trace
	for i := range listed {
		if t := &listed[i]; !t.HasRoot || t.Start < w.start {
			traces = append(traces, t)
		} else if all {
			others = append(others, t)
		}
	}
	return append(traces, others...)
}

// evaluateAgain evaluates some traces with the spans of all blocks, and notes those that do not match.
func (s *session) evaluateAgain(
	req query.Request, sum *result, traces map[trace.ID]*search.Trace, rejected map[trace.ID]bool,
) error {
	matching, err := s.searchSome(*req.Search, true, timeRange{}, traces, sum)
	if err != nil {
		return err
	}
	for id := range traces {
		rejected[id] = len(sum.Gaps()) == 0 // otherwise the result has a mark
	}
	for _, whole := range matching {
		if t := traces[whole.ID]; t != nil {
			*t = whole
			delete(rejected, whole.ID)
		}
	}
	return nil
}
