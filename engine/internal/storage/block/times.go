package block

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// TimeRange is a closed range of Unix nanoseconds.
type TimeRange struct {
	Start int64 `json:"start_unix_nano"`
	End   int64 `json:"end_unix_nano"`
}

const (
	// minGap is the shortest time without spans that separates two of [Meta.Ranges].
	minGap = uint64(time.Hour)
	// maxRanges bounds [Meta.Ranges]; the shortest gaps are closed.
	maxRanges = 16
	// maxDuration is the longest plausible span. A longer one often has a missing or wrong time. So only its start and
	// its end are in [Meta.Ranges], by which blocks are merged and summarized, and the rest is in [Meta.LongSpans].
	maxDuration = int64(30 * 24 * time.Hour)
)

// KeptSince returns the time from which the retention of a block counts: the arrival of its last span, or the end of
// that span if the arrival is unknown. It is never before [Meta.Latest], so spans that arrive late are kept as long as
// any others. A block that is made of other blocks has the latest time of these, and never the time of its making.
func (m *Meta) KeptSince() time.Time {
	if m.Received.Unix() > 0 {
		return m.Received
	}
	return m.End
}

// CompareAge orders blocks as they expire, the oldest first.
func CompareAge(a, b *Meta) int {
	return cmp.Or(a.KeptSince().Compare(b.KeptSince()), a.Latest().Compare(b.Latest()))
}

// Latest returns the time by which a block is merged: the end of its last span. If that is missing or
// lies after the arrival of the spans, the arrival counts.
func (m *Meta) Latest() time.Time {
	arrived := m.Received
	if arrived.Unix() > 0 && (m.End.After(arrived) || m.End.UnixNano() <= maxDuration) {
		return arrived
	}
	return m.End
}

// Within returns the block as a query of [start, end] sees it: Start and End cover only the ranges that the query
// touches. It returns nil if there are none, and m itself if the block has no gaps. A bound of 0 is open.
func (m *Meta) Within(start, end int64) *Meta {
	outside := func(r TimeRange) bool { return start != 0 && r.End < start || end != 0 && r.Start > end }
	if outside(m.bounds()) {
		return nil
	}
	if len(m.Ranges) == 0 {
		return m
	}
	touched := slices.DeleteFunc(slices.Clone(m.Ranges), outside)
	if long := m.longSpans(); long != (TimeRange{}) && !outside(long) {
		touched = append(touched, TimeRange{max(long.Start, start), min(long.End, cmp.Or(end, long.End))})
	}
	if len(touched) == 0 {
		return nil
	}
	all := touched[0]
	for _, r := range touched {
		all = TimeRange{min(all.Start, r.Start), max(all.End, r.End)}
	}
	part := *m
	part.Start, part.End = time.Unix(0, all.Start).UTC(), time.Unix(0, all.End).UTC()
	return &part
}

// longSpans returns a range that covers the spans which reach into the gaps of Ranges, or the zero value. In a block of
// an earlier release, any two ranges that are far enough apart may be the ends of such a span.
func (m *Meta) longSpans() TimeRange {
	if m.LongSpans != nil {
		return *m.LongSpans
	}
	first := slices.IndexFunc(m.Ranges, func(r TimeRange) bool { return r.End > 0 })
	if first < 0 || m.End.UnixNano()-max(m.Ranges[first].Start, 0) <= maxDuration {
		return TimeRange{}
	}
	return TimeRange{m.Ranges[first].Start, m.End.UnixNano()}
}

// Times returns ranges that cover all spans from their start to their end. They may overlap.
func (m *Meta) Times() []TimeRange {
	if len(m.Ranges) == 0 {
		return []TimeRange{m.bounds()}
	}
	if long := m.longSpans(); long != (TimeRange{}) {
		return append(slices.Clip(m.Ranges), long)
	}
	return m.Ranges
}

// with returns the smallest range that covers two ranges. The zero value is empty.
func (r TimeRange) with(other TimeRange) TimeRange {
	if r == (TimeRange{}) || other == (TimeRange{}) {
		return cmp.Or(r, other)
	}
	return TimeRange{min(r.Start, other.Start), max(r.End, other.End)}
}

func (m *Meta) bounds() TimeRange { return TimeRange{m.Start.UnixNano(), m.End.UnixNano()} }

// gapTo returns the time from the end of r to the start of next, 0 if that is not later.
func (r TimeRange) gapTo(next TimeRange) uint64 {
	if next.Start <= r.End {
		return 0
	}
	return uint64(next.Start) - uint64(r.End)
}

// appendRange appends r, or joins it with the last range if they are close.
func appendRange(list []TimeRange, r TimeRange) []TimeRange {
	if n := len(list); n > 0 && list[n-1].gapTo(r) < minGap && r.gapTo(list[n-1]) < minGap {
		list[n-1] = TimeRange{min(list[n-1].Start, r.Start), max(list[n-1].End, r.End)}
		return list
	}
	return append(list, r)
}

// spanRanges returns [Meta.Ranges] and [Meta.LongSpans] for the rows that are not dropped.
func spanRanges(c *Columns, rowMap []uint32) ([]TimeRange, *TimeRange) {
	var list []TimeRange
	var long TimeRange
	for row, duration := range c.Fixed[ColDuration].Ints {
		if rowMap[row] == dropped {
			continue
		}
		start := c.Start[row]
		end := columnar.SpanEnd(start, duration)
		if duration > maxDuration {
			if start > 0 { // a span without a start lies at its end
				long = long.with(TimeRange{start, end})
			}
			list, start = appendRange(list, TimeRange{start, start}), end
		}
		list = appendRange(list, TimeRange{start, end})
	}
	return withGaps(joinRanges(list), long)
}

// mergedRanges is spanRanges for the spans of several blocks.
func mergedRanges(inputs []*Block) ([]TimeRange, *TimeRange) {
	var list []TimeRange
	var long TimeRange
	for _, in := range inputs {
		list, long = append(list, in.meta.Ranges...), long.with(in.meta.longSpans())
		if len(in.meta.Ranges) == 0 && (in.meta.Spans > 0 || in.meta.Settled) {
			list = append(list, in.meta.bounds())
		}
	}
	return withGaps(joinRanges(list), long)
}

// withGaps leaves the long spans out unless there are ranges, because the bounds of the block cover them.
func withGaps(ranges []TimeRange, long TimeRange) ([]TimeRange, *TimeRange) {
	if ranges == nil {
		return nil, nil
	}
	return ranges, &long
}

// joinRanges returns 2 to maxRanges ascending ranges that cover the list, or nil if one range does.
func joinRanges(list []TimeRange) []TimeRange {
	slices.SortFunc(list, func(a, b TimeRange) int { return cmp.Compare(a.Start, b.Start) })
	var out []TimeRange
	for _, r := range list {
		if out = appendRange(out, r); len(out) > maxRanges {
			out = closeShortestGap(out)
		}
	}
	if len(out) < 2 {
		return nil
	}
	return out
}

func closeShortestGap(list []TimeRange) []TimeRange {
	at := 0
	for i := range len(list) - 1 {
		if list[i].gapTo(list[i+1]) < list[at].gapTo(list[at+1]) {
			at = i
		}
	}
	list[at].End = list[at+1].End
	return slices.Delete(list, at+1, at+2)
}
