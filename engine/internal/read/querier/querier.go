package querier

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Planner chooses the replicas for a request.
type Planner interface {
	Plan(q *query.Request, excluded Excluded) Plan
}

// Replicas queries replicas on other nodes.
type Replicas interface {
	Query(ctx context.Context, addr string, role peer.Role, q *query.Request) (*query.Response, error)
}

// Config bounds the work.
type Config struct {
	Threads    int // goroutines that evaluate one job
	Concurrent int // jobs that run at once; more wait
	PerTenant  int // of those, jobs of one tenant; 0 is all
	// ReplicaTimeout is the time after which a replica is left out, if others have its spans or the job has no deadline.
	ReplicaTimeout time.Duration
	// MaxWait shortens the time in which a job waits for replicas that start, stop or copy; 0 does not. A job has a
	// fixed list of blocks, so it must end before replicas drop a block that was uploaded after it began.
	MaxWait time.Duration
	// Ask returns when the planner knows every disk that has acknowledged a span before the call. It may be nil.
	Ask func(ctx context.Context) error
	// Elsewhere returns what a request lacks because other installations have it, and [query.Response.MaxListAge] for
	// the blocks that they have just uploaded. It may be nil.
	Elsewhere func(ctx context.Context, from, to time.Time) ([]gap.Gap, time.Duration)
}

// Querier runs jobs. Safe for concurrent use.
type Querier struct {
	cfg      Config
	planner  Planner
	blocks   executor.Blocks
	replicas Replicas
	slots    *slots
	declines *declines
}

// New creates a querier.
func New(cfg Config, planner Planner, blocks executor.Blocks, replicas Replicas) *Querier {
	return &Querier{
		cfg: cfg, planner: planner, blocks: blocks, replicas: replicas, slots: newSlots(cfg.Concurrent, cfg.PerTenant),
		declines: &declines{of: map[decliner]datedExclusion{}},
	}
}

// plan plans a request without the excluded replicas. A count also avoids those that have declined lately.
func (q *Querier) plan(req *query.Request, excluded Excluded) Plan {
	if req.CountOnce() {
		excluded = q.declines.with(req.Tenant, excluded, time.Now())
	}
	return q.planner.Plan(req, excluded)
}

// RunJob runs a job. The response names what could not be queried.
func (q *Querier) RunJob(ctx context.Context, job *query.Job) (*query.Response, error) {
	if err := q.slots.acquire(ctx, job.Tenant); err != nil {
		return nil, err
	}
	defer q.slots.release(job.Tenant)
	if len(job.Locate) > 0 {
		return executor.Locate(ctx, job, q.blocks)
	}
	g := &merger{ctx: ctx, q: &job.Request}
	var wg sync.WaitGroup
	var plan Plan
	var last *Plan
	if job.Recent {
		wg.Go(func() { q.markElsewhere(ctx, g) })
		if q.cfg.Ask != nil { // the bucket may also show a new disk of this cluster, which the plan must know
			wg.Wait()
		}
		plan = q.askAndPlan(ctx, &job.Request, nil)
		wg.Go(func() { last = q.queryReplicas(ctx, plan, g) })
	}
	var late []string // only the responses of the replicas tell whether these must be read
	if len(plan.Replicas) > 0 {
		late = job.OwnBlocks
	}
	early := *job
	early.Blocks = without(job.Blocks, late)
	here := q.evaluateHere(ctx, &early, &plan)
	wg.Wait()
	if last != nil && !leavesTheSame(&plan, last) {
		here = q.evaluateHere(ctx, &early, last)
	}
	g.addAll(here)
	rest := executor.NewQuery(&job.Request, q.blocks, nil)
	rest.Open(ctx, without(late, g.own), dedup.UseAll)
	q.evaluate(ctx, rest, g)
	return g.response(ctx)
}

// markElsewhere adds to g what other installations on the bucket have.
func (q *Querier) markElsewhere(ctx context.Context, g *merger) {
	if q.cfg.Elsewhere == nil {
		return
	}
	start, end := g.q.TimeRange()
	gaps, maxListAge := q.cfg.Elsewhere(ctx, time.Unix(0, start), time.Unix(0, cmp.Or(end, math.MaxInt64)))
	g.addAll(&merger{gaps: gaps, verdict: verdict{maxListAge: maxListAge}})
}

// askAndPlan learns the records of the disks, and then plans a request.
func (q *Querier) askAndPlan(ctx context.Context, req *query.Request, excluded Excluded) Plan {
	var err error
	if q.cfg.Ask != nil {
		err = q.cfg.Ask(ctx)
	}
	plan := q.plan(req, excluded)
	plan.doubt = err
	return plan
}

// evaluateHere evaluates the part of a job that a plan leaves to the querier.
func (q *Querier) evaluateHere(ctx context.Context, job *query.Job, plan *Plan) *merger {
	g := &merger{ctx: ctx, q: &job.Request}
	q.evaluate(ctx, q.open(ctx, job, plan), g)
	if job.Recent && job.Late != nil {
		g.late = query.MergeTimes(executor.LateInRecentData(ctx, &job.Request, plan.Local),
			executor.LateInRecentBlocks(ctx, &job.Request, q.blocks))
	}
	return g
}

