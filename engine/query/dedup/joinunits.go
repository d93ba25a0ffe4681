package dedup

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/eval"
)

// maxJoinedParts is the approximate number of segments of a joined unit. The unit reads them column
// by column, so their pages must fit into memory together.
const maxJoinedParts = 8

// place is a shared trace in one of its segments.
type place struct {
	segment int
	trace   sharedTrace
}

// joinedUnits divides the wanted shared traces into units. Traces of the same segments go together.
func joinedUnits(ctx context.Context, segments []*segment, wanted columnar.Bitmap, sharedTraces int) ([]*Unit, error) {
	var places []place
	lastSegment := make([]int32, sharedTraces)
	for i, p := range segments {
		for _, t := range p.shared {
			if wanted.Has(uint32(t.index)) {
				places, lastSegment[t.index] = append(places, place{i, t}), int32(i)
			}
		}
	}
	err := eval.Sort(ctx, places, func(a, b place) int {
		return cmp.Or(cmp.Compare(lastSegment[a.trace.index], lastSegment[b.trace.index]), a.trace.index-b.trace.index)
	})
	if err != nil {
		return nil, err
	}
	var units []*Unit
	first, rows, parts := 0, 0, map[int]bool{}
	for i, x := range places {
		rows, parts[x.segment] = rows+segments[x.segment].rowsOf(x.trace), true
		if i+1 < len(places) {
			next := places[i+1].trace.index
			full := rows >= maxJoined || len(parts) >= maxJoinedParts && lastSegment[next] != lastSegment[x.trace.index]
			if next == x.trace.index || !full {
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
	slices.SortFunc(places, func(a, b place) int { return cmp.Or(a.segment-b.segment, a.trace.index-b.trace.index) })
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

const joinedSource = "traces in several occurrences"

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
	return int(p.traces.Offsets[t.number+1] - p.traces.Offsets[t.number])
}
