// Package slowlock provides the mutex for code that waits for the network or the bucket while it holds the mutex.
//
// Such a wait can last for as long as the bucket hangs, so the next caller must be able to give up. A [sync.Mutex] also
// stops virtual time while a goroutine waits for it, so the holder's timeout would never come in the robustness test.
package slowlock

import (
	"context"
	"sync"
)

// Mutex is a mutual exclusion lock. The zero value is unlocked. It must not be copied after its first use.
type Mutex struct {
	create sync.Once
	held   chan struct{} // has an element while the mutex is locked
}

func (m *Mutex) slot() chan struct{} {
	m.create.Do(func() { m.held = make(chan struct{}, 1) })
	return m.held
}

// Lock locks the mutex, and waits for as long as that takes.
func (m *Mutex) Lock() { m.slot() <- struct{}{} }

// LockContext locks the mutex. If it has to wait and ctx ends first, it returns the error of ctx and holds nothing.
func (m *Mutex) LockContext(ctx context.Context) error {
	select {
	case m.slot() <- struct{}{}:
		return nil
	default:
	}
	select {
	case m.held <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Unlock unlocks the mutex. It panics if the mutex is not locked.
func (m *Mutex) Unlock() {
	select {
	case <-m.slot():
	default:
		panic("slowlock: unlock of an unlocked mutex")
	}
}
