package dedup

import (
	"context"
	"errors"
	"hash/maphash"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// joinedColumn is a column of a joined segment.
type joinedColumn struct {
	j     *joinedSegment
	key   readplan.Column
	typ   columnar.Type
	table int               // the kind of table whose entries the values are, or -1
	cols  []columnar.Column // by part; nil: no values
}

// Type implements [columnar.Column].
func (c *joinedColumn) Type() columnar.Type { return c.typ }

// Stats implements [columnar.Column].
func (c *joinedColumn) Stats() columnar.ColumnStats { return columnar.ColumnStats{} }

// Dict implements [columnar.Column].
func (c *joinedColumn) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// Batches implements [columnar.Batcher] with the batches of the parts. Small parts are grouped by their estimated size.
func (c *joinedColumn) Batches() (starts []uint32) {
	const compression = 4 // of text
	size := int64(0)
	for i, p := range c.j.parts {
		b, ok := c.cols[i].(columnar.Batcher)
		if !ok {
			continue
		}
		rows := b.Batches()
		if len(rows) > 0 || size > columnar.LongBytes {
			starts, size = append(starts, p.base), 0
		}
		size += compression * c.cols[i].Stats().Bytes * int64(len(p.rows)) / int64(p.n)
		for _, row := range rows {
			n, _ := slices.BinarySearch(p.rows, row)
			starts = append(starts, p.base+uint32(n))
		}
	}
	return starts
}

// Read implements [columnar.Column].
func (c *joinedColumn) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	if c.table >= 0 {
		err := c.j.joinTables(ctx, c.table)
		dst.Codes = c.j.tables[c.table].entries
		return err
	}
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.Needs{Columns: []readplan.Column{c.key}}, c.j.steps)
	defer end()
	w := joinedWriter{typ: c.typ}
	var part columnar.Vector
	for i := range c.j.parts {
		if c.cols[i] == nil {
			continue
		}
		p := &c.j.parts[i]
		rows := p.rowsIn(within)
		if rows.Empty() {
			continue
		}
		part.Reset()
		if err := c.cols[i].Read(ctx, rows, &part); err != nil {
			return err
		}
		w.addPart(p, &part, rows)
	}
	w.finish(dst, c.j.info.Rows, c.key.Scope == columnar.ScopeIntrinsic)
	return ctx.Err()
}

// joinedWriter collects the values of a joined column. Strings get a dictionary, because a long one may occur in every
// row.
type joinedWriter struct {
	typ                columnar.Type
	rows, lists, codes []uint32
	ints               []int64
	floats             []float64
	texts              texts
	recode             []uint32 // code in texts by code of the current part; 0: none yet
}

// addPart adds the values that v has for some rows of a part.
func (w *joinedWriter) addPart(p *joinedPart, v *columnar.Vector, rows columnar.Bitmap) {
	w.recode = w.recode[:0]
	if v.Dict != nil && v.Dict.Len() < 4*len(p.rows) {
		w.recode = append(w.recode, make([]uint32, v.Dict.Len()+1)...)
	}
	if v.Rows == nil {
		for k, row := range p.rows {
			if rows.Has(row) && v.Has(row) {
				w.add(p.base+uint32(k), v, row)
			}
		}
		return
	}
	k := 0
	for entry, row := range v.Rows {
		if !rows.Has(row) {
			continue
		}
		if p.rows[k] != row {
			n, _ := slices.BinarySearch(p.rows[k:], row)
			k += n
		}
		w.add(p.base+uint32(k), v, uint32(entry))
		k++
	}
}

// add adds an entry of v as the value of a row.
func (w *joinedWriter) add(row uint32, v *columnar.Vector, entry uint32) {
	if v.Lists == nil {
		if v.Dict == nil || v.Codes[entry] != 0 {
			w.rows = append(w.rows, row)
			w.addValue(v, entry)
		}
		return
	}
	w.rows, w.lists = append(w.rows, row), append(w.lists, w.values())
	for k := v.Lists[entry]; k < v.Lists[entry+1]; k++ {
		w.addValue(v, k)
	}
}

