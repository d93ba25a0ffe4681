package metrics

import (
	"slices"
	"testing"
)

func TestTalliesKeepFrequentValuesInBoundedMemory(t *testing.T) {
	const units, rare = 30, 50_000
	var sum FunctionResult
	for unit := range uint64(units) {
		part := &Tally{Side: "baseline", Attr: "span.user.id", Fingerprints: []uint64{7, 8}, Counts: []float64{1, 2}}
		for i := range uint64(rare) {
			part.Fingerprints = append(part.Fingerprints, (100+unit*rare+i)*0x9E3779B97F4A7C15)
			part.Counts = append(part.Counts, 1)
		}
		if sum.mergeTallies(&FunctionResult{Tallies: []*Tally{part}, TallyAbove: 1}); sum.talliedValues() > maxTallied {
			t.Fatalf("%d values, want at most %d", sum.talliedValues(), maxTallied)
		}
	}
	if got, want := sum.Tallies[0].top(2), []uint64{8, 7}; !slices.Equal(got, want) {
		t.Errorf("most frequent values %v, want %v", got, want)
	}
}
