package eval

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Eval implements [Condition].
func (l *comparison) Eval(s *Scan, within, out columnar.Bitmap) error {
	st, err := l.state(s)
	if err != nil || st.zero {
		return err
	}
	evalPart := func(part columnar.Bitmap) error { return l.eval(s, st, part, out) }
	return s.InBatches(within, []*traceql.Attr{l.attr}, evalPart)
}

func (l *comparison) eval(s *Scan, st *comparisonState, within, out columnar.Bitmap) error {
	switch l.strategy() {
	case bySpan:
		return l.evalSpan(s, st, within, out)
	case byIntrinsic:
		return l.evalFixed(s, st, within, out)
	case byTable:
		return s.selectTable(s.TableScope(l.attr), st.table, within, out)
	case bySpanOrResource:
		return l.evalBoth(s, st, within, out)
	case byID:
		return l.evalID(s, within, out)
	case byTraceID:
		return l.evalTraceID(s, within, out)
	case byTrace:
		return l.evalTrace(s, within, out)
	case byNested:
		return l.evalNested(s, within, out)
	case byRow:
		if l.readsOwnEvents() {
			return l.evalEvents(s, within, out)
		}
	}
	get, err := s.AttributeGetter(l.attr, within)
	if err != nil {
		return err
	}
	return s.EachRow(within, out, func(row uint32) bool {
		v := get(row)
		if l.matcher == nil {
			return v.Set != l.absent
		}
		return l.matcher.value(v)
	})
}

// evalSpan tests the columns of a span attribute.
func (l *comparison) evalSpan(s *Scan, st *comparisonState, within, out columnar.Bitmap) error {
	if l.matcher == nil {
		return l.evalExists(s, st, within, out)
	}
	for i := range st.span.Columns {
		if set := st.sets[i]; set != nil && set.n == 0 {
			continue
		}
		if err := l.evalColumn(s, st, i, within, out); err != nil {
			return err
		}
	}
	if st.later != nil {
		return l.evalEarlier(s, st.later, within, out)
	}
	return nil
}

func (l *comparison) evalExists(s *Scan, st *comparisonState, within, out columnar.Bitmap) error {
	if !l.absent {
		return s.hasAttr(st.span, within, out)
	}
	defer s.Reset(s.Mark())
	there := s.Bitmap()
	if err := s.hasAttr(st.span, within, there); err != nil {
		return err
	}
	for i := range within {
		out[i] |= within[i] &^ there[i]
	}
	return nil
}

// evalBoth compares the span attribute where there is one, and the resource attribute elsewhere.
func (l *comparison) evalBoth(s *Scan, st *comparisonState, within, out columnar.Bitmap) error {
	if len(st.span.Columns) == 0 && st.later == nil {
		return s.selectTable(s.TableScope(l.attr), st.table, within, out)
	}
	if l.matcher != nil {
		if err := l.evalSpan(s, st, within, out); err != nil {
			return err
		}
	}
	if st.table.n == 0 && (l.matcher != nil || l.absent) {
		return nil
	}
	defer s.Reset(s.Mark())
	there := s.Bitmap()
	if err := s.hasAttr(st.span, within, there); err != nil {
		return err
	}
	rest := s.Bitmap()
	copy(rest, within)
	rest.AndNot(there)
	if l.matcher == nil && !l.absent {
		out.Or(there)
	}
	return s.selectTable(s.TableScope(l.attr), st.table, rest, out)
}

// evalColumn adds the matching rows of one column.
func (l *comparison) evalColumn(s *Scan, st *comparisonState, i int, within, out columnar.Bitmap) error {
	c := st.span.Columns[i]
	if pb, ok := c.(columnar.PageBounds); ok && c.Type() == columnar.Int && !l.matcher.invert {
		defer s.Reset(s.Mark())
		narrow := s.Bitmap()
		copy(narrow, within)
		pb.Restrict(narrow, l.matcher.lo, l.matcher.hi)
		if within = narrow; within.Empty() {
			return nil
		}
	}
	v, err := s.read(st.span, i, within)
	if err != nil {
		return err
	}
	set := st.sets[i]
	switch {
	case v.Lists != nil:
		return l.evalLists(s, v, set, c.Type(), within, out)
	case v.Rows != nil:
		return l.evalSparse(s, v, set, c.Type(), within, out)
	case set != nil && v.Dict != nil:
		selectCodes(v.Codes, set, within, out)
		return nil
	case v.Ints != nil && v.Present == nil:
		selectInts(v.Ints, l.matcher, within, out)
		return nil
	}
	test := l.elementTest(v, set, c.Type())
	if v.Present == nil {
		return s.EachRow(within, out, test)
	}
	return s.EachRow(within, out, func(row uint32) bool { return v.Present.Has(row) && test(row) })
}