// leavesTheSame reports whether two plans are known to leave the same part of a job to the querier. They do not if the
// rings change while the job waits. For example, a querier that knows no replica yet reads the recent blocks itself,
// and the replicas of its next plan count these blocks too.
func leavesTheSame(a, b *Plan) bool {
	return a.countsRecentBlocks() == b.countsRecentBlocks() && len(a.Local) == 0 && len(b.Local) == 0
}

// Busy reports whether a job runs or has just ended. Clients usually send the next one at once.
func (q *Querier) Busy() bool { return q.slots.usedWithin(250 * time.Millisecond) }

// open opens the sources that are evaluated here: local replicas, the blocks of the job, and the recent blocks if no other
// replica reads them. Whole traces in boundary blocks are evaluated with the recent blocks.
func (q *Querier) open(ctx context.Context, job *query.Job, plan *Plan) *executor.Query {
	local := executor.NewQuery(&job.Request, q.blocks, plan.Local)
	readsRecent := job.Recent && !plan.countsRecentBlocks()
	if readsRecent && len(job.Blocks) == 0 { // other jobs read the old blocks
		local.OpenRecent(ctx, dedup.UseAll)
	} else if readsRecent {
		local.Open(ctx, job.RecentBlocks, dedup.UseAll)
		local.Open(ctx, without(job.BoundaryBlocks, job.Blocks), dedup.UseToComplete)
	}
	var summarized []string // are opened last, because the other sources decide which summaries hold
	openOwn := func(ids []string) { summarized = ids }
	if len(job.Summaries) == 0 {
		openOwn = func(ids []string) { local.Open(ctx, ids, dedup.UseAll) }
	}
	if readsRecent || !job.WholeTraces {
		openOwn(job.Blocks)
		if !job.Recent {
			local.Open(ctx, job.RecentBlocks, dedup.UseRecentBlock)
		}
	} else if len(job.Blocks) > 0 {
		older := without(job.Blocks, job.BoundaryBlocks)
		openOwn(older)
		local.Open(ctx, without(job.Blocks, older), dedup.UseUnlessExcluded)
		local.Open(ctx, job.RecentBlocks, dedup.UseToExclude)
	}
	if len(summarized) > 0 {
		local.OpenSummarized(ctx, summarized, job.Summaries, q.cfg.Threads)
	}
	return local
}

// without returns the ids of list that are not in other.
func without(list, other []string) (out []string) {
	other = slices.Sorted(slices.Values(other))
	for _, id := range list {
		if _, found := slices.BinarySearch(other, id); !found {
			out = append(out, id)
		}
	}
	return out
}

// evaluate runs the job over all sources together.
func (q *Querier) evaluate(ctx context.Context, local *executor.Query, g *merger) {
	unopened, errs := local.Unopened()
	g.miss(nil, errs...)
	if local.Empty() {
		g.miss(unopened)
		return
	}
	response, err := local.Run(ctx, q.cfg.Threads)
	if err != nil {
		g.miss(unopened)
		g.fail(gap.Unreadable, "blocks", peer.StatusOf(err))
		return
	}
	g.add(response)
}

// merger merges responses as they arrive. Safe for concurrent use.
type merger struct {
	ctx     context.Context
	q       *query.Request
	mu      sync.Mutex
	sum     *query.Response
	gaps    []gap.Gap
	errs    []error
	own     []string      // the blocks that replicas have evaluated
	late    []query.Times // that the querier has found itself
	verdict verdict       // about the responses of the replicas
}

// add merges a response.
func (g *merger) add(response *query.Response) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.sum == nil {
		g.sum = response
	} else if err := g.q.Merge(g.ctx, g.sum, response); err != nil {
		g.errs = append(g.errs, err)
	}
}

// fail records that a part of the job has failed. err is a gRPC status or a gap.
func (g *merger) fail(code gap.Code, subject string, err error) {
	why := err
	if s, ok := status.FromError(err); ok {
		why = errors.New(s.Message())
	}
	g.miss([]gap.Gap{gap.FromError(code, subject, why)}, err)
}

// miss records gaps, and the errors that fail the job if nothing could be queried.
func (g *merger) miss(gaps []gap.Gap, errs ...error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.gaps = append(g.gaps, gaps...)
	g.errs = append(g.errs, errs...)
}

// final reports whether an error ends the request: it is wrong, over a limit, or there is no memory for it now.
func final(err error) bool {
	code := status.Code(peer.StatusOf(err))
	return code == codes.InvalidArgument || code == codes.ResourceExhausted || code == codes.Aborted
}

// response returns what was gathered. A request that is at fault itself fails.
func (g *merger) response(ctx context.Context) (*query.Response, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	for _, err := range g.errs {
		if final(err) {
			return nil, peer.StatusOf(err)
		}
	}
	if g.sum == nil {
		if len(g.errs) > 0 {
			return nil, errors.Join(g.errs...)
		}
		g.sum = g.q.EmptyResponse()
	}
	g.verdict.add(verdict{maxListAge: g.sum.MaxListAge})
	g.sum.MaxListAge = g.verdict.maxListAge
	g.sum.Heard = nil
	g.sum.AddGaps(g.gaps...)
	g.sum.Late = query.MergeTimes(g.sum.Late, g.late)
	return g.sum, nil
}
