package planner

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// A condition on the duration or the root of a trace is no part of a [Filter], because a part of a trace may fail it
// although the whole passes. But most traces lie in one segment, so it predicts well which candidates will match. A
// sample may use it: a wrong choice only gives too few results, after which the caller searches all traces.

// needsOnlySummaries reports whether a pipeline depends on other spans only through the summaries of traces, which
// a sample reads anyway, and the number that marks roots.
func needsOnlySummaries(p *traceql.Pipeline) bool {
	only := true
	traceql.WalkFields(p, func(f traceql.Field) {
		if a, ok := f.(*traceql.Attr); ok && traceql.DependsOnOtherSpans(a) {
			i := a.Intrinsic
			only = only && (i == traceql.TraceDuration || i == traceql.TraceRootName || i == traceql.TraceRootService ||
				i == traceql.NestedSetParent)
		}
	})
	return only
}

// likelyOf returns those of some candidates that match by their spans in this segment.
func (c *Filter) likelyOf(s *eval.Scan, traces columnar.Bitmap) (columnar.Bitmap, error) {
	rows, err := s.RowsOf(traces)
	if err != nil {
		return nil, err
	}
	hit := s.Bitmap()
	if err := eval.Select(s, c.likely.condition, rows, hit); err != nil {
		return nil, err
	}
	return s.TracesOf(hit)
}
