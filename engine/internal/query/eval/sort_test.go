package eval

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// after is a context that ends after a number of checks.
type after struct {
	context.Context
	left int
}

func (a *after) Err() error {
	if a.left--; a.left >= 0 {
		return nil
	}
	return context.Canceled
}

func TestSortUntil(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, n := range []int{0, 1, 2, CheckEvery - 1, CheckEvery, CheckEvery + 1, 3*CheckEvery + 7, 8 * CheckEvery} {
		list := make([]int, n)
		for i := range list {
			list[i] = rng.IntN(n)
		}
		want := slices.Clone(list)
		slices.Sort(want)
		if err := Sort(t.Context(), list, cmp.Compare[int]); err != nil || !slices.Equal(list, want) {
			t.Errorf("%d: %v", n, err)
		}
	}
}

// The number of comparisons between two checks is bounded.
func TestSortStopsWithItsContext(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	list := make([]int, 100*CheckEvery)
	most := 0
	for left := 0; left < 400; left += testsize.Pick(13, 1) {
		for i := range list {
			list[i] = rng.Int()
		}
		ctx, n, end := &after{t.Context(), left}, 0, 0
		err := Sort(ctx, list, func(a, b int) int {
			if n++; ctx.left == 0 {
				end++ // the next check is the last
			}
			return cmp.Compare(a, b)
		})
		if !errors.Is(err, context.Canceled) {
			t.Fatalf("after %d looks: %v", left, err)
		}
		most = max(most, end)
	}
	if most == 0 || most > 20*CheckEvery {
		t.Errorf("%d comparisons between two looks", most)
	}
}
