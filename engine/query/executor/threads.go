package executor

import (
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/budget"
)

// Each thread holds the columns and groups of its unit, up to tens of megabytes. A query that fits its memory on two
// cores must not fail on a machine with thirty, so after a refusal it is evaluated again on fewer threads.

// crowdedError is a refusal of memory that fewer threads may avoid.
type crowdedError struct {
	error
	threads int
}

func (e *crowdedError) Unwrap() error { return e.error }

// markCrowded wraps a refusal if the threads, which have ended, held a notable share of the memory. Otherwise the result
// is too large, and a slower attempt would only delay the error.
func markCrowded(refusal error, memory *budget.Budget, threads int) error {
	if threads > 1 && budget.IsExceeded(refusal) && memory.Peak()-memory.Used() > memory.Peak()/8 {
		return &crowdedError{refusal, threads}
	}
	return refusal
}

// withinMemory calls evaluate, and again with a quarter of the threads as long as these lack memory.
func withinMemory(
	ctx context.Context, threads int, evaluate func(ctx context.Context, threads int) (*query.Response, error),
) (*query.Response, error) {
	for {
		memory := budget.FromContext(ctx).Part()
		r, err := evaluate(budget.NewContext(ctx, memory), threads)
		crowded, ok := errors.AsType[*crowdedError](err)
		if !ok {
			return r, err
		}
		memory.Release()
		threads = max(crowded.threads/4, 1)
	}
}
