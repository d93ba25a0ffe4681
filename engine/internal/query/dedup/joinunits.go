package dedup

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
)

// maxJoinedParts is the approximate number of segments of a joined unit. The unit reads them column
// by column, so their pages must fit into memory together.
const maxJoinedParts = 8

// place is a shared trace in one of its segments.
type place struct {
	segment int
	trace   sharedTrace
}

// joinedUnits divides the wanted shared traces into units. Traces of the same segments go together, and
// a large trace is alone.
func joinedUnits(ctx context.Context, segments []*segment, wanted columnar.Bitmap, sharedTraces int) ([]*Unit, error) {
	var places []place
	lastSegment := make([]int32, sharedTraces)
	spans := make([]int, sharedTraces)
	for i, p := range segments {
		for _, t := range p.shared {
			if wanted.Has(uint32(t.Index)) {
				places, lastSegment[t.Index] = append(places, place{i, t}), int32(i)
				spans[t.Index] += p.rowsOf(t)
			}
		}
	}
	err := eval.Sort(ctx, places, func(a, b place) int {
		return cmp.Or(cmp.Compare(lastSegment[a.trace.Index], lastSegment[b.trace.Index]), a.trace.Index-b.trace.Index)
	})
	if err != nil {
		return nil, err
	}
	var units []*Unit
	first, rows, parts := 0, 0, map[int]bool{}
	for i, x := range places {
		rows, parts[x.segment] = rows+segments[x.segment].rowsOf(x.trace), true
		if i+1 < len(places) {
			next := places[i+1].trace.Index
			full := rows >= maxJoined || len(parts) >= maxJoinedParts && lastSegment[next] != lastSegment[x.trace.Index]
			full = full || spans[next] > LargeTrace
			if next == x.trace.Index || !full {
				continue
			}
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		units = append(units, joinedUnit(segments, places[first:i+1]))
		first, rows = i+1, 0
		clear(parts)
	}
	return units, nil
}

// joinedUnit returns the unit of some places, which it reorders.
func joinedUnit(segments []*segment, places []place) *Unit {
	slices.SortFunc(places, func(a, b place) int { return cmp.Or(a.segment-b.segment, a.trace.Index-b.trace.Index) })
	u := &Unit{Source: joinedSource}
	for len(places) > 0 {
		part := segmentTraces{seg: segments[places[0].segment]}
		for ; len(places) > 0 && segments[places[0].segment] == part.seg; places = places[1:] {
			part.traces = append(part.traces, places[0].trace)
		}
		u.addPart(part)
	}
	return u
}

const joinedSource = "traces in several segments"

// addPart adds traces of a segment, in ascending order, to a joined unit.
func (u *Unit) addPart(part segmentTraces) {
	rows, info := 0, part.seg.info
	for _, t := range part.traces {
		rows += part.seg.rowsOf(t)
	}
	if rows == 0 {
		return
	}
	if len(u.parts) == 0 || info.Start < u.info.Start {
		u.info.Start = info.Start
	}
	u.parts = append(u.parts, part)
	u.info.Rows += rows
	u.info.Bytes += info.Bytes * int64(rows) / int64(info.Rows)
	u.info.End = max(u.info.End, info.End)
}

func (p *segment) rowsOf(t sharedTrace) int {
	return int(p.traces.Offsets[t.Number+1] - p.traces.Offsets[t.Number])
}

// maxJoined is the approximate number of spans of a joined segment.
const maxJoined = 1 << 16

// joinShared removes the shared traces from their segments and returns joined units of those that can be in the result.
func (c *divider) joinShared(ctx context.Context, segments []*segment, sharedTraces int) ([]*Unit, error) {
	whole := withShared(segments)
	wanted := columnar.NewBitmap(sharedTraces)
	wanted.Fill(sharedTraces)
	if c.Candidates != nil {
		var err error
		if wanted, err = c.Candidates.filter.MatchShared(ctx, views(whole), sharedTraces); err != nil {
			return nil, err
		}
	}
	removeShared(segments)
	return joinedUnits(ctx, whole, wanted, sharedTraces)
}

// joinSome is joinShared for the traces with some ascending indexes. The segments keep the others as shared.
func (c *divider) joinSome(ctx context.Context, segments []*segment, sharedTraces int, indexes []int) ([]*Unit, error) {
	others := make([][]sharedTrace, len(segments))
	for i, p := range segments {
		var some []sharedTrace
		for _, t := range p.shared {
			if _, found := slices.BinarySearch(indexes, t.Index); found {
				some = append(some, t)
			} else {
				others[i] = append(others[i], t)
			}
		}
		p.shared = some
	}
	units, err := c.joinShared(ctx, segments, sharedTraces)
	for i, p := range segments {
		p.shared = others[i]
	}
	return units, err
}

// withShared copies the segments that have shared traces.
func withShared(segments []*segment) []*segment {
	var out []*segment
	for _, p := range segments {
		if len(p.shared) > 0 {
			before := *p
			out = append(out, &before)
		}
	}
	return out
}

// removeShared masks the shared traces in their segments.
func removeShared(segments []*segment) {
	var rows []uint32
	for _, p := range segments {
		if len(p.shared) == 0 {
			continue
		}
		p.live = p.live.Clone() // copies of the segment keep theirs
		p.ensureLive()
		for _, t := range p.shared {
			rows = p.appendRows(t.Number, rows[:0])
			for _, row := range rows {
				p.live.Unset(row)
			}
		}
	}
}
