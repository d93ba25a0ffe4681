package metrics

import (
	"slices"

	"github.com/ringctl/ringctl/engine/query/internal/planner"
	"github.com/ringctl/ringctl/engine/traceql"
)

// rootUse describes how a function depends on the root spans of traces.
type rootUse struct {
	only     bool // the function needs nothing of a trace's other spans except what tested and names describe
	tested   bool // it tests nestedSetParent < 0, with which Traces Drilldown selects root spans
	names    bool // it shows the name or the service of the first root, as compare() always does
	required bool // it counts only root spans
}

func rootUseOf(m *traceql.MetricPipe) (use rootUse) {
	rest := traceql.MetricPipe{Func: traceql.Rate, Attr: m.Attr, Pipeline: new(traceql.Pipeline)}
	rest.By = slices.DeleteFunc(slices.Clone(m.By), func(a *traceql.Attr) bool {
		return !a.Parent && (a.Intrinsic == traceql.TraceRootName || a.Intrinsic == traceql.TraceRootService)
	})
	use.names = m.Func == traceql.Compare || len(rest.By) < len(m.By)
	add := func(stage traceql.Stage) {
		if f, ok := stage.(*traceql.Filter); ok && planner.TestsOnlyRoots(f.Expr) {
			use.tested = use.tested || traceql.DependsOnOtherSpans(f.Expr)
		} else {
			rest.Pipeline.Stages = append(rest.Pipeline.Stages, stage)
		}
	}
	for _, stage := range m.Pipeline.Stages {
		add(stage)
		f, ok := stage.(*traceql.Filter)
		use.required = use.required || ok && planner.RequiresRoot(f.Expr)
	}
	if m.Func == traceql.Compare {
		add(m.Selection)
	}
	use.only = !rest.NeedsWholeTraces()
	return use
}
