package metrics

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Sum evaluates the units of a query and merges their results. It gives the result of [Plan.Run] and [Result.Merge],
// but counts all units of compare() in one place.
type Sum struct {
	p       *Plan
	merged  *Result
	counter *comparisonCounter // nil: each unit has a complete result
}

// NewSum returns an empty sum. It takes memory from the budget of ctx.
func (p *Plan) NewSum(ctx context.Context) *Sum {
	s := &Sum{p: p, merged: p.Empty()}
	if c := p.comparison(); c != nil && p.req.Tally {
		s.counter = c.newCounter(p, 0, budget.FromContext(ctx))
	}
	return s
}

// Run evaluates a unit, and returns what to pass to Add. Unlike the other methods, it is safe for concurrent use. After
// an error, the sum may have a part of the unit.
func (s *Sum) Run(ctx context.Context, u *dedup.Unit) (*Result, error) {
	if s.counter == nil {
		return s.p.Run(ctx, u)
	}
	return s.p.evaluate(ctx, u, s.counter)
}

// Add merges what Run has returned. The error is that of ctx.
func (s *Sum) Add(ctx context.Context, part *Result) error { return s.merged.Merge(ctx, part) }

// Done reports whether the remaining units can be left out, because of [Request.StopAtLimit].
func (s *Sum) Done() bool {
	return s.p.req.StopAtLimit && slices.ContainsFunc(s.merged.Partial,
		func(g gap.Gap) bool { return g.Code == gap.Limit })
}

// AddGaps records what the result lacks.
func (s *Sum) AddGaps(gaps ...gap.Gap) { s.merged.AddGaps(gaps...) }

// Size estimates the memory of what Add has merged, in bytes.
func (s *Sum) Size() int64 { return s.merged.Size() }

// Result returns the sum. Call it once, after the last unit.
func (s *Sum) Result() *Result {
	if s.counter != nil {
		s.counter.finishResult(s.merged)
	}
	return s.merged
}
