package frontend

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// maxCheckedTraces bounds the traces of a search that are checked for refused spans. Each takes a request.
	maxCheckedTraces = 100
	// refusalsTimeout keeps a bucket that is down from holding up a result that the replicas have supplied.
	refusalsTimeout = 2 * time.Second
)

// refusedSpans returns a gap for each of some traces that lacks spans because a limit has refused them. No retry fills
// such a gap, so callers add it after [session.run], where it marks the result and does not fail the request.
func (s *session) refusedSpans(ids ...trace.ID) (gaps []gap.Gap) {
	if s.f.cfg.Marks == nil || len(ids) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, refusalsTimeout)
	defer cancel()
	for _, tenantID := range s.tenants {
		refused, err := s.f.cfg.Marks.Refused(ctx, tenantID, ids)
		if err != nil {
			gaps = append(gaps, gap.FromError(gap.Unreadable, "whether a limit has refused spans", err))
		}
		for _, id := range refused {
			gaps = append(gaps, gap.New(gap.Limit,
				"spans of trace %s that were refused on arrival by a limit, such as global.max_bytes_per_trace", id))
		}
	}
	return gaps
}

// markRefused adds the gaps of the first traces that a search has found.
func (s *session) markRefused(found *result) {
	ids := make([]trace.ID, min(len(found.Search.Traces), maxCheckedTraces))
	for i := range ids {
		ids[i] = found.Search.Traces[i].ID
	}
	found.AddGaps(s.refusedSpans(ids...)...)
}
