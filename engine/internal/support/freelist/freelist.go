// Package freelist reuses values within one request.
//
// A sync.Pool is wrong for that. The runtime keeps every pool that was used, with its content, until the second
// collection from then. So the scratch memory of finished requests counts as live, and raises the size at which the
// next collection begins. With one search a second, that multiplies the memory of a replica, unknown to any budget.
package freelist

import "sync"

// List holds values that are not in use. They become garbage together with the list. The zero value is empty, and safe
// for concurrent use.
type List[T any] struct {
	mu   sync.Mutex
	free []*T
}

// Get takes a value from the list, or returns a new zero value.
func (l *List[T]) Get() *T {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := len(l.free) - 1
	if last < 0 {
		return new(T)
	}
	v := l.free[last]
	l.free[last], l.free = nil, l.free[:last]
	return v
}

// Put adds a value that its caller no longer uses.
func (l *List[T]) Put(v *T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free = append(l.free, v)
}
