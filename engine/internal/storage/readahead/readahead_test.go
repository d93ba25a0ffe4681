package readahead

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const roundTrip = 30 * time.Millisecond // on the virtual clock of synctest

// slowStore counts its requests.
type slowStore struct {
	bucket.Bucket
	requests atomic.Int64
}

func (s *slowStore) ReadRange(ctx context.Context, _ string, _, n int64) ([]byte, error) {
	s.requests.Add(1)
	return make([]byte, n), clock.Sleep(ctx, roundTrip)
}

// oneColumn is a segment with one column, in an object of its own.
type oneColumn struct {
	columnar.Segment
	ranges *rangecache.Reader
	column rangecache.Range
	id     trace.ID
	filter []rangecache.Range // if set, it rules out the column
}

func (s *oneColumn) Ranges() *rangecache.Reader                        { return s.ranges }
func (s *oneColumn) PlannedFilters(*readplan.Needs) []rangecache.Range { return s.filter }

func (s *oneColumn) MayHaveAny(ids []trace.ID) bool { return ids == nil || slices.Contains(ids, s.id) }

func (s *oneColumn) PlannedRanges(ctx context.Context, _ *readplan.Needs, _ columnar.Bitmap) []rangecache.Range {
	if s.filter != nil {
		_, _ = s.ranges.Read(ctx, s.filter[0])
		return nil
	}
	return []rangecache.Range{s.column}
}

func TestRoundTripsAndRequests(t *testing.T) {
	const segments, size = 100, 1 << 10
	first := func(n int) (all []int) {
		for i := range n {
			all = append(all, i)
		}
		return all
	}
	for name, c := range map[string]struct {
		pace      readplan.Pace
		ids       []trace.ID
		unplanned bool  // the plan lacks the column
		reads     []int // segments
		segments  int   // of the plan; 0: all

		roundTrips, requests int
	}{
		"all at once": {
			pace: readplan.All, reads: first(segments),
			roundTrips: 1, requests: segments,
		},
		"only certain traces": {
			pace: readplan.All, ids: []trace.ID{{3}, {7}}, reads: []int{3, 7},
			roundTrips: 1, requests: 2,
		},
		"a column without a plan": {
			pace: readplan.All, unplanned: true, reads: first(5),
			roundTrips: 5, requests: 5,
		},
		"done after the first": {
			pace: readplan.UntilDone, reads: first(1),
			roundTrips: 1, requests: 1,
		},
		"done after the second": {
			pace: readplan.UntilDone, reads: first(2),
			roundTrips: 2, requests: 1 + untilDoneGrowth,
		},
		"never done": {
			pace: readplan.UntilDone, reads: first(segments),
			roundTrips: 3, requests: segments,
		},
		"a short last stage": {
			pace: readplan.UntilDone, segments: 1 + untilDoneGrowth*3/2, reads: first(1 + untilDoneGrowth*3/2),
			roundTrips: 2, requests: 1 + untilDoneGrowth*3/2,
		},
		"rare matches": {
			pace: readplan.OnMatch, reads: []int{10, 40, 90},
			roundTrips: 3, requests: 3,
		},
		"dense matches": {
			pace: readplan.OnMatch, reads: first(21),
			roundTrips: 3, requests: 1 + 4 + 16,
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := new(slowStore)
			ranges := rangecache.New(store, rangecache.Config{AheadBytes: 4 * segments * size})
			steps := make([]readplan.Step, cmp.Or(c.segments, segments))
			for i := range steps {
				column := rangecache.Range{Name: fmt.Sprint(i), End: size}
				steps[i].Segment = &oneColumn{ranges: ranges, column: column, id: trace.ID{byte(i)}}
			}
			list := func() []readplan.Step { return steps }
			ctx, end := readplan.Begin(t.Context(), c.pace, readplan.Needs{IDs: c.ids}, list)
			defer end()
			began := time.Now()
			for _, i := range c.reads {
				s := steps[i].Segment.(*oneColumn)
				planned := Follow(ctx, s, s.column, func(*readplan.Needs) bool { return !c.unplanned })
				if planned == c.unplanned {
					t.Errorf("%s: Follow returns %v for segment %d", name, planned, i)
				}
				if _, err := ranges.Read(ctx, s.column); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
			}
			roundTrips, requests := int(time.Since(began)/roundTrip), int(store.requests.Load())
			if roundTrips != c.roundTrips || requests != c.requests {
				t.Errorf("%s: got %d round trips and %d requests, want %d and %d",
					name, roundTrips, requests, c.roundTrips, c.requests)
			}
		})
	}
}

