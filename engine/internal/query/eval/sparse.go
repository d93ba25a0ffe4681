package eval

import (
	"maps"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// The methods below let a loop over thousands of attributes cost what their values cost.

// Fields returns [columnar.Info.Fields], which a segment of joined traces may have only after this call.
func (s *Scan) Fields() []columnar.Field {
	if joined, ok := s.seg.(interface{ ListFields() }); ok {
		joined.ListFields()
	}
	return s.Info.Fields
}

// Overflow returns the overflow list of the segment and the sorted keys that have a column, or nil if each attribute
// must be read by itself.
func (s *Scan) Overflow() (list columnar.Overflower, columnKeys []string) {
	list, ok := s.seg.(columnar.Overflower)
	if ok {
		columnKeys, ok = list.ColumnKeys(nil)
	}
	repeats, err := s.repeatedKeys()
	if !ok || err != nil { // the columns report the error
		return nil, nil
	}
	columnKeys = slices.AppendSeq(columnKeys, maps.Keys(repeats)) // the list has only their first values
	slices.Sort(columnKeys)
	return list, slices.Compact(columnKeys)
}

// SparseRows appends, in ascending order, the rows of within that may have an attribute. It returns false if the
// columns of the attribute do not list their rows, list more than most of them, or are too large to read at once.
func (s *Scan) SparseRows(
	dst []uint32, a *traceql.Attr, within columnar.Bitmap, most int,
) (_ []uint32, sparse bool, _ error) {
	if (&comparison{attr: a}).strategy() != bySpan || s.textColumns(a).batches() != nil {
		return dst, false, nil
	}
	set, first := s.Columns(columnar.ScopeSpan, a.Name), len(dst)
	for i := range set.Columns {
		v, err := s.read(set, i, within)
		if err != nil || v.Rows == nil {
			return dst[:first], false, err
		}
		for _, row := range v.Rows {
			if within.Has(row) {
				dst = append(dst, row)
			}
			if len(dst)-first > most {
				return dst[:first], false, nil
			}
		}
	}
	if len(set.Columns) > 1 {
		slices.Sort(dst[first:])
	}
	return dst[:first+len(slices.Compact(dst[first:]))], true, nil
}

// Forget frees the values of a span attribute. Getters of the attribute must not be called afterwards.
func (s *Scan) Forget(a *traceql.Attr) {
	if (&comparison{attr: a}).strategy() == bySpan {
		s.release(s.Columns(columnar.ScopeSpan, a.Name).reads)
	}
}

// release returns the memory of reads to the budget, and keeps it for the next ones.
func (s *Scan) release(reads []columnRead) {
	for i, r := range reads {
		if r.vec == nil {
			continue
		}
		if s.sum != nil && s.sum.spanNames == r.vec { // the summaries were computed within a batch of names
			s.sum = nil
		}
		s.Memory.Return(r.taken)
		s.taken -= r.taken
		r.vec.Reset()
		s.free = append(s.free, columnRead{vec: r.vec, have: r.have[:0]})
		reads[i] = columnRead{}
	}
}
