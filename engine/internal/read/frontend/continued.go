package frontend

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The usual plan for whole traces evaluates a trace in one place if all its old spans are in boundary blocks, and it
// also has spans in a recent block. Any other trace with both old and recent spans is called continued. Only an open
// trace can be continued; see [query.OpenCheck].
//
// The first round runs the usual plan, and looks for the open traces in the old blocks. [batchMemo] keeps what it has
// learned about new batches. If it finds a continued trace, a second round takes three steps:
//
//  1. The replicas evaluate all traces but the open ones, which they list.
//  2. The queriers report which old blocks have these traces.
//  3. The jobs of the old blocks leave these traces out. One more job evaluates them on the replicas, with the blocks
//     of step 2 among the recent blocks.
//
// Step 1 lists and leaves out the traces of the same snapshot, so it does not matter that traces continue while the
// query runs. Step 3 divides the traces by ID alone, so it does not matter which replica has which span by then.

// uncheckedRounds bounds how often a request starts again with errUnchecked.
const uncheckedRounds = 64

// continuation holds what a plan needs to find and evaluate continued traces.
type continuation struct {
	req                   query.Request // as the jobs of old blocks get it
	recent, boundary, far []Block       // far are the other old blocks in which traces are looked up
	shares                [][]dedup.IDRange
	asked                 timeRange // without the margin
	// apart are the blocks that are left to summaries. These only count spans and test for roots, which gives the right
	// result in each part of a trace, and the blocks share no span with the other blocks.
	apart     []Block
	summaries []string
	known     map[uint64]checkedBatch // by key; also the batches that lack some of the blocks
}

// newContinuation prepares for n jobs of old blocks. scanned are those for which the summaries do not answer.
func newContinuation(req query.Request, recent, old []Block, summaries []string, scanned []Block, n int) *continuation {
	c := &continuation{req: req, recent: recent, summaries: summaries, shares: sharesOf(old, n)}
	for _, b := range old {
		if slices.Contains(req.BoundaryBlocks, b.ID) {
			c.boundary = append(c.boundary, b)
		} else {
			c.far = append(c.far, b)
		}
	}
	if summaries != nil {
		isScanned := func(b Block) bool { return slices.ContainsFunc(scanned, func(o Block) bool { return o.ID == b.ID }) }
		summarized := slices.DeleteFunc(slices.Clone(c.far), isScanned)
		c.far = slices.DeleteFunc(c.far, func(b Block) bool { return !isScanned(b) })
		linked, apart := splitBySharing(summarized, slices.Concat(c.boundary, c.far))
		c.far = append(c.far, linked...)
		c.apart = apart
	}
	return c
}

// splitBySharing separates the blocks that may share spans with some others, directly or through further blocks.
func splitBySharing(blocks, others []Block) (linked, rest []Block) {
	rest = slices.Clone(blocks)
	for queue := slices.Clone(others); len(queue) > 0; queue = queue[1:] {
		rest = slices.DeleteFunc(rest, func(b Block) bool {
			shares := b.mayShareSpans(&queue[0])
			if shares {
				linked = append(linked, b)
				queue = append(queue, b)
			}
			return shares
		})
	}
	return linked, rest
}

func (b *Block) mayShareSpans(o *Block) bool {
	disjoint := slices.Contains(b.DisjointFrom, o.ID) || slices.Contains(o.DisjointFrom, b.ID)
	return !disjoint && b.times().Overlaps(o.times())
}

// mayContinue returns the old blocks whose traces the usual plan would not join with recent data or a recent block.
func (c *continuation) mayContinue(inBlock bool) []Block {
	if inBlock {
		return c.far
	}
	return slices.Concat(c.far, c.boundary)
}

// check returns the request for the open traces; nil if no trace can be continued.
func (c *continuation) check(f *Frontend, w timeRange, leaveOut bool) *query.OpenCheck {
	if len(c.boundary)+len(c.far) == 0 {
		return nil
	}
	check := &query.OpenCheck{
		Within: query.Times{Start: w.start, End: w.end}, InBlocks: len(c.far) > 0, LeaveOut: leaveOut,
		Known: map[uint64][]trace.ID{},
	}
	if !leaveOut {
		check.Report = f.batches.perResponse
	}
	c.known = f.batches.of(c.req.Tenant)
	complete := map[checkedBlocks]bool{}
	for key, b := range c.known {
		isComplete, ok := complete[b.checkedBlocks]
		if !ok {
			isComplete = len(b.blocks.lacking(c.mayContinue(b.inBlock))) == 0
			complete[b.checkedBlocks] = isComplete
		}
		if isComplete {
			check.Known[key] = b.open
		}
	}
	return check
}