// test matches a value of a column. Kind and status are stored as numbers.
func (l *comparison) test(v Value) bool {
	if t := l.matcher.lit.Type; v.Type == traceql.TypeInt && (t == traceql.TypeKind || t == traceql.TypeStatus) && l.attr.Intrinsic != traceql.NotIntrinsic {
		v.Type = t
	}
	return l.matcher.value(v)
}

func (l *comparison) evalSparse(s *Scan, v *columnar.Vector, set *codeSet, typ columnar.Type, within, out columnar.Bitmap) error {
	if v.Ints != nil {
		for i, row := range v.Rows {
			if l.matcher.int(v.Ints[i]) && within.Has(row) {
				out.Set(row)
			}
		}
		return s.Context.Err()
	}
	test := l.elementTest(v, set, typ)
	for i, row := range v.Rows {
		if err := s.Step(); err != nil {
			return err
		}
		if within.Has(row) && test(uint32(i)) {
			out.Set(row)
		}
	}
	return nil
}

// evalLists tests arrays: one element has to match, for != and !~ all of them.
func (l *comparison) evalLists(s *Scan, v *columnar.Vector, set *codeSet, typ columnar.Type, within, out columnar.Bitmap) error {
	test, all := l.elementTest(v, set, typ.Elem()), l.matcher.negative()
	matches := func(i uint32) bool {
		for k := v.Lists[i]; k < v.Lists[i+1]; k++ {
			if test(k) != all {
				return !all
			}
		}
		return all
	}
	if v.Rows == nil {
		return s.EachRow(within, out, func(row uint32) bool {
			return (v.Present == nil || v.Present.Has(row)) && matches(row)
		})
	}
	for i, row := range v.Rows {
		if err := s.Step(); err != nil {
			return err
		}
		if within.Has(row) && matches(uint32(i)) {
			out.Set(row)
		}
	}
	return nil
}

// elementTest returns a test for value k of a column, or for element k of its arrays.
func (l *comparison) elementTest(v *columnar.Vector, set *codeSet, typ columnar.Type) func(k uint32) bool {
	switch {
	case v.Dict != nil && set != nil && set.n == 1:
		return func(k uint32) bool { return v.Codes[k] == set.one }
	case v.Dict != nil && set != nil:
		return func(k uint32) bool { return set.bits.Has(v.Codes[k]) }
	case v.Ints != nil:
		return func(k uint32) bool { return l.matcher.int(v.Ints[k]) }
	case v.Dict == nil && typ == columnar.String && l.matcher.accepts(typ):
		return func(k uint32) bool { return l.matcher.str(v.TextAt(k)) }
	case v.Dict == nil && v.Codes != nil && typ == columnar.Int: // such as kind and status in recent data
		var small [8]bool
		for i := range small {
			small[i] = l.test(IntValue(traceql.TypeInt, int64(i)))
		}
		return func(k uint32) bool {
			if code := v.Codes[k]; code < uint32(len(small)) {
				return small[code]
			}
			return l.test(ValueAt(v, k, typ))
		}
	}
	return func(k uint32) bool { return l.test(ValueAt(v, k, typ)) }
}

// evalFixed is evalSpan for an intrinsic column. Nulls, and rows of a missing column, have a default value.
func (l *comparison) evalFixed(s *Scan, st *comparisonState, within, out columnar.Bitmap) error {
	null := l.matchesNull()
	if len(st.span.Columns) == 0 {
		if null {
			out.Or(within)
		}
		return nil
	}
	if set := st.sets[0]; set != nil && set.n == 0 {
		return nil
	}
	if err := l.evalColumn(s, st, 0, within, out); err != nil || !null {
		return err
	}
	defer s.Reset(s.Mark())
	there := s.Bitmap()
	if err := s.present(st.span, within, there); err != nil {
		return err
	}
	for i := range within {
		out[i] |= within[i] &^ there[i]
	}
	return nil
}

// selectTable adds the rows whose resource or scope is in the set.
func (s *Scan) selectTable(scope columnar.Scope, set *codeSet, within, out columnar.Bitmap) error {
	switch {
	case set.n == 0 || within.Empty():
		return nil
	case set.n == set.size:
		out.Or(within)
		return nil
	}
	v, err := s.Entries(scope, within)
	if err != nil {
		return err
	}
	selectCodes(v.Codes, set, within, out)
	return nil
}

