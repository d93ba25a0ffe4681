package tracetree

import (
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// correctSkew moves the spans of a process whose clock puts them where they cannot have been.
//
// A span only moves if it begins the work of another process, and its descendants in that process move with it. So
// durations never change, and neither do the distances within a process. Parents come first, so each span is compared
// with the corrected time of its parent.
func (t *Trace) correctSkew() {
	hasMoved := false
	for i := range t.Spans {
		s := &t.Spans[i]
		if s.Parent < 0 || s.start == 0 || t.Spans[s.Parent].start == 0 {
			continue
		}
		parent := &t.Spans[s.Parent]
		skew := skewBelow(parent, s)
		if skew != parent.Skew && sameProcess(parent, s) {
			skew = parent.Skew
		}
		s.move(skew)
		s.Skew, hasMoved = skew, hasMoved || skew != 0
	}
	if hasMoved {
		t.fitRange()
	}
}

func sameProcess(a, b *Span) bool {
	return a.Service == b.Service && topology.InstanceOf(a.Resource) == topology.InstanceOf(b.Resource)
}

// skewBelow returns the time to add to a span so that it fits its parent in another process.
//
// No span starts before its parent. A server also ends before a client that has got its response, and is put in the
// middle of that client. But a server may outlive a client that has given up, and a consumer may start at any time.
// Servers often end their spans a little after they have responded, so a late end has to be a quarter of the span.
func skewBelow(parent, s *Span) time.Duration {
	early, spare := parent.Offset-s.Offset, parent.Duration-s.Duration
	isAwaited := parent.Kind == "client" && s.Kind == "server" && spare >= 0 && (!parent.Failed() || s.Failed())
	switch late := -early - spare; {
	case isAwaited && (early > smallOverlap || late > max(smallOverlap, s.Duration/4)):
		return early + spare/2
	case early > smallOverlap:
		return early
	}
	return 0
}

func (s *Span) move(by time.Duration) {
	s.Offset += by
	for i := range s.Events {
		s.Events[i].Offset += by
	}
}

// fitRange makes the trace start with its first span and end with its last one again.
func (t *Trace) fitRange() {
	from, to := t.Duration, time.Duration(0)
	for i := range t.Spans {
		if s := &t.Spans[i]; s.start > 0 {
			from, to = min(from, s.Offset), max(to, s.Offset+s.Duration)
		}
	}
	t.Start, t.Duration = t.Start.Add(from), to-from
	for i := range t.Spans {
		if s := &t.Spans[i]; s.start > 0 {
			s.move(-from)
		}
	}
}

// StartsSkew reports whether a span is the first of its process that was moved for its clock.
func (t *Trace) StartsSkew(i int) bool {
	s := &t.Spans[i]
	return s.Skew != 0 && s.Parent >= 0 && s.Skew != t.Spans[s.Parent].Skew
}
