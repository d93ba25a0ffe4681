package tracetree

import (
	"cmp"
	"slices"
	"time"
)

// Segment is a part of the critical path, in offsets from the start of the trace.
type Segment struct{ From, To time.Duration }

// smallOverlap is the precision of SDKs that take the start of a span from a clock with milliseconds.
const smallOverlap = time.Millisecond

// findCriticalPath divides the time of the longest root among the spans that it waited for.
func (t *Trace) findCriticalPath() {
	longest := 0
	for i := 0; i < len(t.Spans); i = t.Spans[i].End {
		if t.Spans[i].Duration > t.Spans[longest].Duration {
			longest = i
		}
	}
	if len(t.Spans) > 0 {
		root := &t.Spans[longest]
		t.follow(longest, Segment{root.Offset, root.Offset + root.Duration})
	}
}

// follow walks back from the end of a span: it waited for the child that ended last, and before the start of that child for the
// last one that had ended by then. Children count only as far as they are within their parent.
func (t *Trace) follow(i int, within Segment) {
	type child struct {
		index int
		Segment
	}
	s := &t.Spans[i]
	s.OnPath = true
	var children []child
	for c := i + 1; c < s.End; c = t.Spans[c].End {
		span := &t.Spans[c]
		if part := (Segment{max(span.Offset, within.From), min(span.Offset+span.Duration, within.To)}); part.From < part.To {
			children = append(children, child{c, part})
		}
	}
	slices.SortStableFunc(children, func(a, b child) int { return cmp.Compare(b.To, a.To) })
	at := within.To
	ownSince := func(from time.Duration) {
		if from < at {
			s.Segments = append(s.Segments, Segment{from, at})
			s.Critical += at - from
		}
	}
	for _, c := range children {
		// Instrumentation often starts a span just before it ends the previous one, and clocks differ a little.
		if overlap := c.To - at; overlap <= (c.To-c.From)/10 || (overlap <= smallOverlap && overlap < at-c.From) {
			ownSince(c.To)
			t.follow(c.index, Segment{c.From, min(c.To, at)})
			at = c.From
		}
	}
	ownSince(within.From)
}
