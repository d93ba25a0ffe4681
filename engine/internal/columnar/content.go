package columnar

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Contents returns the [trace.Content] of rows, which must ascend. Where the segment does not store it, this reads the
// whole span, so callers name only spans whose ID and kind occur twice. Damaged rows have the content 0.
func Contents(ctx context.Context, seg Segment, rows []uint32) ([]trace.Content, error) {
	if len(rows) == 0 {
		return nil, nil
	}
	out, err := storedContents(ctx, seg, rows)
	if err != nil {
		return nil, err
	}
	var missing []uint32
	for i, row := range rows {
		if out[i] == 0 {
			missing = append(missing, row)
		}
	}
	return out, EachHash(ctx, seg, missing, func(row uint32, hash uint64) {
		i, _ := slices.BinarySearch(rows, row)
		out[i] = trace.ContentOf(hash)
	})
}

func storedContents(ctx context.Context, seg Segment, rows []uint32) ([]trace.Content, error) {
	out := make([]trace.Content, len(rows))
	for _, c := range seg.Columns(nil, ScopeIntrinsic, KeyContent) {
		within := NewBitmap(seg.Info().Rows)
		for _, row := range rows {
			within.Set(row)
		}
		var v Vector
		if err := c.Read(ctx, within, &v); err != nil {
			return nil, err
		}
		for i, row := range rows {
			out[i] = trace.Content(v.Int(row))
		}
	}
	return out, nil
}

// EachHash reads the whole spans of rows, which must ascend, and visits their [trace.Origin.Hash]. It skips damaged
// rows.
func EachHash(ctx context.Context, seg Segment, rows []uint32, visit func(row uint32, hash uint64)) error {
	if len(rows) == 0 {
		return nil
	}
	resources, err := seg.Table(ctx, ScopeResource)
	if err != nil {
		return err
	}
	scopes, err := seg.Table(ctx, ScopeInstrumentation)
	if err != nil {
		return err
	}
	var span trace.Span
	origins := map[[2]uint32]trace.Origin{}
	return seg.Spans(ctx, rows, func(r RawSpan) error {
		key := [2]uint32{r.Resource, r.Scope}
		origin, ok := origins[key]
		if !ok {
			origin.SetResource(resources.Entry(int(r.Resource)).Raw)
			origin.SetScope(scopes.Entry(int(r.Scope)).Raw)
			origins[key] = origin
		}
		if trace.DecodeSpan(r.Span, &span) == nil {
			visit(r.Row, origin.Hash(&span))
		}
		return nil
	})
}
