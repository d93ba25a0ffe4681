package parquet

import (
	"fmt"
	"testing"
)

// Large and small columns take turns in one interner. Each gets its own codes, and only the first small one after a
// large one pays for the large table.
func TestInternerFollowsTheSizeOfItsColumns(t *testing.T) {
	var in Interner
	for round, c := range []struct{ values, leastSlots, mostSlots int }{
		{50_000, 100_000, 1 << 18}, {10, 100_000, 1 << 18}, {10, 20, 64}, {50_000, 100_000, 1 << 18},
		{5000, 100_000, 1 << 18}, {5000, 100_000, 1 << 18},
	} {
		in.Reset()
		for i := range 2 * c.values {
			value := fmt.Append(nil, round+i%c.values)
			if got, want := in.Code(value), uint32(i%c.values+1); got != want {
				t.Fatalf("round %d: %s has the code %d, want %d", round, value, got, want)
			}
		}
		if got := len(in.slots); got < c.leastSlots || got > c.mostSlots {
			t.Errorf("round %d: %d values have %d slots, want %d to %d", round, c.values, got, c.leastSlots, c.mostSlots)
		}
	}
}
