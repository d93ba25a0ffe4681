package dedup

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// spansByPart lists some spans of a batch for each of its parts.
type spansByPart [][]*placedSpan

func (s spansByPart) isEmpty() bool {
	return !slices.ContainsFunc(s, func(spans []*placedSpan) bool { return len(spans) > 0 })
}

// separateCrowded handles the traces with too many spans of one id for their stored hashes. It first adds the starts
// to their ids, which reads one more column, and reads whole spans only where that is not enough.
func (b *spanBatch) separateCrowded(ctx context.Context, run Runner) error {
	crowded, indexes := b.crowdedSpans()
	if crowded.isEmpty() {
		return nil
	}
	b.changedIDs = indexes
	if err := run(len(b.parts), func(i int) error { return b.parts[i].addStarts(ctx, crowded[i]) }); err != nil {
		return err
	}
	crowded, _ = b.crowdedSpans()
	return b.setContents(ctx, run, crowded, new(columnar.ContentNumbers).Contents)
}

// crowdedSpans returns all spans of the crowded traces, and the ascending indexes of these.
func (b *spanBatch) crowdedSpans() (out spansByPart, indexes []int) {
	out = make(spansByPart, len(b.parts))
	for i, index := range b.indexes {
		spans := b.trace(i)
		if !columnar.Crowded(len(spans), func(k int) uint64 { return spans[k].id }) {
			continue
		}
		indexes = append(indexes, index)
		for k, x := range spans {
			out[x.part] = append(out[x.part], &spans[k])
		}
	}
	return out, indexes
}

// addStarts replaces the ids of spans by their [columnar.NamesakeKey].
func (x segmentTraces) addStarts(ctx context.Context, spans []*placedSpan) error {
	return x.readInts(ctx, columnar.KeyStart, spans, func(s *placedSpan, start int64) {
		s.id = columnar.NamesakeKey(s.id, start)
	})
}
