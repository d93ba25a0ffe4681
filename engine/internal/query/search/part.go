package search

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/tracepart"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// selectPart is [Plan.Search] for a request with a Selection. The division has removed the copies of the trace's spans,
// so they stream from their segments through the selection, and only its result is held in memory.
func (p *Plan) selectPart(ctx context.Context, sources []columnar.Source, run dedup.Runner) (*Result, error) {
	units, err := p.Units(ctx, sources, run)
	if err != nil || len(units) == 0 {
		return new(Result), err
	}
	var pieces tracepart.Pieces
	for _, u := range units {
		for _, piece := range u.Pieces() {
			segment, rows := piece.Rows()
			pieces = append(pieces, tracepart.Piece{Segment: segment, Rows: rows})
		}
	}
	part, err := p.req.Selection.Apply(ctx, pieces)
	if err != nil {
		return nil, err
	}
	found := Trace{ID: p.req.IDs[0].First, Part: part}
	return &Result{Traces: []Trace{found}}, budget.FromContext(ctx).Take(found.size())
}
