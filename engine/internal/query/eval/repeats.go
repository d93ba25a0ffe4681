package eval

import (
	"context"
	"slices"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Some SDKs append an attribute when a program sets it again, so a span can have a key several times. Segments store
// the first value in the columns of the key, and the later ones in [columnar.KeyExtra].
//
// The program means the last value, so [Scan.Columns] shows only that one, to groupings, results and arithmetic alike.
// A comparison with a constant also tests the earlier values, as in Tempo. A segment without repeats has no such
// column, and costs nothing.

// laterValues lists the values that follow the first one of a key. A row occurs once for each, in their order.
type laterValues struct {
	rows   []uint32 // ascending
	fields [][]byte // the attributes, each with its tag
}

const (
	fieldAttributes = 9  // of a Span message
	sizeLater       = 48 // the memory of one of the later values
)

func (l *laterValues) value(i int) Value {
	var a trace.Attr
	trace.ReadAttrField(l.fields[i], fieldAttributes, &a)
	return valueOf(&a.Value)
}

// isLast reports whether value i is the last one of its row.
func (l *laterValues) isLast(i int) bool { return i+1 == len(l.rows) || l.rows[i+1] != l.rows[i] }

// repeatedKeys returns the keys that some span of the segment repeats.
func (s *Scan) repeatedKeys() (map[string]*laterValues, error) {
	if s.hasReadRepeats {
		return s.repeats, nil
	}
	extra, err := s.Optional(columnar.KeyExtra, nil)
	if err == nil && extra != nil {
		err = s.readRepeats(extra)
	}
	s.hasReadRepeats = err == nil
	return s.repeats, err
}

func (s *Scan) readRepeats(extra *columnar.Vector) error {
	s.repeats = map[string]*laterValues{}
	cursor := extra.Cursor()
	count := int64(0)
	var a trace.Attr
	for row := range uint32(s.Len) {
		entry, ok := cursor.Entry(row)
		if !ok {
			continue
		}
		for rest := extra.TextAt(entry); len(rest) > 0; {
			_, _, size := protowire.ConsumeField(rest)
			if size < 0 {
				break
			}
			field := rest[:size]
			rest = rest[size:]
			if !trace.ReadAttrField(field, fieldAttributes, &a) || !utf8.Valid(a.Key) {
				continue
			}
			later := s.repeats[string(a.Key)]
			if later == nil {
				later = new(laterValues)
				s.repeats[string(a.Key)] = later
			}
			later.rows = append(later.rows, row)
			later.fields = append(later.fields, field)
			count++
		}
	}
	return s.Take(sizeLater * count)
}

// spanColumns returns the columns with the last value that each span has for a key.
func (s *Scan) spanColumns(key string) []columnar.Column {
	stored := s.seg.Columns(nil, columnar.ScopeSpan, key)
	if x, ok := s.seg.(columnar.AttrExcluder); ok && x.ExcludesAttr(s.Context, key, nil) {
		return stored
	}
	repeats, err := s.repeatedKeys()
	if err != nil {
		return []columnar.Column{&lastColumn{typ: columnar.String, err: err}}
	}
	later := repeats[key]
	if later == nil {
		return stored
	}
	var types []columnar.Type
	for _, c := range stored {
		types = append(types, shownType(c))
	}
	for i := range later.rows {
		if t := typeOf(later.value(i)); t != columnar.Nil && !slices.Contains(types, t) {
			types = append(types, t)
		}
	}
	slices.Sort(types)
	var columns []columnar.Column
	for _, t := range slices.Compact(types) {
		first := slices.DeleteFunc(slices.Clone(stored), func(c columnar.Column) bool { return shownType(c) != t })
		columns = append(columns, &lastColumn{typ: t, rows: s.Len, first: first, later: later})
	}
	return columns
}

// shownType returns the type that [typeOf] gives to the values of a column.
func shownType(c columnar.Column) columnar.Type {
	if c.Type() == columnar.Bytes {
		return columnar.Other
	}
	return c.Type()
}

// typeOf returns the type of the column for the value of an attribute.
func typeOf(v Value) columnar.Type {
	switch {
	case !v.Set:
		return columnar.Nil
	case v.List:
		return typeOf(v.Elements[0]) | columnar.Array
	case v.Type == traceql.TypeString:
		return columnar.String
	case v.Type == traceql.TypeInt:
		return columnar.Int
	case v.Type == traceql.TypeFloat:
		return columnar.Float
	case v.Type == traceql.TypeBool:
		return columnar.Bool
	}
	return columnar.Other
}

// firstValues reads the stored columns of a key for some rows, nil for all.
func firstValues(ctx context.Context, columns []columnar.Column, within columnar.Bitmap) (Getter, error) {
	vectors := make([]columnar.Vector, len(columns))
	for i, c := range columns {
		if err := c.Read(ctx, within, &vectors[i]); err != nil {
			return nil, err
		}
	}
	return func(row uint32) Value {
		for i, c := range columns {
			if v := rowValue(&vectors[i], row, c.Type(), allElements); v.Set {
				return v
			}
		}
		return Value{}
	}, nil
}

// lastColumn has those last values of a repeated key that are of one type.
type lastColumn struct {
	typ   columnar.Type
	rows  int
	first []columnar.Column // the stored columns of that type
	later *laterValues
	err   error // of the search for repeats
}

// Type implements [columnar.Column].
func (c *lastColumn) Type() columnar.Type { return c.typ }

// Stats implements [columnar.Column].
func (c *lastColumn) Stats() columnar.ColumnStats { return columnar.ColumnStats{} }

// Dict implements [columnar.Column].
func (c *lastColumn) Dict(context.Context) (*columnar.Dict, error) { return nil, c.err }

// Batches implements [columnar.Batcher].
func (c *lastColumn) Batches() []uint32 {
	starts := (&ColumnSet{Columns: c.first}).batches()
	slices.Sort(starts)
	return starts
}

// Read implements [columnar.Column].
func (c *lastColumn) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	if c.err != nil {
		return c.err
	}
	first, err := firstValues(ctx, c.first, within)
	if err != nil {
		return err
	}
	w := sparseWriter{typ: c.typ, offsets: []uint32{0}}
	next := 0
	for row := range uint32(c.rows) {
		last := -1
		for ; next < len(c.later.rows) && c.later.rows[next] == row; next++ {
			last = next
		}
		if within != nil && !within.Has(row) {
			continue
		}
		if last < 0 {
			w.add(row, first(row))
		} else if v := c.later.value(last); typeOf(v) == c.typ {
			w.add(row, v)
		}
	}
	w.finish(dst)
	return nil
}

