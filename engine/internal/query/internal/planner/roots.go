package planner

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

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

// TraceUse lists what a request needs to know of the other spans of a span's trace. Unless Joined is set, the parts
// of a trace can stay in their segments.
type TraceUse struct {
	RootTest  bool // whether the span is a root
	RootNames bool // the name or the service of the first root
	Times     bool // the duration of the trace
	Joined    bool // anything else
}

const (
	// TraceMargin is the least time around the range of a request for which the query-frontend lists blocks, so that
	// they complete its traces.
	TraceMargin = 30 * time.Minute
	// AnyTime is a margin that includes all segments of the sources.
	AnyTime = 100 * 365 * 24 * time.Hour
)

// JoinsSpans reports whether the use needs more of a trace than a test for root spans.
func (u TraceUse) JoinsSpans() bool { return u.Joined || u.RootNames || u.Times }

// Margin returns how far outside the range of a request the use needs blocks at least.
func (u TraceUse) Margin() time.Duration {
	switch u {
	case TraceUse{}:
		return 0
	case TraceUse{RootTest: true}:
		return columnar.PairMargin
	}
	return TraceMargin
}

// AddField adds the needs of an expression.
func (u *TraceUse) AddField(f traceql.Field) {
	switch f := f.(type) {
	case *traceql.Unary:
		u.AddField(f.Expr)
	case *traceql.Binary:
		if isRootTest(f) {
			u.RootTest = true
			return
		}
		u.AddField(f.Left)
		u.AddField(f.Right)
	case *traceql.Attr:
		switch {
		case f.Parent:
			u.Joined = true
		case f.Intrinsic == traceql.TraceRootName, f.Intrinsic == traceql.TraceRootService:
			u.RootNames = true
		case f.Intrinsic == traceql.TraceDuration:
			u.Times = true
		case traceql.DependsOnOtherSpans(f):
			u.Joined = true
		}
	}
}

// AddStages adds the needs of the stages of a pipeline, and reports whether only root spans pass them.
func (u *TraceUse) AddStages(stages ...traceql.Stage) (onlyRoots bool) {
	for i, stage := range stages {
		if f, ok := stage.(*traceql.Filter); ok {
			u.AddField(f.Expr)
			onlyRoots = onlyRoots || RequiresRoot(f.Expr)
		} else if (&traceql.Pipeline{Stages: stages[i : i+1]}).NeedsWholeTraces() {
			u.Joined = true
		}
	}
	return onlyRoots
}

// AddMetric adds the needs of a metrics function, and reports whether it counts only root spans.
func (u *TraceUse) AddMetric(m *traceql.MetricPipe) (onlyRoots bool) {
	if m.Attr != nil {
		u.AddField(m.Attr)
	}
	for _, a := range m.By {
		u.AddField(a)
	}
	if m.Func == traceql.Compare {
		u.RootNames = true
		u.AddStages(m.Selection)
	}
	return u.AddStages(m.Pipeline.Stages...)
}

func isRootTest(b *traceql.Binary) bool {
	a, isAttr := b.Left.(*traceql.Attr)
	lit, isLit := b.Right.(*traceql.Lit)
	return isAttr && a.Intrinsic == traceql.NestedSetParent && !a.Parent &&
		(b.Op == traceql.OpLt || b.Op == traceql.OpGe) &&
		isLit && lit.Value.Type == traceql.TypeInt && lit.Value.Int == 0
}
