package traceql

// NeedsWholeTraces reports whether results depend on several spans of a trace at a time, so that the parts of a trace
// cannot be evaluated apart.
func (q *Query) NeedsWholeTraces() bool {
	if q.Metric != nil {
		return metricNeedsWholeTraces(q.Metric)
	}
	return q.Pipeline.NeedsWholeTraces()
}

func metricNeedsWholeTraces(m MetricExpr) bool {
	switch m := m.(type) {
	case *MetricPipe:
		return m.NeedsWholeTraces()
	case *MetricOp:
		return metricNeedsWholeTraces(m.Left) || metricNeedsWholeTraces(m.Right)
	case *MetricSecond:
		return metricNeedsWholeTraces(m.Expr)
	}
	return false
}

// NeedsWholeTraces is [Query.NeedsWholeTraces] for one metrics function.
func (m *MetricPipe) NeedsWholeTraces() bool {
	if m.Func == Compare || m.Attr != nil && m.Attr.dependsOnOtherSpans() { // compare() includes the names of root spans
		return true
	}
	for _, a := range m.By {
		if a.dependsOnOtherSpans() {
			return true
		}
	}
	return m.Pipeline.NeedsWholeTraces()
}

// NeedsWholeTraces is [Query.NeedsWholeTraces] for a pipeline.
func (p *Pipeline) NeedsWholeTraces() bool {
	for _, st := range p.Stages {
		if stageNeedsWholeTraces(st) {
			return true
		}
	}
	whole := false
	WalkFields(p, func(f Field) {
		if a, ok := f.(*Attr); ok {
			whole = whole || a.dependsOnOtherSpans()
		}
	})
	return whole
}

func stageNeedsWholeTraces(st Stage) bool {
	switch st := st.(type) {
	case *Pipeline:
		return st.NeedsWholeTraces()
	case *ScalarFilter:
		return true
	case *SpansetOp:
		return st.Op != OpOr || stageNeedsWholeTraces(st.Left) || stageNeedsWholeTraces(st.Right)
	}
	return false
}

// DependsOnOtherSpans reports whether the value of an expression for a span depends on other spans of its trace.
func DependsOnOtherSpans(f Field) bool {
	switch f := f.(type) {
	case *Unary:
		return DependsOnOtherSpans(f.Expr)
	case *Binary:
		return DependsOnOtherSpans(f.Left) || DependsOnOtherSpans(f.Right)
	case *Attr:
		return f.dependsOnOtherSpans()
	}
	return false
}

func (a *Attr) dependsOnOtherSpans() bool {
	switch a.Intrinsic {
	case ChildCount, NestedSetLeft, NestedSetRight, NestedSetParent, TraceDuration, TraceRootName, TraceRootService, ParentSpan:
		return true
	}
	return a.Parent
}