// checkBatches looks up new batches in the blocks in which no earlier query has, and returns the traces that stay open.
func (l *locator) checkBatches(ctx context.Context, c *continuation, open query.OpenTraces) (query.OpenTraces, error) {
	groups := map[checkedBlocks][]query.TraceBatch{}
	for _, b := range open.New {
		before := checkedBlocks{c.known[b.Key].blocks, b.InBlock}
		groups[before] = append(groups[before], b)
	}
	kinds := slices.Collect(maps.Keys(groups))
	lookups := []lookup{}
	for _, before := range kinds {
		var lists [][]trace.ID
		for _, b := range groups[before] {
			lists = append(lists, b.IDs)
		}
		lookups = append(lookups, lookup{
			ids: query.MergeIDs(lists...), blocks: before.blocks.lacking(c.mayContinue(before.inBlock)),
		})
	}
	found, err := l.locate(ctx, lookups...)
	if err != nil {
		return open, err
	}
	learned := map[uint64]checkedBatch{}
	stay := map[bool][][]trace.ID{false: {open.Held}, true: {open.InBlocks}}
	for i, before := range kinds {
		inOld := found[i].traces()
		now := checkedBlocks{l.s.f.batches.union(before.blocks, lookups[i].blocks), before.inBlock}
		for _, b := range groups[before] {
			ids := query.MergeIDs(c.known[b.Key].open, commonIDs(b.IDs, inOld))
			learned[b.Place] = checkedBatch{checkedBlocks: now, key: b.Key, open: ids}
			stay[b.InBlock] = append(stay[b.InBlock], ids)
		}
	}
	if !l.failed {
		l.s.f.batches.add(c.req.Tenant, learned, l.s.f.now(), l.s.f.cfg.RecentAge)
	}
	return query.OpenTraces{Held: query.MergeIDs(stay[false]...), InBlocks: query.MergeIDs(stay[true]...)}, nil
}

// commonIDs returns the IDs that two ascending lists have.
func commonIDs(a, b []trace.ID) (both []trace.ID) {
	if len(a) > len(b) {
		a, b = b, a
	}
	for _, id := range a {
		if _, found := slices.BinarySearchFunc(b, id, trace.ID.Compare); found {
			both = append(both, id)
		}
	}
	return both
}

// checkContinued takes the response of the first job in the first round. It returns errContinued if one of its open
// traces is continued, and errUnchecked if it cannot tell yet.
func (s *session) checkContinued(ctx context.Context, p *jobPlan, response *query.Response, queriers []string) error {
	c := p.continuation
	listed := response.Open
	if c == nil || p.late.continued {
		return nil
	}
	response.Open = query.OpenTraces{}
	l := s.locatorFor(p, queriers, response)
	open, err := l.checkBatches(ctx, c, listed)
	switch {
	case err != nil:
		return err
	case listed.More && !l.failed && p.late.unchecked < uncheckedRounds:
		return errUnchecked
	case listed.More:
		response.AddGaps(gap.New(gap.Limit, "older spans of recent traces, because not all could be looked up"))
	}
	found, err := l.locate(ctx, lookup{ids: open.All(), blocks: c.far}, lookup{ids: open.Held, blocks: c.boundary})
	if err != nil {
		return err
	}
	if len(found[0]) > 0 {
		return errContinued
	}
	inBoundary := found[1].traces()
	// A recent block takes a trace away from the jobs of old blocks only if it has a part within the range.
	inRange := slices.DeleteFunc(slices.Clone(c.recent), func(b Block) bool {
		return !b.times().Overlaps(query.Times{Start: c.asked.start, End: cmp.Or(c.asked.end, math.MaxInt64)})
	})
	if found, err = l.locate(ctx, lookup{ids: inBoundary, blocks: inRange, within: c.asked}); err != nil {
		return err
	}
	if len(found[0].traces()) < len(inBoundary) {
		return errContinued
	}
	return nil
}

// runContinued runs the steps 2 and 3 of the second round. The merger has the result of step 1.
func (s *session) runContinued(ctx context.Context, p *jobPlan, m *merger, queriers []string) error {
	c := p.continuation
	old := slices.Concat(p.continuation.boundary, p.continuation.far)
	var open []trace.ID
	if m.sum != nil {
		open = m.sum.Open.All()
		m.sum.Open = query.OpenTraces{}
	}
	l := s.locatorFor(p, queriers, m.sum)
	found, err := l.locate(ctx, lookup{ids: open, blocks: old})
	if err != nil {
		return err
	}
	if continued := found[0].traces(); len(old) > 0 {
		for _, share := range c.shares {
			req := withinIDs(&c.req, dedup.ExceptIDs(share, continued))
			p.jobs = append(p.jobs, &query.Job{Request: *req, Blocks: blockIDs(old)})
		}
	}
	shares := len(p.jobs)
	if len(c.apart) > 0 {
		job := &query.Job{Request: c.req, Blocks: blockIDs(c.apart), Summaries: c.summaries}
		job.RecentBlocks = nil
		job.BoundaryBlocks = nil
		p.jobs = append(p.jobs, job)
	}
	if len(open) > 0 {
		p.jobs = append(p.jobs, jobForOpenTraces(p.jobs[0], open, slices.Sorted(maps.Keys(found[0]))))
	}
	p.unshared = len(p.jobs) - shares
	m.jobs = append(m.jobs, make([]jobResult, len(p.jobs)-len(m.jobs))...)
	return s.runJobs(ctx, p, m, queriers)
}

