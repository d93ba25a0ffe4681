package block

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// MayShareSpans reports whether two blocks may both have a copy of a span. They cannot if either says so, or if their
// times do not meet, because copies have the same start. The times of Tempo's blocks need not cover their spans.
func (m *Meta) MayShareSpans(other *Meta) bool {
	if m.Format != "" || other.Format != "" {
		return true
	}
	return m.Spans > 0 && other.Spans > 0 && m.SharesTime(other) &&
		!slices.Contains(m.DisjointFrom, other.ID) && !slices.Contains(other.DisjointFrom, m.ID)
}

// SharesTime reports whether the time ranges of two blocks meet.
func (m *Meta) SharesTime(other *Meta) bool {
	if len(m.Ranges) == 0 {
		return other.touches(m.bounds())
	}
	return slices.ContainsFunc(m.Ranges, other.touches)
}

func (m *Meta) touches(r TimeRange) bool {
	if len(m.Ranges) == 0 {
		return r.meets(m.bounds())
	}
	return slices.ContainsFunc(m.Ranges, r.meets)
}

// meets reports whether two ranges overlap. A range that ends before its start has overflowed, and may be anywhere.
func (r TimeRange) meets(other TimeRange) bool {
	return r.End < r.Start || other.End < other.Start || (r.Start <= other.End && other.Start <= r.End)
}

// IsDisjointFrom reports whether the metadata shows that the blocks of two segments share no span.
func (s *segment) IsDisjointFrom(other columnar.Segment) bool {
	o, ok := other.(*segment)
	return ok && !s.b.meta.MayShareSpans(o.b.meta)
}
