package metrics

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/traceql"
)

// ReadAhead returns the context in which to run the units in order, so that storage can fetch
// their columns in advance. Call end after the last unit.
func (p *Plan) ReadAhead(ctx context.Context, units []*dedup.Unit) (_ context.Context, end func()) {
	steps := func(reads func(*dedup.Unit) bool) func() []readplan.Step {
		return func() []readplan.Step {
			return dedup.Steps(slices.DeleteFunc(slices.Clone(units), func(u *dedup.Unit) bool { return !reads(u) }))
		}
	}
	endEvicted := func() {}
	if p.comparison() != nil {
		// The cache may evict an extract before its unit has its turn. Without a plan, each column of the unit would
		// then wait for a request of its own.
		ctx, endEvicted = readplan.Begin(ctx, readplan.OnMatch, p.needs(), func() []readplan.Step {
			return dedup.Steps(units)
		})
	}
	ctx, endAll := readplan.Begin(ctx, readplan.All, p.needs(), steps(func(u *dedup.Unit) bool {
		seg := p.recallerOf(u)
		x, _ := p.extractPlace(u).recall()
		return (seg == nil || seg.Recall(p.recallKey()) == nil) && x == nil
	}))
	if p.comparison() == nil {
		return ctx, endAll
	}
	var selection readplan.Needs
	selection.AddExpr(p.functions[0].expr.Selection.Expr)
	ctx, endSelection := readplan.Begin(ctx, readplan.All, selection, steps(func(u *dedup.Unit) bool {
		x, selected := p.extractPlace(u).recall()
		return x != nil && selected == nil
	}))
	return ctx, func() { endSelection(); endAll(); endEvicted() }
}

func (p *Plan) needs() (n readplan.Needs) {
	n.Add(columnar.ScopeIntrinsic, columnar.KeyStart)
	if p.weighted {
		n.Add(columnar.ScopeIntrinsic, columnar.KeyTraceState)
	}
	for _, f := range p.functions {
		n.AddStage(f.expr.Pipeline)
		if f.expr.Attr != nil {
			n.AddAttr(f.expr.Attr)
		}
		for _, a := range f.expr.By {
			n.AddAttr(a)
		}
		if f.comparison != nil {
			n.AddExpr(f.expr.Selection.Expr)
			f.comparison.addNeeds(&n)
		}
	}
	return n
}

func (c *comparison) addNeeds(n *readplan.Needs) {
	n.Wide = true
	for g := range c.recount {
		if a, err := traceql.ParseAttr(g.attr); err == nil {
			n.AddAttr(a)
		}
	}
	if c.recount != nil {
		return
	}
	n.Attributes = true
	n.AddAttr(&traceql.Attr{Scope: traceql.ScopeResource})
	for _, i := range comparedIntrinsics {
		n.AddAttr(&traceql.Attr{Intrinsic: i})
	}
}
