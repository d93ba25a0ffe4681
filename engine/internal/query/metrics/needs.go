package metrics

import (
	"context"
	"iter"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// earlySegments is the most segments that ReadEarly requests: about two million spans.
const earlySegments = 32

// ReadEarly returns the context in which to call [Plan.Units] and run the units, so that storage can fetch the columns
// of a small query together with those that dividing it takes. Call end after the last unit.
func (p *Plan) ReadEarly(ctx context.Context, sources []columnar.Source) (_ context.Context, end func()) {
	o := dedup.Options{Start: p.v.start, End: p.v.stamp(p.v.n - 1), IDs: p.req.IDs}
	return dedup.ReadEarly(ctx, sources, o, p.rowNeeds(), earlySegments)
}

// ReadAhead returns the context in which to run the units in order, so that storage can fetch
// their columns in advance. Call end after the last unit.
func (p *Plan) ReadAhead(ctx context.Context, units []*dedup.Unit) (_ context.Context, end func()) {
	steps := func(reads func(*dedup.Unit) bool) func() []readplan.Step {
		return func() []readplan.Step {
			skipped := func(u *dedup.Unit) bool { return p.plansItself(u) || !reads(u) }
			return dedup.Steps(slices.DeleteFunc(slices.Clone(units), skipped))
		}
	}
	endEvicted := func() {}
	if p.comparison() != nil {
		// The cache may evict an extract before its unit has its turn. Without a plan, each column of the unit would
		// then wait for a request of its own.
		ctx, endEvicted = readplan.Begin(ctx, readplan.OnMatch, p.needs(), steps(func(*dedup.Unit) bool { return true }))
	}
	ctx, endAll := readplan.Begin(ctx, readplan.All, p.needs(), steps(func(u *dedup.Unit) bool {
		return !p.resultSlot(u).Has() && !p.extractSlot(u).Has()
	}))
	if p.comparison() == nil {
		return ctx, endAll
	}
	var selection readplan.Needs
	selection.AddExpr(p.functions[0].expr.Selection.Expr)
	ctx, endSelection := readplan.Begin(ctx, readplan.All, selection, steps(func(u *dedup.Unit) bool {
		return p.extractSlot(u).Has()
	}))
	return ctx, func() { endSelection(); endAll(); endEvicted() }
}

// plansItself reports whether a unit stays out of the plans of the query. compare() reads a joined unit from all its
// segments for each attribute. A plan that follows it from segment to segment would have to hold all their columns, or
// fetch them again and again.
func (p *Plan) plansItself(u *dedup.Unit) bool { return p.comparison() != nil && u.IsJoined() }

func stepsOf(u *dedup.Unit) func() []readplan.Step {
	return func() []readplan.Step { return dedup.Steps([]*dedup.Unit{u}) }
}

// readUnitAhead is ReadAhead for a unit that plans itself. Attributes with a column are left to readingAhead.
func (p *Plan) readUnitAhead(ctx context.Context, u *dedup.Unit) (_ context.Context, end func()) {
	needs := p.rowNeeds()
	needs.Wide, needs.Overflow = true, true
	return readplan.Begin(readplan.Without(ctx), readplan.All, needs, stepsOf(u))
}

// attrsAhead is the number of attributes that compare() requests at once if no other plan has them.
const attrsAhead = 32

// readingAhead yields each attribute. In a joined unit, the first missing column fetches those of attrsAhead attributes
// together. Other units leave a miss to the plan of the query, which then requests all that it has lost.
func (u *comparedUnit) readingAhead(attrs []*traceql.Attr) iter.Seq[*traceql.Attr] {
	if !u.unit.IsJoined() && readplan.IsWide(u.s.Context) {
		return slices.Values(attrs)
	}
	visit := func(some []*traceql.Attr, yield func(*traceql.Attr) bool) bool {
		var needs readplan.Needs
		for _, a := range some {
			needs.AddAttr(a)
		}
		defer func(outer context.Context) { u.s.Context = outer }(u.s.Context)
		var end func()
		u.s.Context, end = readplan.Begin(u.s.Context, readplan.All, needs, stepsOf(u.unit))
		defer end()
		return !slices.ContainsFunc(some, func(a *traceql.Attr) bool { return !yield(a) })
	}
	return func(yield func(*traceql.Attr) bool) {
		for some := range slices.Chunk(attrs, attrsAhead) {
			if !visit(some, yield) {
				return
			}
		}
	}
}

func (p *Plan) needs() readplan.Needs {
	n := p.rowNeeds()
	if c := p.comparison(); c != nil {
		c.addNeeds(&n)
	}
	return n
}

// rowNeeds is needs without the attributes that compare() counts.
func (p *Plan) rowNeeds() (n readplan.Needs) {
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
		}
	}
	return n
}

func (c *comparison) addNeeds(n *readplan.Needs) {
	n.Wide, n.OnlyRoots = true, c.onlyRoots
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
