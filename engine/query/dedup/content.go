package dedup

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
)

// completeContents computes the contents that their segments do not store, of the spans whose id and kind occur twice
// in a trace. The parts of a split trace usually have none, so that nothing is read.
func completeContents(ctx context.Context, parts []segmentTraces, all spanIdentities, run Runner) error {
	counts, repeated := map[spanKey]int{}, findRepeatedIDs(parts, all)
	for i := range parts {
		for index, x := range parts[i].spans(all[i]) {
			if x.content == 0 && repeated.mayRepeat(index, x) {
				counts[x.key(index)] = 0
			}
		}
	}
	if len(counts) == 0 {
		return nil
	}
	for i := range parts {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		for index, x := range parts[i].spans(all[i]) {
			if !repeated.mayRepeat(index, x) {
				continue
			}
			key := x.key(index)
			key.content = 0
			if n, ok := counts[key]; ok {
				counts[key] = n + 1
			}
		}
	}
	ctx, end := planParts(ctx, readplan.OnMatch, readplan.Needs{Spans: true}, parts)
	defer end()
	return run(len(parts), func(i int) error {
		var wanted []*spanIdentity
		for index, x := range parts[i].spans(all[i]) {
			if x.content == 0 && repeated.mayRepeat(index, x) && counts[x.key(index)] > 1 {
				wanted = append(wanted, x)
			}
		}
		return parts[i].seg.setContents(ctx, wanted)
	})
}

// spans yields the spans of the traces, each with the index of its trace.
func (x *segmentTraces) spans(byTrace [][]spanIdentity) iter.Seq2[int, *spanIdentity] {
	return func(yield func(int, *spanIdentity) bool) {
		for k, spans := range byTrace {
			for i := range spans {
				if !yield(x.traces[k].Index, &spans[i]) {
					return
				}
			}
		}
	}
}

func (p *segment) setContents(ctx context.Context, spans []*spanIdentity) error {
	slices.SortFunc(spans, func(a, b *spanIdentity) int { return cmp.Compare(a.row, b.row) })
	rows := make([]uint32, len(spans))
	for i, x := range spans {
		rows[i] = x.row
	}
	contents, err := columnar.Contents(ctx, p.seg.Segment, rows)
	for i, c := range contents {
		spans[i].content = c
	}
	return err
}
