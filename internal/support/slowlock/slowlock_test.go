package slowlock

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestAWaiterGivesUpWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Mutex
		m.Lock()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := m.LockContext(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("while the mutex is held: got %v, want the deadline", err)
		}
		time.AfterFunc(time.Hour, m.Unlock)
		began := time.Now()
		if err := m.LockContext(t.Context()); err != nil || time.Since(began) != time.Hour {
			t.Fatalf("got %v after %s, want the mutex when it is unlocked after an hour", err, time.Since(began))
		}
		m.Unlock()
		if err := m.LockContext(ctx); err != nil {
			t.Errorf("with a free mutex and an ended context: got %v, want the mutex", err)
		}
	})
}
