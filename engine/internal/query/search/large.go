package search

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// sizeJoinedSpan estimates the memory of a span while a search evaluates its joined trace.
const sizeJoinedSpan = 300

// runsInPieces reports whether a unit is a large trace that the search evaluates one segment at a time. A test for
// roots prefers the whole trace, in which a server span meets the client span with its ID.
func (p *Plan) runsInPieces(ctx context.Context, u *dedup.Unit) bool {
	if p.joinsSpans || !u.IsLargeTrace() {
		return false
	}
	return !p.wholeTraces || !budget.FromContext(ctx).HasRoom(sizeJoinedSpan*int64(u.Info().Rows))
}

// runPieces is [Plan.Run] for the pieces of one trace. One piece with a match in the range lists the trace. Its
// spansets then come from the matches of all pieces, and its root, times and counts also from those without a match.
func (p *Plan) runPieces(ctx context.Context, pieces []*dedup.Unit) (*Result, error) {
	res := new(Result)
	isListed := false
	test := func(s *eval.Scan, matches eval.Spansets, _ *Result) error {
		traces, err := p.tracesInRange(s, matches.Rows)
		isListed = !traces.Empty()
		return err
	}
	for i := 0; i < len(pieces) && !isListed; i++ {
		step, end := budget.Step(ctx)
		part, err := p.scan(step, pieces[i], test)
		end()
		if err != nil {
			return nil, err
		}
		res.Stats.Add(part.Stats)
	}
	if !isListed {
		return res, nil
	}
	anyTime := Request{Query: p.req.Query, SpansPerSet: p.req.SpansPerSet, SkipServices: true}
	matched, err := mergePieces(ctx, anyTime, pieces)
	if err != nil {
		return nil, err
	}
	res, err = mergePieces(ctx, Request{Query: "{}", SpansPerSet: 1, SkipServices: p.req.SkipServices}, pieces)
	if err != nil || len(res.Traces) == 0 || len(matched.Traces) == 0 { // damage has hidden the rows meanwhile
		return new(Result), err
	}
	whole := res.Traces[0]
	whole.Sets = matched.Traces[0].Sets
	whole.Unsure = p.req.SpanKeys // it has no keys, by which a merge could recognize copies
	return &Result{Traces: []Trace{whole}, Stats: res.Stats}, budget.FromContext(ctx).Take(whole.size())
}

func mergePieces(ctx context.Context, req Request, pieces []*dedup.Unit) (*Result, error) {
	plan, err := Prepare(req)
	if err != nil {
		return nil, err
	}
	sum := new(Result)
	for _, piece := range pieces {
		step, end := budget.Step(ctx)
		part, err := plan.Run(step, piece)
		end()
		if err != nil {
			return nil, err
		}
		plan.Merge(sum, part)
	}
	return sum, nil
}
