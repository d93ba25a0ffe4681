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

// comparesRoots reports whether compare() counts only root spans, and depends on other spans only through the name
// and the service of the first root, which it always shows.
func comparesRoots(m *traceql.MetricPipe) bool {
	roots := false
	for _, stage := range m.Pipeline.Stages {
		f, ok := stage.(*traceql.Filter)
		if !ok || !testsOnlyRoots(f.Expr) {
			return false
		}
		roots = roots || requiresRoot(f.Expr)
	}
	return roots && testsOnlyRoots(m.Selection.Expr)
}

func requiresRoot(f traceql.Field) bool {
	b, ok := f.(*traceql.Binary)
	if ok && b.Op == traceql.OpAnd {
		return requiresRoot(b.Left) || requiresRoot(b.Right)
	}
	return ok && isRootTest(b) && b.Op == traceql.OpLt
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
