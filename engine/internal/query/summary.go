package query

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
)

// SummaryNeeds returns what the request asks of summaries, or nil if they cannot answer it.
func (q *Request) SummaryNeeds(ctx context.Context) *summary.Needs {
	switch {
	case q.TagValues != nil:
		return q.TagValues.SummaryNeeds(ctx)
	case q.Metrics != nil:
		if plan, err := metrics.Prepare(*q.Metrics); err == nil {
			return plan.SummaryNeeds()
		}
	}
	return nil
}
