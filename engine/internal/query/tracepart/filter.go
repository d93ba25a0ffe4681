package tracepart

import (
	"cmp"
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// All is the depth that has no limit.
const All = -1

// Filter keeps the spans that a query finds, and some levels of their relatives.
type Filter struct {
	pipe                   eval.Pipeline
	ancestors, descendants int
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
	return &Filter{pipe, ancestors, descendants}, err
}

// Apply returns the kept spans of a trace, and the number of the others. A query that combines several spans needs the
// trace in one piece.
func (f *Filter) Apply(ctx context.Context, all Pieces) (_ []byte, dropped int, err error) {
	memory := budget.FromContext(ctx).Part()
	defer memory.Release()
	above, below, err := f.relatives(ctx, all, memory)
	if err != nil {
		return nil, 0, err
	}
	out := &output{memory: memory}
	err = f.evaluate(ctx, all, func(b *batch) error {
		kept := b.matches.Clone()
		for row := range b.Rows().All {
			if above[b.id(row)] || below[b.parent(row)] {
				kept.Set(row)
			}
		}
		dropped += b.Rows().Count() - kept.Count()
		if kept.Empty() {
			return nil
		}
		writer := &walker{ctx: ctx, out: out, write: out.add}
		//nolint:contextcheck // the scan's context derives from ctx
		return columnar.VisitSpans(b.Context, b.Segment(), kept.Append(nil), writer)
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
func (f *Filter) relatives(ctx context.Context, all Pieces, memory *budget.Budget) (above, below idSet, err error) {
	above = idSet{}
	below = idSet{}
	if f.ancestors == 0 && f.descendants == 0 {
		return above, below, nil
	}
	parents := idSet{}
	err = f.evaluate(ctx, all, func(b *batch) (err error) {
		for row := range b.Rows().All {
			err = cmp.Or(err, parents.add(b.parent(row), memory))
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
	err = f.evaluate(ctx, all, func(b *batch) (err error) {
		for row := range b.Rows().All {
			id := b.id(row)
			parent := b.parent(row)
			if parents[id] && parent != 0 {
				up[id] = append(up[id], parent)
				down[parent] = append(down[parent], id)
				err = cmp.Or(err, memory.Take(4*sizeID))
			}
		}
		return err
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

// batch is the scan of a piece, with the rows that match.
type batch struct {
	*eval.Scan
	matches      columnar.Bitmap
	ids, parents *columnar.Vector
}

func (b *batch) id(row uint32) uint64     { return uint64(b.ids.Int(row)) }
func (b *batch) parent(row uint32) uint64 { return uint64(b.parents.Int(row)) }

// evaluate runs the query on one piece after the other.
func (f *Filter) evaluate(ctx context.Context, all Pieces, visit func(*batch) error) error {
	return all.scan(ctx, func(s *eval.Scan) error {
		found, err := f.pipe.Run(s, eval.Spansets{Rows: s.Rows().Clone()})
		if err != nil {
			return err
		}
		ids, ofIDs := s.Intrinsic(columnar.KeySpanID, s.Rows())
		parents, ofParents := s.Intrinsic(columnar.KeyParentID, s.Rows())
		if err := cmp.Or(ofIDs, ofParents, ctx.Err()); err != nil {
			return err
		}
		return visit(&batch{Scan: s, matches: found.Rows, ids: ids, parents: parents})
	})
}
