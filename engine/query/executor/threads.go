package executor

import (
	"context"
	"errors"
	"time"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/budget"
)

// Each thread holds the columns and groups of its unit, up to tens of megabytes. Queries that fit their memory on two
// cores must not fail on a machine with thirty. So further threads use only spare memory, and because that is a guess,
// a query that is refused is evaluated again on fewer.

// baseThreads of a query begin their units whatever memory is left.
const baseThreads = 2

// awaitSpareMemory waits until a further thread may begin a unit, or until no unit is left.
func awaitSpareMemory(memory *budget.Budget, noneLeft <-chan struct{}) {
	for memory.IsHalfFull() {
		select {
		case <-noneLeft:
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
}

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
