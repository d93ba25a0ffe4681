package metrics

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
)

// sizeBucket is the estimated memory of a bucket.
const sizeBucket = 16

// Bucket counts the values of a step in one bucket of a histogram.
type Bucket struct {
	Step   uint32
	Bucket uint16
	Count  uint64
}

// A power of two has 16 buckets, which bounds the error of quantiles to a few percent. zeroBucket contains 0, higher
// buckets positive numbers, lower ones negative numbers.
const (
	subBuckets = 16
	minExp     = -32 // smaller magnitudes share the first bucket
	maxExp     = 64
	zeroBucket = subBuckets * (maxExp - minExp)
	numBuckets = 2*zeroBucket + 1
)

// bucketOf returns the bucket of a finite number.
func bucketOf(f float64) uint16 {
	if f == 0 {
		return zeroBucket
	}
	b := math.Float64bits(math.Abs(f))
	k := int(b>>48) - (1023+minExp)*subBuckets // exponent and four bits of the fraction
	k = min(max(k, 0), zeroBucket-1)
	if f < 0 {
		return uint16(zeroBucket - 1 - k)
	}
	return uint16(zeroBucket + 1 + k)
}

// bucketRange returns the bounds of a bucket, the one nearer to 0 first.
func bucketRange(b uint16) (from, to float64) {
	if b == zeroBucket {
		return 0, 0
	}
	k, sign := int(b)-zeroBucket-1, 1.0
	if b < zeroBucket {
		k, sign = zeroBucket-1-int(b), -1.0
	}
	edge := func(k int) float64 {
		return math.Float64frombits(uint64(k+(1023+minExp)*subBuckets) << 48)
	}
	return sign * edge(k), sign * edge(k+1)
}

// Valid reports whether the bucket exists.
func (b Bucket) Valid() bool { return b.Bucket < numBuckets }

func (b Bucket) key() uint64 { return uint64(b.Step)<<16 | uint64(b.Bucket) }

// Compare orders buckets by step, then by bucket.
func (b Bucket) Compare(o Bucket) int { return cmp.Compare(b.key(), o.key()) }

// mergeBuckets adds the counts of two sorted lists and changes a. Most buckets of b are in a.
func mergeBuckets(ctx context.Context, a, b []Bucket) ([]Bucket, error) {
	if len(a) == 0 {
		return slices.Clip(b), nil
	}
	var more []Bucket // only in b
	at := 0
	for i, x := range b {
		if i&(eval.CheckEvery-1) == 0 && ctx.Err() != nil {
			return a, ctx.Err()
		}
		for at < len(a) && a[at].key() < x.key() {
			at++
		}
		if at < len(a) && a[at].key() == x.key() {
			a[at].Count += x.Count
			continue
		}
		more = append(more, x)
	}
	end := len(a) // of the buckets that have not moved yet
	a = append(a, more...)
	for i, x := range slices.Backward(more) {
		n := sort.Search(end, func(k int) bool { return a[k].key() > x.key() })
		copy(a[n+i+1:], a[n:end])
		a[n+i], end = x, n
	}
	return a, ctx.Err()
}
