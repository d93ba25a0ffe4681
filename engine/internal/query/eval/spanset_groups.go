package eval

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// [Scan.inRounds] passes over the segment once for each group of its longest trace, which may have thousands. Filters
// do not depend on the group, so operators between them need one pass.

// hasOnlyFilters reports whether a stage consists of filters and the operators between them.
func hasOnlyFilters(x stage) bool {
	switch x := x.(type) {
	case filterStage:
		return true
	case opStage:
		return hasOnlyFilters(x.left) && hasOnlyFilters(x.right)
	case stages:
		return !slices.ContainsFunc(x, func(inner stage) bool { return !hasOnlyFilters(inner) })
	}
	return false
}

// runOnGroups is Run for grouped spansets, if the stage has only filters. A row is in at most one spanset.
func (o opStage) runOnGroups(s *Scan, in Spansets) (Spansets, error) {
	l, err := o.left.Run(s, in)
	if err != nil {
		return in, err
	}
	r, err := o.right.Run(s, in)
	if err != nil {
		return in, err
	}
	add, err := o.combiner(s, l.Rows, r.Rows)
	if err != nil {
		return in, err
	}
	out := Spansets{Rows: s.Bitmap(), Grouped: true}
	for _, set := range in.Sets {
		if err := add(keep(set.Rows, l.Rows), keep(set.Rows, r.Rows), out.Rows); err != nil {
			return in, err
		}
		if kept := keep(set.Rows, out.Rows); len(kept) > 0 {
			out.Sets = append(out.Sets, Spanset{set.Trace, kept, set.Attrs})
		}
	}
	return out, s.Context.Err()
}

// combine adds the result of an operator for one spanset to out.
type combine func(left, right []uint32, out columnar.Bitmap) error

func (o opStage) combiner(s *Scan, l, r columnar.Bitmap) (combine, error) {
	if o.op != traceql.OpOr && o.op != traceql.OpAnd {
		return o.relater(s, l, r)
	}
	return func(left, right []uint32, out columnar.Bitmap) error {
		if o.op == traceql.OpOr || (len(left) > 0 && len(right) > 0) {
			for _, row := range slices.Concat(left, right) {
				out.Set(row)
			}
		}
		return nil
	}, nil
}
