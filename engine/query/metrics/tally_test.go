package metrics

import (
	"math/rand/v2"
	"slices"
	"testing"
)

const frequent = 0xABCDEF0123456789

// tallyUnits merges units with many rare values in one attribute and few in another.
func tallyUnits(t *testing.T, units []int) (sum FunctionResult) {
	for _, unit := range units {
		random := rand.New(rand.NewPCG(uint64(unit), 0))
		many, few := &Tally{Attr: "many"}, &Tally{Attr: "few"}
		many.add(frequent, 2)
		for range 50_000 {
			many.add(random.Uint64(), 1)
		}
		few.add(uint64(unit), float64(unit))
		sum.mergeTallies(&FunctionResult{Tallies: []*Tally{many, few}, TallyAbove: 1}, 1)
		if sum.talliedValues() > maxTallied {
			t.Fatalf("%d values, want at most %d", sum.talliedValues(), maxTallied)
		}
	}
	return sum
}

func TestTalliesBeyondTheirLimit(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	whole, order := tallyUnits(t, random.Perm(26)), random.Perm(26)
	first, second := tallyUnits(t, order[:3]), tallyUnits(t, order[3:])
	first.mergeTallies(&second, 1)
	many, few := whole.Tallies[0], whole.Tallies[1]
	if got, want := first.Tallies[0].top(20), many.top(20); !slices.Equal(got, want) {
		t.Errorf("in another order the top values are %x, want %x", got, want)
	}
	if got := many.top(1); many.Dropped == 0 || newValueSet(got, many.Dropped).position(frequent) == 0 {
		t.Errorf("top value %x without %d bits, want a prefix of %x", got, many.Dropped, uint64(frequent))
	}
	if got, want := few.top(2), []uint64{25, 24}; !slices.Equal(got, want) {
		t.Errorf("top values of the small tally %v, want %v", got, want)
	}
}
