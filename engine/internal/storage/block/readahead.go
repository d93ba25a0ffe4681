package block

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/storage/readahead"
)

// Ranges implements readahead.Segment.
func (s *segment) Ranges() *rangecache.Reader { return s.b.fetcher.Ahead() }

// followPlans is [readahead.Follow] for a range of a column.
func (s *segment) followPlans(ctx context.Context, leaf int, r rangecache.Range) bool {
	return readahead.Follow(ctx, s, r, func(needs *readplan.Needs) bool { return s.plansLeaf(needs, leaf) })
}
