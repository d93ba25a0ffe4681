package frontend

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// maxOverdue bounds how often a query starts again. A replica may hang once, but a heavy query takes long every time.
const maxOverdue = 2

// catchUpTimeout bounds the wait of a query for a newer list of blocks.
const catchUpTimeout = 5 * time.Second

// checkOverdue returns errOverdue if the list of blocks was too old for the response of the first job, or marks the
// response if that keeps happening. Replicas offer the spans of a block only for some time after its upload, and rely
// on the list afterwards. So a block that was uploaded after the list was made may have been read by no job.
//
// That happens if the job takes long, or if a replica says that it needs a newer list, as a live-store does that has
// just begun to read from Kafka. The response still holds if the newer list has no further block.
func (s *session) checkOverdue(ctx context.Context, p *jobPlan, first *jobResult) error {
	job := p.jobs[0]
	now := s.f.now()
	limit := s.f.cfg.ReplicasKeepFor
	took := now.Sub(p.listedAt)
	maxAge := first.response.MaxListAge
	isBehind := maxAge > 0 && p.completeAt.Before(now.Add(-maxAge))
	if !isBehind && (limit <= 0 || took <= limit) {
		return nil
	}
	if isBehind {
		ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
		defer cancel()
		if err := s.f.cfg.Listing.CatchUp(ctx, job.Tenant, now.Add(-maxAge)); err != nil {
			first.response.AddGaps(gap.FromError(gap.Unlisted, "new blocks whose spans the live-stores no longer have", err))
			return nil
		}
	}
	known := job.IsExcluded()
	blocks, _ := s.f.blocks.Overlapping(job.Tenant, p.window.start, p.window.end) // the plan has reported an old list
	if slices.ContainsFunc(blocks, func(b Block) bool {
		return !known(b.ID) && (isBehind || b.Received >= p.listedAt.Add(-s.f.cfg.RecentAge).UnixNano())
	}) {
		if s.overdue.Add(1) <= maxOverdue {
			return errOverdue
		}
		first.response.AddGaps(gap.New(gap.Unlisted, "spans that went into blocks during the %s that the query has "+
			"waited for the replicas", took.Round(time.Second)))
	}
	return nil
}