// jobForOpenTraces returns a job like the first one, for the traces that it has left out. blocks has their old spans.
func jobForOpenTraces(first *query.Job, open []trace.ID, blocks []string) *query.Job {
	ids := make([]dedup.IDRange, len(open))
	for i, id := range open {
		ids[i] = dedup.IDRange{First: id, Last: id}
	}
	job := &query.Job{Request: *withinIDs(&first.Request, ids), Recent: true}
	job.RecentBlocks = slices.Concat(first.RecentBlocks, blocks)
	job.BoundaryBlocks = nil
	job.Open = nil
	job.Late = nil
	return job
}

// lookup asks which of some blocks have some traces. The traces ascend.
type lookup struct {
	ids    []trace.ID
	blocks []Block
	within timeRange // only row groups with spans of this time count
}

// locations lists traces by block. A block without any has no entry.
type locations map[string][]trace.ID

func (l locations) traces() []trace.ID { return query.MergeIDs(slices.Collect(maps.Values(l))...) }

// locator looks up traces on the queriers that read them for a plan, whose caches have the IDs.
type locator struct {
	s          *session
	tenant     string
	shares     [][]dedup.IDRange
	firstBlock string // see querierOfShare
	queriers   []string
	response   *query.Response // gets the gaps
	failed     bool            // some lookup has left a gap
}

func (s *session) locatorFor(p *jobPlan, queriers []string, response *query.Response) *locator {
	l := &locator{
		s: s, tenant: p.continuation.req.Tenant, shares: p.continuation.shares, queriers: queriers, response: response,
	}
	if len(p.old) > 0 {
		l.firstBlock = p.old[0].ID
	}
	return l
}

// lookupJob is one share of a lookup.
type lookupJob struct {
	query.Job
	lookup   int // its index
	response *query.Response
	err      error
}

// locate runs some lookups at once, and returns the result of each.
func (l *locator) locate(ctx context.Context, lookups ...lookup) ([]locations, error) {
	shares := l.shares
	memory := l.s.results.Part()
	defer memory.Release()
	ctx, cancel := context.WithCancel(budget.NewContext(ctx, memory))
	defer cancel()
	found := make([]locations, len(lookups))
	done := make(chan *lookupJob, len(lookups)*len(shares))
	running := 0
	for i, x := range lookups {
		found[i] = locations{}
		for n, share := range shares {
			job := &lookupJob{lookup: i}
			for _, r := range share {
				job.Locate = query.MergeIDs(job.Locate, r.Select(x.ids))
			}
			if len(job.Locate) == 0 || len(x.blocks) == 0 {
				continue
			}
			job.Tenant = l.tenant
			job.Blocks = blockIDs(x.blocks)
			job.Search = &search.Request{Query: "{ false }", Tenant: job.Tenant, Limit: 1}
			job.Search.Start = x.within.start
			job.Search.End = x.within.end
			preferred := querierOfShare(n, len(shares), l.firstBlock, l.queriers)
			running++
			l.s.startJob(
				func() { job.response, job.err = l.s.f.runJob(ctx, l.queriers, preferred, &job.Job) },
				func() { done <- job })
		}
	}
	for range running {
		select {
		case job := <-done:
			if err := l.add(found[job.lookup], job); err != nil {
				return nil, err
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return found, nil
}

// add adds the result of a job. Its error makes the result of the query partial, unless the request is at fault.
func (l *locator) add(found locations, job *lookupJob) error {
	switch {
	case endsRequest(job.err):
		return job.err
	case job.err != nil:
		l.failed = true
		l.response.AddGaps(jobGap("older spans of recent traces", job.err))
		return nil
	}
	l.failed = l.failed || len(job.response.Gaps()) > 0
	l.response.AddGaps(job.response.Gaps()...)
	for _, block := range job.Blocks {
		if ids := job.response.Located[block]; len(ids) > 0 {
			found[block] = query.MergeIDs(found[block], ids)
		}
	}
	return nil
}
