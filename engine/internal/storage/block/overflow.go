package block

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// promoter moves values from overflow lists to the columns of their attributes.
type promoter struct {
	columns map[Attr]int            // column number of each attribute in the output
	fields  *FieldSet               // notes the values that stay in the overflow list
	values  map[int][]promotedValue // moved values by column number
	keys    map[string]bool         // of columns
	texts   *parquet.Interner       // copies of the values; nil if their lists stay valid
	list    List
}

// promotedValue is a value that moves from an overflow list to a column.
type promotedValue struct {
	row    uint32
	number int64
	text   []byte // ArrayValue message for arrays
}

// hasColumn reports whether a key has a column of any type.
func (p *promoter) hasColumn(key []byte) bool {
	if p.keys == nil {
		p.keys = map[string]bool{}
		for a := range p.columns {
			p.keys[a.Key] = true
		}
	}
	return p.keys[string(key)]
}

// promote moves a value to its column and returns true, if there is one that can store
// it.
func (p *promoter) promote(row uint32, key, raw []byte) bool {
	var v trace.Value
	if trace.DecodeValue(raw, &v) != nil {
		return false
	}
	a := Attr{Key: string(key), Type: TypeOf(&v)}
	n, ok := p.columns[a]
	if !ok {
		p.fields.addColumnKey(a)
		return false
	}
	moved := p.values[n]
	isRepeat := len(moved) > 0 && moved[len(moved)-1].row == row // the values of a row are adjacent in one list
	if isRepeat || !p.list.storable(&v) {
		p.fields.split[a] = true
		return false
	}
	if p.values == nil {
		p.values = map[int][]promotedValue{}
	}
	if p.texts != nil {
		v.Bytes = p.texts.Entry(int(p.texts.Code(v.Bytes) - 1))
	}
	p.values[n] = append(moved, promotedValue{row, v.Int, v.Bytes})
	return true
}

// finishPromoted adds promoted values to the column being gathered and returns it.
func (w *Writer) finishPromoted(promoted []promotedValue, text, unique bool) *Column {
	for _, v := range promoted {
		if text {
			w.gather.addCode(v.row, w.strings.Code(v.text))
		} else {
			w.gather.addInt(v.row, v.number)
		}
	}
	if text {
		return w.codeColumn(&w.strings.Dict, unique)
	}
	return w.gather.finishInts()
}

// overflow gathers the attributes without a column of their own: for each row a
// list of keys and encoded AnyValue messages.
type overflow struct {
	items        []overflowItem
	keyDict      parquet.Interner
	valueDict    parquet.Interner
	keys, values recoder
	buf          []byte
	key          Column
	value        Column
}

type overflowItem struct {
	row, key, value uint32
}

// begin starts a list of about so many values and bytes; 0 if that is unknown.
func (o *overflow) begin(values, size int) {
	o.items = sized(o.items, values)[:0]
	o.keyDict.Reset()
	resetFor(&o.valueDict, size)
}

// resetFor empties an interner, and makes room for about size bytes. Growing would copy long values, and touch twice
// their memory.
func resetFor(t *parquet.Interner, size int) {
	t.Reset()
	t.Arena = sized(t.Arena, size)[:0]
}

// addList adds the overflow list of a source, except for the values that p moves to a column.
func (o *overflow) addList(key, value *Column, rowMap []uint32, p *promoter) {
	if len(key.Codes) == 0 {
		return
	}
	o.keys.begin(key.Dict, &o.keyDict)
	o.values.begin(value.Dict, &o.valueDict)
	defer func() { o.keys.from, o.values.from = nil, nil }() // they would keep the source in memory
	promotable := make([]int8, key.Dict.Len()+1)             // by code; 1: yes, -1: no, 0: not looked up yet
	e := 0
	for i, r := range key.Rows {
		to := outputRow(rowMap, r)
		for range key.Lens[i] {
			k, v := key.Codes[e], value.Codes[e]
			e++
			if to == dropped {
				continue
			}
			to &^= joined
			if promotable[k] == 0 {
				promotable[k] = -1
				if p.hasColumn(key.Dict.Entry(int(k - 1))) {
					promotable[k] = 1
				}
			}
			if promotable[k] < 0 || !p.promote(to, key.Dict.Entry(int(k-1)), value.Dict.Entry(int(v-1))) {
				o.items = append(o.items, overflowItem{to, o.keys.code(k), o.values.code(v)})
			}
		}
	}
}

