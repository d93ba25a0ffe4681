package frontend

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A trace may have spans in several tenants, for example if each team is one. Jobs evaluate one tenant, so they see the
// parts of such a trace apart.

// checkTenantsApart refuses a request over several tenants whose result would be wrong for such a trace. If the client
// accepts partial results, it returns the gap to report instead.
func (s *session) checkTenantsApart(req *query.Request) ([]gap.Gap, error) {
	if len(s.tenants) < 2 || !s.joinsSpans(req) {
		return nil, nil
	}
	if s.refusePartial {
		return nil, badRequest("this query needs whole traces, but the spans of a trace in different tenants are evaluated "+
			"separately; query one tenant at a time, or if your tenants share no traces, "+
			"allow the query with %s=true or the override read.allow_partial_results", partialParam)
	}
	return []gap.Gap{gap.New(gap.Inconsistent, "traces with spans in several tenants are evaluated in parts")}, nil
}

// joinsSpans reports whether a request gives other results for the parts of a trace than for the whole trace.
func (s *session) joinsSpans(req *query.Request) bool {
	return req.TraceUse(s.ctx).JoinsSpans() || (req.Search != nil && req.Search.Order == search.Slowest)
}

// completeAcrossTenants adds what other tenants have of the traces that a search has found, such as the root span.
func (s *session) completeAcrossTenants(req query.Request, w timeRange, found *result) error {
	if len(s.tenants) < 2 || req.Search == nil || req.Search.Order != "" { // cursors rest on the times of the parts
		return nil
	}
	defer s.pauseStreaming()()
	for batch := range slices.Chunk(found.Search.Traces, completeBatch) {
		traces := make(map[trace.ID]*search.Trace, len(batch))
		for i := range batch {
			traces[batch[i].ID] = &batch[i]
		}
		all := new(search.Result)
		for _, id := range s.tenants {
			parts, err := s.searchTraces(search.Request{Query: "{}", SpansPerSet: 1, Tenant: id}, w, traces, found)
			if err != nil {
				return err
			}
			all.Merge(&search.Result{Traces: parts}, len(batch), 1)
		}
		for _, whole := range all.Traces {
			if t := traces[whole.ID]; t != nil && spanCount(&whole) > spanCount(t) {
				whole.Sets = t.Sets
				*t = whole
			}
		}
	}
	return nil
}
