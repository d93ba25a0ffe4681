package dedup

import (
	"math/rand"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Ranges may come in any order, overlap, or be empty.
func TestRangesAgreeWithAList(t *testing.T) {
	all := []trace.ID{{}, {15: 1}, {15: 2}, {15: 0xff}, {14: 1}, {14: 1, 15: 1}, {0: 1}, previousID(highestID), highestID}
	for seed := range int64(500) {
		r := rand.New(rand.NewSource(seed))
		ranges, listed := []IDRange{}, make([]bool, len(all))
		for range r.Intn(4) {
			first, last := r.Intn(len(all)), r.Intn(len(all))
			ranges = append(ranges, IDRange{all[first], all[last]})
			for i := first; i <= last; i++ {
				listed[i] = true
			}
		}
		except := slices.DeleteFunc(slices.Clone(all), func(trace.ID) bool { return r.Intn(2) == 0 })
		rest := ascending(ExceptIDs(ranges, except))
		for i, id := range all {
			want, info := listed[i] && !slices.Contains(except, id), &columnar.Info{MinID: id, MaxID: id}
			got := [...]bool{inIDs(rest, id), within(rest, info), !outside(rest, info)}
			if got != [...]bool{want, want, want} {
				t.Fatalf("%s in %v without %v: got %v, want %t", id, ranges, except, got, want)
			}
		}
	}
}
