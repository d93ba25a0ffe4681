package eval

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// CachedSegment is its segment.
//
// Deprecated: scan the segment itself, whose matches the cache of blocks keeps.
type CachedSegment struct{ columnar.Segment }

// NewCachedSegment wraps a segment.
//
// Deprecated: see [CachedSegment].
func NewCachedSegment(seg columnar.Segment, _ *budget.Budget) CachedSegment {
	return CachedSegment{seg}
}

// Freeze does nothing.
func (CachedSegment) Freeze() {}
