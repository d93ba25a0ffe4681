package dedup

import (
	"context"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// divider holds the options of one request. Its methods are the steps of [divider.divide], and do not change it.
type divider struct {
	Options
	tokens, recentTokens tokenSet
	// afterStep lets tests check the invariants of a division; see invariants_test.go.
	afterStep func(step string, d *division)
}

func newDivider(o Options) *divider {
	if o.Run == nil {
		o.Run = Sequential
	}
	o.IDs = ascending(o.IDs)
	if HasAllTokens(o.Tokens) {
		o.Tokens = nil
	}
	return &divider{
		Options: o, tokens: newTokenSet(o.Tokens), recentTokens: newTokenSet(o.RecentBlockTokens),
		afterStep: func(string, *division) {},
	}
}

// division holds the state between two steps. A trace is wanted if it is within the ranges of ids and
// tokens, can be in the result, and is in chosen unless that is nil. These invariants hold:
//
//  1. Steps only mask rows, and damaged or hidden rows are masked by the first. So no such row reaches a unit.
//  2. From the step choose on, every segment that has live rows of a wanted trace lists it as shared if another one has
//     some too, and an index stands for the same trace in all segments. So later steps need look only at shared traces.
//  3. A span of a wanted trace is masked only if a copy stays live or goes into a joined unit, or if [Use] assigns it
//     to another place. So no span is lost.
//  4. At the end, no span of a wanted trace is in the units twice, and with JoinTraces each such trace is in one unit.
//     With OnlyRoots, its parts may stay apart if each shows the roots and times as the whole does.
//
// Other traces may keep their copies, because they cannot be in the result.
type division struct {
	segments []*segment
	shared   int         // number of shared traces; their indexes are lower
	chosen   planner.IDs // the only traces that the result needs; nil: unknown
	sampled  bool        // chosen lacks matching traces, see [NewestUnits]
	joined   []*Unit     // of shared traces, which were masked in the segments
	// unnumbered suspends invariant 2: shared traces are listed only within [divider.listAndDropCopies].
	unnumbered bool
	paired     bool // dropping copies has met traces that must be joined
}

// divide returns the units, newest first. A limit above 0 allows a sample of that many traces.
func (c *divider) divide(
	ctx context.Context, sources []columnar.Source, limit int,
) (_ []*Unit, sampled bool, err error) {
	own := budget.FromContext(ctx).Part()
	defer own.Release()
	ctx = budget.NewContext(ctx, own)

	named, ranges := c.namedTraces(sources), c.IDs
	if forbidsShortcuts(sources) {
		plain := *c
		plain.Candidates, plain.Ranker, plain.JoinTraces, plain.OnlyRoots = nil, nil, true, false
		c, named = &plain, nil
	}
	if named != nil {
		ranges = nil // looking the traces up masks all others
	}
	d := &division{segments: c.listSegments(ctx, sources, ranges)}
	defer c.shareDivision(ctx, d.segments)()
	for _, step := range []struct {
		name string
		run  func() error
	}{
		// Masking comes first, so that no later step is misled by a row that does not count: a hidden span must not make
		// its trace a candidate, and a damaged one must not be the copy that stays.
		{"mask", func() error { return c.maskAll(ctx, d.segments, ranges) }},
		// Choosing traces and numbering the shared ones is one step, because a choice spares comparing all ids.
		{"choose", func() error { return c.choose(ctx, d, named, limit) }},
		// A use depends on which other sources have a trace, so it needs the shared traces.
		{"uses", func() error { return c.applyUses(ctx, d) }},
		// Ranking must not see the traces of other places, which would displace those of this one. It comes before the
		// copies are removed because they do not affect it, and removing them from a few traces is cheaper.
		{"rank", func() error { return c.keepBest(ctx, d, limit) }},
		// Screening needs all parts that this place evaluates, and spares comparing the spans of the traces that fail.
		{"screen", func() error { return c.screenShared(ctx, d) }},
		// Only shared traces are compared across segments, so the repeats within a segment are a step of their own.
		{"repeats", func() error { return c.dropRepeated(ctx, d) }},
		{"copies", func() error { return c.countOnce(ctx, d) }},
		// A span of a recent block with another token is counted by another replica. Its copies here must be dropped
		// too, so the block is masked only after it has displaced them.
		{"recent blocks", func() error { return c.maskRecentBlocks(ctx, d.segments) }},
	} {
		if err := step.run(); err != nil {
			return nil, false, err
		}
		c.afterStep(step.name, d)
	}
	return c.units(d), d.sampled, nil
}

// forbidsShortcuts reports whether a test wants all traces compared and joined, as a reference for the cheaper ways.
func forbidsShortcuts(sources []columnar.Source) bool {
	return slices.ContainsFunc(sources, func(s columnar.Source) bool {
		_, ok := s.(interface{ NoShortcuts() })
		return ok
	})
}

// listSegments returns the segments that may have rows for the request, and last those of the margin. Of several copies
// of a span, that of the first segment stays.
func (c *divider) listSegments(
	ctx context.Context, sources []columnar.Source, ranges []IDRange,
) (segments []*segment) {
	var margin []*segment
	from, to := Widen(c.Start, c.End, c.Margin)
	for origin, src := range sources {
		for _, seg := range src.Segments() {
			info, lost := seg.Info(), excluded(ctx, src, seg)
			if OutsideTime(info, from, to) || outside(ranges, info) || lost.Count() == info.Rows {
				continue
			}
			p := &segment{
				source: src.Name(), use: useOf(src), seg: seg, info: info, lost: lost,
				nearHidden: hiddenOf(src)[seg] != nil, origin: origin,
			}
			if OutsideTime(info, c.Start, c.End) { // so it has no effect on which place evaluates a trace
				p.use, p.inMargin, margin = UseToComplete, true, append(margin, p)
				continue
			}
			if p.use == UseToExclude {
				p.live = columnar.NewBitmap(info.Rows)
			}
			segments = append(segments, p)
		}
	}
	if len(segments) == 0 { // there is no trace to complete
		return nil
	}
	if c.blocksFirst() {
		recentBlocksFirst(segments)
	}
	return append(segments, margin...)
}

// countOnce makes every span of the shared traces count once: in joined units, or in one of the segments.
func (c *divider) countOnce(ctx context.Context, d *division) (err error) {
	if !c.JoinTraces || d.unnumbered {
		if err := c.dropCopies(ctx, d); err != nil || !d.paired {
			return err
		}
		d.unnumbered = false
		d.shared, err = c.findShared(ctx, d.segments, sortedByID(d.segments), allTraces)
		if err != nil {
			return err
		}
	}
	return c.completeTraces(ctx, d)
}

// completeTraces is countOnce for a request with JoinTraces.
func (c *divider) completeTraces(ctx context.Context, d *division) error {
	segments := slices.DeleteFunc(slices.Clone(d.segments), (*segment).sharesNone)
	if len(segments) == 0 {
		return nil
	}
	needs, parts := identities(), sharedParts(segments)
	if d.chosen != nil && !c.OnlyRoots && compareSizes(parts).unequal > 0 { // spares their join a round trip
		needs = joinNeeds(needs, readplan.From(ctx))
	}
	if c.OnlyRoots && (c.RootNames || c.TraceTimes) { // spares sharing them a round trip
		needs.AddSummaries()
	}
	o, err := c.recallOverlap(ctx, parts, needs)
	if err != nil {
		return err
	}
	o.mask(parts)
	for i, p := range segments {
		p.shared = slices.Clone(o.parts[i].split)
	}
	if !c.OnlyRoots {
		d.joined, err = c.joinShared(ctx, segments, d.shared)
		return err
	}
	if c.mustJoin(o) {
		d.joined, err = c.joinSome(ctx, segments, d.shared, o.paired)
		if err != nil {
			return err
		}
	}
	if c.RootNames {
		err = c.shareRoots(ctx, segments, d.shared)
	}
	if err == nil && c.TraceTimes {
		err = shareTimes(ctx, segments, d.shared)
	}
	return err
}

// mustJoin reports whether some spans would pass for roots unless their traces are joined.
func (c *divider) mustJoin(o *overlap) bool {
	return c.JoinTraces && !c.NoRootTest && len(o.paired) > 0
}

// units returns the joined units and one for each segment with live rows, newest first.
func (c *divider) units(d *division) []*Unit {
	units := d.joined
	for _, p := range d.segments {
		if !p.isEmpty() && !p.inMargin { // what is left in the margin belongs to no trace of the range
			units = append(units, &Unit{
				Source: p.source, info: *p.info, seg: p.seg, live: p.live, noMatch: p.noMatch, nearHidden: p.nearHidden,
				roots: p.roots, origin: p.origin,
			})
		}
	}
	for _, u := range units {
		u.chosen, u.lazyFields, u.oneOf = d.chosen != nil, c.LazyFields, len(units)
	}
	sort.SliceStable(units, func(i, j int) bool {
		if a, b := units[i].seg == nil, units[j].seg == nil; a != b && !c.NewestFirst {
			return b // joining is expensive, and the other units may suffice
		}
		return units[i].info.End > units[j].info.End
	})
	return units
}
