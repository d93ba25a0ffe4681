package tracetree

import "time"

// Cell describes one column in the timeline of a span.
type Cell uint8

// The cells of a timeline.
const (
	Outside Cell = iota
	Running
	Critical
)

// Whole returns the time of the whole trace.
func (t *Trace) Whole() Segment { return Segment{0, t.Duration} }

// Timeline fills one cell for each column of a window, and at least one for a span within it. A column is critical if the span
// has the critical path for at least half of its time there. With folded, the path of the descendants counts as its own.
func (t *Trace) Timeline(cells []Cell, i int, folded bool, window Segment) {
	s, end := &t.Spans[i], i+1
	if folded && s.OnPath {
		end = s.End
	}
	t.RunTimeline(cells, i, Run{End: end, Offset: s.Offset, Duration: s.Duration}, window)
}

// RunTimeline is [Trace.Timeline] for the run that starts with a span.
func (t *Trace) RunTimeline(cells []Cell, i int, s Run, window Segment) {
	clear(cells)
	width := float64(len(cells))
	if len(cells) == 0 || s.Offset > window.To || s.Offset+s.Duration < window.From {
		return
	}
	column := func(at time.Duration) float64 {
		return min(max(float64(at-window.From)*width/float64(max(window.To-window.From, 1)), 0), width)
	}
	overlap := func(x int, from, to float64) float64 { return min(to, float64(x+1)) - max(from, float64(x)) }
	share := make([]float64, len(cells))
	for j := i; j < s.End; j++ {
		for _, segment := range t.Spans[j].Segments {
			from, to := column(segment.From), column(segment.To)
			for x := int(from); float64(x) < to; x++ {
				share[x] += overlap(x, from, to)
			}
		}
	}
	from, to := column(s.Offset), column(s.Offset+s.Duration)
	first := min(int(from), len(cells)-1)
	for x := first; x < max(int(to+0.5), first+1); x++ {
		if cells[x] = Running; share[x] > 0 && 2*share[x] >= overlap(x, from, to) {
			cells[x] = Critical
		}
	}
}
