package columnar

import (
	"math/rand/v2"
	"testing"
)

// Replicated traces must not count as crowded, or each query would read all of their columns.
func TestOnlyManySpansWithOneIDAreCrowded(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for name, id := range map[string]func(i int) uint64{
		"random":    func(int) uint64 { return random.Uint64() },
		"counted":   func(i int) uint64 { return uint64(i) },
		"high bits": func(i int) uint64 { return uint64(i) << 40 },
	} {
		for _, spans := range []int{1, 11, 1000, 100_000} {
			var ids []uint64
			for i := range spans {
				x := id(i)
				ids = append(ids, x, x, x)
			}
			at := func(i int) uint64 { return ids[i] }
			if Crowded(len(ids), at) {
				t.Errorf("%d %s IDs with three copies each are crowded, want not", spans, name)
			}
			for range FewNamesakes - 2 {
				ids = append(ids, ids[0])
			}
			if !Crowded(len(ids), at) {
				t.Errorf("%d %s IDs, one of them %d times, are not crowded, want so", spans, name, FewNamesakes+1)
			}
		}
	}
}
