package dedup

import (
	"context"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Use is the way in which a request uses a source. A request that needs whole traces must evaluate every trace in exactly one
// place. The places divide the traces by id ([IDRange]), and by the use of sources that only one of them can read.
type Use uint8

// The uses of sources.
const (
	UseAll Use = iota
	// UseToComplete reads the source only for traces that sources with UseAll have.
	UseToComplete
	// UseUnlessExcluded reads the source, except for traces that a source with UseToExclude has. Another place
	// evaluates those, with the spans of this source.
	UseUnlessExcluded
	// UseToExclude does not read the source, because another place evaluates its traces.
	UseToExclude
	// UseRecentBlock reads the source as [Options.RecentBlockTokens] says.
	UseRecentBlock
)

// usedSource is a source with a use other than UseAll, or with hidden rows.
type usedSource struct {
	columnar.Source
	use    Use
	hidden columnar.Hidden
}

// WithUse returns the source with a use.
func WithUse(s columnar.Source, use Use) columnar.Source {
	if use == UseAll {
		return s
	}
	return usedSource{s, use, hiddenOf(s)}
}

// WithHidden returns the source with more rows that no unit includes. It may change hidden.
func WithHidden(s columnar.Source, hidden columnar.Hidden) columnar.Source {
	if len(hidden) == 0 {
		return s
	}
	for segment, rows := range hiddenOf(s) {
		if hidden[segment] == nil {
			hidden[segment] = rows
		} else {
			hidden[segment].Or(rows)
		}
	}
	return usedSource{s, useOf(s), hidden}
}

func hiddenOf(s columnar.Source) columnar.Hidden {
	x, _ := s.(usedSource)
	return x.hidden
}

// excluded returns the rows of a segment of a source that are damaged or hidden, or nil. The caller does not change
// them.
func excluded(ctx context.Context, s columnar.Source, seg columnar.Segment) columnar.Bitmap {
	lost, hidden := columnar.DamageFrom(ctx).Lost(seg), hiddenOf(s)[seg]
	if lost == nil {
		return hidden
	}
	if hidden != nil {
		lost.Or(hidden)
	}
	return lost
}

func useOf(s columnar.Source) Use {
	if x, ok := s.(usedSource); ok {
		return x.use
	}
	return UseAll
}

// applyUses selects the traces of every segment that this request evaluates. The shared traces must be known.
func (c *divider) applyUses(ctx context.Context, d *division) error {
	segments := d.segments
	own, others := columnar.NewBitmap(d.shared), columnar.NewBitmap(d.shared)
	sides := false
	for _, p := range segments {
		sides = sides || p.use != UseAll
		for _, t := range p.shared {
			switch p.use {
			case UseToExclude:
				others.Set(uint32(t.Index))
			case UseAll, UseUnlessExcluded:
				own.Set(uint32(t.Index))
			case UseToComplete, UseRecentBlock:
			}
		}
	}
	if !sides || d.unnumbered || c.blocksFirst() {
		return nil
	}
	if err := c.applyRecentBlocks(ctx, d, own); err != nil {
		return err
	}
	for _, p := range segments {
		switch p.use {
		case UseToComplete:
			p.keepShared(func(index uint32) bool { return own.Has(index) && !others.Has(index) })
		case UseUnlessExcluded:
			p.dropShared(func(index uint32) bool { return others.Has(index) })
		case UseToExclude:
			p.keepShared(func(uint32) bool { return false })
		case UseAll, UseRecentBlock:
		}
	}
	return nil
}

// applyRecentBlocks selects the traces of recent blocks that are in own, by index, or have the right tokens. It adds
// the latter to own.
func (c *divider) applyRecentBlocks(ctx context.Context, d *division, own columnar.Bitmap) error {
	ctx, end := planSegments(ctx, traceIDs, d.segments, isRecentBlock)
	defer end()
	before := own.Clone()
	for _, p := range d.segments {
		if p.use != UseRecentBlock {
			continue
		}
		t, err := p.load(ctx)
		if err != nil {
			return err
		}
		kept := c.tracesWithTokens(t, d.chosen)
		for _, x := range p.shared {
			switch {
			case kept.Has(x.Number):
				own.Set(uint32(x.Index))
			case before.Has(uint32(x.Index)):
				kept.Set(x.Number)
			}
		}
		p.keep(kept)
	}
	return nil
}

// tracesWithTokens returns the traces of a recent block with the right tokens, restricted to the candidates if these
// are known.
func (c *divider) tracesWithTokens(t *columnar.Traces, chosen planner.IDs) columnar.Bitmap {
	kept := columnar.NewBitmap(len(t.IDs))
	if chosen == nil {
		for i, id := range t.IDs {
			if c.recentTokens.has(trace.Token(c.Tenant, id)) {
				kept.Set(uint32(i))
			}
		}
		return kept
	}
	for id := range chosen {
		if i, ok := slices.BinarySearchFunc(t.IDs, id, compareIDs); ok && c.recentTokens.has(trace.Token(c.Tenant, id)) {
			kept.Set(uint32(i))
		}
	}
	return kept
}

// blocksFirst reports whether spans of recent blocks count instead of their copies elsewhere.
func (c *divider) blocksFirst() bool { return c.recentTokens != nil && !c.JoinTraces }

// recentBlocksFirst sorts recent blocks first, so that their copies of spans count.
func recentBlocksFirst(segments []*segment) {
	sort.SliceStable(segments, func(i, j int) bool { return segments[i].use == UseRecentBlock && segments[j].use != UseRecentBlock })
}

// maskRecentBlocks applies the tokens to recent blocks, after copies of their spans were dropped from other segments.
func (c *divider) maskRecentBlocks(ctx context.Context, segments []*segment) error {
	if !c.blocksFirst() {
		return nil
	}
	if len(c.recentTokens) == 0 { // the blocks of other jobs, whose ids are not needed to leave them out
		for _, p := range segments {
			if isRecentBlock(p) {
				p.live = columnar.NewBitmap(p.info.Rows)
			}
		}
		return nil
	}
	ctx, end := planSegments(ctx, traceIDs, segments, isRecentBlock)
	defer end()
	for _, p := range segments {
		if p.use != UseRecentBlock {
			continue
		}
		before := p.live
		if err := c.maskTo(ctx, p, c.recentTokens, c.IDs); err != nil {
			return err
		}
		if before != nil {
			p.live.And(before)
		}
	}
	return nil
}

// keep masks all other traces, by number.
func (p *segment) keep(kept columnar.Bitmap) {
	live := columnar.NewBitmap(p.info.Rows)
	var rows []uint32
	for t, ok := kept.Next(0); ok; t, ok = kept.Next(t + 1) {
		rows = p.appendRows(t, rows[:0])
		for _, row := range rows {
			live.Set(row)
		}
	}
	p.shared = slices.DeleteFunc(p.shared, func(t sharedTrace) bool { return !kept.Has(t.Number) })
	p.live = live
}

// keepShared masks all shared traces except those that keep selects by index.
func (p *segment) keepShared(keep func(index uint32) bool) {
	kept := columnar.NewBitmap(p.numbers())
	for _, t := range p.shared {
		if keep(uint32(t.Index)) {
			kept.Set(t.Number)
		}
	}
	p.keep(kept)
}

// numbers returns an upper bound for the numbers of shared traces.
func (p *segment) numbers() int {
	n := 0
	for _, t := range p.shared {
		n = max(n, int(t.Number)+1)
	}
	return n
}

// dropShared masks the shared traces that drop selects by index.
func (p *segment) dropShared(drop func(index uint32) bool) {
	left := p.shared[:0]
	var rows []uint32
	for _, t := range p.shared {
		if !drop(uint32(t.Index)) {
			left = append(left, t)
			continue
		}
		p.ensureLive()
		rows = p.appendRows(t.Number, rows[:0])
		for _, row := range rows {
			p.live.Unset(row)
		}
	}
	p.shared = left
}
