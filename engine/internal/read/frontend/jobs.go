package frontend

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

const (
	// jobsPerQuerier is more than one, so that a slow job does not leave the other queriers idle.
	jobsPerQuerier = 2
	// jobsPerQuerierStreaming allows more partial results.
	jobsPerQuerierStreaming = 8
	// blocksPerJob keeps small requests in one job, blocksPerJobStreaming does so less, for the same reason.
	blocksPerJob          = 8
	blocksPerJobStreaming = 2
)

// jobPlan holds the jobs of a request, those with the newest data first.
//
// The same span may be in the recent data of several replicas and in several blocks. Traces and tags merge such copies
// by their identity, but metrics are sums, and a structural query needs all spans of a trace together. So the division
// keeps these invariants, which checkPlan in invariants_test.go checks for every plan of the simulated cluster:
//
//  1. Only the first job queries replicas, and it excludes every listed block, with the blocks that it replaces. A
//     replica keeps its copy of an uploaded block for a while; that copy is skipped exactly if the list has the block.
//  2. Each block to read has one reader for each trace id: the first job as a recent block, one job that has it in
//     Blocks, or all other jobs, whose ranges of ids then divide all ids. OwnBlocks are among the first job's Blocks.
//  3. If several places evaluate a request that counts once, a block that may share spans with replicas is a recent
//     block. The replica that counts a token reads its recent data and those blocks together, and so sees the copies.
//     A replica whose spans are older than the plan assumes says so, and the request is divided again. So it is if
//     spans have arrived late, whose copies may be in blocks of any age; see [query.LateCheck].
//  4. For metrics of single spans, a block that overlaps a block with an earlier reader in time may share spans with
//     it. Its job names that block in RecentBlocks without tokens, which leaves the shared spans to the earlier reader.
//  5. For whole traces, the older blocks are in one job or divided by id, never by time, and every job names the same
//     recent and boundary blocks. So all jobs agree on which traces the replicas evaluate; see [dedup.Use].
//     The first job also reports the traces for which that may not suffice; see [continuation].
//  6. If several places evaluate a search, it has SpanKeys, by which the merge recognizes copies.
//  7. Replicas may read their own copies in place of a recent block only if it overlaps no older block in time. By 4
//     and 5, shared spans are left to the recent block, and a replica's own copy of them may be in the older one.
//     Nor may it overlap a settled block, which may have dropped the replica's own copy in favour of the recent block.
type jobPlan struct {
	jobs       []*query.Job
	blocks     int
	blockBytes int64
	gaps       []gap.Gap // blocks that no job reads
	skipped    []gap.Gap // the same, because of a limit
	// byID reports that jobs share the blocks by trace id instead of by time.
	byID bool
	// unshared is the number of jobs at the end that have no such share.
	unshared     int
	continuation *continuation // nil unless other jobs may have parts of the replicas' traces
	// old are the blocks whose spans are not compared with the replicas' spans, although the request counts once.
	old  []Block
	late lateness
	// The blocks were listed at this time and for this range.
	listedAt time.Time
	window   timeRange
	// completeAt is [Listing.CompleteAt] of that list.
	completeAt time.Time
}