// hasAttr adds the rows that have a span attribute. It reads nothing if a column has a value in every row.
func (s *Scan) hasAttr(c *ColumnSet, within, out columnar.Bitmap) error {
	if slices.ContainsFunc(c.Columns, func(x columnar.Column) bool { return x.Stats().Values == s.Len }) {
		out.Or(within)
		return nil
	}
	return s.present(c, within, out)
}

// present adds the rows with a value in one of the columns.
func (s *Scan) present(c *ColumnSet, within, out columnar.Bitmap) error {
	for i := range c.Columns {
		v, err := s.read(c, i, within)
		if err != nil {
			return err
		}
		switch {
		case v.Rows != nil:
			for _, row := range v.Rows {
				if within.Has(row) {
					out.Set(row)
				}
			}
		case v.Present != nil:
			for w := range within {
				out[w] |= within[w] & v.Present[w]
			}
		case v.Dict != nil && v.Lists == nil:
			for row, ok := within.Next(0); ok; row, ok = within.Next(row + 1) {
				if v.Codes[row] != 0 {
					out.Set(row)
				}
			}
		default:
			out.Or(within)
		}
	}
	return nil
}

// evalNested compares one number of the nested set, such as nestedSetParent < 0 for root spans.
func (l *comparison) evalNested(s *Scan, within, out columnar.Bitmap) error {
	if l.computesRoots(s) {
		defer s.Reset(s.Mark())
		doubtful, err := s.addPlainRoots(within, out)
		if err != nil || doubtful.Empty() {
			return err
		}
		within = doubtful
	}
	numbers, err := s.nestedNumbers(l.attr.Intrinsic, within)
	if err != nil {
		return err
	}
	m := l.matcher
	lo, width := uint64(m.lo), uint64(m.hi)-uint64(m.lo)
	for w, word := range within {
		if word == 0 {
			continue
		}
		var hits uint64
		if m.lo <= m.hi {
			hits = ^uint64(0)
			for i, n := range numbers[w*64 : min(w*64+64, len(numbers))] {
				_, outside := bits.Sub64(width, uint64(int32(n))-lo, 0) // a branch would be mispredicted at every root
				hits ^= outside << (i & 63)
			}
		}
		if m.invert {
			hits = ^hits
		}
		out[w] |= hits & word
	}
	return nil
}

// evalID compares span ids as numbers. Their text has 16 lower-case digits or is empty.
func (l *comparison) evalID(s *Scan, within, out columnar.Bitmap) error {
	text := string(l.matcher.lit.Text)
	id, err := trace.ParseSpanID(text)
	if text != "" && (err != nil || id.String() != text || id.IsZero()) {
		if l.matcher.op == traceql.OpNe {
			out.Or(within)
		}
		return nil
	}
	v, err := s.Intrinsic(IntrinsicColumns[l.attr.Intrinsic], within)
	if err != nil {
		return err
	}
	want := int64(binary.BigEndian.Uint64(id[:]))
	return s.EachRow(within, out, func(row uint32) bool { return (v.Int(row) == want) == (l.matcher.op == traceql.OpEq) })
}

func (l *comparison) evalTraceID(s *Scan, within, out columnar.Bitmap) error {
	defer s.Reset(s.Mark())
	found := s.Bitmap()
	if id, err := trace.ParseID(string(l.matcher.lit.Text)); err == nil {
		rows, err := s.seg.Find(s.Context, id, nil)
		if err != nil {
			return err
		}
		for _, row := range rows {
			found.Set(row)
		}
	}
	for i := range within {
		if l.matcher.op == traceql.OpEq {
			out[i] |= within[i] & found[i]
		} else {
			out[i] |= within[i] &^ found[i]
		}
	}
	return nil
}

// evalTrace tests a property of the trace once per trace.
func (l *comparison) evalTrace(s *Scan, within, out columnar.Bitmap) error {
	defer s.Reset(s.Mark())
	traces, err := s.TracesOf(within)
	if err != nil {
		return err
	}
	get, err := s.TraceGetter(l.attr.Intrinsic)
	if err != nil {
		return err
	}
	for t, ok := traces.Next(0); ok; t, ok = traces.Next(t + 1) {
		v := get(t)
		if l.matcher == nil && v.Set == l.absent || l.matcher != nil && !l.matcher.value(v) {
			traces.Unset(t)
		}
		if err := s.Step(); err != nil {
			return err
		}
	}
	rows, err := s.RowsOf(traces)
	if err != nil {
		return err
	}
	for i := range within {
		out[i] |= within[i] & rows[i]
	}
	return nil
}
