package traceclient

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// TestSlicesCoverWhatIsStored checks on random ranges that each stored second is searched or reported, and that the
// server accepts each slice.
func TestSlicesCoverWhatIsStored(t *testing.T) {
	const day = 24 * 60 * 60
	now := time.Unix(20_000*day, 0)
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 1))
		stored := &traceapi.Stored{MaxSearch: []int64{0, 3600, 7 * day}[rng.IntN(3)]}
		var seconds []int64
		for range 2 * rng.IntN(5) {
			second := now.Unix() - rng.Int64N(40*day)
			if rng.IntN(20) == 0 { // the wrong time of a span
				second = []int64{-5, 0, 2 * now.Unix(), lastSecond + 9}[rng.IntN(4)]
			}
			seconds = append(seconds, second)
		}
		slices.Sort(seconds)
		for pair := range slices.Chunk(slices.Clone(seconds), 2) {
			stored.Ranges = append(stored.Ranges, traceapi.Range{Start: pair[0], End: pair[1] + 1})
			seconds = append(seconds, pair[0]+rng.Int64N(pair[1]-pair[0]+1))
		}
		if rng.IntN(10) == 0 {
			stored.Missing, stored.Ranges = []string{"a replica is down"}, nil
		}
		all, s := rng.IntN(2) == 0, Search{Start: now.Add(-time.Duration(1+rng.Int64N(30*day)) * time.Second), End: now}
		got := cover(s, all, stored, now)
		for _, slice := range got.Slices {
			start, end := slice.Start.Unix(), slice.End.Unix()
			isOpen, isLong := all && end == 0, stored.MaxSearch > 0 && end-start > stored.MaxSearch
			if !isOpen && (isLong || start < 0 || end <= start || end > lastSecond) {
				t.Fatalf("seed %d: got the slice %d to %d, want one that %+v accepts", seed, start, end, stored)
			}
			if !all && (slice.Start.Before(s.Start) || slice.End.After(s.End)) {
				t.Fatalf("seed %d: got the slice %d to %d, want one within %+v", seed, start, end, s)
			}
		}
		for _, second := range seconds {
			has := func(s Search) bool {
				return (s.Start.Unix() == 0 || s.Start.Unix() <= second) && (s.End.Unix() == 0 || second < s.End.Unix())
			}
			switch {
			case (all || has(s)) && !slices.ContainsFunc(got.Slices, has):
				t.Fatalf("seed %d: got %d slices without second %d of %+v", seed, len(got.Slices), second, stored)
			case !all && !has(s) && stored.Missing == nil && got.Unsearched == nil:
				t.Fatalf("seed %d: second %d is outside of %+v, and that is not reported", seed, second, s)
			}
		}
	}
}

func TestConditionsOnWholeTracesAreNotSlicedSilently(t *testing.T) {
	const day = 24 * 60 * 60
	const whole = `{ name = "order" } >> { name = "ship" }`
	now := time.Unix(20_000*day, 0)
	for _, c := range []struct {
		query      string
		all        bool
		storedDays int64
		slices     int
		isMarked   bool
	}{
		{whole, true, 20, 1, false},
		{"{ } | count() > 3", true, 2, 1, false},
		{whole, false, 5, 1, false},
		{whole, false, 20, 3, true},
		{`{ name = "order" }`, false, 20, 20, false},
	} {
		stored := &traceapi.Stored{MaxSearch: 7 * day,
			Ranges: []traceapi.Range{{Start: now.Unix() - c.storedDays*day, End: now.Unix()}}}
		got := cover(Search{Query: c.query, Start: now.Add(-30 * day * time.Second), End: now}, c.all, stored, now)
		isOpen := got.Slices[0].End.Unix() == 0
		if len(got.Slices) != c.slices || isOpen != c.all || (got.Missing != "") != c.isMarked {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
