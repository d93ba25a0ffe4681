package dedup

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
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
	ctx, end := planSegments(ctx, withContents(identities()), repeating, nil)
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
		if t.Distinct != nil && t.Distinct.Has(uint32(i)) {
			continue
		}
		if _, ok := only[id]; (ok || only == nil) && t.Offsets[i+1]-t.Offsets[i] > 1 {
			asked.traces = append(asked.traces, sharedTrace{Number: uint32(i), Index: i})
		}
	}
	c := comparer{run: Sequential, memory: budget.FromContext(ctx), expectsCopies: true}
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
	// paired lists the split traces in which a client and a server span have the same id, by ascending index. Only then
	// can a span be a root in its part of a trace, and not in the whole.
	paired []int
}

// partOverlap is the share of one segment in an overlap.
type partOverlap struct {
	copies columnar.Bitmap // the spans that an earlier segment has too; nil: none
	// split has the traces of which this segment and another have more than copies. Replication leaves none.
	split []sharedTrace
}

// findOverlap compares the live spans of the parts. It announces the needs, which include identities.
func findOverlap(ctx context.Context, parts []segmentTraces, needs readplan.Needs, run Runner) (*overlap, error) {
	o := &overlap{parts: make([]partOverlap, len(parts))}
	left := slices.Clone(parts)
	var needed []uint32 // the parts of the current trace that have more than copies
	isPaired := false
	expectsCopies := compareSizes(parts).suggestCopies()
	if expectsCopies {
		needs = withContents(needs)
	}
	c := comparer{run, &needs, budget.FromContext(ctx), expectsCopies}
	err := c.each(ctx, parts, func(t *comparedTrace) {
		for from, to := 0, 0; from < len(t.spans); from = to {
			part := t.spans[from].part
			for to < len(t.spans) && t.spans[to].part == part {
				to++
			}
			if o.parts[part].add(t.spans[from:to], t.isCopy[from:to], parts[part].seg.info.Rows) {
				needed = append(needed, part)
			}
		}
		isPaired = isPaired || (len(needed) > 1 && t.hasPair())
		if t.continues {
			return
		}
		defer func() {
			needed = needed[:0]
			isPaired = false
		}()
		slices.Sort(needed)
		needed = slices.Compact(needed)
		if len(needed) < 2 {
			return
		}
		if isPaired {
			o.paired = append(o.paired, t.index)
		}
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

// mask masks the copies in the parts that o describes.
func (o *overlap) mask(parts []segmentTraces) {
	for i, x := range parts {
		x.seg.ensureLive()
		x.seg.drop(o.parts[i].copies)
	}
}

// add notes the copies in a part of a trace, and reports whether it has other spans.
func (o *partOverlap) add(spans []placedSpan, isCopy []bool, rows int) (needed bool) {
	for i := range spans {
		if !isCopy[i] {
			needed = true
			continue
		}
		if o.copies == nil {
			o.copies = columnar.NewBitmap(rows)
		}
		o.copies.Set(spans[i].row)
	}
	return needed
}
