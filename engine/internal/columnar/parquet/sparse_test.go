package parquet

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// The distances between values lie on both sides of the sizes of a run's header.
func TestSelectionFromSparseLevels(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		const first = 100
		var present, rows, places []uint32
		row, wanted := uint32(first), make([]uint64, 1<<13)
		for place := range r.Uint32N(30) {
			row += []uint32{0, 1, 63, 64, 200, 8191, 8192, 16384}[r.IntN(8)]
			present = append(present, row)
			if r.IntN(2) == 0 {
				wanted[row/64] |= 1 << (row % 64)
				rows, places = append(rows, row), append(places, place)
			}
			row++
		}
		end, s := int(row)+r.IntN(2), selection{wanted: wanted}
		levels := appendSparsePresence(nil, present, first, end)
		err := eachPresentRun(levels, PageInfo{First: first, Rows: end - first}, s.addRun)
		if err != nil || !slices.Equal(s.rows, rows) || !slices.Equal(s.places, places) || s.values != len(present) {
			t.Fatalf("%v: got the rows %v at %v of %d, error %v; want %v at %v", present, s.rows, s.places, s.values, err,
				rows, places)
		}
	}
}
