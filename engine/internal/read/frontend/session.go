package frontend

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// session holds the state of one client request.
type session struct {
	f       *Frontend
	op      string // for metrics
	ctx     context.Context
	tenants []string
	limits  readLimits
	// onPartial receives the results of the jobs that are complete while others are running; nil without streaming.
	onPartial func(*result) error

	refusePartial bool // a result that lacks data is an error
	chosePartial  bool // the client has set refusePartial
	cutsTrace     bool // a trace over the limit of its size is cut instead of refused
	horizon       horizon
	isQuick       bool // see quickParam
	// skippedFar, unless it is nil, makes plans complete the traces of their range from the blocks of any time, except
	// for these blocks. It names what to skip, so that a block is read if a merge has just written it.
	skippedFar map[string]bool

	share  trace.Share // of the spans of a lookup
	wasCut bool        // the lookup has left out spans for their size

	client     client
	query      *querytrack.Query // nil in a check
	logMessage string

	results *budget.Budget // part of the memory that jobs and their responses take
	jobs    sync.WaitGroup
	running atomic.Int32 // jobs
	overdue atomic.Int32 // plans that have outlasted their list of blocks
}

// serve admits a request, calls handle and records the outcome. orgID is the X-Scope-OrgID of the client.
func (f *Frontend) serve(ctx context.Context, op, orgID string, from client, handle func(*session) error) error {
	ctx, cancel := context.WithTimeout(ctx, f.cfg.Timeout)
	defer cancel()
	ctx, q := querytrack.Begin(ctx)
	s := &session{f: f, op: op, ctx: ctx, client: from, query: q}
	err := errPanic
	defer func() { s.end(err) }()
	err = explainCancellation(ctx, s.admit(orgID, handle))
	return err
}

// errPanic is the outcome of a request whose handler has not returned.
var errPanic = errors.New("the query has ended with a panic")

func (s *session) admit(orgID string, handle func(*session) error) (err error) {
	f := s.f
	s.tenants, err = f.tenantsOf(orgID)
	if err != nil {
		return err
	}
	if !f.outstanding.acquire(s.tenants, f.cfg.MaxOutstanding) {
		return errBusy
	}
	ctx, memory := f.cfg.Memory.Begin(s.ctx, s.tenants...)
	s.ctx = ctx
	s.limits = f.limitsOf(s.tenants)
	s.results = memory.Part()
	defer s.release(func() {
		memory.Release()
		f.outstanding.release(s.tenants)
	})
	if f.cfg.Started != nil {
		select {
		case <-f.cfg.Started:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return handle(s)
}

// end records the outcome of the request.
func (s *session) end(err error) {
	f := s.f
	p := f.tracker.End(s.query, err != nil && !errors.Is(err, errNotFound))
	f.recordOutcome(s.op, p.Age, err)
	f.metrics.tenants.count(strings.Join(s.tenants, "|"), s.op, &p, err)
	f.metrics.duration.WithLabelValues(s.op).Observe(p.Age.Seconds())
	s.logQuery(&p, err)
	s.logIfSlow(p.Age, err)
}

// pauseStreaming keeps the next runs from sending results to the client.
func (s *session) pauseStreaming() (resume func()) {
	onPartial := s.onPartial
	s.onPartial = nil
	return func() { s.onPartial = onPartial }
}

// tenantsOf returns the tenants to query, which the header separates by "|".
func (f *Frontend) tenantsOf(orgID string) ([]string, error) {
	if !f.cfg.MultiTenant {
		return []string{tenant.Default}, nil
	}
	if orgID == "" {
		return nil, errNoTenant
	}
	ids, err := tenant.Split(orgID)
	if err != nil {
		return nil, clientError{err}
	}
	if len(ids) > 1 && f.cfg.SingleTenantQueries {
		return nil, badRequest("queries over several tenants are disabled (query_frontend.multi_tenant_queries_enabled)")
	}
	return ids, nil
}

// startJob runs a job in the background and then calls done.
func (s *session) startJob(run, done func()) {
	s.running.Add(1)
	s.jobs.Go(func() {
		run()
		s.running.Add(-1)
		done()
	})
}

// release calls free when all jobs have ended. Jobs of a request that timed out may take longer than the request.
func (s *session) release(free func()) {
	if s.running.Load() == 0 {
		free()
		return
	}
	go func() {
		s.jobs.Wait()
		free()
	}()
}

// countPartial counts a partial response.
func (s *session) countPartial(missing []string) {
	if len(missing) > 0 {
		s.f.metrics.partial.WithLabelValues(s.op).Inc()
	}
}

// outstanding counts the requests in progress per tenant.
type outstanding struct {
	mu    sync.Mutex
	count map[string]int
}

// acquire counts a request for all tenants, or for none and returns false when one has reached its limit.
func (o *outstanding) acquire(tenants []string, limit int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.count == nil {
		o.count = map[string]int{}
	}
	for _, t := range tenants {
		if limit > 0 && o.count[t] >= limit {
			return false
		}
	}
	for _, t := range tenants {
		o.count[t]++
	}
	return true
}

func (o *outstanding) release(tenants []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, t := range tenants {
		if o.count[t]--; o.count[t] == 0 {
			delete(o.count, t)
		}
	}
}

// jsonPerByte estimates the length of a trace in JSON per byte of protobuf.
const jsonPerByte = 5

// responseMemory reserves memory for the encoded response.
type responseMemory struct {
	ctx    context.Context
	budget *budget.Budget
}

func (s *session) responseMemory() responseMemory {
	return responseMemory{s.ctx, budget.FromContext(s.ctx).Part()}
}

// reserve sets the reserved memory to n bytes. It returns an error without enough memory or after the end of the context.
func (m responseMemory) reserve(n int) error {
	if err := m.ctx.Err(); err != nil {
		return err
	}
	if err := m.budget.Set(int64(n)); err != nil {
		return peer.StatusOf(err)
	}
	return nil
}
