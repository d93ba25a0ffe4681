package executor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
)

// LateInRecentData returns [query.Response.Late] for the recent data of a replica. It reads nothing of a segment whose
// spans all start after the old blocks, which is the usual case.
func LateInRecentData(ctx context.Context, req *query.Request, held []columnar.Source) []query.Times {
	if req.Late == nil {
		return nil
	}
	return lateIn(ctx, held, req.Late.Held)
}

// LateInRecentBlocks returns [query.Response.Late] for the recent blocks that the request names for that.
func LateInRecentBlocks(ctx context.Context, req *query.Request, blocks Blocks) []query.Times {
	if req.Late == nil || len(req.Late.Blocks) == 0 {
		return nil
	}
	q := NewQuery(req, blocks, nil)
	q.Open(ctx, req.Late.Blocks, dedup.UseAll)
	if len(q.errs) > 0 { // a block that cannot be opened may have late spans of any time
		return []query.Times{req.Late.InBlocks}
	}
	return lateIn(ctx, q.sources, req.Late.InBlocks)
}

// lateIn returns ranges that cover the starts of the spans which lie within a time. A segment that cannot be read
// counts with all its time.
func lateIn(ctx context.Context, sources []columnar.Source, within query.Times) (late []query.Times) {
	for _, source := range sources {
		for _, segment := range source.Segments() {
			info := segment.Info()
			all := query.Times{Start: info.Start, End: info.End}
			if info.Rows == 0 || !all.Overlaps(within) {
				continue
			}
			found, err := lateInSegment(ctx, segment, within)
			if err != nil {
				found = []query.Times{all}
			}
			late = query.MergeTimes(late, found)
		}
	}
	return late
}

func lateInSegment(ctx context.Context, segment columnar.Segment, within query.Times) ([]query.Times, error) {
	var starts, durations columnar.Vector
	for key, v := range map[string]*columnar.Vector{columnar.KeyStart: &starts, columnar.KeyDuration: &durations} {
		columns := segment.Columns(nil, columnar.ScopeIntrinsic, key)
		if len(columns) != 1 {
			return nil, fmt.Errorf("%d columns %s", len(columns), key)
		}
		if err := columns[0].Read(ctx, nil, v); err != nil {
			return nil, err
		}
	}
	byMinute := map[int64]query.Times{}
	for row := range uint32(segment.Info().Rows) {
		start := starts.Int(row)
		if start < within.Start || columnar.SpanEnd(start, durations.Int(row)) > within.End {
			continue
		}
		minute := start / int64(time.Minute)
		t, ok := byMinute[minute]
		if !ok {
			t = query.Times{Start: start, End: start}
		}
		byMinute[minute] = query.Times{Start: min(t.Start, start), End: max(t.End, start)}
	}
	return slices.Collect(maps.Values(byMinute)), nil
}