// Without a cache, only the plan can keep the bytes for the slow thread.
func TestSlowThreadKeepsItsSegment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const segments, size = 100, 1 << 10
		store := new(slowStore)
		ranges := rangecache.New(store, rangecache.Config{AheadBytes: 8 * size})
		steps := make([]readplan.Step, segments)
		for i := range steps {
			steps[i].Segment = &oneColumn{ranges: ranges, column: rangecache.Range{Name: fmt.Sprint(i), End: size}}
		}
		ctx, end := readplan.Begin(t.Context(), readplan.All, readplan.Needs{}, func() []readplan.Step { return steps })
		defer end()
		read := func(ctx context.Context, step int) {
			s := steps[step].Segment.(*oneColumn)
			Follow(ctx, s, s.column, func(*readplan.Needs) bool { return true })
			if _, err := ranges.Read(ctx, s.column); err != nil {
				t.Fatal(err)
			}
		}
		slow, fast := readplan.WithThread(ctx), readplan.WithThread(ctx)
		for step := 1; step < segments; step++ {
			read(slow, 0)
			read(fast, step)
		}
		if got := store.requests.Load(); got != segments {
			t.Errorf("got %d requests, want one for each of %d segments", got, segments)
		}
	})
}

// loops runs the loops of a query over 20 segments.
type loops struct {
	t     *testing.T
	steps []readplan.Step
}

func (l *loops) begin(ctx context.Context, pace readplan.Pace, segments int) (context.Context, func()) {
	return readplan.Begin(ctx, pace, readplan.Needs{}, func() []readplan.Step { return l.steps[:segments] })
}

// request announces the read of a segment, and returns the function that waits for it.
func (l *loops) request(ctx context.Context, i int) (wait func()) {
	s := l.steps[i].Segment.(*oneColumn)
	r := append(slices.Clip(s.filter), s.column)[0]
	Follow(ctx, s, r, func(*readplan.Needs) bool { return true })
	return func() {
		if _, err := s.ranges.Read(ctx, r); err != nil {
			l.t.Fatal(err)
		}
	}
}

func (l *loops) readAll(ctx context.Context, pace readplan.Pace) {
	ctx, end := l.begin(ctx, pace, len(l.steps))
	defer end()
	for i := range l.steps {
		l.request(ctx, i)()
	}
}

func TestLoopsOfAQueryShareARoundTrip(t *testing.T) {
	for name, query := range map[string]func(ctx context.Context, l *loops){
		"the first gives up while its requests are under way": func(ctx context.Context, l *loops) {
			first, end := l.begin(ctx, readplan.All, len(l.steps))
			l.request(first, 0)
			synctest.Wait()
			end()
			l.readAll(ctx, readplan.All)
		},
		"the first segments were requested early": func(ctx context.Context, l *loops) {
			ctx, end := l.begin(ctx, readplan.AtOnce, 3)
			defer end()
			l.request(ctx, 0)
			l.readAll(ctx, readplan.All)
		},
		"filters rule out every segment": func(ctx context.Context, l *loops) {
			for i, step := range l.steps {
				step.Segment.(*oneColumn).filter = []rangecache.Range{{Name: fmt.Sprint("filter", i), End: 10}}
			}
			l.readAll(ctx, readplan.UntilDone)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			store, l, began := new(slowStore), &loops{t, make([]readplan.Step, 20)}, time.Now()
			ranges := rangecache.New(store, rangecache.Config{MemoryBytes: 1 << 20, AheadBytes: 1 << 20})
			for i := range l.steps {
				l.steps[i].Segment = &oneColumn{ranges: ranges, column: rangecache.Range{Name: fmt.Sprint(i), End: 100}}
			}
			query(t.Context(), l)
			if took, requests := time.Since(began), store.requests.Load(); took != roundTrip || requests != 20 {
				t.Errorf("%s: got %d requests in %v, want 20 in %v", name, requests, took, roundTrip)
			}
		})
	}
}