func (w *joinedWriter) values() uint32 { return uint32(len(w.codes) + len(w.ints) + len(w.floats)) }

func (w *joinedWriter) addValue(v *columnar.Vector, at uint32) {
	switch t := w.typ.Elem(); {
	case t == columnar.Float:
		w.floats = append(w.floats, v.FloatAt(at))
	case t == columnar.Int || t == columnar.Bool:
		w.ints = append(w.ints, v.IntAt(at))
	case len(w.recode) == 0:
		w.codes = append(w.codes, w.texts.code(v.TextAt(at)))
	default:
		code := &w.recode[v.Codes[at]]
		if *code == 0 {
			*code = w.texts.code(v.TextAt(at))
		}
		w.codes = append(w.codes, *code)
	}
}

// finish fills a vector of n rows. It is sparse for lists, and for attributes that few rows have.
func (w *joinedWriter) finish(dst *columnar.Vector, n int, intrinsic bool) {
	var places []uint32 // of the values; nil: their own
	values := int(w.values())
	switch {
	case w.typ&columnar.Array != 0:
		copy(dst.UseLists(len(w.lists)+1), append(w.lists, w.values()))
		copy(dst.UseRows(len(w.rows)), w.rows)
	case len(w.rows) == n:
	case !intrinsic && 8*len(w.rows) < n:
		copy(dst.UseRows(len(w.rows)), w.rows)
	default:
		places, values = w.rows, n
	}
	switch w.typ.Elem() {
	case columnar.Float:
		spread(dst.UseFloats(values), w.floats, places)
	case columnar.Int, columnar.Bool:
		spread(dst.UseInts(values), w.ints, places)
	default:
		dst.UseDict(w.texts.Arena, w.texts.Offsets)
		spread(dst.UseCodes(values), w.codes, places)
		return // the code 0 marks nulls
	}
	if values != int(w.values()) {
		present := dst.UsePresent(n)
		for _, row := range places {
			present.Set(row)
		}
	}
}

// spread copies values to their places in dst, and clears the others.
func spread[T any](dst, values []T, places []uint32) {
	if len(values) == len(dst) {
		copy(dst, values)
		return
	}
	clear(dst)
	for i, at := range places {
		dst[at] = values[i]
	}
}

// texts numbers distinct strings from 1.
type texts struct {
	columnar.Dict
	byHash map[uint64]uint32 // of colliding strings, the later one takes the next free key
}

var textSeed = maphash.MakeSeed()

func (t *texts) code(text []byte) uint32 {
	if t.byHash == nil {
		t.byHash = map[uint64]uint32{}
	}
	for key := maphash.Bytes(textSeed, text); ; key++ {
		code := t.byHash[key]
		if code == 0 {
			t.Append(text)
			t.byHash[key] = uint32(t.Len())
			return uint32(t.Len())
		}
		if string(t.Bytes(int(code-1))) == string(text) {
			return code
		}
	}
}

// ColumnKeys implements [columnar.Overflower] if all parts do.
func (j *joinedSegment) ColumnKeys(dst []string) (_ []string, ok bool) {
	for _, p := range j.parts {
		list, ok := p.seg.(columnar.Overflower)
		if ok {
			dst, ok = list.ColumnKeys(dst)
		}
		if !ok {
			return dst, false
		}
	}
	return dst, true
}

// EachOverflow implements [columnar.Overflower].
func (j *joinedSegment) EachOverflow(
	ctx context.Context, within columnar.Bitmap, visit func(row uint32, key []byte, v *trace.Value),
) error {
	for _, p := range j.parts {
		rows := p.rowsIn(within)
		if rows.Empty() {
			continue
		}
		list, ok := p.seg.(columnar.Overflower)
		if !ok {
			return errors.New("segment has no overflow list")
		}
		err := list.EachOverflow(ctx, rows, func(row uint32, key []byte, v *trace.Value) {
			k, _ := slices.BinarySearch(p.rows, row)
			visit(p.base+uint32(k), key, v)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
