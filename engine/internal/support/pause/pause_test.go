package pause

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWorkGivesWayButEnds(t *testing.T) {
	const longest, step = 30 * time.Second, 100 * time.Millisecond
	for name, c := range map[string]struct{ queries, work, want time.Duration }{
		"no queries":          {0, time.Minute, time.Minute},
		"a few queries":       {10 * time.Second, time.Minute, 70 * time.Second},
		"short work":          {time.Hour, step, 40*time.Second + step}, // the allowance grows during the pause
		"queries without end": {100 * time.Hour, 3 * time.Hour, 4*time.Hour + 40*time.Second},
		"many queries":        {2 * time.Minute, 3 * time.Minute, 4 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				ctx := NewContext(t.Context(), func() bool { return time.Since(began) < c.queries }, longest)
				for range c.work / step {
					if err := Point(ctx); err != nil {
						t.Fatal(err)
					}
					time.Sleep(step) // the work, on the clock of the bubble
				}
				if got := time.Since(began); (got - c.want).Abs() > 2*step {
					t.Errorf("got done after %v, want %v", got, c.want)
				}
			})
		})
	}
}

func TestPauseEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		err := Point(NewContext(ctx, func() bool { return true }, time.Hour))
		if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != time.Second {
			t.Errorf("got %v after %v, want the error of the context after 1s", err, took)
		}
	})
}

func TestStepsTakeTurnsOnlyWithinTheAllowance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy, steps := false, 0
		ctx := NewContext(t.Context(), func() bool { return busy }, 3*time.Second)
		step := func() {
			<-time.After(time.Second)
			steps++
		}
		if InTurn(ctx, step) || InTurn(t.Context(), step) || steps > 0 {
			t.Errorf("without queries: got %d steps in turn, want none", steps)
		}
		busy = true
		for steps < 100 && InTurn(ctx, step) {
			continue
		}
		if steps != 5 { // the allowance grows by a quarter of their time
			t.Errorf("with an allowance of 3 s: got %d steps of a second in turn, want 5", steps)
		}
	})
}
