package planner

import (
	"context"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Timed is a matching trace with its first start and its last end, in Unix ns.
type Timed interface{ ~timed }

type timed = struct {
	ID         trace.ID
	Start, End int64
}

// Ranker selects the best traces. Offer must be safe for concurrent use.
type Ranker[T Timed] interface {
	Offer([]T)
	Best() []trace.ID
}

// newestRanker is a [Ranker] that may prefer late starts.
type newestRanker interface {
	// EarliestStart returns the start below which a trace can no longer be among the best, or false if there is none.
	EarliestStart() (int64, bool)
}

// sizeTimes is the memory of a sharedTimes.
const sizeTimes = 40

// sharedTimes combines the parts of a shared trace.
type sharedTimes struct {
	timed
	matches bool
	skipped bool // a part lies in a segment that was skipped
}

// Best offers every trace that passes the filter to a ranker once, and returns the best ones. The filter must be at
// least mostly exact.
//
// That spares joining the parts of all other shared traces, which reads their spans. No better trace of the result is
// left out: copies of spans do not change the times of a trace, and the filter can be tested on each part. Unless the
// filter is exact, some of the best may not match, and the caller must then search again.
//
// A ranker that prefers late starts gets the newest segments first, and none that ends before its earliest start: a
// trace with a part there starts even earlier. One that prefers long traces gets none whose traces are all too short.
//
// read holds the traces of each scanned segment that has a match or a shared trace, and nil for the others.
func Best[T Timed](
	ctx context.Context, c *Filter, segments []Segment, sharedTraces int, r Ranker[T], run Runner,
) (best []trace.ID, read []*columnar.Traces, err error) {
	if err := budget.FromContext(ctx).Take(sizeTimes * int64(sharedTraces)); err != nil {
		return nil, nil, err
	}
	plan, err := scheduleFor(ctx, r, segments, sharedTraces, run)
	if err != nil {
		return nil, nil, err
	}
	needs := c.needs()
	needs.Traces = true
	needs.Add(columnar.ScopeTrace, columnar.KeyTraceStart, columnar.KeyTraceEnd)
	var mu sync.Mutex
	shared := make([]sharedTimes, sharedTraces)
	addPart := func(index int, part timed, matches bool) {
		mu.Lock()
		defer mu.Unlock()
		t := &shared[index]
		t.timed = timed{part.ID, eval.EarlierStart(t.Start, part.Start), max(t.End, part.End)}
		t.matches = t.matches || matches
	}
	read = make([]*columnar.Traces, len(segments))
	wanted := func(i int) bool {
		if !plan.skips(i) {
			return true
		}
		mu.Lock()
		defer mu.Unlock()
		for _, t := range segments[i].Shared {
			shared[t.Index].skipped = shared[t.Index].skipped || segments[i].isLive(t.Number)
		}
		return false
	}
	for _, round := range plan.rounds {
		order := slices.DeleteFunc(round, func(i int) bool { return !wanted(i) })
		ahead, end := readplan.Begin(ctx, plan.pace, needs, func() (steps []readplan.Step) {
			for _, i := range order {
				steps = append(steps, readplan.Step{Segment: segments[i].Data})
			}
			return steps
		})
		inOrder := func(_ int, f func(int) error) error {
			defer end()
			return run(len(order), func(k int) error { return f(order[k]) })
		}
		err = scanEach(ahead, segments, inOrder, wanted, func(i int, s *eval.Scan) (err error) {
			read[i], err = offerSegment(s, c, segments[i].Shared, r, addPart)
			return err
		})
		if err != nil {
			return nil, nil, err
		}
	}
	var whole []T
	for _, t := range shared {
		if t.matches && !t.skipped {
			whole = append(whole, T(t.timed))
		}
	}
	r.Offer(whole)
	return r.Best(), read, nil
}

// schedule lists the indexes of segments in the order for a ranker. Each round has its own read plan.
type schedule struct {
	rounds [][]int
	pace   readplan.Pace
	// skips reports whether no trace with a part in a segment can still be among the best.
	skips func(i int) bool
}

func scheduleFor(ctx context.Context, ranker any, segments []Segment, sharedTraces int, run Runner) (schedule, error) {
	if r, ok := ranker.(newestRanker); ok {
		if _, prefers := r.EarliestStart(); prefers {
			return schedule{[][]int{slices.Collect(newestFirst(segments))}, readplan.UntilDone, func(i int) bool {
				earliest, _ := r.EarliestStart()
				info := segments[i].Data.Info()
				return info.Start > 0 && info.End < earliest // a span without a start does not make its trace older
			}}, nil
		}
	}
	if r, ok := ranker.(slowestRanker); ok {
		if _, prefers := r.LeastDuration(); prefers {
			longest, err := longestTraces(ctx, segments, sharedTraces, run)
			return slowestFirst(longest, r), err
		}
	}
	var order []int
	for i := range segments { // the stored order joins the most reads
		order = append(order, i)
	}
	return schedule{[][]int{order}, readplan.All, func(int) bool { return false }}, nil
}

// isLive reports whether a shared trace has a row that counts.
func (p Segment) isLive(number uint32) bool {
	from, to := p.Traces.Offsets[number], p.Traces.Offsets[number+1]
	switch {
	case p.Live == nil:
		return true
	case p.Traces.Perm == nil:
		return p.Live.AnyIn(from, to)
	}
	return slices.ContainsFunc(p.Traces.Perm[from:to], p.Live.Has)
}

// offerSegment offers the matching traces that only this segment has, and passes its parts of shared ones to addPart.
func offerSegment[T Timed](
	s *eval.Scan, c *Filter, shared []Shared, r Ranker[T], addPart func(index int, part timed, matches bool),
) (*columnar.Traces, error) {
	matching, _, err := c.traces(s)
	if err != nil || (matching == nil && len(shared) == 0) {
		return nil, err
	}
	all, err := s.Traces()
	if err != nil {
		return nil, err
	}
	own := columnar.NewBitmap(len(all.IDs))
	copy(own, matching)
	live := own.Clone() // of the traces that matter
	for _, t := range shared {
		if (Segment{Live: s.Rows(), Traces: all}).isLive(t.Number) {
			live.Set(t.Number)
		}
	}
	times, err := s.TraceTimes(live)
	if err != nil {
		return nil, err
	}
	timesOf := func(t uint32) timed { return timed{all.IDs[t], times.Start(t), times.End(t)} }
	for _, t := range shared {
		if live.Has(t.Number) {
			addPart(t.Index, timesOf(t.Number), own.Has(t.Number))
		}
		own.Unset(t.Number)
	}
	list := make([]T, 0, own.Count())
	for t := range own.All {
		list = append(list, T(timesOf(t)))
	}
	r.Offer(list)
	return all, nil
}
