package frontend

import (
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// A trace may last for days, and nothing in its spans shows that it has further ones. So the far blocks of a request,
// which lie outside its time range, can change its result. There are two ways to consult them:
//
//   - A request that needs whole traces lists all blocks. Jobs read only the trace IDs of the far ones, and the spans
//     of the few traces that these share with the range. If there are too many, the result is marked instead.
//   - The traces that a search lists are few, so they are looked up by their IDs, however much is stored.

const (
	// Far blocks are compared with the range up to the size smallScan, or farShare times that of the other blocks. The
	// trace IDs take about a thirtieth of a block.
	farShare = 4
	// cheapFarBytes is the size up to which they are also compared for the order of a search and for its test for roots.
	// User interfaces send these searches all the time.
	cheapFarBytes = 256 << 20
	// maxLookedUp bounds the listed traces that are looked up in far blocks which are too large for that. Each takes a
	// request to every trace index.
	maxLookedUp = 1000
)

// farBlocks describes the blocks outside a time range.
type farBlocks struct {
	count, all       int // far blocks, and all blocks
	bytes, nearBytes int64
	hasLater         bool
}

func (s *session) farBlocks(tenantID string, w timeRange) (far farBlocks) {
	if w == (timeRange{}) {
		return far
	}
	all, _ := s.f.blocks.Overlapping(tenantID, 0, 0) // the plan reports what the list lacks
	near, _ := s.f.blocks.Overlapping(tenantID, w.start, w.end)
	far = farBlocks{count: len(all) - len(near), all: len(all), nearBytes: sizeOf(near)}
	far.bytes = sizeOf(all) - far.nearBytes
	far.hasLater = w.end != 0 && slices.ContainsFunc(all, func(b Block) bool { return b.End > w.end })
	return far
}

func (far farBlocks) canCompare() bool { return far.bytes <= max(smallScan, farShare*far.nearBytes) }

func (w timeRange) withMargin() timeRange {
	w.start, w.end = dedup.Widen(w.start, w.end, search.Margin)
	return w
}

// runOnWholeTraces is runTenant for a request that needs all spans of its traces.
func (s *session) runOnWholeTraces(req query.Request, w timeRange) (*result, error) {
	far := s.farBlocks(req.Tenant, w.withMargin())
	reason := "too much is stored there to search it for them; a longer range includes more"
	if far.canCompare() && !s.f.limitsTagBlocks(&req, far.all) {
		found, err := s.runOnAllBlocks(req, w, far)
		// A far block must not fail a query that does without it, so its damage or its size only leaves a mark.
		isUnreadable := err == nil && slices.ContainsFunc(found.Gaps(), func(g gap.Gap) bool {
			return g.Code == gap.Unreadable
		})
		if far.count == 0 || (!isUnreadable && codeOf(err) != codes.ResourceExhausted) {
			return found, err
		}
		s.jobs.Wait()
		reason = "the query cannot read all blocks of those times"
	}
	if req.Search != nil { // its traces may still change
		defer s.pauseStreaming()()
	}
	found, err := s.runTenant(req, w)
	if err != nil || far.count <= 0 {
		return found, err
	}
	if req.Search != nil {
		if err := s.completeFromFar(req, w.withMargin(), found); err != nil {
			return nil, err
		}
	}
	if mayMissMatches(&req, found) {
		found.AddGaps(gap.New(gap.Unjoined, "spans that lie more than %.0f minutes outside the time range, because %s",
			search.Margin.Minutes(), reason))
	}
	return found, nil
}

func (s *session) runOnAllBlocks(req query.Request, w timeRange, far farBlocks) (*result, error) {
	if far.count > 0 { // the attempt may be discarded
		defer s.pauseStreaming()()
	}
	s.listsAllBlocks = true
	defer func() { s.listsAllBlocks = false }()
	return s.runTenant(req, w)
}

// mayMissMatches reports whether far spans could change what a request matches. A search without an order may return
// any matching traces, so it lacks none if it has reached its limit with traces that are known to match.
func mayMissMatches(req *query.Request, found *result) bool {
	switch {
	case req.Metrics != nil:
		return testsWholeTraces(req.Metrics.Query)
	case req.Search != nil:
		isFull := req.Search.Order == "" && len(found.Search.Traces) >= req.Search.Limit
		return !isFull && testsWholeTraces(req.Search.Query)
	}
	return true
}

func testsWholeTraces(text string) bool {
	q, err := traceql.Parse(text)
	return err == nil && metrics.TestsWholeTraces(q)
}

// completeFromFar adds the spans in far blocks to the traces of a search result, which are complete within a range.
// A trace leaves the result if it no longer meets a condition on whole traces.
func (s *session) completeFromFar(req query.Request, w timeRange, found *result) error {
	if req.Search.Order != "" && len(s.tenants) > 1 { // the merge of the tenants rests on the times of the parts
		return nil
	}
	far := s.farBlocks(req.Tenant, w)
	joins := testsWholeTraces(req.Search.Query)
	if far.count <= 0 {
		return nil
	}
	defer s.pauseStreaming()()
	doubtful := far.doubtful(found.Search.Traces, w, joins)
	perLookup := completeBatch
	if !far.canCompare() {
		perLookup = far.all // see indexedTraces
		if len(doubtful) > maxLookedUp {
			found.AddGaps(gap.New(gap.Unjoined, "the spans outside the time range of %d traces, because only %d are "+
				"looked up; use a lower limit", len(doubtful)-maxLookedUp, maxLookedUp))
			doubtful = doubtful[:maxLookedUp]
		}
	}
	if req.Search.Order != "" { // the next page must continue at the position that the jobs know
		found.page = slices.Clone(found.Search.Traces)
	}
	lookups := &result{Response: &query.Response{Search: new(search.Result)}}
	rejected := map[trace.ID]bool{}
	req.Search = new(*req.Search)
	req.Search.After = nil
	for batch := range slices.Chunk(doubtful, perLookup) {
		traces := make(map[trace.ID]*search.Trace, len(batch))
		for _, t := range batch {
			traces[t.ID] = t
		}
		var err error
		if joins {
			err = s.evaluateAgain(req, lookups, traces, rejected)
		} else if err = s.completeBatch(req, timeRange{}, lookups, traces); err == nil {
			err = s.joinUnsure(req, timeRange{}, lookups, traces)
		}
		if codeOf(err) == codes.ResourceExhausted {
			lookups.AddGaps(jobGap("", err))
		} else if err != nil {
			return err
		}
	}
	found.Search.Traces = slices.DeleteFunc(found.Search.Traces, func(t search.Trace) bool { return rejected[t.ID] })
	found.Search.Stats.Bytes += lookups.Search.Stats.Bytes
	known := found.Gaps()
	for _, g := range lookups.Gaps() { // what lies outside the range must not fail the search
		if !slices.Contains(known, g) {
			found.AddGaps(gap.New(gap.Unjoined, "spans of the traces outside the time range: %s", g.Text))
		}
	}
	return nil
}

// doubtful returns the traces to look up. Most searches are about the last hour, and most of their traces have a root
// within it. Only a second root or a wrong clock can put a span of such a trace into an earlier block, which is not
// worth requests to the trace indexes in every search.
func (far farBlocks) doubtful(listed []search.Trace, w timeRange, joins bool) (traces []*search.Trace) {
	isCheap := far.canCompare() || len(listed) <= maxLookedUp
	all := joins || (isCheap && (far.hasLater || far.count < manyBlocks))
	for i := range listed {
		if t := &listed[i]; all || !t.HasRoot || t.Start < w.start {
			traces = append(traces, t)
		}
	}
	return traces
}

// evaluateAgain evaluates some traces with the spans of all blocks, and notes those that do not match.
func (s *session) evaluateAgain(
	req query.Request, sum *result, traces map[trace.ID]*search.Trace, rejected map[trace.ID]bool,
) error {
	matching, err := s.searchSome(*req.Search, true, timeRange{}, traces, sum)
	if err != nil {
		return err
	}
	for id := range traces {
		rejected[id] = len(sum.Gaps()) == 0 // otherwise the result has a mark
	}
	for _, whole := range matching {
		if t := traces[whole.ID]; t != nil {
			*t = whole
			delete(rejected, whole.ID)
		}
	}
	return nil
}
