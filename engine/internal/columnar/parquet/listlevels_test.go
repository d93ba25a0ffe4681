package parquet

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// A word of levels gives the rows that its levels give one by one, and is refused if one of them is.
func TestListLevelsByWord(t *testing.T) {
	rng, accepted := rand.New(rand.NewPCG(1, 2)), 0
	for range 5000 {
		got, want := listRows{v: new(Values), row: -1}, listRows{v: new(Values), row: -1}
		for valid := true; valid; {
			n := 1 + rng.IntN(wordLevels)
			reps, defs := rng.Uint64()<<n, rng.Uint64()<<(2*n)
			for i := range n {
				rep, def := uint32(0), rng.Uint32N(3)
				if rng.IntN(30) == 0 {
					rep, def = rng.Uint32N(2), rng.Uint32N(4)
				} else if want.open && rng.IntN(4) > 0 {
					rep, def = 1, 2
				}
				reps, defs, valid = reps|uint64(rep)<<i, defs|uint64(def)<<(2*i), valid && want.add(rep, def, 1)
			}
			if got.addWord(reps, defs, n) != valid {
				t.Fatalf("%d levels %b and %b: got valid %v, want %v", n, reps, defs, !valid, valid)
			}
			if !valid {
				break
			}
			accepted++
			if got.row != want.row || got.values != want.values || !slices.Equal(got.v.Rows, want.v.Rows) ||
				!slices.Equal(got.v.Lens, want.v.Lens) {
				t.Fatalf("got rows %v of %v, want %v of %v", got.v.Rows, got.v.Lens, want.v.Rows, want.v.Lens)
			}
		}
	}
	if accepted < 5000 {
		t.Errorf("got %d valid words, want at least 5,000", accepted)
	}
}
