package tags

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
)

// A list has the tags of the spans that overlap its time range. Dictionaries and metadata describe whole segments, so
// they serve only for segments within the range. A segment at an edge of the range is read by its rows, unless these
// descriptions show that it has nothing new.

// covers reports whether all spans of a segment are within the time range.
func (f *filter) covers(info *columnar.Info) bool {
	return (f.start == 0 || info.Start >= f.start) && (f.end == 0 || info.End <= f.end)
}

// inRange returns the given rows whose spans overlap the time range. A span without a start lies at its end.
func (f *filter) inRange(s *eval.Scan, rows columnar.Bitmap) (columnar.Bitmap, error) {
	starts, ofStarts := s.Intrinsic(columnar.KeyStart, rows)
	durations, ofDurations := s.Intrinsic(columnar.KeyDuration, rows)
	if err := cmp.Or(ofStarts, ofDurations); err != nil {
		return nil, err
	}
	kept, all := s.Bitmap(), true
	from, to := cmp.Or(f.start, math.MinInt64), cmp.Or(f.end, math.MaxInt64)
	for row := range rows.All {
		start := starts.Int(row)
		end := start
		if start < from || start <= 0 {
			end = columnar.SpanEnd(start, durations.Int(row))
		}
		if start <= 0 {
			start = end
		}
		if end >= from && start <= to {
			kept.Set(row)
		} else {
			all = false
		}
	}
	if !all {
		s.SetNearHidden() // what earlier requests have found in the segment may come from the other rows
	}
	return kept, nil
}

// withEdgesLast puts the units at the edges of the time range behind the others. Only their rows tell which keys lie in
// the range, and these need not be read for a key that the metadata of another unit has shown.
func (f *filter) withEdgesLast(units []*dedup.Unit) []*dedup.Unit {
	var inside, edges []*dedup.Unit
	for _, u := range units {
		if f.covers(u.Info()) {
			inside = append(inside, u)
		} else {
			edges = append(edges, u)
		}
	}
	return append(inside, edges...)
}

// readEdgesAhead announces the reads in the units at the edges of the time range.
func (f *filter) readEdgesAhead(ctx context.Context, c collector, units []*dedup.Unit) (context.Context, func()) {
	edges := slices.DeleteFunc(slices.Clone(units), func(u *dedup.Unit) bool { return f.covers(u.Info()) })
	if len(edges) == 0 {
		return ctx, func() {}
	}
	var needs readplan.Needs
	if f.pipe == nil {
		needs = c.rowNeeds()
	}
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyStart, columnar.KeyDuration)
	return planUnits(ctx, readplan.OnMatch, needs, edges)
}
