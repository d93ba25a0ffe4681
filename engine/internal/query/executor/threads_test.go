package executor

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

func TestAQueryGetsAsManyThreadsAsFitItsMemory(t *testing.T) {
	for _, c := range []struct {
		name         string
		unit, result int64 // memory while a unit is evaluated, and afterwards
		attempts     []int
		refused      bool
	}{
		{"small units", 10, 1, []int{32}, false},
		{"eight units fit", 100, 1, []int{32, 8}, false},
		{"one unit fits", 900, 1, []int{32, 8, 2, 1}, false},
		{"no unit fits", 1001, 1, []int{32, 8, 2, 1}, true},
		{"two units fit, but not beside the result", 400, 5, []int{32, 8, 2}, false},
		{"the result is too large", 1, 20, []int{32}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var attempts []int
			merged := int64(0)
			evaluate := func(ctx context.Context, threads int) (*query.Response, error) {
				attempts, merged = append(attempts, threads), 0
				return nil, runUnits(ctx, slices.Repeat([]*dedup.Unit{{}}, 64), threads, steps[int]{
					run: func(ctx context.Context, _ *dedup.Unit) (*int, error) {
						time.Sleep(time.Second) // virtual; the other threads begin their units
						err := budget.FromContext(ctx).Take(c.unit)
						time.Sleep(time.Second)
						return nil, err
					},
					merge: func(*int) error { merged++; return nil },
					size:  func() int64 { return merged * c.result },
					done:  func(*dedup.Unit) bool { return false },
				})
			}
			memory := budget.New(0, "").Query(1000, "limit")
			_, err := withinMemory(budget.NewContext(t.Context(), memory), 32, evaluate)
			if !slices.Equal(attempts, c.attempts) || budget.IsExceeded(err) != c.refused {
				t.Errorf("%s: got %v after attempts with %v threads, want %v; refused: %t",
					c.name, err, attempts, c.attempts, c.refused)
			}
			if want := 64 * c.result; err == nil && memory.Used() != want {
				t.Errorf("%s: got %d bytes in use, want the %d of one result", c.name, memory.Used(), want)
			}
		})
	}
}

func TestFurtherThreadsUseOnlySpareMemory(t *testing.T) {
	for others, want := range map[int64]time.Duration{500: 2 * time.Second, 501: 8 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			all, began := budget.New(1000, "limit"), time.Now()
			if err := all.Take(others); err != nil {
				t.Fatal(err)
			}
			ctx := budget.NewContext(t.Context(), all.Query(0, ""))
			err := runUnits(ctx, slices.Repeat([]*dedup.Unit{{}}, 16), 8, steps[int]{
				run:   func(context.Context, *dedup.Unit) (*int, error) { time.Sleep(time.Second); return nil, nil },
				merge: func(*int) error { return nil },
				size:  func() int64 { return 0 },
				done:  func(*dedup.Unit) bool { return false },
			})
			if got := time.Since(began); err != nil || got != want { // virtual time
				t.Errorf("with %d bytes of others: got %v after %v, want 16 units of 1s in %v", others, err, got, want)
			}
		})
	}
}
