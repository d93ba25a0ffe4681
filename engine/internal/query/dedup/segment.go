package dedup

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// segment is a segment of a source while the request is divided.
type segment struct {
	source string
	origin int // the index of its source
	use    Use
	seg    columnar.Segment
	info   *columnar.Info
	traces *columnar.Traces // nil until load; never nil with shared traces
	live   columnar.Bitmap  // the rows that count; nil: all
	lost   columnar.Bitmap  // damaged and hidden rows; nil: none
	shared []sharedTrace    // traces that other segments have parts of, by trace number
	// passive is set during a comparison that concerns only the traces of other segments; see [numberSharedIDs].
	passive bool

	// inMargin says that the segment lies outside the range of the request; see [Options.Margin].
	inMargin bool

	// For its unit.
	noMatch, nearHidden bool
	roots               *sharedRoots
}

type sharedTrace = planner.Shared

// view returns the segment for the planner, with some of its shared traces.
func (p *segment) view(shared []sharedTrace) planner.Segment {
	return planner.Segment{Data: p.seg, Live: p.live, Traces: p.traces, Shared: shared}
}

func views(segments []*segment) []planner.Segment {
	out := make([]planner.Segment, len(segments))
	for i, p := range segments {
		out[i] = p.view(p.shared)
	}
	return out
}

// dependsOnPlace reports whether another place may evaluate some of its traces in the range of the request.
func (p *segment) dependsOnPlace() bool { return p.use != UseAll && !p.inMargin }

func (p *segment) isEmpty() bool { return p.live != nil && p.live.Empty() }

func (p *segment) countLive() int {
	if p.live == nil {
		return p.info.Rows
	}
	return p.live.Count()
}

func (p *segment) sharesNone() bool { return len(p.shared) == 0 }

func (p *segment) load(ctx context.Context) (*columnar.Traces, error) {
	if p.traces == nil {
		t, err := p.seg.Traces(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.source, err)
		}
		p.traces = t
	}
	return p.traces, nil
}

func (p *segment) ensureLive() {
	if p.live == nil {
		p.live = columnar.NewBitmap(p.info.Rows)
		p.live.Fill(p.info.Rows)
	}
}

// drop masks some rows; nil: none.
func (p *segment) drop(rows columnar.Bitmap) {
	if rows != nil {
		p.ensureLive()
		p.live.AndNot(rows)
	}
}

// hasLiveRows reports whether any row of the trace with a number counts. The traces must be loaded.
func (p *segment) hasLiveRows(number int) bool {
	if p.live == nil {
		return true
	}
	from, to := p.traces.Offsets[number], p.traces.Offsets[number+1]
	if p.traces.Perm == nil {
		return p.live.AnyIn(from, to)
	}
	return slices.ContainsFunc(p.traces.Perm[from:to], p.live.Has)
}

func (p *segment) appendRows(t uint32, dst []uint32) []uint32 {
	for k := p.traces.Offsets[t]; k < p.traces.Offsets[t+1]; k++ {
		row := k
		if p.traces.Perm != nil {
			row = p.traces.Perm[k]
		}
		if p.live == nil || p.live.Has(row) {
			dst = append(dst, row)
		}
	}
	return dst
}

// numbersOf returns the numbers of those traces that a segment has.
func numbersOf(traces *columnar.Traces, ids []trace.ID) columnar.Bitmap {
	numbers := columnar.NewBitmap(len(traces.IDs))
	for _, id := range ids {
		if n, ok := slices.BinarySearchFunc(traces.IDs, id, compareIDs); ok {
			numbers.Set(uint32(n))
		}
	}
	return numbers
}
