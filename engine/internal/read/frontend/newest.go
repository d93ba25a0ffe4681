package frontend

import (
	"cmp"
	"math"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
)

// Most searches find enough traces in the newest blocks, and need not search the others; see docs/decisions/0011.
const (
	// manyBlocks is the number of blocks from which an attempt with some of them is worthwhile.
	manyBlocks = 32
	// maxNewestLimit is the largest limit that the newest blocks are expected to reach.
	maxNewestLimit = 2000
	// newestRange is the time in which the blocks of that attempt end.
	newestRange = 30 * time.Second
)

// runNewestFirst is runTenant, after an attempt to reach the limit of a search with the newest blocks. It completes the
// traces that a request needs or lists with their spans in other places.
func (s *session) runNewestFirst(req query.Request, w timeRange) (*result, error) {
	switch {
	case s.joinsSpans(&req), req.Search != nil && query.NeedsWholeTraces(req.Search.Query):
		return s.runOnWholeTraces(req, w)
	case req.Search == nil:
		return s.runTenant(req, w)
	}
	defer s.streamCompleteTraces(req, w)()
	found := s.searchNewest(req, w)
	if found == nil {
		var err error
		if found, err = s.runTenant(req, w); err != nil {
			return nil, err
		}
		if found.jobs == 1 && !s.f.cfg.Replicated && !w.mayCut(found.Search.Traces) {
			defer found.sortNewestFirst()
			return found, s.completeFromFar(req, w, found)
		}
	}
	return found, s.completeTraces(req, w, found)
}

// searchNewest searches at most half of the blocks. It returns nil if that fails or is not enough.
func (s *session) searchNewest(req query.Request, w timeRange) *result {
	blocks, _ := s.f.blocks.Overlapping(req.Tenant, w.start, w.end)
	if len(blocks) < manyBlocks || req.Search.Limit > maxNewestLimit {
		return nil
	}
	_, newest := endingBefore(blocks, math.MaxInt64)
	from := min(newest, cmp.Or(w.end, newest), s.f.now().UnixNano()) - int64(newestRange)
	if skipped, _ := endingBefore(blocks, from); 2*skipped < len(blocks) {
		return nil
	}
	defer s.pauseStreaming()() // the attempt may be discarded
	found, err := s.runTenant(req, timeRange{start: from, end: w.end})
	if err != nil || len(found.Search.Traces) < req.Search.Limit {
		return nil
	}
	return found
}

// endingBefore counts the blocks that end before a time, and returns the latest of their ends.
func endingBefore(blocks []Block, t int64) (n int, end int64) {
	for _, b := range blocks {
		if b.End < t {
			n = n + 1
			end = max(end, b.End)
		}
	}
	return n, end
}
