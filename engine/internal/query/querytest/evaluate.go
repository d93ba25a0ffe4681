package querytest

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// RunSearch evaluates a search on the calling goroutine. A source that fails makes the result partial.
func RunSearch(ctx context.Context, sources []columnar.Source, req search.Request) (*search.Result, error) {
	p, err := search.Prepare(req)
	if err != nil {
		return nil, err
	}
	return p.Search(ctx, sources, nil, func(units []*dedup.Unit) (*search.Result, error) {
		return searchUnits(ctx, p, units)
	})
}

func searchUnits(ctx context.Context, p *search.Plan, units []*dedup.Unit) (*search.Result, error) {
	ctx, end := p.ReadAhead(ctx, units)
	defer end()
	res := &search.Result{}
	for _, u := range units {
		if p.Done(res, u.Info().End) {
			break
		}
		part, err := p.Run(ctx, u)
		switch {
		case err == nil:
			p.Merge(res, part)
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case budget.IsExceeded(err):
			return nil, err
		default:
			res.AddGaps(u.Gap(err))
		}
	}
	return res, nil
}

// RunMetrics evaluates a metrics query on the calling goroutine. A source that fails makes the result partial.
func RunMetrics(ctx context.Context, sources []columnar.Source, req metrics.Request) (*metrics.Result, error) {
	req.Tally = true
	p, err := metrics.Prepare(req)
	if err != nil {
		return nil, err
	}
	res, err := countUnits(ctx, p, sources)
	if err != nil {
		return nil, err
	}
	return res, p.Recount(ctx, res, func(req metrics.Request) (*metrics.Result, error) {
		next, err := metrics.Prepare(req)
		if err != nil {
			return nil, err
		}
		return countUnits(ctx, next, sources)
	})
}

func countUnits(ctx context.Context, p *metrics.Plan, sources []columnar.Source) (*metrics.Result, error) {
	units, err := p.Units(ctx, sources, nil)
	if err != nil {
		return nil, err
	}
	ctx, end := p.ReadAhead(ctx, units)
	defer end()
	res := p.NewSum(ctx)
	for _, u := range units {
		part, err := res.Run(ctx, u)
		if err == nil {
			err = res.Add(ctx, part)
		}
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case budget.IsExceeded(err):
			return nil, err
		case err != nil:
			res.AddGaps(u.Gap(err))
		}
	}
	return res.Result(), nil
}
