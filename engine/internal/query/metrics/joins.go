package metrics

import (
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// TraceUse returns what a query, with or without a metrics function, needs of the other spans of a trace. That is
// nothing for a malformed query, which is reported when it is prepared.
func TraceUse(text string) (use planner.TraceUse) {
	q, err := traceql.Parse(text)
	if err != nil {
		return use
	}
	if q.Metric != nil {
		addMetricUse(&use, q.Metric)
	} else {
		use.AddStages(q.Pipeline.Stages...)
	}
	return use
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
