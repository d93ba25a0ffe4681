package metrics

import (
	"maps"
	"math"
	"math/rand"
	"slices"
	"testing"
)

func TestBuckets(t *testing.T) {
	last := uint16(0)
	for _, f := range []float64{math.Inf(-1), -1e30, -1e9, -1.5, -1, -1e-9, 0, 1e-12, 1e-9, 0.5, 1, 1.01, 1.1, 2, 3, 1000, 1e9, 1e18, 1e30} {
		b := bucketOf(f)
		if b < last || b >= numBuckets {
			t.Errorf("%v: bucket %d after %d", f, b, last)
		}
		last = b
		lo, hi := bucketRange(b)
		if lo > hi {
			lo, hi = hi, lo
		}
		if math.Abs(f) > 1e-9 && math.Abs(f) < 1e18 && (f < lo || f > hi || math.Abs(hi-lo) > math.Abs(f)/15) {
			t.Errorf("%v: bucket from %v to %v", f, lo, hi)
		}
	}
}

// TestQuantileError checks the bounds that the manual gives: against the value at the rank, for any values and for many
// that are spread out.
func TestQuantileError(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for n, bound := range map[int]float64{1: 0.0625, 7: 0.0625, 100: 0.0625, 100_000: 0.01} {
		values, counts := make([]float64, n), map[uint16]uint64{}
		for i := range values {
			values[i] = 1e7 * math.Exp(r.NormFloat64())
			counts[bucketOf(values[i])]++
		}
		var buckets []Bucket
		for _, b := range slices.Sorted(maps.Keys(counts)) {
			buckets = append(buckets, Bucket{Bucket: b, Count: counts[b]})
		}
		slices.Sort(values)
		for _, q := range []float64{0.1, 0.5, 0.9, 0.99} {
			got, want := quantile(buckets, q), values[int(math.Ceil(q*float64(n)))-1]
			if math.Abs(got-want) > bound*want {
				t.Errorf("quantile %v of %d values: got %v, want %v within %v", q, n, got, want, bound)
			}
		}
	}
}
