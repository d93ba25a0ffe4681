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
	names    bool // it shows or tests the name or the service of the first root, as compare() always does
	required bool // it counts only root spans
}

func rootUseOf(m *traceql.MetricPipe) (use rootUse) {
	rest := traceql.MetricPipe{Func: traceql.Rate, Attr: m.Attr, Pipeline: new(traceql.Pipeline)}
	rest.By = slices.DeleteFunc(slices.Clone(m.By), isRootName)
	use.names = m.Func == traceql.Compare || len(rest.By) < len(m.By)
	add := func(stage traceql.Stage) {
		if f, ok := stage.(*traceql.Filter); !ok || !use.addCondition(f.Expr) {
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

// addCondition notes how a condition depends on roots, and reports whether it needs nothing else of other spans.
func (use *rootUse) addCondition(f traceql.Field) bool {
	if b, ok := f.(*traceql.Binary); ok {
		if b.Op.Boolean() {
			return use.addCondition(b.Left) && use.addCondition(b.Right)
		}
		if a, ok := b.Left.(*traceql.Attr); ok && isRootName(a) && !traceql.DependsOnOtherSpans(b.Right) {
			use.names = true
			return true
		}
	}
	use.tested = use.tested || traceql.DependsOnOtherSpans(f)
	return planner.TestsOnlyRoots(f)
}

// isRootName reports whether an attribute is the name or the service of the first root.
func isRootName(a *traceql.Attr) bool {
	return !a.Parent && (a.Intrinsic == traceql.TraceRootName || a.Intrinsic == traceql.TraceRootService)
}
