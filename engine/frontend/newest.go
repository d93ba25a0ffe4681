package frontend

import (
	"cmp"
	"math"
	"time"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/search"
)

// Most searches find enough traces in the newest blocks, and need not open the others; see docs/decisions/0011.

const (
	// manyBlocks is the number of blocks from which an attempt with some of them is worthwhile.
	manyBlocks = 8
	// maxNewestLimit is the largest limit that the newest blocks are expected to reach.
	maxNewestLimit = 2000
	// maxSkew bounds the clock skew that is assumed between a root span and the other spans of its trace.
	maxSkew = 10 * time.Second
	// firstRange is the time range of the blocks of the first attempt.
	firstRange = 3 * maxSkew
)

// runNewestFirst is runTenant, after up to two attempts to complete a search with the newest blocks.
func (s *session) runNewestFirst(req query.Request, w timeRange) (*result, error) {
	if req.Search == nil || req.Search.Limit > maxNewestLimit {
		return s.runTenant(req, w)
	}
	blocks, _ := s.f.blocks.Overlapping(req.Tenant, w.start, w.end)
	if len(blocks) >= manyBlocks && !query.NeedsWholeTraces(req.Search.Query) {
		if found := s.searchNewest(req, w, blocks); found != nil {
			return found, nil
		}
	}
	return s.runTenant(req, w)
}

// searchNewest searches at most half of the blocks. It returns nil if that fails or is not enough.
func (s *session) searchNewest(req query.Request, w timeRange, blocks []Block) *result {
	onPartial := s.onPartial
	s.onPartial = nil // an attempt may be discarded
	defer func() { s.onPartial = onPartial }()

	_, newest := endingBefore(blocks, math.MaxInt64)
	from := min(newest, cmp.Or(w.end, newest), s.f.now().UnixNano()) - int64(firstRange)
	for range 2 {
		skipped, end := endingBefore(blocks, from)
		if 2*skipped < len(blocks) {
			break
		}
		found, err := s.runTenant(req, timeRange{start: from, end: w.end})
		if err != nil || len(found.Search.Traces) < req.Search.Limit {
			break
		}
		if from = s.f.earliestEnd(found.Search.Traces); from > end {
			return found
		}
	}
	return nil
}

// endingBefore counts the blocks that end before a time, and returns the latest of their ends.
func endingBefore(blocks []Block, t int64) (n int, end int64) {
	for _, b := range blocks {
		if b.End < t {
			n, end = n+1, max(end, b.End)
		}
	}
	return n, end
}

// earliestEnd returns the time before which the traces are taken to have no spans. A trace without its root may have paused.
func (f *Frontend) earliestEnd(traces []search.Trace) int64 {
	earliest := int64(math.MaxInt64)
	for i := range traces {
		reach := maxSkew
		if !traces[i].HasRoot {
			reach += f.cfg.RecentAge
		}
		earliest = min(earliest, traces[i].Start-int64(reach))
	}
	return earliest
}
