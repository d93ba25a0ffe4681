package metrics

import (
	"context"
	"slices"
	"sync"
)

// samples collects the values of histograms. With by() and many steps, most values of a unit are alone in their bucket.
// So sorting them all is faster than counting them in a map and sorting that.
type samples struct {
	list, spare []sample
	keys        uint64 // the bits of all keys
}

// sample is a count in a bucket. The key has the position of its series and step, and the bucket in the last digit.
type sample struct{ key, count uint64 }

// digitBits is the size of a digit of a key. It has room for numBuckets.
const digitBits = 12

var samplesPool = sync.Pool{New: func() any { return new(samples) }}

func (s *samples) add(place int, bucket uint16, count uint64) {
	key := uint64(place)<<digitBits | uint64(bucket)
	s.list, s.keys = append(s.list, sample{key, count}), s.keys|key
}

// sort is a radix sort.
func (s *samples) sort() {
	s.spare = slices.Grow(s.spare[:0], len(s.list))[:len(s.list)]
	for shift := 0; s.keys>>shift > 0; shift += digitBits {
		var next [1 << digitBits]uint32
		for _, x := range s.list {
			next[x.key>>shift%(1<<digitBits)]++
		}
		before := uint32(0)
		for digit, n := range &next {
			next[digit], before = before, before+n
		}
		for _, x := range s.list {
			at := &next[x.key>>shift%(1<<digitBits)]
			s.spare[*at] = x
			*at++
		}
		s.list, s.spare = s.spare, s.list
	}
}

// moveTo adds the samples to the buckets of their series, and leaves s empty.
func (s *samples) moveTo(ctx context.Context, series []PartialSeries, steps int) (err error) {
	s.sort()
	list := s.list[:0]
	for _, x := range s.list {
		if n := len(list); n > 0 && list[n-1].key == x.key {
			list[n-1].count += x.count
		} else {
			list = append(list, x)
		}
	}
	s.list, s.keys = s.list[:0], 0
	for len(list) > 0 && err == nil {
		i := int(list[0].key>>digitBits) / steps
		n, _ := slices.BinarySearchFunc(list, (i+1)*steps, func(x sample, end int) int { return int(x.key>>digitBits) - end })
		buckets := make([]Bucket, n)
		for k, x := range list[:n] {
			buckets[k] = Bucket{uint32(int(x.key>>digitBits) - i*steps), uint16(x.key % (1 << digitBits)), x.count}
		}
		series[i].Buckets, err = mergeBuckets(ctx, series[i].Buckets, buckets)
		list = list[n:]
	}
	return err
}
