package budget

import (
	"slices"
	"sync"
	"time"
)

// Similar queries run out of shared memory at the same moment. If each were refused then, none would end, however
// often they are retried. So the first one waits for the memory of the others, which are refused as usual or end.
const (
	// maxWait bounds the wait. If the others keep their memory for longer, the waiting query is refused too.
	maxWait  = 2 * time.Second
	waitPoll = 10 * time.Millisecond
)

// waiter is the query that waits for the memory of a shared budget.
type waiter struct {
	mu      sync.Mutex
	query   *Budget
	threads int
}

// enter reports whether a thread of a query may wait. If so, it calls leave afterwards.
func (w *waiter) enter(query *Budget) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.threads > 0 && w.query != query {
		return false
	}
	w.query, w.threads = query, w.threads+1
	return true
}

func (w *waiter) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.threads--
	if w.threads == 0 {
		w.query = nil
	}
}

// awaitShared waits a little if a budget above that of a query lacks n bytes, unless another query waits there.
// A query that has waited in vain does not wait again, because it may go on without the memory.
func (b *Budget) awaitShared(n int64) {
	full := slices.IndexFunc(b.parents, func(parent *Budget) bool { return !parent.HasRoom(n) })
	if full < 0 || b.waitedInVain.Load() || !b.parents[full].waiter.enter(b) {
		return
	}
	defer b.parents[full].waiter.leave()
	timeout := time.After(maxWait)
	for !b.parents[full].HasRoom(n) {
		select {
		case <-b.canceled:
			return
		case <-timeout:
			b.waitedInVain.Store(true)
			return
		case <-time.After(waitPoll):
		}
	}
}
