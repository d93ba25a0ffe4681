package frontend

import (
	"cmp"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
)

// summariesFor returns the summaries to offer to one job with all the blocks, or nil if the queriers would be faster
// scanning them together. A summary cannot be shared between jobs, since it counts the spans of several blocks.
// It also returns the blocks that these summaries do not answer for.
func (s *session) summariesFor(req *query.Request, blocks []Block, queriers int) (offered []string, scanned []Block) {
	if s.f.cfg.Summaries == nil || len(blocks) == 0 {
		return nil, nil
	}
	needs := req.SummaryNeeds(s.ctx)
	if needs == nil {
		return nil, nil
	}
	names, hours := needs.Choose(s.f.cfg.Summaries(req.Tenant))
	scanned = blocksToScan(needs, hours, blocks)
	if sizeOf(scanned)*int64(queriers) > sizeOf(blocks) {
		return nil, nil
	}
	for _, name := range names {
		offered = append(offered, name.String())
	}
	return offered, scanned
}

// blocksToScan returns the blocks that are still read if summaries answer some hours.
func blocksToScan(needs *summary.Needs, hours summary.Hours, blocks []Block) (scanned []Block) {
	for _, b := range blocks {
		if !hours.Cover(max(b.Start, needs.Start+1), min(b.End, needs.End)) {
			scanned = append(scanned, b)
		}
	}
	return scanned
}

// smallScan is the size of blocks that a query may scan in place of summaries, whatever their time: about a hundred
// million spans. Small tenants have no summaries, and need none.
const smallScan = 4 << 30

// checkMetricsRange refuses a range above the limit. If that is the default, it only bounds what must be scanned.
// plan is nil for an invalid query.
func (s *session) checkMetricsRange(plan *metrics.Plan, w timeRange) error {
	tooLong := s.limits.metrics.check(w, true)
	if tooLong == nil || s.f.cfg.Summaries == nil || !s.f.cfg.MaxMetricsIsDefault {
		return tooLong
	}
	if err := s.limits.tenantMetrics.check(w, true); err != nil || plan == nil {
		return err
	}
	reason := ""
	needs := plan.SummaryNeeds()
	if needs == nil {
		reason = "a longer range needs steps of 30s or more, and may only count spans or measure their duration " +
			"by resource.service.name, name, kind, status and nestedSetParent < 0"
	}
	for i := 0; reason == "" && i < len(s.tenants); i++ {
		reason = s.whyTooMuchToScan(s.tenants[i], needs)
	}
	if reason == "" {
		return nil
	}
	return badRequest("%w; %s", tooLong, reason)
}

// whyTooMuchToScan returns "" unless more is left to scan than an average range within the limit has.
func (s *session) whyTooMuchToScan(tenantID string, needs *summary.Needs) string {
	blocks, _ := s.f.blocks.Overlapping(tenantID, needs.Start, needs.End)
	first := needs.End
	last := needs.Start
	for _, b := range blocks {
		first = min(first, max(b.Start, needs.Start))
		last = max(last, min(b.End, needs.End))
	}
	allowed := float64(sizeOf(blocks)) * float64(s.limits.metrics.longest) / float64(cmp.Or(last-first, 1))
	_, hours := needs.Choose(s.f.cfg.Summaries(tenantID))
	left := float64(sizeOf(blocksToScan(needs, hours, blocks)))
	if left <= max(allowed, smallScan) {
		return ""
	}
	return fmt.Sprintf("it would scan %.1f GB of blocks for which no summary fits: use a step of whole hours, "+
		"leave out span names if they contain IDs, or wait until the backend worker has built the summaries", left/1e9)
}
