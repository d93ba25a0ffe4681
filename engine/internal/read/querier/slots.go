package querier

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// slots bounds the jobs that run at once. Waiting tenants take turns, so that one with many jobs does not delay the others.
// Safe for concurrent use.
type slots struct {
	mu        sync.Mutex
	free      int
	perTenant int
	used      map[string]int              // by tenant
	waiting   map[string][]chan struct{}  // by tenant, oldest first; each is closed when its slot is granted
	since     map[chan struct{}]time.Time // when each waiting job came
	all       int
	order     []string  // of the waiting tenants, next first
	released  time.Time // when the last job ended
}

func newSlots(all, perTenant int) *slots {
	all = max(1, all)
	if perTenant <= 0 {
		perTenant = all
	}
	return &slots{
		free: all, all: all, perTenant: perTenant, used: map[string]int{}, waiting: map[string][]chan struct{}{},
		since: map[chan struct{}]time.Time{},
	}
}

// maxQueueTime is how long the oldest job of a long queue may have waited before new jobs are refused. The panels of a
// dashboard arrive within this time, so they all get their turn. In a lasting overload, the queue has only the jobs of
// this much time, and is soon gone when the overload ends.
const maxQueueTime = 2 * time.Second

// isFull reports whether the jobs of a tenant arrive faster than they can run.
func (s *slots) isFull(tenantID string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	waiting := s.waiting[tenantID]
	return len(waiting) >= s.all && time.Since(s.since[waiting[0]]) > maxQueueTime
}

// acquire waits for a slot. It fails when ctx ends, and at once if the tenant's queue is full.
func (s *slots) acquire(ctx context.Context, tenantID string) error {
	if s.isFull(tenantID) {
		return peer.StatusOf(&budget.BusyError{
			What: "more jobs of the tenant wait than querier.max_concurrent_queries lets run; retry later, or add queriers",
		})
	}
	granted := s.request(tenantID)
	select {
	case <-granted:
		return nil
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.Index(s.waiting[tenantID], granted); i >= 0 {
		delete(s.since, granted)
		s.setWaiting(tenantID, slices.Delete(s.waiting[tenantID], i, i+1))
	} else { // granted at the same moment
		s.put(tenantID)
	}
	return ctx.Err()
}

// request returns a channel that is closed when a slot is granted.
func (s *slots) request(tenantID string) chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	granted := make(chan struct{})
	if len(s.waiting[tenantID]) == 0 {
		s.order = append(s.order, tenantID)
	}
	s.waiting[tenantID] = append(s.waiting[tenantID], granted)
	s.since[granted] = time.Now()
	s.grant()
	return granted
}

// release returns the slot of a job.
func (s *slots) release(tenantID string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.released = time.Now()
	s.put(tenantID)
}

// usedWithin reports whether a job runs, or has ended less than some time ago.
func (s *slots) usedWithin(d time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.used) > 0 || time.Since(s.released) < d
}

func (s *slots) put(tenantID string) {
	s.free++
	if s.used[tenantID]--; s.used[tenantID] == 0 {
		delete(s.used, tenantID)
	}
	s.grant()
}

// grant gives the free slots to waiting tenants below their limit, in turn.
func (s *slots) grant() {
	for s.free > 0 {
		i := slices.IndexFunc(s.order, func(id string) bool { return s.used[id] < s.perTenant })
		if i < 0 {
			return
		}
		id := s.order[i]
		waiting := s.waiting[id]
		close(waiting[0])
		delete(s.since, waiting[0])
		s.free--
		s.used[id]++
		s.order = append(slices.Delete(s.order, i, i+1), id)
		s.setWaiting(id, waiting[1:])
	}
}

func (s *slots) setWaiting(id string, waiting []chan struct{}) {
	if len(waiting) > 0 {
		s.waiting[id] = waiting
		return
	}
	delete(s.waiting, id)
	s.order = slices.DeleteFunc(s.order, func(x string) bool { return x == id })
}
