// Package tracepart reduces a trace for a lookup: [Filter] selects spans by TraceQL, and [Pruner] replaces similar spans by
// summaries. Traces are OTLP TracesData.
package tracepart

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// All is the depth that has no limit.
const All = -1

// Filter keeps the spans that a query finds, and some levels of their relatives.
type Filter struct {
	pipe                   eval.Pipeline
	ancestors, descendants int
}

// NewFilter compiles a search. Its errors are those of search.Prepare.
func NewFilter(text string, ancestors, descendants int) (*Filter, error) {
	q, err := traceql.Parse(text)
	if err != nil {
		return nil, err
	}
	if q.Pipeline == nil {
		return nil, &eval.UnsupportedError{What: "a metrics query in a lookup"}
	}
	pipe, err := eval.NewPipeline(q.Pipeline)
	return &Filter{pipe, ancestors, descendants}, err
}

// Apply returns the kept spans of a trace, and the number of the others.
func (f *Filter) Apply(ctx context.Context, otlp []byte) (_ []byte, dropped int, err error) {
	source, err := recent.NewSource("trace", otlp)
	if err != nil || len(source.Segments()) == 0 {
		return otlp, 0, err
	}
	segment := source.Segments()[0]
	var s eval.Scan
	s.Begin(ctx, segment, nil)
	defer s.End()
	kept, err := f.keptRows(&s)
	if err != nil || kept.Count() == s.Len {
		return otlp, 0, err
	}
	var out trace.Copier
	if err := columnar.VisitSpans(ctx, segment, kept.Append(nil), &out); err != nil {
		return nil, 0, err
	}
	return out.Out.Append(nil), s.Len - kept.Count(), nil
}

func (f *Filter) keptRows(s *eval.Scan) (columnar.Bitmap, error) {
	found, err := f.pipe.Run(s, eval.Spansets{Rows: s.Rows().Clone()})
	if err != nil {
		return nil, err
	}
	ids, err := s.Intrinsic(columnar.KeySpanID, nil)
	if err != nil {
		return nil, err
	}
	parents, err := s.Intrinsic(columnar.KeyParentID, nil)
	if err != nil {
		return nil, err
	}
	kept := relatives(found.Rows, s.Len, parents, ids, f.ancestors)
	kept.Or(relatives(found.Rows, s.Len, ids, parents, f.descendants))
	return kept, nil
}

// relatives returns the rows, and those within depth steps of them. A step leads from a row to the rows whose value in
// to is its value in from.
func relatives(rows columnar.Bitmap, n int, from, to *columnar.Vector, depth int) columnar.Bitmap {
	unreached := map[int64][]uint32{}
	for row := range uint32(n) {
		if id := to.Int(row); id != 0 {
			unreached[id] = append(unreached[id], row)
		}
	}
	reached := rows.Clone()
	for level := rows.Append(nil); len(level) > 0 && depth != 0; depth-- {
		var next []uint32
		for _, row := range level {
			id := from.Int(row)
			next = append(next, unreached[id]...)
			delete(unreached, id)
		}
		for _, row := range next {
			reached.Set(row)
		}
		level = next
	}
	return reached
}
