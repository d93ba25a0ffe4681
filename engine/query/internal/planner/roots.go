package planner

import "github.com/ringctl/ringctl/engine/traceql"

// Traces Drilldown selects root spans with nestedSetParent < 0. A root of a whole trace is also a root in its own part.
// The reverse fails only for a server span that shares its id with a client span in another part.

// RequiresRoot reports whether a condition matches only root spans.
func RequiresRoot(f traceql.Field) bool {
	b, ok := f.(*traceql.Binary)
	if ok && b.Op == traceql.OpAnd {
		return RequiresRoot(b.Left) || RequiresRoot(b.Right)
	}
	return ok && isRootTest(b) && b.Op == traceql.OpLt
}

// TestsOnlyRoots reports whether a condition needs other spans only to tell roots from the rest.
func TestsOnlyRoots(f traceql.Field) bool {
	b, ok := f.(*traceql.Binary)
	if ok && b.Op.Boolean() {
		return TestsOnlyRoots(b.Left) && TestsOnlyRoots(b.Right)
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
