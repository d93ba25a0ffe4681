// Package planner chooses the traces that a query has to evaluate, so that package dedup need not compare and join the
// others.
//
// Start with [NewFilter]. [Filter.Newest], [Filter.Rare] and [Best] each return trace ids, and change no segment.
// Since they choose whole traces and never spans, a choice cannot make a span count twice or split a trace. It can only
// leave traces out, and each function says why the result does not need those.
package planner

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/freelist"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Segment holds the parts of a segment that the planner reads.
type Segment struct {
	Data   columnar.Segment
	Live   columnar.Bitmap  // the rows that count; nil: all
	Traces *columnar.Traces // nil if they were not read; never nil with Shared
	Shared []Shared
}

// Shared is the part of a trace that other segments have parts of too.
type Shared struct {
	Number uint32 // of the trace in the segment
	Index  int    // among all shared traces
}

// IDs is a set of traces.
type IDs map[trace.ID]struct{}

// Runner calls f with 0 to n-1, possibly concurrently, and returns an error of one of the calls.
type Runner = func(n int, f func(i int) error) error

// scanEach calls f with the index of each segment for which wanted returns true, and with a scan of its live rows.
func scanEach(
	ctx context.Context, segments []Segment, run Runner, wanted func(i int) bool, f func(i int, s *eval.Scan) error,
) error {
	var scans freelist.List[eval.Scan]
	return run(len(segments), func(i int) error {
		if !wanted(i) {
			return nil
		}
		step, end := budget.Step(ctx)
		defer end()
		s := scans.Get()
		defer scans.Put(s)
		defer s.End()
		s.Begin(step, segments[i].Data, segments[i].Live)
		return f(i, s)
	})
}

// announce begins the read plan of a loop over the segments for which wanted returns true.
func announce(
	ctx context.Context, needs readplan.Needs, segments []Segment, wanted func(i int) bool,
) (_ context.Context, end func()) {
	return readplan.Begin(ctx, readplan.All, needs, func() (steps []readplan.Step) {
		for i := range segments {
			if wanted(i) {
				steps = append(steps, readplan.Step{Segment: segments[i].Data})
			}
		}
		return steps
	})
}

// announceShared begins the read plan of a loop over the shared traces.
func announceShared(ctx context.Context, needs readplan.Needs, segments []Segment) (_ context.Context, end func()) {
	return readplan.Begin(ctx, readplan.All, needs, func() (steps []readplan.Step) {
		for _, p := range segments {
			steps = p.AppendSharedStep(steps)
		}
		return steps
	})
}

// sharedRows returns the live rows of the shared traces, given a scan of the segment.
func (p Segment) sharedRows(s *eval.Scan) (columnar.Bitmap, error) {
	s.SetTraces(p.Traces)
	traces := s.BitmapOf(len(p.Traces.IDs))
	for _, t := range p.Shared {
		traces.Set(t.Number)
	}
	return s.RowsOf(traces)
}

// passing returns those of some rows that match a condition; all for nil.
func passing(s *eval.Scan, c eval.Condition, rows columnar.Bitmap) (columnar.Bitmap, error) {
	if c == nil {
		return rows, nil
	}
	hit := s.Bitmap()
	return hit, eval.Select(s, c, rows, hit)
}

// AppendSharedStep appends the step that reads the shared traces of the segment. A segment that is not sorted by trace
// is in memory, and needs none.
func (p Segment) AppendSharedStep(steps []readplan.Step) []readplan.Step {
	if len(p.Shared) == 0 || p.Traces.Perm != nil {
		return steps
	}
	rows := columnar.NewBitmap(p.Data.Info().Rows)
	for _, t := range p.Shared {
		rows.SetRange(p.Traces.Offsets[t.Number], p.Traces.Offsets[t.Number+1])
	}
	return append(steps, readplan.Step{Segment: p.Data, Rows: rows})
}
