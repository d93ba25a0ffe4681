package eval

import (
	"cmp"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// Window is a range of time in Unix ns that includes both ends. An end of 0 is open.
type Window struct{ Start, End int64 }

// Overlaps reports whether a time from start to end touches the window.
func (w Window) Overlaps(start, end int64) bool {
	return (w.Start == 0 || end >= w.Start) && (w.End == 0 || start <= w.End)
}

func (w Window) contains(start, end int64) bool {
	return (w.Start == 0 || start >= w.Start) && (w.End == 0 || end <= w.End)
}

// TracesWithin returns the traces in which one of the rows overlaps a window. A span without a start lies at its end.
func (s *Scan) TracesWithin(rows columnar.Bitmap, w Window) (columnar.Bitmap, error) {
	traces, err := s.TracesOf(rows)
	if err != nil || w.contains(s.Info.Start, s.Info.End) {
		return traces, err
	}
	crossing := s.BitmapOf(len(s.traces.IDs))
	copy(crossing, traces)
	if s.traces.Perm == nil && !s.lacksStarts() { // the stored times of the traces decide for nearly all of them
		times, err := s.TraceTimes(traces)
		if err != nil {
			return nil, err
		}
		for t, ok := traces.Next(0); ok; t, ok = traces.Next(t + 1) {
			switch {
			case w.contains(times.Start(t), times.End(t)):
				crossing.Unset(t)
			case !w.Overlaps(times.Start(t), times.End(t)):
				crossing.Unset(t)
				traces.Unset(t)
			}
		}
	}
	if crossing.Empty() {
		return traces, nil
	}
	inside, err := s.tracesByRows(crossing, rows, w)
	if err != nil {
		return nil, err
	}
	traces.AndNot(crossing)
	traces.Or(inside)
	return traces, nil
}

// tracesByRows is TracesWithin for some traces, by the times of their spans.
func (s *Scan) tracesByRows(traces, rows columnar.Bitmap, w Window) (columnar.Bitmap, error) {
	tested, err := s.RowsOf(traces)
	if err != nil {
		return nil, err
	}
	tested.And(rows)
	starts, ofStarts := s.Intrinsic(columnar.KeyStart, tested)
	durations, ofDurations := s.Intrinsic(columnar.KeyDuration, tested)
	if err := cmp.Or(ofStarts, ofDurations); err != nil {
		return nil, err
	}
	inside := s.Bitmap()
	start := starts.Cursor()
	duration := durations.Cursor()
	for row := range tested.All {
		from := start.Int(row)
		to := columnar.SpanEnd(from, duration.Int(row))
		if w.Overlaps(cmp.Or(max(from, 0), to), to) {
			inside.Set(row)
		}
	}
	return s.TracesOf(inside)
}