// sparseWriter builds a sparse vector from values of one type.
type sparseWriter struct {
	typ                  columnar.Type
	count                uint32 // of the values, or of the elements of lists
	rows, lists, offsets []uint32
	ints                 []int64
	floats               []float64
	arena                []byte
}

func (w *sparseWriter) add(row uint32, v Value) {
	if !v.Set {
		return
	}
	w.rows = append(w.rows, row)
	if !v.List {
		w.addElement(&v)
		return
	}
	w.lists = append(w.lists, w.count)
	for i := range v.Elements {
		w.addElement(&v.Elements[i])
	}
}

func (w *sparseWriter) addElement(v *Value) {
	w.count++
	switch w.typ.Elem() {
	case columnar.Int, columnar.Bool:
		w.ints = append(w.ints, v.Int)
	case columnar.Float:
		w.floats = append(w.floats, v.Float)
	default:
		w.arena = append(append(w.arena, v.Text...), v.Raw...)
		w.offsets = append(w.offsets, uint32(len(w.arena)))
	}
}

func (w *sparseWriter) finish(dst *columnar.Vector) {
	dst.Reset()
	copy(dst.UseRows(len(w.rows)), w.rows)
	if w.typ&columnar.Array != 0 {
		copy(dst.UseLists(len(w.lists)+1), append(w.lists, w.count))
	}
	switch w.typ.Elem() {
	case columnar.Int, columnar.Bool:
		copy(dst.UseInts(len(w.ints)), w.ints)
	case columnar.Float:
		copy(dst.UseFloats(len(w.floats)), w.floats)
	default:
		arena, offsets := dst.UseStrings(len(w.arena), len(w.offsets))
		copy(arena, w.arena)
		copy(offsets, w.offsets)
	}
}

// evalEarlier adds the rows of within in which a value before the last one matches.
func (l *comparison) evalEarlier(s *Scan, later *laterValues, within, out columnar.Bitmap) error {
	defer s.Reset(s.Mark())
	repeating := s.Bitmap()
	for i, row := range later.rows {
		if err := s.Step(); err != nil {
			return err
		}
		if !within.Has(row) || out.Has(row) {
			continue
		}
		repeating.Set(row)
		if !later.isLast(i) && l.matcher.value(later.value(i)) {
			out.Set(row)
		}
	}
	if repeating.Empty() {
		return nil
	}
	first, err := firstValues(s.Context, s.seg.Columns(nil, columnar.ScopeSpan, l.attr.Name), repeating)
	if err != nil {
		return err
	}
	return s.EachRow(repeating, out, func(row uint32) bool { return l.matcher.value(first(row)) })
}

// isExcluded reports whether the segment rules out a comparison with a text without a search for repeated keys.
func (l *comparison) isExcluded(s *Scan) bool {
	x, ok := s.seg.(columnar.AttrExcluder)
	if !ok || l.matcher == nil || l.matcher.op != traceql.OpEq || len(l.matcher.lit.Text) == 0 {
		return false
	}
	switch l.strategy() {
	case bySpan:
	case bySpanOrResource:
		if inTable, err := l.tableSet(s); err != nil || inTable.n > 0 {
			return false
		}
	default:
		return false
	}
	return x.ExcludesAttr(s.Context, l.attr.Name, l.matcher.lit.Text)
}
