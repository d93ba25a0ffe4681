package dedup

import (
	"context"
)

// Share estimates from dictionaries alone which share of the spans is relevant.
//
// Deprecated: only this package can create segments, and it asks its planner.
func (c *Candidates) Share(ctx context.Context, segments []*segment, run Runner) (float64, error) {
	return c.filter.Share(ctx, views(segments), nil, make([]bool, len(segments)), run)
}
