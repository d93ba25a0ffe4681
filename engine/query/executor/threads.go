package executor

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/budget"
)

// Each thread holds the columns and groups of its unit, up to tens of megabytes. Queries that fit their memory on two
// cores must not fail on a machine with thirty. So further threads use only spare memory, and because that is a guess,
// a query that is refused is evaluated again on fewer.

// gatePoll is the time between two looks at the memory.
const gatePoll = 10 * time.Millisecond

// threadGate decides when the threads of a job, numbered from 0, may begin a unit. The first always may.
type threadGate struct {
	memory   *budget.Budget
	largest  atomic.Int64 // memory of a unit so far
	noneLeft chan struct{}
}

// isOpen requires room for the thread's unit, for one that has just begun, and for the result to grow. The size of a
// unit is unknown until the first one ends, so from the third thread on, half of each limit must also be free.
func (g *threadGate) isOpen(thread int) bool {
	return thread == 0 || (g.memory.HasRoom(g.largest.Load()*5/2) && (thread == 1 || !g.memory.IsHalfFull()))
}

// await waits until a thread may begin a unit, or until no unit is left.
func (g *threadGate) await(thread int) {
	for !g.isOpen(thread) {
		select {
		case <-g.noneLeft:
			return
		case <-time.After(gatePoll):
		}
	}
}

// crowdedError is a refusal of memory that fewer threads may avoid.
type crowdedError struct {
	error
	threads int
}

func (e *crowdedError) Unwrap() error { return e.error }

// markCrowded wraps a refusal if the threads, which have ended, held a notable share of the memory. Otherwise the
// result is too large, and a slower attempt would only delay the error.
func markCrowded(refusal error, memory *budget.Budget, threads int) error {
	if threads > 1 && budget.IsExceeded(refusal) && memory.Peak()-memory.Used() > memory.Peak()/8 {
		return &crowdedError{refusal, threads}
	}
	return refusal
}

// awaitOthers waits a little while other queries leave less than half of the memory. If all that were refused began
// again at once, they would be refused again.
func awaitOthers(ctx context.Context) {
	const longest = 2 * time.Second
	ctx, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	for budget.FromContext(ctx).IsHalfFull() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(rand.N(10 * gatePoll)):
		}
	}
}

// withinMemory calls evaluate, and again with fewer threads as long as these lack memory: a quarter, two, and one.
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
		threads = max(crowded.threads/4, min(crowded.threads-1, 2))
		awaitOthers(ctx)
	}
}