// recoder translates the codes of a dictionary to those of another, and looks each entry up once.
type recoder struct {
	from  *parquet.Dict
	to    *parquet.Interner
	codes []uint32 // 0: not yet
}

func (r *recoder) begin(from *parquet.Dict, to *parquet.Interner) {
	r.from, r.to, r.codes = from, to, sized(r.codes, from.Len()+1)
	clear(r.codes)
}

func (r *recoder) code(code uint32) uint32 {
	if r.codes[code] == 0 {
		r.codes[code] = r.to.Code(r.from.Entry(int(code - 1)))
	}
	return r.codes[code]
}

// addColumn adds the values of an attribute column. dict holds the numbers that
// integer codes stand for.
func (o *overflow) addColumn(a Attr, c *Column, rowMap []uint32, dict []int64) {
	k := o.keyDict.Code([]byte(a.Key))
	if a.Type&columnar.Array != 0 {
		o.addLists(k, a.Type, c, rowMap, dict)
		return
	}
	for i := range c.Len() {
		row := uint32(i)
		if c.Rows != nil {
			row = c.Rows[i]
		}
		to := outputRow(rowMap, row)
		if to == dropped || c.Codes != nil && c.Codes[i] == 0 {
			continue
		}
		to &^= joined
		v := valueAt(a.Type, c, i, dict)
		o.buf = trace.AppendValue(o.buf[:0], &v)
		o.items = append(o.items, overflowItem{to, k, o.valueDict.Code(o.buf)})
	}
}

// addLists is addColumn for a column of arrays.
func (o *overflow) addLists(key uint32, t columnar.Type, c *Column, rowMap []uint32, dict []int64) {
	var body []byte
	c.eachList(func(row uint32, from, to int) {
		out := outputRow(rowMap, row)
		if out == dropped {
			return
		}
		body = appendList(body[:0], t, c, from, to, dict)
		o.buf = trace.AppendValue(o.buf[:0], &trace.Value{Kind: trace.KindArray, Bytes: body})
		o.items = append(o.items, overflowItem{out &^ joined, key, o.valueDict.Code(o.buf)})
	})
}

// valueAt returns entry i of an attribute column, or element i of a column of
// arrays.
func valueAt(t columnar.Type, c *Column, i int, dict []int64) trace.Value {
	if t == columnar.String {
		return trace.StringValue(c.Dict.Entry(int(c.Codes[i] - 1)))
	}
	var v int64
	switch {
	case c.Codes == nil:
		v = c.Ints[i]
	case dict != nil:
		v = dict[c.Codes[i]-1]
	}
	switch t {
	case columnar.Int:
		return trace.IntValue(v)
	case columnar.Bool:
		return trace.BoolValue(v != 0)
	}
	return trace.Value{Kind: trace.KindDouble, Int: v}
}

// write encodes both overflow columns. It sorts the items by counting, which keeps their order within each row.
func (o *overflow) write(s *stripe, w *parquet.Writer) error {
	var next []uint32 // by row: at first the number of its items, then the place of the next one
	if len(o.items) > 0 {
		next = make([]uint32, s.rows)
	}
	for _, it := range o.items {
		next[it.row]++
	}
	rows, lens, end := o.key.Rows[:0], o.key.Lens[:0], uint32(0)
	for row, n := range next {
		if n > 0 {
			rows, lens = append(rows, uint32(row)), append(lens, n)
		}
		next[row], end = end, end+n
	}
	keys, values := sized(o.key.Codes, len(o.items)), sized(o.value.Codes, len(o.items))
	for _, it := range o.items {
		keys[next[it.row]], values[next[it.row]] = it.key, it.value
		next[it.row]++
	}
	o.key = Column{Rows: notNil(rows), Lens: notNil(lens), Codes: keys, Dict: &o.keyDict.Dict}
	o.value = Column{Rows: o.key.Rows, Lens: o.key.Lens, Codes: values, Dict: &o.valueDict.Dict}
	return s.putOverflow(w, &o.key, &o.value)
}
