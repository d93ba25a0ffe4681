package dedup

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// No cache keeps the copies in a group with a segment that still grows. Each query would compare all trace ids again,
// and all spans of long traces. So the finished segments are compared among themselves, which is cached, and the
// growing ones only with those of the same time: the copies of a span have the same start. Only a test for roots
// needs the others too, for the traces that the growing segments have.

// dropCopies masks all but the first copy of the spans of shared traces, for a request that joins none or few.
func (c *divider) dropCopies(ctx context.Context, d *division) error {
	segments := d.segments
	var finished, growing []*segment
	for _, p := range segments {
		if isFinished(p) {
			finished = append(finished, p)
		} else {
			growing = append(growing, p)
		}
	}
	near := c.near(segments, growing)
	if !c.JoinTraces {
		finished = unsettled(finished)
	}
	if err := c.dropCopiesIn(ctx, d, finished, finished); err != nil {
		return err
	}
	if !c.canRecallEarly(d, near, growing) {
		return c.dropCopiesIn(ctx, d, near, growing)
	}
	if err := c.dropCopiesIn(ctx, d, growing, growing); err != nil {
		return err
	}
	for _, g := range growing {
		if err := c.dropEarlyCopies(ctx, d, g); err != nil {
			return err
		}
	}
	return nil
}

func isFinished(p *segment) bool {
	_, ok := p.seg.(columnar.Recaller)
	return ok
}

func onlyFinished(segments []*segment) []*segment {
	return slices.DeleteFunc(slices.Clone(segments), func(p *segment) bool { return !isFinished(p) })
}

// near returns the segments of a group with which some of them must be compared, including these.
func (c *divider) near(group, some []*segment) []*segment {
	if len(some) == len(group) {
		return group
	}
	return slices.DeleteFunc(slices.Clone(group), func(p *segment) bool {
		return !slices.ContainsFunc(some, func(s *segment) bool { return c.JoinTraces || mayShareTime(p.info, s.info) })
	})
}

// dropCopiesIn masks the copies within a group, of the traces that some of its segments have. If all segments of the
// group are finished, some must be the whole group.
func (c *divider) dropCopiesIn(ctx context.Context, d *division, group, some []*segment) error {
	if d.unnumbered {
		return c.compareOrRecall(ctx, d, group, some)
	}
	return c.dropListedCopies(ctx, d, group, some)
}

// dropListedCopies is dropCopiesIn for a group that lists its shared traces.
func (c *divider) dropListedCopies(ctx context.Context, d *division, group, some []*segment) error {
	parts := sharedWithin(group, some, d.shared)
	if len(parts) == 0 {
		return nil
	}
	o, err := c.recallOverlap(ctx, parts, identities())
	if err == nil {
		o.mask(parts)
		d.paired = d.paired || c.mustJoin(o)
	}
	return err
}

// mayShareTime reports whether two segments may have spans with the same start.
func mayShareTime(a, b *columnar.Info) bool {
	return hasWrongTimes(a) || hasWrongTimes(b) || (a.Start <= b.End && b.Start <= a.End)
}

// hasWrongTimes reports whether a segment has impossible times, so that its bounds may have overflowed.
func hasWrongTimes(info *columnar.Info) bool { return info.Start <= 0 || info.End < info.Start }

// sharedWithin returns the parts of the traces that lie in several segments of a group, and in one of some. It numbers
// them from 0, so that the result does not depend on other segments.
func sharedWithin(group, some []*segment, sharedTraces int) (parts []segmentTraces) {
	wanted, counts := columnar.NewBitmap(sharedTraces), make([]int32, sharedTraces)
	for _, p := range some {
		for _, t := range p.shared {
			wanted.Set(uint32(t.Index))
		}
	}
	for _, p := range group {
		for _, t := range p.shared {
			counts[t.Index]++
		}
	}
	indexes, next := counts, int32(0) // -1: left out
	for i, count := range counts {
		indexes[i] = -1
		if count > 1 && wanted.Has(uint32(i)) {
			indexes[i], next = next, next+1
		}
	}
	for _, p := range group {
		x := segmentTraces{seg: p}
		for _, t := range p.shared {
			if indexes[t.Index] >= 0 {
				x.traces = append(x.traces, sharedTrace{Number: t.Number, Index: int(indexes[t.Index])})
			}
		}
		if len(x.traces) > 0 {
			parts = append(parts, x)
		}
	}
	return parts
}
