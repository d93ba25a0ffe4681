package block

import (
	"cmp"
	"encoding/binary"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// List holds the elements of an array as a column stores them: Texts for strings,
// which alias the input, and Ints as in [Column] for other types.
type List struct {
	Ints  []int64
	Texts [][]byte
}

// Read decodes an array and returns its column type. It returns Nil for an array
// that a column would not reproduce byte for byte: one that is empty, mixed, nested
// or longer than parquet.MaxElements, that has unknown fields, text that is not
// UTF-8, or an unusual encoding.
func (l *List) Read(v *trace.Value) columnar.Type {
	l.Ints, l.Texts = l.Ints[:0], l.Texts[:0]
	if v.Kind != trace.KindArray {
		return columnar.Nil
	}
	t, b := columnar.Nil, l.readDoubles(v.Bytes)
	if len(l.Ints) > 0 {
		t = columnar.Float
	}
	for n := len(l.Ints); len(b) > 0; n++ {
		elem, rest, ok := cutField1(b)
		if !ok || n == parquet.MaxElements {
			return columnar.Nil
		}
		et := l.element(elem)
		if et == columnar.Nil || n > 0 && et != t {
			return columnar.Nil
		}
		t, b = et, rest
	}
	if t == columnar.Nil {
		return columnar.Nil
	}
	return t | columnar.Array
}

// readDoubles appends the doubles with which an array begins, such as an embedding, and returns the rest.
func (l *List) readDoubles(b []byte) []byte {
	const header, size = "\x0a\x09\x21", 11 // field 1 with 9 bytes, which are field 4
	ints := l.Ints
	for ; len(b) >= size && string(b[:len(header)]) == header && len(ints) < parquet.MaxElements; b = b[size:] {
		ints = append(ints, int64(binary.LittleEndian.Uint64(b[len(header):])))
	}
	l.Ints = ints
	return b
}

// storable reports whether a column of the value's type reproduces it exactly.
func (l *List) storable(v *trace.Value) bool {
	switch v.Kind {
	case trace.KindString:
		return utf8.Valid(v.Bytes)
	case trace.KindArray:
		return l.Read(v) != columnar.Nil
	}
	return true
}

// element appends an AnyValue of a basic type and returns its type, or Nil if it is
// not in its shortest encoding.
func (l *List) element(b []byte) columnar.Type {
	if len(b) == 0 {
		return columnar.Nil
	}
	switch b[0] {
	case 1<<3 | 2:
		v, rest, ok := cutField1(b)
		if !ok || len(rest) > 0 || !utf8.Valid(v) {
			return columnar.Nil
		}
		l.Texts = append(l.Texts, v)
		return columnar.String
	case 2 << 3:
		if len(b) != 2 || b[1] > 1 {
			return columnar.Nil
		}
		l.Ints = append(l.Ints, int64(b[1]))
		return columnar.Bool
	case 3 << 3:
		n, k := canonicalUvarint(b[1:])
		if k != len(b)-1 {
			return columnar.Nil
		}
		l.Ints = append(l.Ints, int64(n))
		return columnar.Int
	case 4<<3 | 1:
		if len(b) != 9 {
			return columnar.Nil
		}
		l.Ints = append(l.Ints, int64(binary.LittleEndian.Uint64(b[1:])))
		return columnar.Float
	}
	return columnar.Nil
}

// cutField1 cuts a length-delimited field 1 off b.
func cutField1(b []byte) (v, rest []byte, ok bool) {
	if b[0] != 1<<3|2 {
		return nil, nil, false
	}
	if len(b) > 1 && b[1] < 0x80 && 2+int(b[1]) <= len(b) { // most elements
		return b[2 : 2+int(b[1])], b[2+int(b[1]):], true
	}
	n, k := canonicalUvarint(b[1:])
	if k <= 0 || n > uint64(len(b)-1-k) {
		return nil, nil, false
	}
	return b[1+k : 1+k+int(n)], b[1+k+int(n):], true
}

// canonicalUvarint decodes a varint in its shortest encoding; k is 0 for any other.
func canonicalUvarint(b []byte) (n uint64, k int) {
	n, k = binary.Uvarint(b)
	if k <= 0 || k > 1 && b[k-1] == 0 {
		return 0, 0
	}
	return n, k
}

// appendList appends elements [from, to) of a column as an ArrayValue. dict is as
// for valueAt.
func appendList(dst []byte, t columnar.Type, c *Column, from, to int, dict []int64) []byte {
	for e := from; e < to; e++ {
		v := valueAt(t.Elem(), c, e, dict)
		dst = trace.AppendElement(dst, &v)
	}
	return dst
}

// eachList calls f with the row and the element range [from, to) of each list.
func (c *Column) eachList(f func(row uint32, from, to int)) {
	e := 0
	for i, n := range c.Lens {
		f(c.Rows[i], e, e+int(n))
		e += int(n)
	}
}

// listOffsets converts lengths to offsets: list i is the elements [out[i],
// out[i+1]).
func listOffsets(lens []uint32) []uint32 {
	out := make([]uint32, len(lens)+1)
	for i, n := range lens {
		out[i+1] = out[i] + n
	}
	return out
}

// listGatherer is a gatherer for columns of lists.
type listGatherer struct {
	items  []listItem
	sorted bool
	in     Column // elements in order of arrival
	out    Column
}

type listItem struct {
	row, from, n uint32
}

func (g *listGatherer) begin() {
	g.items, g.sorted = g.items[:0], true
	g.in = Column{Codes: g.in.Codes[:0], Ints: g.in.Ints[:0]}
}

// start begins the list of an output row; its elements are appended next.
func (g *listGatherer) start(row, n uint32) {
	if k := len(g.items); k > 0 && g.items[k-1].row > row {
		g.sorted = false
	}
	g.items = append(g.items, listItem{row, uint32(g.in.Len()), n})
}

// add appends the lists of a column. rowMap holds the output row of each row, remap
// the new code of each string code, and dict the numbers that integer codes stand
// for.
func (g *listGatherer) add(c *Column, rowMap, remap []uint32, dict []int64) {
	c.eachList(func(row uint32, from, to int) {
		out := outputRow(rowMap, row)
		if out == dropped {
			return
		}
		g.start(out&^joined, uint32(to-from))
		switch {
		case c.Codes == nil:
			g.in.Ints = append(g.in.Ints, c.Ints[from:to]...)
		case dict != nil:
			for _, k := range c.Codes[from:to] {
				g.in.Ints = append(g.in.Ints, dict[k-1])
			}
		case remap != nil:
			for _, k := range c.Codes[from:to] {
				g.in.Codes = append(g.in.Codes, remap[k-1])
			}
		default:
			g.in.Codes = append(g.in.Codes, c.Codes[from:to]...)
		}
	})
}

// addList appends one array that was stored in the overflow list.
func (g *listGatherer) addList(row uint32, l *List, words *parquet.Interner) {
	g.start(row, uint32(len(l.Ints)+len(l.Texts)))
	g.in.Ints = append(g.in.Ints, l.Ints...)
	for _, v := range l.Texts {
		g.in.Codes = append(g.in.Codes, words.Code(v))
	}
}

// finish returns the lists sorted by row. The result is valid until begin.
func (g *listGatherer) finish() *Column {
	return g.collect(&g.in, g.sorted)
}

// reorder returns the lists of one column in output order, like add and finish with one copy less.
func (g *listGatherer) reorder(c *Column, rowMap []uint32) *Column {
	g.begin()
	c.eachList(func(row uint32, from, to int) {
		if out := outputRow(rowMap, row); out != dropped {
			g.items = append(g.items, listItem{out &^ joined, uint32(from), uint32(to - from)})
		}
	})
	return g.collect(c, false)
}

// collect returns the items by row. in has their elements; inOrder says that it has no others, and in that order.
func (g *listGatherer) collect(in *Column, inOrder bool) *Column {
	o := &g.out
	*o = Column{Rows: notNil(o.Rows[:0]), Lens: notNil(o.Lens[:0]), Codes: o.Codes[:0], Ints: o.Ints[:0]}
	if !inOrder {
		slices.SortFunc(g.items, func(a, b listItem) int { return cmp.Compare(a.row, b.row) })
		o.Codes, o.Ints = sized(o.Codes, len(in.Codes))[:0], sized(o.Ints, len(in.Ints))[:0]
	}
	for _, it := range g.items {
		o.Rows, o.Lens = append(o.Rows, it.row), append(o.Lens, it.n)
		switch {
		case inOrder:
		case len(in.Ints) > 0:
			o.Ints = append(o.Ints, in.Ints[it.from:it.from+it.n]...)
		default:
			o.Codes = append(o.Codes, in.Codes[it.from:it.from+it.n]...)
		}
	}
	c := &Column{Rows: o.Rows, Lens: o.Lens, Codes: o.Codes, Ints: o.Ints}
	if inOrder {
		c.Codes, c.Ints = in.Codes, in.Ints
	}
	return c
}

// listColumn completes a gathered column of lists.
func listColumn(c *Column, ints bool, d *parquet.Dict, plain bool) *Column {
	if ints {
		c.Codes = nil
		return c
	}
	c.Ints, c.Dict = nil, d
	c.Plain = plain || mostlyUnique(d, len(c.Codes))
	return c
}

// lists merges one column of arrays, including values that were in overflow lists.
func (m *merger) lists(a Attr, number int, leaf func(*source) int) (*Column, error) {
	w := m.w
	w.lists.begin()
	text := a.Type.Elem() == columnar.String
	unique, size := m.plainText(leaf)
	resetFor(&w.strings, size)
	for _, p := range m.sources {
		n := leaf(p)
		if n < 0 || p.seg.chunk(n).Nulls == p.seg.chunk(n).Values {
			continue
		}
		err := p.seg.read(m.ctx, n, p.within, func(r *rawColumn) error {
			c, dict := r.column()
			if text {
				w.remapLists(c, p.rowMap, unique)
				w.lists.add(c, p.rowMap, w.remap, nil)
			} else {
				w.lists.add(c, p.rowMap, nil, dict)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	w.addPromotedLists(m.promoter.values[number])
	return listColumn(w.lists.finish(), !text, &w.strings.Dict, unique), nil
}

// addPromotedLists adds promoted arrays to the column being gathered.
func (w *Writer) addPromotedLists(promoted []promotedValue) {
	var l List
	for _, v := range promoted {
		l.Read(&trace.Value{Kind: trace.KindArray, Bytes: v.text})
		w.lists.addList(v.row, &l, &w.strings)
	}
}

// remapLists assigns new codes to the dictionary entries that rows of the stripe
// use.
func (w *Writer) remapLists(c *Column, rowMap []uint32, unique bool) {
	w.remap = sized(w.remap, c.Dict.Len())
	clear(w.remap)
	c.eachList(func(row uint32, from, to int) {
		if outputRow(rowMap, row) == dropped {
			return
		}
		for _, k := range c.Codes[from:to] {
			if w.remap[k-1] == 0 {
				w.remapCode(c.Dict, k, unique)
			}
		}
	})
}
