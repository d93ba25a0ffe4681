package guard

import (
	"context"
	"sync"
	"time"
)

// readTimeout bounds a shared read, which does not end with the request that started it.
const readTimeout = 30 * time.Second

// sharedRead lets concurrent callers share reads, because a drain evicts all pods of a node at once. A caller never
// joins a read that is running already: its result must show all that happened before the call.
type sharedRead[T any] struct {
	read func(context.Context) (T, error)

	mu      sync.Mutex
	running bool
	next    *readResult[T] // for the callers that wait for the next read
}

type readResult[T any] struct {
	done  chan struct{}
	value T
	err   error
}

// get returns the result of a read that starts after the call.
func (s *sharedRead[T]) get(ctx context.Context) (none T, _ error) {
	result := s.enqueue(ctx)
	select {
	case <-result.done:
		return result.value, result.err
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
}

func (s *sharedRead[T]) enqueue(ctx context.Context) *readResult[T] {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = &readResult[T]{done: make(chan struct{})}
	}
	if !s.running {
		s.running = true
		go s.run(context.WithoutCancel(ctx))
	}
	return s.next
}

// run reads until no caller waits.
func (s *sharedRead[T]) run(ctx context.Context) {
	for {
		s.mu.Lock()
		result := s.next
		s.next = nil
		s.running = result != nil
		s.mu.Unlock()
		if result == nil {
			return
		}
		limited, cancel := context.WithTimeout(ctx, readTimeout)
		result.value, result.err = s.read(limited)
		cancel()
		close(result.done)
	}
}
