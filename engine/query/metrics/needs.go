package metrics

import (
	"context"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/traceql"
)

// ReadAhead returns the context in which to run the units in order, so that storage can fetch
// their columns in advance. Call end after the last unit.
func (p *Plan) ReadAhead(ctx context.Context, units []*dedup.Unit) (_ context.Context, end func()) {
	return readplan.Begin(ctx, readplan.All, p.needs(), func() []readplan.Step {
		var unknown []*dedup.Unit
		for _, u := range units {
			seg := p.recallerOf(u)
			if (seg == nil || seg.Recall(p.recallKey()) == nil) && p.extractPlace(u).recall() == nil {
				unknown = append(unknown, u)
			}
		}
		return dedup.Steps(unknown)
	})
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
