package frontend

import (
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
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
type jobPlan struct {
	jobs       []*query.Job
	blocks     int
	blockBytes int64
	missing    []string // blocks that no job reads, and why
	skipped    []string // the same, because of a limit
	// byID reports that jobs share the blocks by trace id instead of by time.
	byID bool
}

// plan divides the request of one tenant into jobs. The first one queries the replicas.
func (s *session) plan(req query.Request, w timeRange, queriers []string) jobPlan {
	f := s.f
	var p jobPlan
	var blocks, recent []Block
	read := w
	if req.Search != nil {
		read.start, read.end = req.Search.Order.Widen(w.start, w.end)
	}
	blocks, p.missing = f.blocks.Overlapping(req.Tenant, read.start, read.end)
	for _, b := range blocks {
		req.ExcludedBlocks = append(append(req.ExcludedBlocks, b.ID), b.Replaces...)
	}
	if ids := indexedTraces(&req, len(blocks)); ids != nil && f.cfg.WithoutTrace != nil {
		blocks = s.blocksWithTraces(req.Tenant, ids, blocks)
	}
	blocks, skipped := f.limitTagBlocks(&req, blocks)
	if skipped > 0 {
		p.skipped = append(p.skipped, fmt.Sprintf("%d older blocks (read.max_blocks_per_tag_values_query)", skipped))
	}
	p.blocks, p.blockBytes = len(blocks), sizeOf(blocks)

	cached := f.cfg.CachedJobs && req.TraceID == nil && len(blocks) > 0
	blocksApart := cached || s.onPartial != nil                           // from the job for the replicas
	severalPlaces := f.cfg.Replicated || blocksApart || len(queriers) > 1 // may evaluate copies of a span
	req.WholeTraces = req.Metrics != nil && query.NeedsWholeTraces(req.Metrics.Query) || req.Search != nil && query.NeedsWholeTraces(req.Search.Query)
	if severalPlaces && req.Search != nil {
		search := *req.Search
		search.SpanKeys, req.Search = true, &search
	}
	if severalPlaces && req.CountOnce() {
		recentSince := f.now().Add(-f.cfg.RecentAge)
		recent, blocks = splitByAge(blocks, recentSince)
		req.RecentBlocks = blockIDs(recent)
		if req.WholeTraces {
			boundary, _ := splitByAge(blocks, earliestSpan(recent, recentSince).Add(-f.cfg.RecentAge))
			req.BoundaryBlocks = blockIDs(boundary)
		}
	}

	first := &query.Job{Request: req, Recent: true}
	req.ExcludedBlocks = nil // only for replicas
	switch n := s.jobCount(&req, len(blocks), len(queriers)); {
	case req.WholeTraces && (n > 1 || cached && len(blocks) > 0):
		p.jobs, p.byID = divideByID(req, blocks, n), true
	case req.WholeTraces || !severalPlaces:
		first.Blocks = blockIDs(blocks)
	case req.Metrics != nil:
		p.jobs, p.byID = divideCounting(req, recent, f.groupByQuerier(blocks, w, queriers, n))
	default:
		for i, group := range f.groupByQuerier(blocks, w, queriers, n) {
			if i == 0 && !blocksApart {
				first.Blocks = blockIDs(group)
				continue
			}
			p.jobs = append(p.jobs, &query.Job{Request: req, Blocks: blockIDs(group)})
		}
	}
	if cached {
		f.dropRanges(p.jobs, req.Tenant, w)
	}
	p.jobs = slices.Insert(p.jobs, 0, first)
	return p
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
	perQuerier, perJob := jobsPerQuerier, blocksPerJob
	if s.onPartial != nil {
		perQuerier, perJob = jobsPerQuerierStreaming, blocksPerJobStreaming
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
	total, size := sizeOf(blocks), int64(0)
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
	req = *req.WithTokens(nil, []dedup.TokenRange{})
	earlier, compared := slices.Clone(recent), 0
	for _, group := range groups {
		req.RecentBlocks = blockIDs(overlapping(earlier, group))
		jobs = append(jobs, &query.Job{Request: req, Blocks: blockIDs(group)})
		earlier, compared = append(earlier, group...), compared+len(req.RecentBlocks)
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
	for _, b := range blocks {
		if slices.ContainsFunc(group, func(g Block) bool { return b.Start <= g.End && b.End >= g.Start }) {
			out = append(out, b)
		}
	}
	return out
}

// divideByID returns n jobs with all blocks and a share of the trace ids each, so that one querier sees all spans of a trace;
// see docs/decisions/0004.
func divideByID(req query.Request, blocks []Block, n int) (jobs []*query.Job) {
	all := blockIDs(blocks)
	for _, ids := range dedup.DivideIDs(n) {
		jobs = append(jobs, &query.Job{Request: *req.WithIDs(ids), Blocks: all})
	}
	return jobs
}
