package dedup

import (
	"context"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/eval"
)

// Steps returns the segments and rows that evaluating the units reads, in order.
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

// Chosen reports whether the unit is known to have a trace that can be in the result.
func (u *Unit) Chosen() bool { return u.chosen }

var traceIDs = readplan.Needs{Traces: true}

// identities returns the needs of a spanReader.
func identities() readplan.Needs {
	needs := traceIDs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeySpanID, columnar.KeyKind, columnar.KeyContent)
	return needs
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

// planRare announces a search for all candidates. Trace ids have a plan of their own, which starts at the first match.
func (c *Candidates) planRare(ctx context.Context, segments []*segment) (context.Context, func()) {
	mayMatch := func(p *segment) bool { return p.mayMatch }
	ctx, endIDs := planSegments(ctx, traceIDs, segments, mayMatch)
	ctx, endFilter := planSegments(ctx, c.needs(), segments, mayMatch)
	return ctx, func() { endFilter(); endIDs() }
}

// planParts announces a loop that reads some traces of each segment.
func planParts(ctx context.Context, pace readplan.Pace, needs readplan.Needs, parts []segmentTraces) (context.Context, func()) {
	return readplan.Begin(ctx, pace, needs, func() []readplan.Step { return partSteps(parts) })
}

// planNewest announces a search for candidates from the newest segment on.
func (c *Candidates) planNewest(ctx context.Context, segments []*segment) (context.Context, func()) {
	steps := func() (steps []readplan.Step) {
		for _, p := range newestFirst(segments) {
			steps = append(steps, readplan.Step{Segment: p.seg.Segment})
		}
		return steps
	}
	var summaries readplan.Needs
	summaries.AddSummaries()
	ctx, endSummaries := readplan.Begin(ctx, readplan.OnMatch, summaries, steps)
	ctx, endFilter := readplan.Begin(ctx, readplan.UntilDone, c.needs(), steps)
	return ctx, func() { endFilter(); endSummaries() }
}

// needs returns what the conditions read.
func (c *Candidates) needs() (n readplan.Needs) {
	c.addNeeds(&n)
	return n
}

func (c *Candidates) addNeeds(n *readplan.Needs) {
	n.AddExpr(c.expr)
	for _, x := range c.list {
		x.addNeeds(n)
	}
}

func sharedParts(segments []*segment) []segmentTraces {
	parts := make([]segmentTraces, len(segments))
	for i, p := range segments {
		parts[i] = segmentTraces{p, p.shared}
	}
	return parts
}

// partSteps leaves out segments that are not sorted by trace, which are in memory.
func partSteps(parts []segmentTraces) (steps []readplan.Step) {
	for _, x := range parts {
		if len(x.traces) == 0 || x.seg.traces.Perm != nil {
			continue
		}
		rows, offsets := columnar.NewBitmap(x.seg.info.Rows), x.seg.traces.Offsets
		for _, t := range x.traces {
			rows.SetRange(offsets[t.number], offsets[t.number+1])
		}
		steps = append(steps, readplan.Step{Segment: x.seg.seg.Segment, Rows: rows})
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
