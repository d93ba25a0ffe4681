package dedup

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
)

// Steps returns the segments and rows that evaluating the units reads, in order.
func Steps(units []*Unit) (steps []readplan.Step) {
	for _, u := range units {
		if u.IsJoined() {
			steps = append(steps, partSteps(u.parts)...)
		} else if !u.noMatch {
			steps = append(steps, readplan.Step{Segment: u.seg, Rows: u.live})
		}
	}
	return steps
}

// IsJoined reports whether the unit reads from several segments, one column after the other.
func (u *Unit) IsJoined() bool { return u.seg == nil }

// Chosen reports whether the unit is known to have a trace that can be in the result.
func (u *Unit) Chosen() bool { return u.chosen }

var traceIDs = readplan.Needs{Traces: true}

// identities returns what a comparer reads of every span.
func identities() readplan.Needs {
	needs := traceIDs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeySpanID, columnar.KeyKind)
	return needs
}

// withContents adds the stored contents of spans.
func withContents(needs readplan.Needs) readplan.Needs {
	needs = needs.Clone()
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyContent)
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

// partSizes counts the parts of traces that are as large as the first part of their trace, and those that are not.
// Copies of replicas seldom differ in size, and the parts of a split trace seldom agree. That only guides which columns
// are requested together: a wrong guess costs a round trip or some bytes.
type partSizes struct{ equal, unequal int }

func compareSizes(parts []segmentTraces) (sizes partSizes) {
	var first []int // by index of the trace
	for _, x := range parts {
		for _, t := range x.traces {
			first = append(first, make([]int, max(t.Index+1-len(first), 0))...)
			switch size := x.seg.rowsOf(t); first[t.Index] {
			case 0:
				first[t.Index] = size
			case size:
				sizes.equal++
			default:
				sizes.unequal++
			}
		}
	}
	return sizes
}

// suggestCopies reports whether too many parts agree in size for chance.
func (s partSizes) suggestCopies() bool { return 2*s.equal >= s.unequal }

// planSegments announces a loop that reads the segments for which read (nil: all) returns true.
func planSegments(ctx context.Context, needs readplan.Needs, segments []*segment, read func(*segment) bool) (context.Context, func()) {
	return readplan.Begin(ctx, readplan.All, needs, func() (steps []readplan.Step) {
		for _, p := range segments {
			if read == nil || read(p) {
				steps = append(steps, readplan.Step{Segment: p.seg})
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
func ReadEarly(
	ctx context.Context, sources []columnar.Source, o Options, needs readplan.Needs, most int,
) (_ context.Context, end func()) {
	return readplan.Begin(ctx, readplan.AtOnce, needs, func() []readplan.Step {
		own := slices.DeleteFunc(slices.Clone(sources), func(s columnar.Source) bool {
			return useOf(s) == UseToExclude || useOf(s) == UseToComplete
		})
		ids := ascending(o.IDs)
		units := slices.DeleteFunc(SegmentUnits(ctx, own, o.Start, o.End), func(u *Unit) bool {
			return outside(ids, &u.info)
		})
		return Steps(units[:min(most, len(units))])
	})
}
