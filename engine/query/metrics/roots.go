package metrics

import "github.com/ringctl/ringctl/engine/traceql"

// needsOnlyRoots reports whether a function depends on other spans of a trace at most through
// nestedSetParent < 0, with which Traces Drilldown selects root spans.
func needsOnlyRoots(m *traceql.MetricPipe) bool {
	rest := *m
	rest.Pipeline = new(traceql.Pipeline)
	for _, stage := range m.Pipeline.Stages {
		if f, ok := stage.(*traceql.Filter); !ok || !testsOnlyRoots(f.Expr) {
			rest.Pipeline.Stages = append(rest.Pipeline.Stages, stage)
		}
	}
	return !rest.NeedsWholeTraces()
}

func testsOnlyRoots(f traceql.Field) bool {
	b, ok := f.(*traceql.Binary)
	if ok && b.Op.Boolean() {
		return testsOnlyRoots(b.Left) && testsOnlyRoots(b.Right)
	}
	return ok && isRootTest(b) || !traceql.DependsOnOtherSpans(f)
}

func isRootTest(b *traceql.Binary) bool {
	a, isAttr := b.Left.(*traceql.Attr)
	lit, isLit := b.Right.(*traceql.Lit)
	return isAttr && a.Intrinsic == traceql.NestedSetParent && !a.Parent &&
		(b.Op == traceql.OpLt || b.Op == traceql.OpGe) &&
		isLit && lit.Value.Type == traceql.TypeInt && lit.Value.Int == 0
}
