package budget_test

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

func sharedBounds() map[string]budget.Bounds {
	return map[string]budget.Bounds{
		"process": {All: budget.New(100, "key")},
		"tenant":  {Tenants: budget.NewTenants(func(string) int64 { return 100 }, "key")},
	}
}

func TestOneOfTheQueriesThatFillABudgetTogetherEnds(t *testing.T) {
	for name, bounds := range sharedBounds() {
		synctest.Test(t, func(t *testing.T) {
			const queries, threads = 4, 2
			ended := make(chan error)
			for range queries {
				_, own := bounds.Begin(t.Context(), "t")
				if err := own.Take(25); err != nil {
					t.Fatal(err)
				}
				go func() {
					errs := make(chan error)
					for range threads {
						go func() { <-time.After(time.Second); errs <- own.Part().Take(10) }()
					}
					err := errors.Join(<-errs, <-errs)
					<-time.After(100 * time.Millisecond) // until its other work has stopped
					own.Release()
					ended <- err
				}()
			}
			succeeded := 0
			for range queries {
				if <-ended == nil {
					succeeded++
				}
			}
			if succeeded != 1 {
				t.Errorf("%s: got %d queries that succeeded, want 1", name, succeeded)
			}
		})
	}
}

// The large query lacks memory first, and would need that of the small ones.
func TestSmallQueriesOutlastALargeOne(t *testing.T) {
	for name, bounds := range sharedBounds() {
		synctest.Test(t, func(t *testing.T) {
			sizes := []int64{88, 4, 4, 4}
			got := make([]bool, len(sizes))
			var all sync.WaitGroup
			for i, size := range sizes {
				_, own := bounds.Begin(t.Context(), "t")
				if err := own.Take(size); err != nil {
					t.Fatal(err)
				}
				all.Go(func() {
					<-time.After(time.Duration(i+1) * time.Millisecond)
					got[i] = own.Take(6) == nil
					<-time.After(100 * time.Millisecond) // until its other work has stopped
					own.Release()
				})
			}
			all.Wait()
			if want := []bool{false, true, true, false}; !slices.Equal(got, want) { // a quarter has room for two
				t.Errorf("%s: got the successes %v, want %v", name, got, want)
			}
		})
	}
}

func TestAQueryWaitsInVainOnlyOnce(t *testing.T) {
	for name, bounds := range sharedBounds() {
		synctest.Test(t, func(t *testing.T) {
			_, other := bounds.Begin(t.Context(), "t")
			_, own := bounds.Begin(t.Context(), "t")
			if err := other.Take(100); err != nil {
				t.Fatal(err)
			}
			for _, want := range []time.Duration{2 * time.Second, 0} {
				began := time.Now()
				if err := own.Take(1); !errors.As(err, new(*budget.BusyError)) || time.Since(began) != want {
					t.Errorf("%s: got %v after %v, want a BusyError after %v", name, err, time.Since(began), want)
				}
			}
		})
	}
}
