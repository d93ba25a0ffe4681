package bucketio

import (
	"context"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/querycost"
)

const (
	// The store throttles if more than throttledShare of about the last throttleWindow responses
	// say so. Healthy stores send a 503 now and then.
	throttledShare = 0.15
	throttleWindow = 32
	// While it does, the limit is halved every halveEvery, down to minSlots.
	halveEvery = 100 * time.Millisecond
	minSlots   = 4
)

// slots bounds the reads in progress. Waiting queries take turns, so that a scan of a day does
// not delay the lookup of a trace. All work outside of queries counts as one query.
type slots struct {
	most int

	mu       sync.Mutex
	limit    int // at most most
	used     int
	queues   map[*querycost.Counter][]*waiter // oldest first, never empty
	turns    []*querycost.Counter             // the keys of queues, next first
	refusals float64                          // moving share of responses that throttle
	halved   time.Time
}

type waiter struct {
	granted chan struct{} // closed under slots.mu
	left    bool
}

func newSlots(most int) *slots {
	return &slots{most: most, limit: most, queues: map[*querycost.Counter][]*waiter{}}
}

// acquire waits for a slot. It fails with the cause of ctx.
func (s *slots) acquire(ctx context.Context, query *querycost.Counter) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	w := s.enqueue(query)
	select {
	case <-w.granted:
		return nil
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-w.granted:
		s.used--
		s.grant()
	default:
		w.left = true
	}
	return context.Cause(ctx)
}

func (s *slots) enqueue(query *querycost.Counter) *waiter {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := &waiter{granted: make(chan struct{})}
	if len(s.queues[query]) == 0 {
		s.turns = append(s.turns, query)
	}
	s.queues[query] = append(s.queues[query], w)
	s.grant()
	return w
}

func (s *slots) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used--
	s.grant()
}

func (s *slots) grant() {
	for s.used < s.limit && len(s.turns) > 0 {
		query := s.turns[0]
		queue := s.queues[query]
		if s.turns = s.turns[1:]; len(queue) > 1 {
			s.queues[query], s.turns = queue[1:], append(s.turns, query)
		} else {
			delete(s.queues, query)
		}
		if !queue[0].left {
			s.used++
			close(queue[0].granted)
		}
	}
}

// observe adapts the limit to a response.
func (s *slots) observe(throttles bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusals -= s.refusals / throttleWindow
	if throttles {
		s.refusals += 1.0 / throttleWindow
	}
	switch {
	case s.refusals <= throttledShare:
		s.limit = min(s.limit+1, s.most)
		s.grant()
	case throttles && time.Since(s.halved) >= halveEvery:
		s.limit, s.halved = min(max(s.limit/2, minSlots), s.most), time.Now()
	}
}

// throttled reports whether the store asks for fewer requests.
func (s *slots) throttled() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refusals > throttledShare
}

func (s *slots) inUse() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.used
}
