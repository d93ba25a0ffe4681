package query

import (
	"github.com/ringctl/ringctl/engine/query/internal/planner"
	"github.com/ringctl/ringctl/engine/query/search"
	"github.com/ringctl/ringctl/engine/traceql"
)

// JoinsSpans reports whether a query gives other results for the parts of a trace than for the whole trace. Unlike
// [NeedsWholeTraces], it is false for a mere test for root spans, and for an order by start time.
func JoinsSpans(text string) bool {
	q, err := traceql.Parse(text)
	if err != nil {
		return false
	}
	var use planner.TraceUse
	if q.Metric != nil {
		addMetricUse(&use, q.Metric)
	} else {
		use.AddStages(q.Pipeline.Stages...)
	}
	order, _ := search.OrderOf(q) // an invalid one is reported when the query is prepared
	return use.Joined || use.RootNames || use.Times || order == search.Slowest
}

func addMetricUse(use *planner.TraceUse, expr traceql.MetricExpr) {
	switch m := expr.(type) {
	case *traceql.MetricOp:
		addMetricUse(use, m.Left)
		addMetricUse(use, m.Right)
	case *traceql.MetricSecond:
		addMetricUse(use, m.Expr)
	case *traceql.MetricPipe:
		use.AddMetric(m)
	}
}
