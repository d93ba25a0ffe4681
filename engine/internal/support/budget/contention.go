package budget

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Similar queries run out of shared memory at the same moment. If each were refused then, none would end, however
// often they are retried. So the first one waits for the memory of the others, which are refused as usual or end.
//
// Small queries wait too, and longer than the first. The panels of a dashboard would otherwise be refused for the sake
// of one that groups by an ID, and that fails anyway.
const (
	// maxWait bounds the wait. If the others keep their memory for longer, the waiting query is refused too.
	maxWait = 2 * time.Second
	// The small queries that wait hold and ask for at most 1/smallShare of the limit together, so that the first query
	// can get the rest.
	smallShare = 4
)

// waiter holds the queries that wait for the memory of a shared budget.
type waiter struct {
	mu      sync.Mutex
	first   *Budget
	threads map[*Budget]int
	// returned is closed when memory returns; nil while no thread waits.
	returned atomic.Pointer[chan struct{}]
}

// nextReturn returns a channel that the next call of wake closes.
func (w *waiter) nextReturn() <-chan struct{} {
	for {
		w.returned.CompareAndSwap(nil, new(make(chan struct{})))
		if c := w.returned.Load(); c != nil {
			return *c
		}
	}
}

func (w *waiter) wake() {
	if c := w.returned.Load(); c != nil && w.returned.CompareAndSwap(c, nil) {
		close(*c)
	}
}

// enter returns how long a thread of a query may wait for a budget with a limit. Unless that is 0, it calls leave
// afterwards.
func (w *waiter) enter(query *Budget, limit int64) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	small := query.Used()
	for other := range w.threads {
		if other != w.first && other != query {
			small += other.Used()
		}
	}
	if w.first == nil {
		w.first = query
	}
	wait := maxWait
	if w.first != query {
		if small > limit/smallShare {
			return 0
		}
		wait *= 2
	}
	if w.threads == nil {
		w.threads = map[*Budget]int{}
	}
	w.threads[query]++
	return wait
}

func (w *waiter) leave(query *Budget) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.threads[query]--
	if w.threads[query] == 0 {
		delete(w.threads, query)
		if w.first == query {
			w.first = nil
		}
	}
}

// awaitShared waits a little if a budget above that of a query lacks n bytes, and if its waiter allows that.
// A query that has waited in vain does not wait again, because it may go on without the memory.
func (b *Budget) awaitShared(n int64) {
	full := slices.IndexFunc(b.parents, func(parent *Budget) bool { return !parent.HasRoom(n) })
	if full < 0 || b.waitedInVain.Load() {
		return
	}
	wait := b.parents[full].waiter.enter(b, b.parents[full].Limit())
	if wait == 0 {
		return
	}
	defer b.parents[full].waiter.leave(b)
	timeout := time.After(wait)
	for {
		returned := b.parents[full].waiter.nextReturn()
		if b.parents[full].HasRoom(n) {
			return
		}
		select {
		case <-b.canceled:
			return
		case <-timeout:
			b.waitedInVain.Store(true)
			return
		case <-returned:
		}
	}
}
