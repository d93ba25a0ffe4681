package tracepart

import (
	"cmp"
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// All is the depth that has no limit.
const All = -1

// Filter keeps the spans that a query finds, and some levels of their relatives.
type Filter struct {
	pipe                   eval.Pipeline
	ancestors, descendants int
	needsWholeTrace        bool
}

// NewFilter compiles a search. Its errors are those of search.Prepare.
func NewFilter(text string, ancestors, descendants int) (*Filter, error) {
	q, err := traceql.Parse(text)
	if err != nil {
		return nil, err
	}
	if q.Pipeline == nil {
		return nil, &eval.UnsupportedError{What: "a metrics query in a lookup"}
	}
	pipe, err := eval.NewPipeline(q.Pipeline)
	return &Filter{pipe, ancestors, descendants, q.NeedsWholeTraces()}, err
}

// NeedsWholeTrace reports whether the query combines several spans. [Filter.Apply] then needs the trace in one part.
func (f *Filter) NeedsWholeTrace() bool { return f.needsWholeTrace }

// Apply returns the kept spans of a trace, and the number of the others.
func (f *Filter) Apply(ctx context.Context, all Spans) (_ []byte, dropped int, err error) {
	memory := budget.FromContext(ctx).Part()
	defer memory.Release()
	above, below, err := f.relatives(ctx, all, memory)
	if err != nil {
		return nil, 0, err
	}
	out := &output{memory: memory}
	err = f.evaluate(ctx, all, func(b *batch) error {
		kept := b.matches
		for row := range uint32(b.rows) {
			if above[b.id(row)] || below[b.parent(row)] {
				kept.Set(row)
			}
		}
		dropped += b.rows - kept.Count()
		return columnar.VisitSpans(ctx, b.segment, kept.Append(nil), &walker{ctx: ctx, out: out, span: out.add})
	})
	if err != nil {
		return nil, 0, err
	}
	return out.b.Append(nil), dropped, nil
}

// idSet is a set of span IDs. It never has 0, which stands for no parent.
type idSet map[uint64]bool

// sizeID is the memory of an ID in an idSet, or in a map of lists.
const sizeID = 64

func (s idSet) add(id uint64, memory *budget.Budget) error {
	if id == 0 || s[id] {
		return nil
	}
	s[id] = true
	return memory.Take(sizeID)
}

// relatives returns the IDs of the kept ancestors, and those of the spans whose children are kept.
func (f *Filter) relatives(ctx context.Context, all Spans, memory *budget.Budget) (above, below idSet, err error) {
	above = idSet{}
	below = idSet{}
	if f.ancestors == 0 && f.descendants == 0 {
		return above, below, nil
	}
	parents := idSet{}
	err = f.evaluate(ctx, all, func(b *batch) (err error) {
		for row := uint32(0); int(row) < b.rows && err == nil; row++ {
			err = parents.add(b.parent(row), memory)
			if b.matches.Has(row) && f.ancestors != 0 {
				err = cmp.Or(err, above.add(b.parent(row), memory))
			}
			if b.matches.Has(row) && f.descendants != 0 {
				err = cmp.Or(err, below.add(b.id(row), memory))
			}
		}
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	// Each further level leads over a span with children, so the links of the leaves are not needed.
	up := map[uint64][]uint64{}
	down := map[uint64][]uint64{}
	var s trace.Summary
	err = all.walk(ctx, nil, func(raw []byte) error {
		if err := trace.ReadSummary(raw, &s); err != nil || !parents[number(s.SpanID)] || s.ParentID.IsZero() {
			return err
		}
		id := number(s.SpanID)
		parent := number(s.ParentID)
		up[id] = append(up[id], parent)
		down[parent] = append(down[parent], id)
		return memory.Take(4 * sizeID)
	})
	above.extend(up, f.ancestors)
	below.extend(down, f.descendants)
	return above, below, err
}

// extend follows links from the IDs of the first level up to the last one.
func (s idSet) extend(links map[uint64][]uint64, levels int) {
	var level []uint64
	for id := range s {
		level = append(level, id)
	}
	for ; len(level) > 0 && levels != 1; levels-- {
		var next []uint64
		for _, from := range level {
			for _, id := range links[from] {
				if !s[id] {
					s[id] = true
					next = append(next, id)
				}
			}
		}
		level = next
	}
}

// batch holds some spans as columns, and those that match.
type batch struct {
	segment      columnar.Segment
	rows         int
	matches      columnar.Bitmap
	ids, parents *columnar.Vector
}

func (b *batch) id(row uint32) uint64     { return uint64(b.ids.Int(row)) }
func (b *batch) parent(row uint32) uint64 { return uint64(b.parents.Int(row)) }

const (
	// batchBytes is the size of the spans that a filter on single spans evaluates at a time.
	batchBytes = 1 << 20
	// columnsPerByte estimates the memory of the columns of a whole trace per byte of its encoding.
	columnsPerByte = 4
)

// evaluate runs the query on one batch after the other.
func (f *Filter) evaluate(ctx context.Context, all Spans, visit func(*batch) error) error {
	if f.needsWholeTrace {
		return all(func(otlp []byte) error {
			memory := budget.FromContext(ctx).Part()
			defer memory.Release()
			if err := memory.Take(columnsPerByte * int64(len(otlp))); err != nil {
				return err
			}
			return f.evaluateBatch(ctx, otlp, visit)
		})
	}
	pending := new(output)
	flush := func() error {
		otlp := pending.b.Append(nil)
		pending.b = trace.Builder{}
		pending.resource.isNew = true
		return f.evaluateBatch(ctx, otlp, visit)
	}
	err := all.walk(ctx, pending, func(raw []byte) error {
		if err := pending.add(raw); err != nil || pending.b.Bytes() < batchBytes {
			return err
		}
		return flush()
	})
	if err != nil {
		return err
	}
	return flush()
}

func (f *Filter) evaluateBatch(ctx context.Context, otlp []byte, visit func(*batch) error) error {
	source, err := recent.NewSource("trace", otlp)
	if err != nil || len(source.Segments()) == 0 {
		return err
	}
	ctx, end := budget.Step(ctx)
	defer end()
	var s eval.Scan
	s.Begin(ctx, source.Segments()[0], nil)
	defer s.End()
	found, err := f.pipe.Run(&s, eval.Spansets{Rows: s.Rows().Clone()})
	if err != nil {
		return err
	}
	ids, ofIDs := s.Intrinsic(columnar.KeySpanID, nil)
	parents, ofParents := s.Intrinsic(columnar.KeyParentID, nil)
	if err := cmp.Or(ofIDs, ofParents); err != nil {
		return err
	}
	return visit(&batch{segment: s.Segment(), rows: s.Len, matches: found.Rows, ids: ids, parents: parents})
}
