package frontend

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/gap"
)

// checkOverdue marks the response of the first job if the job has outlasted its list of blocks. Replicas offer the
// spans of a block only for some time after its upload, and rely on the list afterwards. So a block that was uploaded
// after the list was made may have been read by no job.
func (s *session) checkOverdue(p *jobPlan, first *jobResult) {
	limit, took := s.f.cfg.ReplicasKeepFor, s.f.now().Sub(p.listedAt)
	if limit <= 0 || took <= limit {
		return
	}
	job := p.jobs[0]
	known := job.IsExcluded()
	blocks, _ := s.f.blocks.Overlapping(job.Tenant, p.window.start, p.window.end) // the plan has reported an old list
	if slices.ContainsFunc(blocks, func(b Block) bool {
		return !known(b.ID) && b.Received >= p.listedAt.Add(-s.f.cfg.RecentAge).UnixNano()
	}) {
		first.response.AddGaps(gap.New(gap.Unlisted, "spans that went into blocks during the %s that the query has "+
			"waited for the replicas", took.Round(time.Second)))
	}
}
