package executor

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

var errBusy = &budget.BusyError{What: "others"}

// The first unit ends only with its context, so the bubble deadlocks unless the refusal of the second stops it.
func TestARefusalStopsTheOtherThreads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		units := []*dedup.Unit{{}, {}, {}}
		err := runUnits(t.Context(), units, 2, steps[int]{
			run: func(ctx context.Context, u *dedup.Unit) (*int, error) {
				if u == units[1] {
					return nil, errBusy
				}
				<-ctx.Done()
				return nil, ctx.Err()
			},
			done:   func(*dedup.Unit) bool { return false },
			failed: func(gaps ...gap.Gap) { t.Errorf("got the gaps %v, want none", gaps) },
		})
		if !errors.Is(err, errBusy) {
			t.Errorf("got %v, want the refusal", err)
		}
	})
}

func TestAnErrorEndsAParallelLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls atomic.Int32
		err := parallel(2)(100, func(int) error {
			if calls.Add(1) == 2 {
				return errBusy
			}
			synctest.Wait()
			return nil
		})
		if !errors.Is(err, errBusy) || calls.Load() != 2 {
			t.Errorf("got %v after %d calls, want the refusal after 2", err, calls.Load())
		}
	})
}