// plan divides the request of one tenant into jobs.
func (s *session) plan(req query.Request, w timeRange, queriers []string, late lateness) jobPlan {
	f := s.f
	p := jobPlan{late: late, listedAt: s.f.now()}
	if f.cfg.Listing != nil { // before the list, which may then only be newer
		p.completeAt = f.cfg.Listing.CompleteAt(req.Tenant)
	}
	req.Margin = req.NeededMargin(s.ctx)
	req.WholeTraces = req.WholeTraces || req.Margin > 0
	var near timeRange
	near.start, near.end = dedup.Widen(w.start, w.end, req.Margin)
	if s.skippedFar == nil {
		p.window = near
	}
	listed := withoutBlocks(p.list(f.blocks, req.Tenant), s.skippedFar)
	blocks := s.selectBlocks(&req, listed, &p)
	p.blocks = len(blocks)
	p.blockBytes = sizeOf(blocks)

	cached := f.cfg.CachedJobs && req.TraceID == nil && len(blocks) > 0
	blocksApart := cached || s.onPartial != nil                           // from the job for the replicas
	severalPlaces := f.cfg.Replicated || blocksApart || len(queriers) > 1 // may evaluate copies of a span
	if severalPlaces && req.Search != nil {                               // invariant 6
		req.Search = new(*req.Search)
		req.Search.SpanKeys = true
	}
	var recent []Block
	var inputs map[string][]string
	var check *query.LateCheck
	if severalPlaces && req.CountOnce() { // invariant 3; it comes before the jobs, which copy the request (5)
		since := f.now().Add(-f.cfg.RecentAge)
		recent, blocks = f.takeRecent(&req, blocks, since)
		inputs = inputsOf(recent, blocks) // before takeLate: replicas have no copies of the blocks that it takes
		var taken []Block
		taken, blocks = f.takeLate(&req, blocks, late.times)
		check = f.lateCheck(&req, recent, blocks, since, near)
		p.old = blocks
		recent = append(recent, taken...)
	}

	first := &query.Job{Request: req, Recent: true}
	first.Inputs = inputs
	first.Late = check
	for _, b := range listed { // invariant 1: also blocks that are not read, whose spans the request does not want
		first.ExcludedBlocks = append(append(first.ExcludedBlocks, b.ID), b.Replaces...)
	}
	if f.cfg.Replicated && f.cfg.OwnAge > 0 && !req.CountOnce() {
		first.OwnBlocks, blocks = splitOwn(blocks, f.now().Add(-f.cfg.OwnAge))
	}
	summaries, scanned := s.summariesFor(&req, blocks, len(queriers))
	n := s.jobCount(&req, len(blocks), len(queriers))
	if severalPlaces && req.WholeTraces && len(blocks) > 0 { // invariant 5
		p.continuation = newContinuation(req, recent, blocks, summaries, scanned, n)
		p.continuation.asked = w
		first.Open = p.continuation.check(f, p.window, late.continued)
	}
	countsSpans := req.Metrics != nil && !req.WholeTraces
	hasCachedBlocks := cached && len(blocks) > 0
	switch { // each case gives every block one reader (2)
	case p.continuation != nil && late.continued: // the other jobs depend on the response of the first
		p.byID = true
	case summaries != nil && countsSpans && severalPlaces: // invariant 4
		p.jobs, p.byID = divideCounting(req, recent, [][]Block{blocks})
		p.jobs[0].Summaries = summaries
	case summaries != nil:
		first.Blocks = blockIDs(blocks)
		first.Summaries = summaries
	case req.WholeTraces && (n > 1 || hasCachedBlocks): // invariant 5
		p.jobs = divideByID(req, blocks, n)
		p.byID = true
	case req.WholeTraces || !severalPlaces: // one place sees all copies and all parts
		first.Blocks = blockIDs(blocks)
	case req.Metrics != nil: // invariant 4
		p.jobs, p.byID = divideCounting(req, recent, f.groupByQuerier(blocks, w, queriers, n))
	default: // the merge recognizes copies, so any division will do
		for i, group := range f.groupByQuerier(blocks, w, queriers, n) {
			if i == 0 && !blocksApart {
				first.Blocks = blockIDs(group)
				continue
			}
			p.jobs = append(p.jobs, &query.Job{Request: req, Blocks: blockIDs(group)})
		}
	}
	first.Blocks = append(first.Blocks, first.OwnBlocks...)
	if cached {
		f.dropRanges(p.jobs, req.Tenant, w)
	}
	p.jobs = slices.Insert(p.jobs, 0, first)
	return p
}

// list returns the blocks with spans in the window, newest first.
func (p *jobPlan) list(all Blocks, tenantID string) []Block {
	blocks, missing := all.Overlapping(tenantID, p.window.start, p.window.end)
	for _, text := range missing {
		p.gaps = append(p.gaps, gap.Gap{Code: gap.Unlisted, Text: text})
	}
	return blocks
}

