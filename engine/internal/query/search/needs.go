package search

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
)

// ReadAhead returns the context in which to run the units in order, so that storage can fetch
// their columns in advance. Call end after the last unit.
func (p *Plan) ReadAhead(ctx context.Context, units []*dedup.Unit) (_ context.Context, end func()) {
	steps := func() []readplan.Step { return dedup.Steps(units) }
	if len(units) <= 2*p.req.Limit && slices.ContainsFunc(units, (*dedup.Unit).Chosen) {
		return readplan.Begin(ctx, readplan.All, p.resultNeeds(), steps)
	}
	ctx, endResults := readplan.Begin(ctx, readplan.OnMatch, p.resultNeeds(), steps)
	ctx, endFilter := readplan.Begin(ctx, readplan.UntilDone, p.filterNeeds, steps)
	return ctx, func() { endFilter(); endResults() }
}

// resultNeeds returns what a unit with matching traces reads.
func (p *Plan) resultNeeds() readplan.Needs {
	n := p.filterNeeds.Clone()
	n.AddSummaries()
	n.Add(columnar.ScopeIntrinsic, columnar.KeySpanID, columnar.KeyStart, columnar.KeyDuration, columnar.KeyName)
	for _, a := range p.shown {
		n.AddAttr(a)
	}
	if !p.req.SkipServices {
		n.AddServices()
		n.Add(columnar.ScopeIntrinsic, columnar.KeyStatus)
	}
	if p.req.SpanKeys {
		n.Add(columnar.ScopeIntrinsic, columnar.KeyKind, columnar.KeyContent)
	}
	return n
}
