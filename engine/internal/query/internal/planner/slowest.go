package planner

import (
	"context"
	"math"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
)

// slowestRanker is a [Ranker] that may prefer long traces.
type slowestRanker interface {
	// LeastDuration returns the duration below which a trace can no longer be among the best, or false if there is none.
	LeastDuration() (int64, bool)
}

// slowestFirst schedules the segments with the longest traces first, so that most others can be skipped. There are only
// two rounds, each in the stored order: a filter that few traces pass needs all segments, and their reads must join.
func slowestFirst(longest []int64, r slowestRanker) schedule {
	const fewSegments, firstShare = 16, 8
	first := min(len(longest), max(fewSegments, len(longest)/firstShare))
	sorted := slices.Sorted(slices.Values(longest))
	rounds := make([][]int, 2)
	for i, duration := range longest {
		if duration >= sorted[len(sorted)-first] {
			rounds[0] = append(rounds[0], i)
		} else {
			rounds[1] = append(rounds[1], i)
		}
	}
	return schedule{rounds, readplan.All, func(i int) bool {
		least, _ := r.LeastDuration()
		return longest[i] < least
	}}
}

// longestTraces returns a duration for each segment that no trace with a part in it exceeds.
//
// A footer bounds only the parts in its own segment, but two short parts that lie far apart are a long trace. So the
// times of shared traces are read and joined, and each segment with a part gets the duration of the whole.
func longestTraces(ctx context.Context, segments []Segment, sharedTraces int, run Runner) ([]int64, error) {
	longest := slices.Repeat([]int64{math.MaxInt64}, len(segments))
	isNeeded := false
	for i, p := range segments {
		if s, ok := p.Data.(interface{ LongestTrace() (int64, bool) }); ok {
			if duration, known := s.LongestTrace(); known {
				longest[i], isNeeded = duration, isNeeded || len(p.Shared) > 0
			}
		}
	}
	if !isNeeded {
		return longest, nil
	}
	needs := readplan.Needs{Traces: true}
	needs.Add(columnar.ScopeTrace, columnar.KeyTraceStart, columnar.KeyTraceEnd)
	shares := func(i int) bool { return len(segments[i].Shared) > 0 }
	ctx, end := announce(ctx, needs, segments, shares)
	defer end()
	var mu sync.Mutex
	whole := make([]struct{ start, end int64 }, sharedTraces)
	err := scanEach(ctx, segments, run, shares, func(i int, s *eval.Scan) error {
		numbers := columnar.NewBitmap(len(segments[i].Traces.IDs))
		for _, t := range segments[i].Shared {
			numbers.Set(t.Number)
		}
		times, err := s.TraceTimes(numbers)
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		for _, t := range segments[i].Shared {
			if w := &whole[t.Index]; segments[i].isLive(t.Number) {
				w.start, w.end = eval.EarlierStart(w.start, times.Start(t.Number)), max(w.end, times.End(t.Number))
			}
		}
		return nil
	})
	for i, p := range segments {
		for _, t := range p.Shared {
			longest[i] = max(longest[i], whole[t.Index].end-whole[t.Index].start)
		}
	}
	return longest, err
}
