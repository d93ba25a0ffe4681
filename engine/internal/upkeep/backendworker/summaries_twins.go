package backendworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
)

// The trace IDs of an hour are compared with the IDs of the nearest other blocks. Comparing all blocks would cost many
// times as much as all merges. The bounds are the number of blocks, and their traces as a multiple of the hour's
// traces. A small tenant may exceed that multiple.
const twinBlocks, twinFactor, twinTraces = 48, 4, 1 << 20

// findFarTwins notes the hours of [summary.FarTwins], and removes their summaries unless these have the mark.
func (s *summarizer) findFarTwins(ctx context.Context, b *hourBlocks, inputs []summary.Block) error {
	hours, err := s.farTwins(ctx, b, inputs)
	if _, failedBefore := s.failed[b.hour]; err != nil && failedBefore && ctx.Err() == nil {
		hours, err = summary.Hours{b.hour}, nil // a damaged neighbour must not cost the hour its whole summary
	}
	if err != nil {
		return err
	}
	for _, h := range hours {
		s.twins[h] = true
	}
	for _, text := range s.stored {
		if name, ok := summary.ParseName(text); ok && hours.Has(name.Hour) && !name.HasFarTwins() {
			s.changed = true
			if err := s.w.b.Delete(ctx, s.tenant+"/"+text); err != nil && !errors.Is(err, bucket.ErrNotFound) {
				return err
			}
		}
	}
	return nil
}

func (s *summarizer) farTwins(ctx context.Context, b *hourBlocks, inputs []summary.Block) (summary.Hours, error) {
	var own, others []columnar.Source
	var touching []*block.Meta
	for i, in := range inputs {
		if in.Extent.Hours.Has(b.hour) {
			own, touching = append(own, in.Source), append(touching, b.blocks[i])
		}
	}
	for _, m := range nearestBlocks(b.hour, touching, s.visible) {
		source, err := s.openBlock(ctx, m)
		if err != nil {
			return nil, fmt.Errorf("block %s: %w", m.ID, err)
		}
		others = append(others, source)
	}
	return summary.FarTwins(ctx, b.hour, own, others, pause.Point)
}

// nearestBlocks returns the blocks that most likely share traces with the blocks of an hour. With a wrong clock, the
// spans of a trace are still close by their arrival. If a span was delayed or took long, they are close by their times.
func nearestBlocks(h summary.Hour, own, visible []*block.Meta) (nearest []*block.Meta) {
	var room int64
	for _, m := range own {
		room += twinFactor * m.Traces
	}
	distances := map[*block.Meta]time.Duration{}
	for _, m := range visible {
		if len(own) == 0 || m.Spans == 0 || m.Format != "" || slices.Contains(own, m) {
			continue
		}
		d := max(m.Start.Sub(time.Unix(0, h.End())), time.Unix(0, h.Start()).Sub(m.End), 0)
		for _, o := range own {
			d = min(d, m.KeptSince().Sub(o.KeptSince()).Abs())
		}
		distances[m], nearest = d, append(nearest, m)
	}
	slices.SortStableFunc(nearest, func(a, b *block.Meta) int { return cmp.Compare(distances[a], distances[b]) })
	room = max(room, twinTraces)
	for i, m := range nearest {
		if i == twinBlocks || room <= 0 {
			return nearest[:i]
		}
		room -= m.Traces
	}
	return nearest
}
