package executor

import (
	"cmp"
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// evaluateInShares is evaluate, for one share of the trace ids after the other if all would take too much memory.
func evaluateInShares(
	ctx context.Context, req *query.Request, sources []columnar.Source, counted summary.Hours, threads int,
) (*query.Response, error) {
	o := evaluation{counted: counted, threads: threads}
	var ids []dedup.IDRange
	switch {
	case req.Search != nil:
		ids = req.Search.IDs
	case req.Metrics != nil:
		ids = req.Metrics.IDs
	default:
		return evaluate(ctx, req, sources, o)
	}
	memory := budget.FromContext(ctx).Part()
	ctx = budget.NewContext(ctx, memory)
	sum, err := evaluate(ctx, req, sources, evaluation{counted: counted, threads: threads, allowShares: true})
	tooMany, ok := errors.AsType[*dedup.SharesError](err)
	if !ok {
		return sum, err
	}
	memory.Trim(0)
	if req.Search != nil { // Merge takes the order and the limit from the request, in which both are optional
		plan, err := search.Prepare(*req.Search)
		if err != nil {
			return nil, err
		}
		req = req.WithIDs(ids) // a copy
		req.Search.Order, req.Search.Limit = plan.Order(), cmp.Or(req.Search.Limit, search.DefaultLimit)
	}
	for _, share := range tooMany.Shares(ids) {
		part, err := evaluate(ctx, req.WithIDs(share), sources, o)
		if sum == nil {
			sum = part
		} else if err == nil {
			err = req.Merge(ctx, sum, part)
		}
		if err != nil {
			return nil, err
		}
		memory.Trim(sum.Size())
	}
	return cmp.Or(sum, req.EmptyResponse()), nil
}
