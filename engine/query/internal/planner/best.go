package dedup

import (
	"context"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
)

// Joining the parts of shared traces reads their spans. A search that ranks traces by their times avoids that for all but
// the best ones: copies do not change the times, and a filter on single spans can be tested on each part.

// TimedTrace is a matching trace with its first start and its last end, in Unix ns.
type TimedTrace struct {
	ID         trace.ID
	Start, End int64
}

// Ranker selects the best traces. Offer must be safe for concurrent use.
type Ranker interface {
	Offer([]TimedTrace)
	Best() []trace.ID
}

// sizeTimes is the memory of a sharedTimes.
const sizeTimes = 40

// sharedTimes combines the parts of a shared trace.
type sharedTimes struct {
	TimedTrace
	matches bool
}

// keepBest masks all traces except those that c.Ranker selects. It does nothing if the candidates are not exact, or if a
// segment cannot be read, because units report that without failing the others.
func (c *divider) keepBest(ctx context.Context, segments []*segment, sharedTraces int) error {
	if c.Ranker == nil || c.Candidates == nil || !c.Candidates.exact {
		return nil
	}
	segments = slices.DeleteFunc(slices.Clone(segments), func(p *segment) bool {
		return c.candidateIDs != nil && !p.found || p.live != nil && p.live.Empty()
	})
	if err := c.offerAll(ctx, segments, sharedTraces); ctx.Err() != nil || budget.IsExceeded(err) {
		return err
	} else if err != nil {
		return nil
	}
	best := c.Ranker.Best()
	c.candidateIDs = make(map[trace.ID]struct{}, len(best))
	for _, id := range best {
		c.candidateIDs[id] = struct{}{}
	}
	for _, p := range segments {
		var kept columnar.Bitmap
		if p.traces != nil { // else it has no match and no shared trace
			kept = numbersOf(p.traces, best)
		}
		p.keep(kept)
		p.found = !kept.Empty()
	}
	return nil
}

// numbersOf returns the numbers of those traces that a segment has.
func numbersOf(traces *columnar.Traces, ids []trace.ID) columnar.Bitmap {
	numbers := columnar.NewBitmap(len(traces.IDs))
	for _, id := range ids {
		if n, ok := slices.BinarySearchFunc(traces.IDs, id, compareIDs); ok {
			numbers.Set(uint32(n))
		}
	}
	return numbers
}

// offerAll offers every matching trace once.
func (c *divider) offerAll(ctx context.Context, segments []*segment, sharedTraces int) error {
	if err := budget.FromContext(ctx).Take(sizeTimes * int64(sharedTraces)); err != nil {
		return err
	}
	needs := c.Candidates.needs()
	needs.Traces = true
	needs.Add(columnar.ScopeTrace, columnar.KeyTraceStart, columnar.KeyTraceEnd)
	ctx, end := planSegments(ctx, needs, segments, nil)
	defer end()
	var mu sync.Mutex
	shared := make([]sharedTimes, sharedTraces)
	scans := sync.Pool{New: func() any { return new(eval.Scan) }}
	err := c.Run(len(segments), func(i int) error {
		s := scans.Get().(*eval.Scan)
		defer scans.Put(s)
		defer s.End()
		s.Begin(ctx, segments[i].seg, segments[i].live)
		return c.offerSegment(s, segments[i], func(index int, part TimedTrace, matches bool) {
			mu.Lock()
			defer mu.Unlock()
			t := &shared[index]
			t.ID, t.Start, t.End, t.matches = part.ID, eval.EarlierStart(t.Start, part.Start), max(t.End, part.End), t.matches || matches
		})
	})
	var whole []TimedTrace
	for _, t := range shared {
		if t.matches {
			whole = append(whole, t.TimedTrace)
		}
	}
	c.Ranker.Offer(whole)
	return err
}

// offerSegment offers the matching traces that only this segment has, and passes its parts of shared ones to addPart.
func (c *divider) offerSegment(s *eval.Scan, p *segment, addPart func(index int, part TimedTrace, matches bool)) error {
	matching, _, err := c.Candidates.traces(s)
	if err != nil || matching == nil && len(p.shared) == 0 {
		return err
	}
	all, err := p.load(s.Context)
	if err != nil {
		return err
	}
	live, err := s.TracesOf(s.Rows())
	if err != nil {
		return err
	}
	times, err := s.TraceTimes(live)
	if err != nil {
		return err
	}
	timed := func(t uint32) TimedTrace { return TimedTrace{all.IDs[t], times.Start(t), times.End(t)} }
	own := columnar.NewBitmap(len(all.IDs))
	copy(own, matching)
	for _, t := range p.shared {
		if live.Has(t.number) {
			addPart(t.index, timed(t.number), own.Has(t.number))
		}
		own.Unset(t.number)
	}
	list := make([]TimedTrace, 0, own.Count())
	for t := range own.All {
		list = append(list, timed(t))
	}
	c.Ranker.Offer(list)
	return nil
}
