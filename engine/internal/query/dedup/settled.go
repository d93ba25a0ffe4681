package dedup

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// blockSegment is a row group of a block. No two row groups of one block share a trace.
type blockSegment interface {
	// IsDisjointFrom reports whether the blocks of two segments are known to share no span.
	IsDisjointFrom(columnar.Segment) bool
}

// extent is the time range of the segments of a source.
type extent struct {
	first      *segment
	start, end int64
	mayShare   bool
}

// unsettled returns the segments of those sources that may share a span with another source, or have it twice. Only
// these need be compared to count each span once. Settled blocks still share traces, so a request that joins the parts
// of traces needs all segments.
func unsettled(segments []*segment) []*segment {
	bySource := map[int]*extent{}
	var all []*extent
	for _, p := range segments {
		x := bySource[p.origin]
		if x == nil {
			_, isBlock := p.seg.(blockSegment)
			x = &extent{first: p, start: p.info.Start, end: p.info.End, mayShare: !isBlock}
			bySource[p.origin], all = x, append(all, x)
		}
		x.start, x.end = min(x.start, p.info.Start), max(x.end, p.info.End)
		if hasWrongTimes(p.info) {
			x.start, x.end = math.MinInt64, math.MaxInt64
		}
	}
	slices.SortFunc(all, func(a, b *extent) int { return cmp.Compare(a.start, b.start) })
	for i, a := range all {
		block, isBlock := a.first.seg.(blockSegment)
		for _, b := range all[i+1:] {
			if b.start > a.end {
				break
			}
			if (!a.mayShare || !b.mayShare) && (!isBlock || !block.IsDisjointFrom(b.first.seg)) {
				a.mayShare, b.mayShare = true, true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(segments), func(p *segment) bool { return !bySource[p.origin].mayShare })
}

// groupsPerComparison bounds the memory of [Copies].
const groupsPerComparison = 8

// Copies returns the rows of a block whose spans another block has too. Segments without such rows have no entry.
// Unlike a query, it fails if anything that it needs is damaged.
func Copies(ctx context.Context, of, in columnar.Source) (columnar.Hidden, error) {
	own, others := of.Segments(), in.Segments()
	c, copies := newDivider(Options{}), columnar.Hidden{}
	larger := own
	if len(others) > len(own) {
		larger = others
	}
	for groups := range slices.Chunk(larger, groupsPerComparison) {
		ids := []IDRange{{First: groups[0].Info().MinID, Last: groups[len(groups)-1].Info().MaxID}}
		d := &division{segments: c.listSegments(ctx, []columnar.Source{in, of}, ids), unnumbered: true}
		if err := c.dropCopiesIn(ctx, d, d.segments, d.segments); err != nil {
			return nil, err
		}
		for _, p := range d.segments {
			if rows := p.maskedRows(); rows != nil && p.origin == 1 {
				if before := copies[p.seg]; before != nil {
					rows.Or(before)
				}
				copies[p.seg] = rows
			}
		}
	}
	return copies, nil
}
