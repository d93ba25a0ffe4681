package planner

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// MaxNewest bounds the traces that are chosen.
const MaxNewest = 2000

// oversample is the number of candidates per trace of the result if the pipeline may reject candidates.
const oversample = 8

// maxScanned bounds the segments that are scanned in vain before all segments are evaluated.
const maxScanned = 3

// Sample holds the results of [Filter.Newest].
type Sample struct {
	IDs IDs // nil if there are probably fewer candidates than needed
	// RuledOut marks the segments in which no span passes the filter, by index.
	RuledOut []bool
	// Sparse reports that the scanned segments had few candidates, whatever the dictionaries suggest. A search then reads
	// most segments to reach its limit.
	Sparse bool
}

// Newest chooses candidates from the newest segments, for a search that needs any limit traces. Matching traces are
// left out, so the caller must search again without this choice if it yields too few. After an error, only RuledOut is
// set.
func (c *Filter) Newest(ctx context.Context, segments []Segment, limit int, w eval.Window) (Sample, error) {
	want := limit
	switch {
	case c.exact:
	case c.mostly || c.likely != nil:
		want = min(want+want/2+1, MaxNewest)
	default:
		want = min(want*oversample, MaxNewest)
	}
	ctx, end := c.announceNewest(ctx, segments)
	defer end()
	out, ids := Sample{RuledOut: make([]bool, len(segments))}, IDs{}
	ctx, endStep := budget.Step(ctx)
	defer endStep()
	var s eval.Scan
	defer s.End()
	left, scanned, candidates := len(segments), 0, 0
	for i := range newestFirst(segments) {
		left--
		s.Begin(ctx, segments[i].Data, segments[i].Live)
		traces, read, err := c.traces(&s)
		candidates += traces.Count()
		if err == nil && traces != nil && c.likely != nil {
			traces, err = c.likelyOf(&s, traces)
		}
		if err == nil && traces != nil {
			err = addNewest(&s, traces, w, ids, want)
		}
		if err != nil {
			return out, err
		}
		out.RuledOut[i] = traces == nil && c.list == nil // a combination may match with spans of other segments
		if !read {
			continue
		}
		scanned++
		if len(ids) >= want {
			out.IDs = ids
			return out, nil
		}
		if expected := len(ids) * left / scanned; scanned >= maxScanned && len(ids)+expected < 2*want {
			break
		}
	}
	out.Sparse = candidates+candidates*left/max(scanned, 1) < min(2*limit, maxRare)
	return out, nil
}

func (c *Filter) announceNewest(ctx context.Context, segments []Segment) (_ context.Context, end func()) {
	steps := func() (steps []readplan.Step) {
		for i := range newestFirst(segments) {
			steps = append(steps, readplan.Step{Segment: segments[i].Data})
		}
		return steps
	}
	var summaries readplan.Needs
	if c.likely != nil {
		summaries = c.likely.needs()
	}
	summaries.AddSummaries()
	ctx, endSummaries := readplan.Begin(ctx, readplan.OnMatch, summaries, steps)
	ctx, endFilter := readplan.Begin(ctx, readplan.UntilDone, c.needs(), steps)
	return ctx, func() { endFilter(); endSummaries() }
}

// newestFirst yields the indexes of the segments by their end. It sorts them only if the first one is not enough.
func newestFirst(segments []Segment) iter.Seq[int] {
	newer := func(a, b int) int { return cmp.Compare(segments[b].Data.Info().End, segments[a].Data.Info().End) }
	return func(yield func(int) bool) {
		order := make([]int, len(segments))
		for i := range order {
			order[i] = i
		}
		if len(order) == 0 || !yield(slices.MinFunc(order, newer)) {
			return
		}
		slices.SortStableFunc(order, newer)
		for _, i := range order[1:] {
			if !yield(i) {
				return
			}
		}
	}
}

// candidateTrace is a trace of a segment that can be in the result.
type candidateTrace struct {
	number uint32
	start  int64
}

// addNewest adds the newest traces within the time range of the request until there are want ids.
func addNewest(s *eval.Scan, traces columnar.Bitmap, w eval.Window, ids IDs, want int) error {
	times, err := s.TraceTimes(traces)
	if err != nil {
		return err
	}
	list := make([]candidateTrace, 0, want+1) // the newest so far, newest first
	for t := range traces.All {
		start := times.Start(t)
		if (len(list) == want && start <= list[want-1].start) || !w.Overlaps(start, times.End(t)) {
			continue
		}
		at := sort.Search(len(list), func(i int) bool { return list[i].start < start })
		list = slices.Insert(list, at, candidateTrace{t, start})
		list = list[:min(len(list), want)]
	}
	for _, t := range list {
		if len(ids) >= want {
			break
		}
		ids[s.TraceID(t.number)] = struct{}{}
	}
	return nil
}
