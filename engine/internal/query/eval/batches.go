package eval

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// InBatches calls f with ascending parts of within, such that the values of the attributes in each part take a few
// megabytes. Usually the only part is within itself. f must not keep the part, or getters of the attributes.
func (s *Scan) InBatches(within columnar.Bitmap, attrs []*traceql.Attr, f func(part columnar.Bitmap) error) error {
	var long []*ColumnSet
	var starts []uint32
	for _, a := range attrs {
		set := s.textColumns(a)
		if rows := set.batches(); len(rows) > 0 && !slices.Contains(long, set) {
			long, starts = append(long, set), append(starts, rows...)
		}
	}
	if len(long) == 0 {
		return f(within)
	}
	// A read adds to the rows that were read before, and getters from before this call rely on those. So the batches
	// get reads of their own, which are released after each.
	for _, set := range long {
		before := set.reads
		set.reads = make([]columnRead, len(before))
		defer func() { set.reads = before }()
	}
	slices.Sort(starts)
	for part := range within.Split(starts) {
		err := f(part)
		for _, set := range long {
			s.release(set.reads)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// IsLong reports whether [Scan.InBatches] may divide the rows for an attribute.
func (s *Scan) IsLong(a *traceql.Attr) bool { return len(s.textColumns(a).batches()) > 0 }

// attrsOf lists the attributes of an expression.
func attrsOf(expr traceql.Field) (attrs []*traceql.Attr) {
	traceql.WalkFields(&traceql.Pipeline{Stages: []traceql.Stage{&traceql.Filter{Expr: expr}}}, func(f traceql.Field) {
		if a, ok := f.(*traceql.Attr); ok {
			attrs = append(attrs, a)
		}
	})
	return attrs
}

// textColumns returns the columns of an attribute that may hold long text in the rows of spans, or nil. The
// batches of a span also serve for its parent, which is stored near it.
func (s *Scan) textColumns(a *traceql.Attr) *ColumnSet {
	switch {
	case eventsKey(a) != "":
		return s.Columns(columnar.ScopeIntrinsic, eventsKey(a))
	case a.Intrinsic == traceql.Name || a.Intrinsic == traceql.StatusMessage:
		return s.Columns(columnar.ScopeIntrinsic, IntrinsicColumns[a.Intrinsic])
	case a.Intrinsic == traceql.NotIntrinsic && (a.Scope == traceql.ScopeSpan || a.Scope == traceql.ScopeNone):
		return s.Columns(columnar.ScopeSpan, a.Name)
	}
	return nil
}

// batches returns the rows at which a batch of one of the columns starts. c may be nil.
func (c *ColumnSet) batches() (starts []uint32) {
	if c == nil {
		return nil
	}
	for _, column := range c.Columns {
		if b, ok := column.(columnar.Batcher); ok {
			starts = append(starts, b.Batches()...)
		}
	}
	return starts
}
