package executor

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// maxAttempts limits how often a request is evaluated. Each attempt finds more damage.
const maxAttempts = 8

// withoutDamage evaluates a request, and again without the rows that turn out to be unreadable. The response names what is
// missing.
func withoutDamage(ctx context.Context, evaluate func(context.Context) (*query.Response, error)) (*query.Response, error) {
	damage := new(columnar.Damage)
	ctx = columnar.WithDamage(ctx, damage)
	for attempt := 1; ; attempt++ {
		memory := budget.FromContext(ctx).Part()
		r, err := evaluate(budget.NewContext(ctx, memory))
		if damage.Grown() && attempt < maxAttempts && ctx.Err() == nil {
			memory.Release()
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, g := range damage.Gaps() {
			if !slices.Contains(r.Missing, g) {
				r.AddGaps(g)
			}
		}
		return r, nil
	}
}
