package search

import (
	"context"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/trace"
)

// FindTrace returns all spans of a trace as OTLP TracesData, each once. The bytes are empty if there are none. Sources
// that fail are reported in partial.
func FindTrace(ctx context.Context, sources []columnar.Source, id trace.ID) (otlp []byte, partial []string, err error) {
	otlp, gaps, err := LookUp(ctx, sources, id)
	return otlp, gap.Texts(gaps), err
}

// LookUp is [FindTrace] with gaps instead of their texts.
func LookUp(ctx context.Context, sources []columnar.Source, id trace.ID) (otlp []byte, gaps []gap.Gap, err error) {
	parts := locate(ctx, sources, id)
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.Needs{Spans: true}, parts.steps)
	defer end()
	f := traceBuilder{ctx: ctx, mem: budget.FromContext(ctx)}
	for _, part := range parts {
		if err = part.err; err == nil {
			err = columnar.VisitSpans(ctx, part.segment, part.rows, &f)
		}
		switch {
		case err == nil:
		case ctx.Err() != nil:
			return nil, nil, ctx.Err()
		case budget.IsExceeded(err):
			return nil, nil, err
		default:
			gaps = append(gaps, gap.FromError(gap.Unreadable, part.source, err))
		}
	}
	if f.b.Spans() == 0 {
		return nil, gaps, nil
	}
	return f.b.Append(nil), gaps, nil
}

// tracePart is a segment that has rows of a trace, or could not be searched.
type tracePart struct {
	source  string
	segment columnar.Segment
	rows    []uint32
	err     error
}

type traceParts []tracePart

func locate(ctx context.Context, sources []columnar.Source, id trace.ID) (parts traceParts) {
	needs := readplan.Needs{Traces: true, IDs: []trace.ID{id}}
	ctx, end := readplan.Begin(ctx, readplan.All, needs, readplan.EverySegment(sources...))
	defer end()
	for _, source := range sources {
		for _, segment := range source.Segments() {
			if rows, err := segment.Find(ctx, id, nil); err != nil || len(rows) > 0 {
				parts = append(parts, tracePart{source.Name(), segment, rows, err})
			}
		}
	}
	return parts
}

func (parts traceParts) steps() (steps []readplan.Step) {
	for _, part := range parts {
		if part.err != nil {
			continue
		}
		rows := columnar.NewBitmap(part.segment.Info().Rows)
		for _, row := range part.rows {
			rows.Set(row)
		}
		steps = append(steps, readplan.Step{Segment: part.segment, Rows: rows})
	}
	return steps
}

// traceBuilder collects the spans of a trace.
type traceBuilder struct {
	ctx context.Context
	mem *budget.Budget
	b   trace.Builder
}

// Resource implements trace.Visitor.
func (f *traceBuilder) Resource(g *trace.Group) error {
	f.b.SetResource(g)
	return nil
}

// Scope implements trace.Visitor.
func (f *traceBuilder) Scope(g *trace.Group) error {
	f.b.SetScope(g)
	return nil
}

// Span implements trace.Visitor.
func (f *traceBuilder) Span(raw []byte) error {
	if err := f.ctx.Err(); err != nil {
		return err
	}
	if err := f.mem.Take(2 * int64(len(raw))); err != nil { // here and in the result
		return err
	}
	_, err := f.b.Add(raw)
	return err
}
