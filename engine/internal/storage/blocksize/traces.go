package blocksize

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// maxTraces bounds the ranking of traces, because each is looked up in all measured blocks.
const maxTraces = 32

// largestTrace returns the most spans that a trace has in a row group. It is their average if the footer does not say.
func largestTrace(s columnar.Segment) int64 {
	if own, ok := s.(interface{ LargestTrace() (int64, bool) }); ok {
		if spans, known := own.LargestTrace(); known {
			return spans
		}
	}
	return int64(s.Info().Rows / max(s.Info().Traces, 1))
}

// rankTraces returns the traces that have the most spans in one row group, with their spans in all measured blocks.
// The n largest of these parts lie in the n row groups with the largest traces, so it reads the IDs of no others.
func (m *measurement) rankTraces(ctx context.Context, limit int) []traceapi.SizeShare {
	groups := slices.Clone(m.groups)
	slices.SortStableFunc(groups, func(a, b rowGroup) int { return cmp.Compare(b.largest, a.largest) })
	groups = groups[:min(len(groups), 2*maxTraces)] // one trace may be the largest in many
	limit = min(limit, maxTraces)
	parts := map[trace.ID]uint32{}
	m.each(allOf(groups), concurrentRead, func(i int, _ float64) (block.ID, error) {
		source, err := m.blocks.OpenWithoutFields(ctx, m.tenant, groups[i].block)
		if err != nil {
			return groups[i].block, err
		}
		traces, err := source.Segments()[groups[i].index].Traces(ctx)
		if err != nil {
			return groups[i].block, err
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		for t, id := range traces.IDs {
			parts[id] = max(parts[id], traces.Offsets[t+1]-traces.Offsets[t])
		}
		for _, id := range byLargest(parts)[min(limit, len(parts)):] {
			delete(parts, id)
		}
		return groups[i].block, nil
	})
	ranking := m.measureTraces(ctx, byLargest(parts))
	slices.SortStableFunc(ranking, func(a, b traceapi.SizeShare) int { return cmp.Compare(b.Spans, a.Spans) })
	return ranking
}

func allOf[T any](items []T) map[int]float64 {
	return choose(items, len(items), func(T) float64 { return 1 })
}

func byLargest(spans map[trace.ID]uint32) []trace.ID {
	return slices.SortedFunc(maps.Keys(spans), func(a, b trace.ID) int {
		return cmp.Or(cmp.Compare(spans[b], spans[a]), a.Compare(b))
	})
}

// measureTraces counts the stored spans of some traces. Their bytes follow from their share of each row group.
func (m *measurement) measureTraces(ctx context.Context, ids []trace.ID) []traceapi.SizeShare {
	shares := make([]traceapi.SizeShare, len(ids))
	for i, id := range ids {
		shares[i] = traceapi.SizeShare{Name: id.String(), Estimated: true}
	}
	blocks := slices.CompactFunc(slices.Clone(m.groups), func(a, b rowGroup) bool { return a.block == b.block })
	m.each(allOf(blocks), concurrentRead, func(i int, _ float64) (block.ID, error) {
		source, err := m.blocks.OpenWithoutFields(ctx, m.tenant, blocks[i].block)
		if err != nil {
			return blocks[i].block, err
		}
		var rows []uint32
		for _, s := range source.Segments() {
			for k, id := range ids {
				if rows, err = s.Find(ctx, id, rows[:0]); err != nil {
					return blocks[i].block, err
				}
				m.mu.Lock()
				shares[k].Spans += int64(len(rows))
				shares[k].Bytes += s.Info().Bytes * int64(len(rows)) / int64(max(s.Info().Rows, 1))
				m.mu.Unlock()
			}
		}
		return blocks[i].block, nil
	})
	return shares
}
