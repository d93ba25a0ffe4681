package explore

import (
	"maps"
	"math/rand"
	"slices"
	"testing"
	"time"
)

func TestAddedAgainstReference(t *testing.T) {
	for seed := range int64(200) {
		r, sums := rand.New(rand.NewSource(seed)), map[int64]float64{}
		step, series := 1+r.Int63n(9), make([][]Point, r.Intn(5))
		for i := range series {
			for at := 1 + r.Int63n(60); at < 60; at += r.Int63n(20) {
				series[i] = append(series[i], Point{time.Unix(at, 0), float64(at)})
				sums[(at+step-1)/step*step] += float64(at)
			}
		}
		got := added(time.Duration(step)*time.Second, series...)
		same := func(p Point, end int64) bool { return p.Time.Unix() == end && p.Value == sums[end] }
		if !slices.EqualFunc(got, slices.Sorted(maps.Keys(sums)), same) {
			t.Fatalf("seed %d: got %v, want %v", seed, got, sums)
		}
	}
}
