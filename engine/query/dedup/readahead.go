package dedup

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/eval"
)

// Steps returns the segments and rows that evaluating the units reads, in order.
//
// Not for use outside this module.
func Steps(units []*Unit) (steps []readplan.Step) {
	for _, u := range units {
		switch seg := u.seg.(type) {
		case nil:
			parts := u.parts
			if u.deferred != nil {
				parts = sharedParts(u.deferred.segments)
			}
			steps = append(steps, partSteps(parts)...)
		case eval.CachedSegment:
			if !u.noMatch {
				steps = append(steps, readplan.Step{Segment: seg.Segment, Rows: u.live})
			}
		default:
			steps = append(steps, readplan.Step{Segment: seg, Rows: u.live})
		}
	}
	return steps
}

// IsJoined reports whether the unit reads from several segments, one column after the other.
func (u *Unit) IsJoined() bool { return u.seg == nil }

// Chosen reports whether the unit is known to have a trace that can be in the result.
func (u *Unit) Chosen() bool { return u.chosen }

var traceIDs = readplan.Needs{Traces: true}

// identities returns the needs of a comparer.
func identities() readplan.Needs {
	needs := traceIDs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeySpanID, columnar.KeyKind, columnar.KeyContent)
	return needs
}

// joinNeeds adds what joining reads. A joined segment computes the trees and summaries that others have stored, so
// this includes their sources if the plan of the query, which may be nil, needs them.
func joinNeeds(needs readplan.Needs, query *readplan.Plan) readplan.Needs {
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyStart)
	for i := 0; query != nil && i < len(query.Columns); i++ {
		switch c := query.Columns[i]; {
		case c.Scope == columnar.ScopeTrace && c.Key == columnar.KeyTraceStart:
			needs.AddServices()
			needs.Add(columnar.ScopeIntrinsic, columnar.KeyParentID, columnar.KeyDuration, columnar.KeyName)
		case c.Scope == columnar.ScopeIntrinsic && c.Key == columnar.KeyNestedParent:
			needs.Add(columnar.ScopeIntrinsic, columnar.KeyParentID, columnar.KeySpanID, columnar.KeyKind)
		}
	}
	return needs
}

// hasUnequalParts reports whether the parts of a shared trace differ in size, which copies of replicas seldom do.
func hasUnequalParts(segments []*segment) bool {
	sizes := map[int]int{}
	for _, p := range segments {
		for _, t := range p.shared {
			if size, ok := sizes[t.Index]; ok && size != p.rowsOf(t) {
				return true
			}
			sizes[t.Index] = p.rowsOf(t)
		}
	}
	return false
}

// planSegments announces a loop that reads the segments for which read (nil: all) returns true.
func planSegments(ctx context.Context, needs readplan.Needs, segments []*segment, read func(*segment) bool) (context.Context, func()) {
	return readplan.Begin(ctx, readplan.All, needs, func() (steps []readplan.Step) {
		for _, p := range segments {
			if read == nil || read(p) {
				steps = append(steps, readplan.Step{Segment: p.seg.Segment})
			}
		}
		return steps
	})
}

// planParts announces a loop that reads some traces of each segment.
func planParts(ctx context.Context, pace readplan.Pace, needs readplan.Needs, parts []segmentTraces) (context.Context, func()) {
	return readplan.Begin(ctx, pace, needs, func() []readplan.Step { return partSteps(parts) })
}

func sharedParts(segments []*segment) []segmentTraces {
	parts := make([]segmentTraces, len(segments))
	for i, p := range segments {
		parts[i] = segmentTraces{p, p.shared}
	}
	return parts
}

func partSteps(parts []segmentTraces) (steps []readplan.Step) {
	for _, x := range parts {
		steps = x.seg.view(x.traces).AppendSharedStep(steps)
	}
	return steps
}

func (j *joinedSegment) steps() (steps []readplan.Step) {
	for _, p := range j.parts {
		rows := columnar.NewBitmap(p.n)
		for _, row := range p.rows {
			rows.Set(row)
		}
		steps = append(steps, readplan.Step{Segment: p.seg, Rows: rows})
	}
	return steps
}

func isRecentBlock(p *segment) bool { return p.use == UseRecentBlock }

// Dividing a request takes several passes over its segments, and evaluating it another. Each waits for the bucket,
// which for a few segments takes longer than their bytes do.

// ReadEarly returns a context in which the first missing column also requests the needs of the newest segments within
// the times and ids of o, up to a number. Call end after the last unit.
//
// Not for use outside this module.
func ReadEarly(
	ctx context.Context, sources []columnar.Source, o Options, needs readplan.Needs, most int,
) (_ context.Context, end func()) {
	return readplan.Begin(ctx, readplan.AtOnce, needs, func() []readplan.Step {
		own := slices.DeleteFunc(slices.Clone(sources), func(s columnar.Source) bool {
			return useOf(s) == UseToExclude || useOf(s) == UseToComplete
		})
		units := slices.DeleteFunc(SegmentUnits(ctx, own, o.Start, o.End), func(u *Unit) bool {
			return outside(o.IDs, &u.info)
		})
		return Steps(units[:min(most, len(units))])
	})
}