// selectBlocks leaves out the blocks that the trace index rules out, and those beyond a limit, which it notes in p.
func (s *session) selectBlocks(req *query.Request, blocks []Block, p *jobPlan) []Block {
	if ids := indexedTraces(req, len(blocks)); ids != nil && s.f.cfg.WithoutTrace != nil {
		blocks = s.blocksWithTraces(req.Tenant, ids, slices.Clone(blocks))
	}
	blocks, p.skipped = s.horizon.apply(blocks)
	blocks, skipped := s.f.limitTagBlocks(req, blocks)
	if skipped > 0 {
		p.skipped = append(p.skipped,
			gap.New(gap.Limit, "%d older blocks (read.max_blocks_per_tag_values_query)", skipped))
	}
	return blocks
}

// takeRecent names the recent and the boundary blocks in a request. Boundary blocks are among the old ones, because
// replicas read them only for traces that continue in recent data or recent blocks.
func (f *Frontend) takeRecent(req *query.Request, blocks []Block, since time.Time) (recent, old []Block) {
	recent, old = splitByAge(blocks, since)
	req.RecentBlocks = blockIDs(recent)
	if req.WholeTraces {
		boundary, _ := splitByAge(old, earliestSpan(recent, since).Add(-f.cfg.RecentAge))
		req.BoundaryBlocks = blockIDs(boundary)
	}
	return recent, old
}

// inputsOf returns [query.Request.Inputs], see invariant 7.
func inputsOf(recent, old []Block) map[string][]string {
	inputs := map[string][]string{}
	settled := slices.DeleteFunc(slices.Clone(recent), func(b Block) bool { return !b.Settled })
	relying := timesOf(slices.Concat(old, settled))
	for _, b := range recent {
		if relying.overlap(b) {
			continue
		}
		inputs[b.ID] = b.Replaces
		if len(b.Replaces) == 0 {
			inputs[b.ID] = []string{b.ID}
		}
	}
	return inputs
}

// splitOwn separates the blocks that replicas have uploaded since a time from the others.
func splitOwn(blocks []Block, since time.Time) (own []string, others []Block) {
	for _, b := range blocks {
		if len(b.Replaces) == 0 && b.Received >= since.UnixNano() {
			own = append(own, b.ID)
		} else {
			others = append(others, b)
		}
	}
	return own, others
}

// splitByAge separates the blocks with spans that ended or arrived after a time from older ones.
func splitByAge(blocks []Block, after time.Time) (recent, old []Block) {
	for _, b := range blocks {
		if max(b.End, b.Received) >= after.UnixNano() {
			recent = append(recent, b)
		} else {
			old = append(old, b)
		}
	}
	return recent, old
}

// maxReach bounds how far a recent block is taken to reach back. A merged one covers a compaction window; an earlier start comes
// from a wrong clock, and must not make replicas open every block.
const maxReach = 2 * time.Hour

// earliestSpan returns the start of the spans that replicas evaluate: those since a time, and those of the recent blocks.
func earliestSpan(recent []Block, since time.Time) time.Time {
	start := since.UnixNano()
	for _, b := range recent {
		start = min(start, b.Start)
	}
	return time.Unix(0, max(start, since.Add(-maxReach).UnixNano()))
}

func blockIDs(blocks []Block) (ids []string) {
	for _, b := range blocks {
		ids = append(ids, b.ID)
	}
	return ids
}

func sizeOf(blocks []Block) (bytes int64) {
	for _, b := range blocks {
		bytes += b.Bytes
	}
	return bytes
}

// jobCount returns the number of jobs for the blocks. A single querier evaluates everything at once, unless the client
// wants partial results; whole traces then stay together, because the querier also reads the recent data.
func (s *session) jobCount(req *query.Request, blocks, queriers int) int {
	perQuerier := jobsPerQuerier
	perJob := blocksPerJob
	if s.onPartial != nil {
		perQuerier = jobsPerQuerierStreaming
		perJob = blocksPerJobStreaming
	}
	if queriers == 1 && (s.onPartial == nil || req.WholeTraces) {
		return 1
	}
	n := (blocks + perJob - 1) / perJob
	if n <= queriers {
		return n
	}
	return queriers * min(perQuerier, (n+queriers-1)/queriers) // as many for each querier
}

