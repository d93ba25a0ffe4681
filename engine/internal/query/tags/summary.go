package tags

import (
	"cmp"
	"context"
	"math"

	"github.com/ringctl/ringctl/engine/internal/query/summary"
)

// SummaryNeeds returns what the request asks of summaries, or nil if they cannot answer it.
func (r *ValuesRequest) SummaryNeeds(ctx context.Context) *summary.Needs {
	attr, f, err := r.compile(ctx)
	if err != nil || f.share != nil {
		return nil
	}
	use := f.series
	use.AddField(attr)
	if use.Other {
		return nil
	}
	return &summary.Needs{Start: r.Start, End: cmp.Or(r.End, math.MaxInt64), Names: use.Names, RootTest: use.RootTest}
}
