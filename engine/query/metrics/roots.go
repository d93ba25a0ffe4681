package metrics

import (
	"github.com/ringctl/ringctl/engine/query/internal/planner"
	"github.com/ringctl/ringctl/engine/traceql"
)

// addTraceUse adds what a function needs of whole traces, and reports whether it counts only root spans.
func addTraceUse(use *planner.TraceUse, m *traceql.MetricPipe) (onlyRoots bool) {
	if m.Attr != nil {
		use.AddField(m.Attr)
	}
	for _, a := range m.By {
		use.AddField(a)
	}
	if m.Func == traceql.Compare {
		use.RootNames = true
		use.AddStages(m.Selection)
	}
	return use.AddStages(m.Pipeline.Stages...)
}
