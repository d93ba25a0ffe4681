package dedup

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/query/internal/planner"
)

// dropRepeated masks the repeated spans of all segments that may have some: recent data, and blocks of Tempo.
func (c *divider) dropRepeated(ctx context.Context, d *division) error {
	var repeating []*segment
	for _, p := range d.segments {
		if !p.info.Unique {
			repeating = append(repeating, p)
		}
	}
	if len(repeating) == 0 {
		return nil
	}
	ctx, end := planSegments(ctx, identities(), repeating, nil)
	defer end()
	return c.Run(len(repeating), func(i int) error { return repeating[i].dropRepeated(ctx, d.chosen) })
}

// dropRepeated masks all but the first copy of spans that the segment has several times, of the traces in only (nil:
// all).
func (p *segment) dropRepeated(ctx context.Context, only planner.IDs) error {
	if p.info.Unique || only != nil && len(only) == 0 {
		return nil
	}
	t, err := p.load(ctx)
	if err != nil {
		return err
	}
	p.ensureLive()
	asked := segmentTraces{seg: p}
	for i, id := range t.IDs {
		if _, ok := only[id]; (ok || only == nil) && t.Offsets[i+1]-t.Offsets[i] > 1 {
			asked.traces = append(asked.traces, sharedTrace{Number: uint32(i), Index: i})
		}
	}
	c := comparer{run: Sequential, memory: budget.FromContext(ctx)}
	return c.each(ctx, []segmentTraces{asked}, func(t *comparedTrace) {
		for i, isCopy := range t.isCopy {
			if isCopy {
				p.live.Unset(t.spans[i].row)
			}
		}
	})
}

// overlap records the spans that the parts of shared traces have in common. It is immutable.
type overlap struct {
	parts []partOverlap
	// pairs says that a client and a server span of a split trace have the same id. Only then can a span be a root in
	// its part of a trace, and not in the whole.
	pairs bool
}

// partOverlap is the share of one segment in an overlap. A bitmap is nil if it has no rows.
type partOverlap struct {
	redundant columnar.Bitmap // the parts of traces that have only copies, which is what replication leaves behind
	copies    columnar.Bitmap // the spans that an earlier segment has too, in the other parts
	split     []sharedTrace   // the traces of which this segment and another have a part that is not redundant
}

// findOverlap compares the live spans of the parts. It announces the needs, which include identities.
func findOverlap(ctx context.Context, parts []segmentTraces, needs readplan.Needs, run Runner) (*overlap, error) {
	o := &overlap{parts: make([]partOverlap, len(parts))}
	left := slices.Clone(parts)
	var needed []uint32
	err := comparer{run, &needs, budget.FromContext(ctx)}.each(ctx, parts, func(t *comparedTrace) {
		needed = needed[:0]
		for from, to := 0, 0; from < len(t.spans); from = to {
			part := t.spans[from].part
			for to < len(t.spans) && t.spans[to].part == part {
				to++
			}
			if o.parts[part].add(t.spans[from:to], t.isCopy[from:to], parts[part].seg.info.Rows) {
				needed = append(needed, part)
			}
		}
		if len(needed) < 2 {
			return
		}
		o.pairs = o.pairs || t.hasPair()
		for _, part := range needed {
			x := &left[part]
			for x.traces[0].Index != t.index {
				x.traces = x.traces[1:]
			}
			o.parts[part].split = append(o.parts[part].split, x.traces[0])
		}
	})
	return o, err
}

// add notes the copies in a part of a trace, and reports whether it has other spans.
func (o *partOverlap) add(spans []placedSpan, isCopy []bool, rows int) (needed bool) {
	set := &o.redundant
	if needed = slices.Contains(isCopy, false); needed {
		set = &o.copies
	}
	for i := range spans {
		if !isCopy[i] {
			continue
		}
		if *set == nil {
			*set = columnar.NewBitmap(rows)
		}
		set.Set(spans[i].row)
	}
	return needed
}

// rootsApart reports whether a trace has different root spans in several segments. Only then can a root span be the
// first in its part of a trace, and not in the whole. The segments list the split traces as shared.
func (o *overlap) rootsApart(ctx context.Context, segments []*segment, sharedTraces int) (bool, error) {
	parts, rooted := sharedParts(segments), columnar.NewBitmap(sharedTraces)
	var needs readplan.Needs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyNestedParent)
	ctx, end := planParts(ctx, readplan.All, needs, parts)
	defer end()
	var (
		scan eval.Scan
		rows []uint32
	)
	defer scan.End()
	for i, part := range parts {
		if len(part.traces) == 0 {
			continue
		}
		isRoot, err := part.seg.rootTest(&scan, part.begin(ctx, &scan))
		if err != nil {
			return false, err
		}
		copies := o.parts[i].copies
		isOwnRoot := func(row uint32) bool { return isRoot(row) && (copies == nil || !copies.Has(row)) }
		for _, t := range part.traces {
			if rows = part.seg.appendRows(t.Number, rows[:0]); !slices.ContainsFunc(rows, isOwnRoot) {
				continue
			}
			if rooted.Has(uint32(t.Index)) {
				return true, nil
			}
			rooted.Set(uint32(t.Index))
		}
	}
	return false, nil
}

// rootTest returns a function that reports whether a row has no parent id. It applies to the given rows, which are
// whole traces in which no client and server share an id.
//
// A block computes parent ids from three columns, including the large one of span ids, so its nested parents are
// cheaper. They are not used if rows are damaged or hidden: such a row may be a client that shares its id with a
// server, which then has a nested parent even without a parent id.
func (p *segment) rootTest(scan *eval.Scan, rows columnar.Bitmap) (func(row uint32) bool, error) {
	if p.lost == nil {
		nested, err := scan.Optional(columnar.KeyNestedParent, rows)
		if nested != nil || err != nil {
			return func(row uint32) bool { return int32(nested.Codes[row]) < 0 }, err
		}
	}
	parent, err := scan.Intrinsic(columnar.KeyParentID, rows)
	return func(row uint32) bool { return parent.Int(row) == 0 }, err
}
