package frontend

import (
	"errors"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// errOverdue ends a plan whose list of blocks has become too old, so that the query starts again with a new list.
var errOverdue = errors.New("the list of blocks is too old")

// maxOverdue bounds how often a query starts again. A replica may hang once, but a heavy query takes long every time.
const maxOverdue = 2

// checkOverdue returns errOverdue if the first job has outlasted its list of blocks, or marks the job's response if
// that keeps happening. Replicas offer the spans of a block only for some time after its upload, and rely on the list
// afterwards. So a block that was uploaded after the list was made may have been read by no job.
func (s *session) checkOverdue(p *jobPlan, first *jobResult) error {
	limit, took := s.f.cfg.ReplicasKeepFor, s.f.now().Sub(p.listedAt)
	if limit <= 0 || took <= limit {
		return nil
	}
	job := p.jobs[0]
	known := job.IsExcluded()
	blocks, _ := s.f.blocks.Overlapping(job.Tenant, p.window.start, p.window.end) // the plan has reported an old list
	if slices.ContainsFunc(blocks, func(b Block) bool {
		return !known(b.ID) && b.Received >= p.listedAt.Add(-s.f.cfg.RecentAge).UnixNano()
	}) {
		if s.overdue.Add(1) <= maxOverdue {
			return errOverdue
		}
		first.response.AddGaps(gap.New(gap.Unlisted, "spans that went into blocks during the %s that the query has "+
			"waited for the replicas", took.Round(time.Second)))
	}
	return nil
}
