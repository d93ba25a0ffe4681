package planner

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Filter is a necessary condition for a trace to be in the result. It can be tested on each part of a trace alone:
// "a span of some part matches this filter", combined by and, or.
type Filter struct {
	condition eval.Condition // a single condition; nil: every trace
	expr      traceql.Field  // of condition
	and       bool           // combines list
	list      []*Filter      // nil: a single condition
	exact     bool           // the condition is also sufficient
	mostly    bool           // it is sufficient unless spans share an id; see roots.go
	likely    *Filter        // the whole pipeline if that is one filter with summaries of traces; see likely.go
	// Window, unless it is zero, is the time in which the span must lie that matches a single condition.
	Window eval.Window
}

// NewFilter derives the condition from a pipeline.
func NewFilter(p *traceql.Pipeline) (*Filter, error) {
	if len(p.Stages) == 0 {
		return &Filter{exact: true, mostly: true}, nil
	}
	c, err := filterOf(p.Stages[0])
	f, isFilter := p.Stages[0].(*traceql.Filter)
	rejects := func(x traceql.Stage) bool { _, selects := x.(*traceql.Select); return !selects }
	if err != nil || !isFilter || slices.ContainsFunc(p.Stages[1:], rejects) {
		return c, err
	}
	c.exact = !traceql.DependsOnOtherSpans(f.Expr)
	c.mostly = operands(f.Expr, func(x traceql.Field) bool { return !holdsInPart(x) }) == nil
	if !c.mostly && needsOnlySummaries(p) {
		c.likely = &Filter{expr: f.Expr}
		c.likely.condition, err = eval.NewCondition(f.Expr)
	}
	return c, err
}

func filterOf(x traceql.Stage) (*Filter, error) {
	switch x := x.(type) {
	case *traceql.Pipeline:
		if len(x.Stages) > 0 {
			return filterOf(x.Stages[0])
		}
	case *traceql.Filter:
		expr := ownConditions(x.Expr)
		if expr == nil {
			return &Filter{}, nil
		}
		p, err := eval.NewCondition(expr)
		return &Filter{condition: p, expr: expr}, err
	case *traceql.SpansetOp:
		r, err := filterOf(x.Right)
		if err != nil || x.Op.Negated() {
			return r, err
		}
		l, err := filterOf(x.Left)
		return &Filter{and: x.Op != traceql.OpOr, list: []*Filter{l, r}}, err
	}
	return &Filter{}, nil
}

// ownConditions returns the operands of && that can be tested in a part of a trace, such as the status in
// { span:childCount > 9 && status = error }, or nil.
func ownConditions(f traceql.Field) traceql.Field { return operands(f, holdsInPart) }

// holdsInPart reports whether a span that matches an operand of && in its whole trace does so in any part that has it.
func holdsInPart(f traceql.Field) bool { return !traceql.DependsOnOtherSpans(f) || RequiresRoot(f) }

// operands returns a chain of && with only some of its operands, or nil.
func operands(f traceql.Field, keep func(traceql.Field) bool) traceql.Field {
	and, ok := f.(*traceql.Binary)
	if !ok || and.Op != traceql.OpAnd {
		if !keep(f) {
			return nil
		}
		return f
	}
	own := *and
	own.Left, own.Right = operands(and.Left, keep), operands(and.Right, keep)
	if own.Left == nil || own.Right == nil {
		return cmp.Or(own.Left, own.Right)
	}
	return &own
}

// MatchShared returns the shared traces that can be in the result, by index.
func (c *Filter) MatchShared(ctx context.Context, segments []Segment, sharedTraces int) (columnar.Bitmap, error) {
	out := columnar.NewBitmap(sharedTraces)
	switch {
	case c.list != nil:
		for i, x := range c.list {
			b, err := x.MatchShared(ctx, segments, sharedTraces)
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
	ctx, end := announceShared(ctx, c.needs(), segments)
	defer end()
	ctx, endStep := budget.Step(ctx)
	defer endStep()
	var s eval.Scan
	defer s.End()
	for _, p := range segments {
		if len(p.Shared) == 0 {
			continue
		}
		s.Begin(ctx, p.Data, p.Live)
		rows, err := p.sharedRows(&s)
		if err == nil {
			rows, err = passing(&s, c.condition, rows)
		}
		if err != nil {
			return nil, err
		}
		traces, err := s.TracesOf(rows)
		if err != nil {
			return nil, err
		}
		for _, t := range p.Shared {
			if traces.Has(t.Number) {
				out.Set(uint32(t.Index))
			}
		}
	}
	return out, nil
}

// traces returns the traces of one segment that can be in the result, nil for none. It looks only at the spans of the
// segment, so it may miss traces that match because of others. read is false if dictionaries have ruled out the segment.
func (c *Filter) traces(s *eval.Scan) (out columnar.Bitmap, read bool, err error) {
	if c.list == nil {
		hit := s.Rows()
		if c.condition != nil {
			share, err := c.condition.Share(s)
			if err != nil || share == 0 {
				return nil, false, err
			}
			hit = s.Bitmap()
			if err := c.condition.Eval(s, s.Rows(), hit); err != nil || hit.Empty() {
				return nil, true, err
			}
		}
		out, err = s.TracesWithin(hit, c.Window)
		return out, true, err
	}
	for i, x := range c.list {
		traces, readPart, err := x.traces(s)
		read = read || readPart
		switch {
		case err != nil || (traces == nil && c.and):
			return nil, readPart, err
		case traces == nil:
		case out == nil && (i == 0 || !c.and):
			out = traces
		case c.and:
			out.And(traces)
		default:
			out.Or(traces)
		}
	}
	return out, read, nil
}

// Exact reports whether every trace that passes the filter is in the result.
func (c *Filter) Exact() bool { return c.exact }

// MostlyExact reports whether the filter is exact for all traces whose spans have distinct ids.
func (c *Filter) MostlyExact() bool { return c.mostly }

// needs returns what the conditions read.
func (c *Filter) needs() (n readplan.Needs) {
	c.addNeeds(&n)
	return n
}

func (c *Filter) addNeeds(n *readplan.Needs) {
	n.AddExpr(c.expr)
	for _, x := range c.list {
		x.addNeeds(n)
	}
}
