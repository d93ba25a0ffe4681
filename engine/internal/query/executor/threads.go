package executor

import (
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// Each thread holds the columns and groups of its unit, up to tens of megabytes. Queries that fit their memory on two
// cores must not fail on a machine with thirty. So further threads use only spare memory, and because that is a guess,
// a query that is refused is evaluated again on fewer.

// threadGate decides when the threads of a job, numbered from 0, may begin a unit. The first always may. The others try
// again whenever a unit ends.
type threadGate struct {
	memory  *budget.Budget
	largest int64 // memory of a unit so far
}

// isOpen requires room for the thread's unit, for one that has just begun, and for the result to grow. The size of a
// unit is unknown until the first one ends, so from the third thread on, half of each limit must also be free.
func (g *threadGate) isOpen(thread int) bool {
	return thread == 0 || (g.memory.HasRoom(g.largest*5/2) && (thread == 1 || !g.memory.IsHalfFull()))
}

// threadsError is a refusal of memory that fewer threads may avoid.
type threadsError struct {
	error
	threads int
}

func (e *threadsError) Unwrap() error { return e.error }

// blameThreads wraps a refusal if the threads, which have ended, held a notable share of the memory. Otherwise the
// result is too large, and a slower attempt would only delay the error.
func blameThreads(refusal error, memory *budget.Budget, threads int) error {
	if threads > 1 && budget.IsExceeded(refusal) && memory.Peak()-memory.Used() > memory.Peak()/8 {
		return &threadsError{refusal, threads}
	}
	return refusal
}

// withinMemory calls evaluate, and again with fewer threads as long as these lack memory: a quarter, two, and one.
func withinMemory(
	ctx context.Context, threads int, evaluate func(ctx context.Context, threads int) (*query.Response, error),
) (*query.Response, error) {
	for {
		memory := budget.FromContext(ctx).Part()
		r, err := evaluate(budget.NewContext(ctx, memory), threads)
		tooMany, ok := errors.AsType[*threadsError](err)
		if !ok {
			return r, err
		}
		memory.Release()
		threads = max(tooMany.threads/4, min(tooMany.threads-1, 2))
	}
}
