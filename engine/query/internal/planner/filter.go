package dedup

import (
	"cmp"
	"context"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/traceql"
)

// Candidates is a necessary condition for a trace to be in the result. It can be tested on each part of a trace alone:
// "a span of some part matches this filter", combined by and, or.
type Candidates struct {
	condition eval.Condition // a single condition; nil: every trace
	expr      traceql.Field  // of condition
	and       bool           // combines list
	list      []*Candidates  // nil: a single condition
	exact     bool           // the condition is also sufficient
}

// NewCandidates derives the condition from a pipeline.
func NewCandidates(p *traceql.Pipeline) (*Candidates, error) {
	if len(p.Stages) == 0 {
		return &Candidates{exact: true}, nil
	}
	c, err := candidatesOf(p.Stages[0])
	if f, ok := p.Stages[0].(*traceql.Filter); ok && err == nil {
		c.exact = len(p.Stages) == 1 && (f.Expr == nil || !traceql.DependsOnOtherSpans(f.Expr))
	}
	return c, err
}

func candidatesOf(x traceql.Stage) (*Candidates, error) {
	switch x := x.(type) {
	case *traceql.Pipeline:
		return NewCandidates(x)
	case *traceql.Filter:
		expr := ownConditions(x.Expr)
		if expr == nil {
			return &Candidates{}, nil
		}
		p, err := eval.NewCondition(expr)
		return &Candidates{condition: p, expr: expr}, err
	case *traceql.SpansetOp:
		r, err := candidatesOf(x.Right)
		if err != nil || x.Op.Negated() {
			return r, err
		}
		l, err := candidatesOf(x.Left)
		return &Candidates{and: x.Op != traceql.OpOr, list: []*Candidates{l, r}}, err
	}
	return &Candidates{}, nil
}

// ownConditions returns the operands of && that depend on the span alone, such as the status in
// { nestedSetParent < 0 && status = error }, or nil.
func ownConditions(f traceql.Field) traceql.Field {
	and, ok := f.(*traceql.Binary)
	if !ok || and.Op != traceql.OpAnd {
		if traceql.DependsOnOtherSpans(f) {
			return nil
		}
		return f
	}
	own := *and
	if own.Left, own.Right = ownConditions(and.Left), ownConditions(and.Right); own.Left == nil || own.Right == nil {
		return cmp.Or(own.Left, own.Right)
	}
	return &own
}

// find returns the shared traces that can be in the result, by index.
func (c *Candidates) find(ctx context.Context, segments []*segment, sharedTraces int) (columnar.Bitmap, error) {
	out := columnar.NewBitmap(sharedTraces)
	switch {
	case c.list != nil:
		for i, x := range c.list {
			b, err := x.find(ctx, segments, sharedTraces)
			if err != nil {
				return nil, err
			}
			if c.and && i > 0 {
				out.And(b)
			} else {
				out.Or(b)
			}
		}
		return out, nil
	case c.condition == nil:
		out.Fill(sharedTraces)
		return out, nil
	}
	ctx, end := planParts(ctx, readplan.All, c.needs(), sharedParts(segments))
	defer end()
	var s eval.Scan
	defer s.End()
	for _, p := range segments {
		if len(p.shared) == 0 {
			continue
		}
		s.Begin(ctx, p.seg, p.live)
		all, err := s.Traces()
		if err != nil {
			return nil, err
		}
		traces := s.BitmapOf(len(all.IDs))
		for _, t := range p.shared {
			traces.Set(t.number)
		}
		rows, err := s.RowsOf(traces)
		if err != nil {
			return nil, err
		}
		hit := s.Bitmap()
		if err := eval.Select(&s, c.condition, rows, hit); err != nil {
			return nil, err
		}
		if traces, err = s.TracesOf(hit); err != nil {
			return nil, err
		}
		for _, t := range p.shared {
			if traces.Has(t.number) {
				out.Set(uint32(t.index))
			}
		}
	}
	return out, nil
}
