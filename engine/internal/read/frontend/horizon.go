package frontend

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// completionRange limits the tag lookups that have no time range.
const completionRange = time.Hour

// horizon bounds the age of the blocks that a request without a start reads. The zero value is no bound.
type horizon struct {
	from int64 // Unix ns
	by   rangeLimit
}

// boundOpenRange sets the horizon of a search or tag lookup that has no start. Such a search covers all stored data,
// unless the operator has limited the range of searches. A tag lookup covers less, because editors send several for
// each completion, and Tempo answers them from recent data alone.
func (s *session) boundOpenRange(w timeRange, completion bool) {
	limit := s.limits.chosenSearch
	if completion {
		limit = limit.stricter(rangeLimit{completionRange, "add start or since"})
	}
	if w.start != 0 || limit.longest == 0 {
		return
	}
	if w.end == 0 {
		w.end = s.f.now().UnixNano()
	}
	s.horizon = horizon{w.end - int64(limit.longest), limit}
}

// apply returns the blocks that end after the horizon, and a gap if there are others.
func (h horizon) apply(blocks []Block) (kept []Block, skipped []gap.Gap) {
	if h.by.longest == 0 {
		return blocks, nil
	}
	kept = slices.DeleteFunc(slices.Clone(blocks), func(b Block) bool { return b.End < h.from })
	if n := len(blocks) - len(kept); n > 0 {
		skipped = []gap.Gap{gap.New(gap.Limit, "%d blocks older than %s, because the request has no start (%s)",
			n, h.by.longest, h.by.key)}
	}
	return kept, skipped
}
