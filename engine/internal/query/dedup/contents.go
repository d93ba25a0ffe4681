package dedup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// repeatsWithoutContent returns the spans whose id and kind occur twice in a trace, and whose content is not known yet.
// The caller must set it. The parts of a split trace usually have none, so that nothing more is read.
func (b *spanBatch) repeatsWithoutContent() spansByPart {
	var table spanTable
	wanted := make(spansByPart, len(b.parts))
	for i := range b.indexes {
		spans := b.trace(i)
		if !slices.ContainsFunc(spans, func(x placedSpan) bool { return x.content == 0 }) {
			continue
		}
		for first, again := range table.repeats(spans, byIDAndKind) {
			for _, x := range [...]*placedSpan{&spans[first], &spans[again]} {
				if x.content == 0 {
					x.content = 1 // for now, so that it is listed once
					wanted[x.part] = append(wanted[x.part], x)
				}
			}
		}
	}
	return wanted
}

// takeStoredContents sets the contents that the segments store, and leaves the other spans in the lists.
func (b *spanBatch) takeStoredContents(ctx context.Context, run Runner, wanted spansByPart) error {
	if wanted.isEmpty() {
		return nil
	}
	var parts []segmentTraces
	for i, x := range b.parts {
		if len(wanted[i]) > 0 {
			parts = append(parts, x)
		}
	}
	ctx, end := planParts(ctx, readplan.All, withContents(readplan.Needs{}), parts)
	defer end()
	return run(len(b.parts), func(i int) error {
		err := b.parts[i].readInts(ctx, columnar.KeyContent, wanted[i], func(s *placedSpan, content int64) {
			s.content = trace.Content(content)
		})
		wanted[i] = slices.DeleteFunc(wanted[i], func(s *placedSpan) bool { return s.content != 0 })
		return err
	})
}

// setContents reads the contents of some spans of each part.
func (b *spanBatch) setContents(
	ctx context.Context, run Runner, wanted spansByPart, read columnar.ContentReader,
) error {
	if wanted.isEmpty() {
		return nil
	}
	ctx, end := planParts(ctx, readplan.OnMatch, readplan.Needs{Spans: true}, b.parts)
	defer end()
	return run(len(b.parts), func(i int) error { return b.parts[i].seg.setContents(ctx, wanted[i], read) })
}

func (p *segment) setContents(ctx context.Context, spans []*placedSpan, read columnar.ContentReader) error {
	if len(spans) == 0 {
		return nil
	}
	ctx, end := budget.Step(ctx) // whole spans take as much memory as the evaluation of a unit
	defer end()
	slices.SortFunc(spans, func(a, b *placedSpan) int { return cmp.Compare(a.row, b.row) })
	rows := make([]uint32, len(spans))
	for i, x := range spans {
		rows[i] = x.row
	}
	contents, err := read(ctx, p.seg, rows)
	for i, c := range contents {
		spans[i].content = c
	}
	return err
}

// readInts calls set with each of some spans and its value of an intrinsic, which is 0 if the segment lacks the column.
func (x segmentTraces) readInts(
	ctx context.Context, key string, spans []*placedSpan, set func(*placedSpan, int64),
) error {
	if len(spans) == 0 {
		return nil
	}
	var scan eval.Scan
	within := x.begin(ctx, &scan)
	defer scan.End()
	values, err := scan.Optional(key, within)
	if err != nil {
		return fmt.Errorf("%s: %w", x.seg.source, err)
	}
	for _, s := range spans {
		if values == nil {
			set(s, 0)
		} else {
			set(s, values.Int(s.row))
		}
	}
	return nil
}