// groupByTime divides the blocks, newest first, into up to n groups of similar size.
func groupByTime(blocks []Block, n int) (groups [][]Block) {
	total := sizeOf(blocks)
	size := int64(0)
	for _, b := range blocks {
		if len(groups) < n && size >= total*int64(len(groups))/int64(n) {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], b)
		size += b.Bytes
	}
	return groups
}

// divideCounting returns jobs that count each span of the blocks once, unless a recent block has it. Blocks that overlap in
// time may have copies of a span, so each job names the overlapping blocks of earlier jobs and leaves their spans out. If
// that more than doubles the blocks to open, the jobs share the blocks by trace id instead.
func divideCounting(req query.Request, recent []Block, groups [][]Block) (jobs []*query.Job, byID bool) {
	req = *req.WithTokens(nil, []ring.TokenRange{})
	earlier := slices.Clone(recent)
	compared := 0
	for _, group := range groups {
		req.RecentBlocks = blockIDs(overlapping(earlier, group))
		jobs = append(jobs, &query.Job{Request: req, Blocks: blockIDs(group)})
		earlier = append(earlier, group...)
		compared = compared + len(req.RecentBlocks)
	}
	if compared <= len(earlier) {
		return jobs, false
	}
	blocks := earlier[len(recent):]
	req.RecentBlocks = blockIDs(overlapping(recent, blocks))
	return divideByID(req, blocks, len(groups)), true
}

// overlapping returns the blocks that overlap a block of a group in time.
func overlapping(blocks, group []Block) (out []Block) {
	times := timesOf(group)
	for _, b := range blocks {
		if times.overlap(b) {
			out = append(out, b)
		}
	}
	return out
}

// blockTimes has the starts of some blocks in ascending order, each with the latest end up to that block.
type blockTimes []query.Times

func timesOf(blocks []Block) blockTimes {
	times := make(blockTimes, len(blocks))
	for i := range blocks {
		times[i] = blocks[i].times()
	}
	slices.SortFunc(times, func(a, b query.Times) int { return cmp.Compare(a.Start, b.Start) })
	for i := 1; i < len(times); i++ {
		times[i].End = max(times[i].End, times[i-1].End)
	}
	return times
}

// overlap reports whether one of the blocks overlaps b in time.
func (t blockTimes) overlap(b Block) bool {
	begun := sort.Search(len(t), func(i int) bool { return t[i].Start > b.End })
	return begun > 0 && t[begun-1].End >= b.Start
}

// divideByID returns n jobs with all blocks and a share of the trace ids each, so that one querier sees all spans of a trace;
// see docs/decisions/0004.
func divideByID(req query.Request, blocks []Block, n int) (jobs []*query.Job) {
	all := blockIDs(blocks)
	for _, ids := range sharesOf(blocks, n) {
		jobs = append(jobs, &query.Job{Request: *withinIDs(&req, ids), Blocks: all})
	}
	return jobs
}

// withinIDs restricts a request to some ascending ranges of traces. A search may be restricted to some traces already.
func withinIDs(req *query.Request, ranges []dedup.IDRange) *query.Request {
	if req.Search == nil || req.Search.IDs == nil {
		return req.WithIDs(ranges)
	}
	return req.WithIDs(dedup.CommonIDs(req.Search.IDs, ranges))
}

// sharesOf divides all trace ids into n shares with similar parts of the blocks.
func sharesOf(blocks []Block, n int) [][]dedup.IDRange {
	stored := make([]dedup.StoredIDs, len(blocks))
	for i, b := range blocks {
		stored[i] = dedup.StoredIDs{IDRange: b.Traces, Bytes: b.Bytes}
	}
	return dedup.DivideStoredIDs(n, stored)
}
