package memory

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/lru"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Class is a purpose of memory.
type Class int

// The classes.
const (
	Ingest  Class = iota // exports in progress, and spans that are not in a block
	Queries              // results, working memory and large values
	Caches               // all that can be read again
	Other                // the rest of the heap: merges, the generator, gossip, and the errors of the estimates
	classes
)

// Accountant keeps the sum of all users of memory within the soft limit. It is safe for concurrent use.
//
// Each user reserves within its own share before it allocates, by an estimate. The errors of the estimates add up when
// large exports, queries and merges coincide, so the accountant also reads the live heap, and takes the larger sum.
// It takes the cheapest measures first, and leaves the last quarter of the limit to garbage and to running work:
//
//  1. Memory is tight when the caches cannot have their usual quarter within eleven sixteenths. They shrink to what is
//     left, and queries evaluate few row groups at a time. Without the latter, the buffers of queries would displace the
//     caches, which makes queries slower and so more of them run at once.
//  2. Above three quarters, memory is scarce. Ingest then reserves less too, and senders wait or are refused sooner.
type Accountant struct {
	caches     *lru.Pool
	mostCached int64
	readHeap   func() memoryUse

	settledAt     atomic.Int64 // Unix ms
	tight, scarce atomic.Bool

	mu       sync.Mutex
	users    map[*user]struct{}
	heap     memoryUse
	uncached int64 // of heap.live
}

type user struct {
	class    Class
	reserved func() int64
}

// NewAccountant returns an accountant whose caches take at most some bytes.
func NewAccountant(mostCached int64) *Accountant {
	return &Accountant{
		caches: lru.NewPool(mostCached), mostCached: mostCached, readHeap: readMemory, users: map[*user]struct{}{},
	}
}

// Caches returns the pool of all caches in memory.
func (a *Accountant) Caches() *lru.Pool { return a.caches }

// Count adds the reservations of a user to a class until stop is called. reserved must not take a lock.
func (a *Accountant) Count(class Class, reserved func() int64) (stop func()) {
	u := &user{class, reserved}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.users[u] = struct{}{}
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.users, u)
	}
}

// IsTight reports whether the first stage applies.
func (a *Accountant) IsTight() bool { return a.IsScarce() || a.tight.Load() }

// IsScarce reports whether the second stage applies. Each export calls it, and reading the heap takes a lock of the
// whole process, so a result is used for a millisecond.
func (a *Accountant) IsScarce() bool {
	if now := time.Now().UnixMilli(); a.settledAt.Swap(now) != now {
		a.settle()
	}
	return a.scarce.Load()
}

// settle applies both stages, and returns the bytes of each class.
func (a *Accountant) settle() (used [classes]int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	cached, _ := a.caches.Usage()
	heap := a.readHeap()
	if heap.cycles != a.heap.cycles { // the live heap is that of the last collection, and still has what was evicted since
		a.uncached = max(int64(heap.live)-cached, 0)
	}
	a.heap = heap
	for u := range a.users {
		used[u.class] += u.reserved()
	}
	reserved, limit := used[Ingest]+used[Queries]+used[Caches], int64(heap.limit)
	used[Other] = max(a.uncached-reserved, 0)
	left := limit/16*11 - reserved - used[Other]
	a.caches.SetLimit(min(a.mostCached, max(left, leastCached(limit))))
	a.tight.Store(left < limit/4)
	a.scarce.Store(max(int64(heap.live), reserved) > limit/4*3)
	used[Caches] += cached
	return used
}

// Run settles every second until ctx ends, for work that reserves nothing, and returns idle memory to the system.
func (a *Accountant) Run(ctx context.Context) error {
	idle := idleWatch{since: time.Now(), heap: a.readHeap()}
	for cycles := uint64(0); clock.Sleep(ctx, time.Second) == nil; cycles = a.readHeap().cycles {
		// Work that is refused makes no garbage, so no collection would notice that memory is free again.
		if a.IsScarce() && a.readHeap().cycles == cycles {
			runtime.GC()
		}
		idle.release(time.Now())
	}
	return nil
}
