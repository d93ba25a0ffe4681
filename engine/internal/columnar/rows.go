package columnar

import (
	"bytes"
	"context"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// MaxFinds is the number of traces up to which [EachTrace] asks bloom filters before it reads the ids of a segment.
const MaxFinds = 64

// EachTrace calls f with the rows of each of the traces that a segment has. ids must ascend. The rows are valid until f
// returns.
func EachTrace(ctx context.Context, seg Segment, ids []trace.ID, f func(id trace.ID, rows []uint32)) error {
	compare := func(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) }
	first, _ := slices.BinarySearchFunc(ids, seg.Info().MinID, compare)
	end, last := slices.BinarySearchFunc(ids, seg.Info().MaxID, compare)
	if last {
		end++
	}
	if ids = ids[first:max(first, end)]; len(ids) > MaxFinds {
		all, err := seg.Traces(ctx)
		if err != nil {
			return err
		}
		ids = slices.DeleteFunc(slices.Clone(all.IDs), func(id trace.ID) bool {
			_, wanted := slices.BinarySearchFunc(ids, id, compare)
			return !wanted
		})
	}
	var rows []uint32
	for _, id := range ids {
		var err error
		if rows, err = seg.Find(ctx, id, rows[:0]); err != nil {
			return err
		}
		if len(rows) > 0 {
			f(id, rows)
		}
	}
	return nil
}

// RowsOfTraces returns the rows of some traces, or nil if the segment has none of them. ids must ascend.
func RowsOfTraces(ctx context.Context, seg Segment, ids []trace.ID) (out Bitmap, err error) {
	err = EachTrace(ctx, seg, ids, func(_ trace.ID, rows []uint32) {
		if out == nil {
			out = NewBitmap(seg.Info().Rows)
		}
		for _, row := range rows {
			out.Set(row)
		}
	})
	return out, err
}

// VisitSpans passes whole spans of a segment to a visitor. rows must ascend.
func VisitSpans(ctx context.Context, seg Segment, rows []uint32, v trace.Visitor) error {
	resources, err := seg.Table(ctx, ScopeResource)
	if err != nil {
		return err
	}
	scopes, err := seg.Table(ctx, ScopeInstrumentation)
	if err != nil {
		return err
	}
	resource, scope := uint32(1<<32-1), uint32(1<<32-1)
	return seg.Spans(ctx, rows, func(r RawSpan) error {
		if r.Resource != resource || r.Scope != scope {
			resource, scope = r.Resource, r.Scope
			if err := v.Resource(new(resources.Entry(int(resource)))); err != nil {
				return err
			}
			if err := v.Scope(new(scopes.Entry(int(scope)))); err != nil {
				return err
			}
		}
		return v.Span(r.Span)
	})
}
