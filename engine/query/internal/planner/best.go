package planner

import (
	"context"
	"sync"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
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

// sizeTimes is the memory of a sharedTimes.
const sizeTimes = 40

// sharedTimes combines the parts of a shared trace.
type sharedTimes struct {
	timed
	matches bool
}

// Best offers every matching trace to a ranker once, and returns the best ones. The filter must be exact.
//
// That spares joining the parts of all other shared traces, which reads their spans. It leaves out no trace of the
// result: copies of spans do not change the times of a trace, and an exact filter can be tested on each part alone.
//
// read holds the traces of each segment that has a match or a shared trace, and nil for the others.
func Best[T Timed](
	ctx context.Context, c *Filter, segments []Segment, sharedTraces int, r Ranker[T], run Runner,
) (best []trace.ID, read []*columnar.Traces, err error) {
	if err := budget.FromContext(ctx).Take(sizeTimes * int64(sharedTraces)); err != nil {
		return nil, nil, err
	}
	needs, all := c.needs(), func(int) bool { return true }
	needs.Traces = true
	needs.Add(columnar.ScopeTrace, columnar.KeyTraceStart, columnar.KeyTraceEnd)
	ctx, end := announce(ctx, needs, segments, all)
	defer end()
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
	err = scanEach(ctx, segments, run, all, func(i int, s *eval.Scan) (err error) {
		read[i], err = offerSegment(s, c, segments[i].Shared, r, addPart)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	var whole []T
	for _, t := range shared {
		if t.matches {
			whole = append(whole, T(t.timed))
		}
	}
	r.Offer(whole)
	return r.Best(), read, nil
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
	live, err := s.TracesOf(s.Rows())
	if err != nil {
		return nil, err
	}
	times, err := s.TraceTimes(live)
	if err != nil {
		return nil, err
	}
	timesOf := func(t uint32) timed { return timed{all.IDs[t], times.Start(t), times.End(t)} }
	own := columnar.NewBitmap(len(all.IDs))
	copy(own, matching)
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
