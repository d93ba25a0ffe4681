package metrics

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// JoinsSpans reports whether a query, with or without a metrics function, gives other results for the parts of a trace
// than for the whole trace. Unlike [traceql.Query.NeedsWholeTraces], it is false for a mere test for root spans.
func JoinsSpans(q *traceql.Query) bool {
	return traceUseOf(q).JoinsSpans()
}

// TestsWholeTraces is [JoinsSpans] for what the text of a query names. So it leaves out the names of the root, which
// compare() lists among all other attributes.
func TestsWholeTraces(q *traceql.Query) bool {
	use := traceUseOf(q)
	if m, ok := q.Metric.(*traceql.MetricPipe); ok && m.Func == traceql.Compare {
		use = planner.TraceUse{}
		use.AddStages(m.Selection)
		use.AddStages(m.Pipeline.Stages...)
	}
	return use.JoinsSpans()
}

// Margin returns the time around the range in which the request reads further spans of its traces. It is 0 if the parts
// of a trace can be evaluated apart, and for malformed requests.
func (r *Request) Margin() time.Duration {
	q, err := traceql.Parse(r.Query)
	if err != nil {
		return 0
	}
	return traceUseOf(q).Margin()
}

func traceUseOf(q *traceql.Query) (use planner.TraceUse) {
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
