// Package tracepart reduces a trace for a lookup: [Filter] selects spans by TraceQL, and [Pruner] replaces similar
// spans by summaries. [Selection] combines them. Their results are OTLP TracesData.
//
// Both read a trace as a stream, up to three times. Their memory follows their result and the spans that have children,
// so a trace of millions of leaves needs little. They take it from the budget of their context.
package tracepart

import (
	"cmp"
	"context"
	"encoding/binary"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Spans is a trace that a [Pruner] can read several times.
type Spans interface {
	// walk passes each span to the choice of w, and those that it chooses to the output of w.
	walk(w *walker) error
}

// InMemory is an encoded trace.
type InMemory []byte

func (otlp InMemory) walk(w *walker) error { return trace.Walk(otlp, w) }

// Piece is the rows that a trace has in a segment.
type Piece struct {
	Segment columnar.Segment
	Rows    columnar.Bitmap // nil: all
}

// Pieces together have each span of a trace once.
type Pieces []Piece

// scan calls visit with a scan of each piece. The memory of one is free again before the next begins.
func (pieces Pieces) scan(ctx context.Context, visit func(*eval.Scan) error) error {
	var s eval.Scan
	for _, p := range pieces {
		step, end := budget.Step(ctx)
		s.Begin(step, p.Segment, p.Rows)
		err := visit(&s)
		s.End()
		end()
		if err != nil {
			return err
		}
	}
	return nil
}

// walk assembles only the chosen spans if it can, because that takes ten times as long as reading their few columns.
func (pieces Pieces) walk(w *walker) error {
	return pieces.scan(w.ctx, func(s *eval.Scan) error {
		if w.needsAttrs {
			return columnar.VisitSpans(s.Context, s.Segment(), s.Rows().Append(nil), w)
		}
		chosen, err := skim(s, w.choose)
		if err != nil || len(chosen) == 0 {
			return err
		}
		return columnar.VisitSpans(s.Context, s.Segment(), chosen, &walker{ctx: w.ctx, out: w.out, write: w.write})
	})
}

// skim returns the chosen rows. The choice sees the fields of [walker.choose].
func skim(s *eval.Scan, choose func(*trace.Span) (bool, error)) (chosen []uint32, err error) {
	rows := s.Rows()
	read := func(key string) *columnar.Vector {
		v, failed := s.Intrinsic(key, rows)
		err = cmp.Or(err, failed)
		return v
	}
	ids := read(columnar.KeySpanID)
	parents := read(columnar.KeyParentID)
	starts := read(columnar.KeyStart)
	durations := read(columnar.KeyDuration)
	names := read(columnar.KeyName)
	kinds := read(columnar.KeyKind)
	statuses := read(columnar.KeyStatus)
	states, ofStates := s.Optional(columnar.KeyTraceState, rows)
	marks, ofMarks := s.AttributeGetter(&traceql.Attr{Scope: traceql.ScopeSpan, Name: keyIsSummary}, rows)
	if err := cmp.Or(err, ofStates, ofMarks, s.Context.Err()); err != nil {
		return nil, err
	}
	var span trace.Span
	for row := range rows.All {
		binary.BigEndian.PutUint64(span.SpanID[:], uint64(ids.Int(row)))
		binary.BigEndian.PutUint64(span.ParentID[:], uint64(parents.Int(row)))
		span.Start = uint64(starts.Int(row))
		span.End = span.Start + uint64(durations.Int(row))
		span.Name = names.Text(row)
		span.Kind = trace.SpanKind(kinds.Int(row))
		span.StatusCode = trace.StatusCode(statuses.Int(row))
		if states != nil {
			span.TraceState = states.Text(row)
		}
		span.Attrs = nil
		if mark := marks(row); mark.Set && mark.Type == traceql.TypeBool {
			span.Attrs = []trace.Attr{{Key: []byte(keyIsSummary), Value: trace.BoolValue(mark.Int != 0)}}
		}
		isChosen, err := choose(&span)
		if err != nil {
			return nil, err
		}
		if isChosen {
			chosen = append(chosen, row)
		}
	}
	return chosen, nil
}

// walker is one pass over the spans of a trace.
type walker struct {
	ctx context.Context
	// choose selects the spans for write; nil selects all. Unless needsAttrs is set, it may see only the IDs, times,
	// name, kind, status and trace state of a span, and the attribute that marks a summary.
	choose     func(*trace.Span) (bool, error)
	needsAttrs bool
	out        *output // gets the resources and scopes, unless it is nil
	write      func(raw []byte) error

	span  trace.Span
	spans int
}

// Resource implements trace.Visitor.
func (w *walker) Resource(g *trace.Group) error {
	if w.out != nil {
		w.out.resource.set(g)
	}
	return nil
}

// Scope implements trace.Visitor.
func (w *walker) Scope(g *trace.Group) error {
	if w.out != nil {
		w.out.scope.set(g)
	}
	return nil
}

// Span implements trace.Visitor.
func (w *walker) Span(raw []byte) error {
	w.spans++
	if w.spans%1024 == 0 && w.ctx.Err() != nil {
		return w.ctx.Err()
	}
	if w.choose != nil {
		if err := trace.DecodeSpan(raw, &w.span); err != nil {
			return err
		}
		if isChosen, err := w.choose(&w.span); err != nil || !isChosen {
			return err
		}
	}
	return w.write(raw)
}

// output collects the spans of a result. It copies a resource or a scope only when one of its spans is kept.
type output struct {
	memory          *budget.Budget
	b               trace.Builder
	resource, scope pendingGroup
}

type pendingGroup struct {
	trace.Group
	isNew bool
}

func (p *pendingGroup) set(g *trace.Group) {
	p.Group = trace.Group{Raw: g.Raw, SchemaURL: g.SchemaURL, Unknown: append(p.Unknown[:0], g.Unknown...)}
	p.isNew = true
}

// sizeKept is the memory of a span in a [trace.Builder], apart from its bytes.
const sizeKept = 64

// add keeps a span, with the current resource and scope.
func (o *output) add(raw []byte) error {
	before := o.b.Bytes()
	if o.resource.isNew {
		o.b.SetResource(&o.resource.Group)
	}
	if o.resource.isNew || o.scope.isNew {
		o.b.SetScope(&o.scope.Group)
	}
	o.resource.isNew = false
	o.scope.isNew = false
	if _, err := o.b.Add(raw); err != nil {
		return err
	}
	return o.memory.Take(sizeKept + 2*int64(o.b.Bytes()-before)) // here and in the encoded result
}

func number(id trace.SpanID) uint64 { return binary.BigEndian.Uint64(id[:]) }
