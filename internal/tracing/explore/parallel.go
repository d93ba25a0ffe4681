package explore

import (
	"context"

	"golang.org/x/sync/errgroup"
)

// parallelQueries limits the concurrent queries of one result.
const parallelQueries = 4

// task is a query that stores its result.
type task = func(context.Context) error

// inParallel queries for each of some items. The first error cancels the others.
func inParallel[T any](ctx context.Context, items []T, query func(context.Context, T) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelQueries)
	for _, item := range items {
		group.Go(func() error { return query(ctx, item) })
	}
	return group.Wait()
}

func together(ctx context.Context, tasks ...task) error {
	return inParallel(ctx, tasks, func(ctx context.Context, run task) error { return run(ctx) })
}
