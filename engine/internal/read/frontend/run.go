package frontend

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// result is the merged response of a request with its progress.
type result struct {
	*query.Response
	jobs, completedJobs int
	blocks              int
	blockBytes          int64
	skipped             []gap.Gap // what the limits of tenants leave out on purpose
	nextCursor          string    // of an ordered search
	// page has the traces of a search as its jobs have ranked them, if further spans were added to them afterwards.
	page []search.Trace
}

// missing returns what the client is told about the gaps of the result.
func (r *result) missing() []string { return gap.Summary(r.Gaps()) }

// run executes a request for the tenants of the session, one after the other.
func (s *session) run(req query.Request, w timeRange) (*result, error) {
	if len(s.tenants) > 1 && (req.Metrics != nil || req.Search != nil) {
		s.onPartial = nil // the values and traces of one tenant lack the spans of the others
	}
	if err := s.track(&req, w); err != nil {
		return nil, err
	}
	apart, err := s.checkTenantsApart(&req)
	if err != nil {
		return nil, err
	}
	var sum *result
	for _, t := range s.tenants {
		one := forTenant(req, t)
		part, err := s.runNewestFirst(one, w)
		if err == nil {
			err = s.addPinned(&one, part)
		}
		if err != nil {
			return nil, err
		}
		if sum == nil {
			sum = part
			continue
		}
		if err := one.Merge(s.ctx, sum.Response, part.Response); err != nil {
			return nil, peer.StatusOf(err)
		}
		sum.jobs += part.jobs
		sum.completedJobs += part.completedJobs
		sum.blocks += part.blocks
		sum.blockBytes += part.blockBytes
		sum.skipped = append(sum.skipped, part.skipped...)
	}
	if err := s.completeAcrossTenants(req, w, sum); err != nil {
		return nil, err
	}
	sum.AddGaps(apart...)
	if sum.TraceExceeds(req.MaxTraceBytes) && !s.cutsTrace {
		return nil, errTraceTooLarge
	}
	if err := sum.CutTrace(req.MaxTraceBytes); err != nil {
		return nil, err
	}
	if err := s.checkComplete(sum); err != nil {
		return nil, err
	}
	sum.AddGaps(sum.skipped...)
	return sum, nil
}

// forTenant returns a copy of the request for the tenant.
func forTenant(req query.Request, tenantID string) query.Request {
	req.Tenant = tenantID
	if req.Search != nil {
		req.Search = new(*req.Search)
		req.Search.Tenant = tenantID
	}
	if req.Metrics != nil {
		metrics := *req.Metrics
		metrics.Tenant = tenantID
		req.Metrics = &metrics
	}
	return req
}

// runTenant executes the request of one tenant. It returns at the end of the context even if jobs do not.
func (s *session) runTenant(req query.Request, w timeRange) (*result, error) {
	var learned lateness
	for {
		found, err := s.runRound(req, w, &learned)
		why, isRepeated := errors.AsType[repetition](err)
		if !isRepeated {
			return found, err
		}
		learned = learned.after(why)
	}
}

// runRound divides a request into jobs and runs them. Its error is a [repetition] if the plan has not held. It adds the
// times of late spans to learned.
func (s *session) runRound(req query.Request, w timeRange, learned *lateness) (*result, error) {
	late := *learned
	queriers := slices.Sorted(slices.Values(s.f.queriers.Healthy()))
	if len(queriers) == 0 {
		return nil, errNoQuerier()
	}
	if err := s.nameDeletions(&req); err != nil {
		return nil, err
	}
	plan := s.plan(req, w, queriers, late)
	m := &merger{ctx: s.ctx, req: &req, jobs: make([]jobResult, len(plan.jobs))}
	err := s.runJobs(s.ctx, &plan, m, queriers)
	if err == nil && plan.continuation != nil && late.continued {
		err = s.runContinued(s.ctx, &plan, m, queriers)
	}
	*learned = plan.late
	if err != nil {
		return nil, err
	}
	looksUpBlocks := req.TraceID != nil && plan.blocks > 0
	if looksUpBlocks && (m.failure != nil || len(m.sum.Missing) > 0) {
		if err := s.f.addLocalBlocks(s.ctx, queriers, m); err != nil {
			return nil, err
		}
	}
	if m.sum == nil {
		return nil, m.failure
	}
	m.sum.AddGaps(slices.Concat(m.gaps, plan.gaps)...)
	return plan.result(m), nil
}

// localBlocksTimeout bounds the second attempt to find a trace.
const localBlocksTimeout = 250 * time.Millisecond

// addLocalBlocks adds the spans of a trace from the blocks that replicas keep after their upload. The first attempt leaves these
// to the bucket, which may be down.
func (f *Frontend) addLocalBlocks(ctx context.Context, queriers []string, m *merger) error {
	ctx, cancel := context.WithTimeout(ctx, localBlocksTimeout)
	defer cancel()
	if found, err := f.runJob(ctx, queriers, "", &query.Job{Request: *m.req, Recent: true}); err == nil && len(found.Trace) > 0 {
		return m.merge(&jobResult{response: &query.Response{Trace: found.Trace}})
	}
	return nil // the result is partial already
}

func (p *jobPlan) result(m *merger) *result {
	return &result{Response: m.sum, jobs: len(p.jobs), completedJobs: m.completed, blocks: p.blocks, blockBytes: p.blockBytes, skipped: p.skipped}
}
