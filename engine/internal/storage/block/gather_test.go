package block

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSparseValuesAreGatheredInTheOrderOfTheirRows(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var g gatherer
	for _, rows := range []int{100, 256, 257, 1 << 16, 70_000, 300} {
		var want []int64
		g.begin(rows, 0, true)
		for _, row := range append([]int{rows - 1}, r.Perm(rows - 1)[:rows/40]...) {
			g.addInt(uint32(row), int64(row))
			want = append(want, int64(row))
		}
		slices.Sort(want)
		if c := g.finishInts(); !slices.Equal(c.Ints, want) || !slices.IsSorted(c.Rows) {
			t.Errorf("%d rows: got %v in the rows %v, want %v", rows, c.Ints, c.Rows, want)
		}
	}
}
