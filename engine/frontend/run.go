package frontend

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/query"
)

// result is the merged response of a request with its progress.
type result struct {
	*query.Response
	jobs, completedJobs int
	blocks              int
	blockBytes          int64
	skipped             []gap.Gap // what the limits of tenants leave out on purpose
	nextCursor          string    // of an ordered search
}

// missing returns what the client is told about the gaps of the result.
func (r *result) missing() []string { return gap.Summary(r.AllGaps()) }

// run executes a request for the tenants of the session, one after the other.
func (s *session) run(req query.Request, w timeRange) (*result, error) {
	if len(s.tenants) > 1 && req.Metrics != nil {
		s.onPartial = nil // values of one tenant would replace those of another
	}
	s.text, s.window = textOf(&req), w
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
		search := *req.Search
		search.Tenant, req.Search = tenantID, &search
	}
	if req.Metrics != nil {
		metrics := *req.Metrics
		metrics.Tenant, req.Metrics = tenantID, &metrics
	}
	return req
}

// partialInterval is the time between two partial results.
const partialInterval = 500 * time.Millisecond

// runTenant executes the request of one tenant. It returns at the end of the context even if jobs do not.
func (s *session) runTenant(req query.Request, w timeRange) (*result, error) {
	queriers := slices.Sorted(slices.Values(s.f.queriers.Healthy()))
	if len(queriers) == 0 {
		return nil, errNoQuerier()
	}
	if err := s.nameDeletions(&req); err != nil {
		return nil, err
	}
	plan := s.plan(req, w, queriers)
	m := &merger{ctx: s.ctx, req: &req, jobs: make([]jobResult, len(plan.jobs))}
	done := make(chan int, len(plan.jobs))
	for i, job := range plan.jobs {
		preferred := plan.querierOf(i, queriers)
		s.startJob(func() { m.jobs[i].response, m.jobs[i].err = s.f.runJob(s.ctx, queriers, preferred, job) }, func() { done <- i })
	}
	if err := s.collect(&plan, m, done); err != nil {
		return nil, err
	}
	if req.TraceID != nil && plan.blocks > 0 && (m.failure != nil || len(m.sum.Missing) > 0) {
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

// collect merges the responses of jobs until all are complete, and sends partial results in the meantime if the client wants them.
func (s *session) collect(plan *jobPlan, m *merger, done <-chan int) error {
	var ticks <-chan time.Time
	if s.onPartial != nil && len(plan.jobs) > 1 {
		t := time.NewTicker(partialInterval)
		defer t.Stop()
		ticks = t.C
	}
	sent := 0 // jobs in the last partial result
	for m.completed < len(plan.jobs) {
		select {
		case i := <-done:
			if err := m.add(i); err != nil {
				return err
			}
		case <-ticks:
			if m.completed > sent && m.sum != nil && !(plan.byID && m.req.Search != nil) {
				sent = m.completed
				if err := s.onPartial(plan.result(m)); err != nil {
					return err
				}
			}
		case <-s.ctx.Done():
			return s.ctx.Err()
		}
	}
	return nil
}

func (p *jobPlan) result(m *merger) *result {
	return &result{Response: m.sum, jobs: len(p.jobs), completedJobs: m.completed, blocks: p.blocks, blockBytes: p.blockBytes, skipped: p.skipped}
}

// merger merges the responses of jobs in the order of the jobs, so that partial results begin with the newest data and
// the final one does not depend on timing.
type merger struct {
	ctx       context.Context
	req       *query.Request
	jobs      []jobResult
	merged    int // jobs, from the first one
	completed int
	sum       *query.Response // nil while every job failed
	gaps      []gap.Gap       // of failed jobs
	failure   error
}

type jobResult struct {
	response *query.Response
	err      error
	done     bool
}

// add records that job i is complete. The error of a job makes the result partial, unless the request is at fault.
func (m *merger) add(i int) error {
	if endsRequest(m.jobs[i].err) {
		return m.jobs[i].err
	}
	m.jobs[i].done = true
	m.completed++
	for ; m.merged < len(m.jobs) && m.jobs[m.merged].done; m.merged++ {
		if err := m.merge(&m.jobs[m.merged]); err != nil {
			return peer.StatusOf(err)
		}
	}
	return nil
}

func (m *merger) merge(job *jobResult) error {
	defer func() { job.response = nil }()
	switch {
	case job.err != nil:
		m.gaps, m.failure = append(m.gaps, jobGap("", job.err)), job.err
	case m.sum == nil:
		m.sum = job.response
	default:
		return m.req.Merge(m.ctx, m.sum, job.response)
	}
	return nil
}

// jobGap returns the gap that a failed job leaves.
func jobGap(subject string, err error) gap.Gap {
	code := gap.Unreadable
	if codeOf(err) == codes.Unavailable {
		code = gap.Unreachable
	}
	return gap.FromError(code, subject, errors.New(message(err)))
}
