// Package pause lets background work give way to queries.
//
// A merge keeps one core busy for seconds or minutes. On a machine with two, queries beside it take up to twice as
// long. Go has no priorities, so the work calls [Point] between its steps, and waits there.
package pause

import (
	"context"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// share is the part of the time, 1 in share, that work loses if queries never end.
	share = 4
	// poll is the time between two looks at the queries.
	poll = 50 * time.Millisecond
)

// allowance bounds the pauses. It grows with the time, up to the longest pause.
type allowance struct {
	busy    func() bool
	longest time.Duration

	mu   sync.Mutex
	left time.Duration
	at   time.Time // of left
}

type allowanceKey struct{}

// NewContext returns a context whose work waits while busy returns true: for about the longest time at once, and for
// a quarter of the time in the long run.
func NewContext(ctx context.Context, busy func() bool, longest time.Duration) context.Context {
	return context.WithValue(ctx, allowanceKey{}, &allowance{busy: busy, longest: longest, left: longest, at: time.Now()})
}

// Point waits if ctx says so, and returns the error of ctx.
func Point(ctx context.Context) error {
	a, _ := ctx.Value(allowanceKey{}).(*allowance)
	for a != nil && a.busy() && a.take(poll) {
		if err := clock.Sleep(ctx, poll); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// InTurn is for work that must not stop, and usually runs many steps at once. Where [Point] would wait, it runs the
// step and returns true, so that the steps take turns. Their time counts as a pause.
func InTurn(ctx context.Context, step func()) bool {
	a, _ := ctx.Value(allowanceKey{}).(*allowance)
	if a == nil || !a.busy() || !a.take(0) {
		return false
	}
	began := time.Now()
	step()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.left -= time.Since(began)
	return true
}

// take reports whether a pause is allowed, and counts it.
func (a *allowance) take(pause time.Duration) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	a.left, a.at = min(a.left+now.Sub(a.at)/share, a.longest), now
	if a.left < pause {
		return false
	}
	a.left -= pause
	return true
}
