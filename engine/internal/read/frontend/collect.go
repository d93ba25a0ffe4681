package frontend

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Partial results are at least partialInterval apart. Large ones take at most 1/partialShare of the time in between.
const (
	partialInterval = 500 * time.Millisecond
	partialShare    = 4
)

// runJobs runs the jobs of a plan and merges their responses. It sends partial results in the meantime if the client
// wants them.
func (s *session) runJobs(ctx context.Context, plan *jobPlan, m *merger, queriers []string) error {
	ticker := time.NewTicker(partialInterval)
	defer ticker.Stop()
	if s.onPartial == nil || len(plan.jobs) == 1 {
		ticker.Stop()
	}
	d := &dispatcher{s: s, plan: plan, m: m, queriers: queriers, next: m.merged, width: len(plan.jobs)}
	d.done = make(chan int, len(plan.jobs))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sent := 0 // jobs in the last partial result
	for m.completed < len(plan.jobs) {
		d.start(ctx)
		select {
		case i := <-d.done:
			if err := d.end(ctx, i); err != nil {
				return err
			}
		case <-ticker.C:
			hasNews := m.completed > sent && m.sum != nil
			searchesByID := plan.byID && m.req.Search != nil
			if hasNews && !searchesByID {
				began := time.Now()
				if err := s.onPartial(plan.result(m)); err != nil {
					return err
				}
				sent = m.completed
				ticker.Reset(max(partialInterval, partialShare*time.Since(began)))
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// dispatcher starts the jobs of a plan, at first all at once. Jobs of this process, and the responses of other ones,
// share the memory of the query. If that runs out, the jobs that are not merged yet run again one after the other, so
// that a query does not fail because of how it was divided.
type dispatcher struct {
	s        *session
	plan     *jobPlan
	m        *merger
	queriers []string
	done     chan int

	cancels       []context.CancelFunc // of the jobs that were started
	next, running int
	width         int   // jobs that may run at once; 0 while they are being stopped
	stopped       error // ends the plan once they have stopped
}

func (d *dispatcher) start(ctx context.Context) {
	for d.next < len(d.plan.jobs) && d.running < d.width {
		i := d.next
		d.next++
		d.running++
		job := &d.m.jobs[i]
		job.memory = d.s.results.Part()
		ctx, cancel := context.WithCancel(budget.NewContext(ctx, job.memory))
		d.cancels = append(d.cancels, cancel)
		preferred := d.plan.querierOf(i, d.queriers)
		d.s.startJob(
			func() { job.response, job.err = d.s.f.runJob(ctx, d.queriers, preferred, d.plan.jobs[i]) },
			func() { d.done <- i })
	}
}

// end passes a job that has ended to the merger, unless it will run again.
func (d *dispatcher) end(ctx context.Context, i int) error {
	d.running--
	if d.plan.jobs[i].Recent && d.stopped == nil && d.m.jobs[i].err == nil {
		d.stopped = d.checkReplicas(ctx, i)
	}
	if d.stopped != nil || d.width > 1 && d.m.jobs[i].lackedMemory() {
		for _, cancel := range d.cancels {
			cancel()
		}
		d.width = 0
	}
	if d.width > 0 {
		return d.m.add(i)
	}
	if d.running == 0 {
		d.m.discardUnmerged()
		d.next = d.m.merged
		d.width = 1
		return d.stopped
	}
	return nil
}

// checkReplicas returns an error if the response of a job for the replicas shows that the plan does not hold.
func (d *dispatcher) checkReplicas(ctx context.Context, i int) error {
	job := &d.m.jobs[i]
	if err := d.s.checkOverdue(ctx, d.plan, job); err != nil || i > 0 {
		return err
	}
	if err := d.plan.checkLate(job.response); err != nil {
		return err
	}
	return d.s.checkContinued(ctx, d.plan, job.response, d.queriers)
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
	size      int64           // of sum
	gaps      []gap.Gap       // of failed jobs
	failure   error
}

type jobResult struct {
	response *query.Response
	err      error
	done     bool
	memory   *budget.Budget // that the job and its response take in this process
}

// lackedMemory reports whether the job was refused after it had asked this process for memory.
func (j *jobResult) lackedMemory() bool {
	code := codeOf(j.err)
	return (code == codes.ResourceExhausted || code == codes.Aborted) && j.memory.Peak() > 0
}

// discardUnmerged forgets the jobs that wait for their turn. None may be running.
func (m *merger) discardUnmerged() {
	for i := m.merged; i < len(m.jobs); i++ {
		m.jobs[i].memory.Release()
		m.jobs[i] = jobResult{}
	}
	m.completed = m.merged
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

// merge adds a response to the sum. Of the memory of its job, only that by which the sum has grown stays taken.
func (m *merger) merge(job *jobResult) error {
	defer func() {
		before := m.size
		if m.sum != nil {
			m.size = m.sum.Size()
		}
		job.memory.Trim(max(m.size-before, 0))
		job.response = nil
	}()
	switch {
	case job.err != nil:
		m.gaps = append(m.gaps, jobGap("", job.err))
		m.failure = job.err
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
