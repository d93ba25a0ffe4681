package block

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// overflowReader reads one attribute from the overflow list. It implements
// columnar.Column.
type overflowReader struct {
	s   *segment
	key string
	t   columnar.Type
}

// Type implements columnar.Column.
func (c *overflowReader) Type() columnar.Type { return c.t }

// Stats implements columnar.Column.
func (c *overflowReader) Stats() columnar.ColumnStats {
	k, v := c.s.chunk(ColOverflowKey), c.s.chunk(ColOverflowValue)
	return columnar.ColumnStats{Bytes: k.End - k.Start + v.End - v.Start}
}

// Dict implements columnar.Column.
func (c *overflowReader) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// Read implements columnar.Column.
func (c *overflowReader) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	starts := c.s.overflowBatches()
	if starts != nil && within != nil && (c.Batches() != nil || within.Count() <= fewRows) {
		return c.readBatches(ctx, starts, within, dst)
	}
	return OverflowColumn{Segment: c.s, List: c.s.overflow, Key: c.key, Type: c.t}.Read(ctx, within, dst)
}

// overflowBatches is batchStarts for the overflow list. Values with a dictionary have batches only if they must,
// because each batch would decode it again.
func (s *segment) overflowBatches() []uint32 {
	if s.isPlainText(ColOverflowValue) {
		return s.batchStarts(ColOverflowValue)
	}
	return (&overflowReader{s: s}).Batches()
}

// fewRows is the number of rows up to which long values are read from their pages, and not from the whole list.
const fewRows = 128

// Batches implements columnar.Batcher. A list that fits into a row group of today has none, because the reads for
// many keys then share one pass over it.
func (c *overflowReader) Batches() []uint32 {
	if c.s.chunk(ColOverflowValue).Uncompressed <= 2*groupBytes {
		return nil
	}
	return c.s.batchStarts(ColOverflowValue)
}

// readBatches is Read for a list with batches. It decodes only the pages of rows that have the key.
func (c *overflowReader) readBatches(
	ctx context.Context, starts []uint32, within columnar.Bitmap, dst *columnar.Vector,
) error {
	rows, err := c.s.rowsWithKey(ctx, c.key, within)
	if err != nil {
		return err
	}
	var x extractor
	for batch := range rows.Split(starts) {
		list, err := c.s.overflowOf(ctx, batch)
		if err == nil {
			err = cmp.Or(list.extract([]byte(c.key), c.t, batch, &x), ctx.Err())
		}
		if err != nil {
			return err
		}
	}
	dst.Reset()
	x.finish(c.t, dst)
	return nil
}

// rowsWithKey returns those of some rows whose overflow list has a key.
func (s *segment) rowsWithKey(ctx context.Context, key string, within columnar.Bitmap) (columnar.Bitmap, error) {
	rows := columnar.NewBitmap(s.info.Rows)
	return rows, s.read(ctx, ColOverflowKey, within, func(r *rawColumn) error {
		keys, _ := r.column()
		keys.eachList(func(row uint32, from, to int) {
			for e := from; e < to && within.Has(row); e++ {
				if string(text(keys, e)) == key {
					rows.Set(row)
				}
			}
		})
		return nil
	})
}

// OverflowIndex tells which attributes may be in the overflow list of a segment.
type OverflowIndex struct {
	// Fields are the attribute keys, in the order of FieldSet.Fields.
	Fields []columnar.Field
	// Split marks the span attributes that have values both in a column and in the
	// overflow list.
	Split map[Attr]bool
	// Truncated reports that Fields lacks span attributes, so that any attribute may be in
	// the overflow list.
	Truncated bool

	columnKeysListed bool // see Meta.ColumnKeysListed
	plainKeysListed  bool // see Meta.PlainKeysListed
	lacksOthers      bool // see Meta.OtherFieldsTruncated
}

// Types returns the types of the values that the overflow list may have for a span
// attribute. hasColumn reports whether the segment has a column of a type.
func (x *OverflowIndex) Types(key string, hasColumn func(columnar.Type) bool) iter.Seq[columnar.Type] {
	return func(yield func(columnar.Type) bool) {
		listed := !x.Truncated || (x.plainKeysListed && !columnar.KeyHasID(key)) ||
			(x.columnKeysListed && slices.ContainsFunc(columnTypes[:], hasColumn))
		if !listed {
			for _, t := range columnTypes {
				if !yield(t) {
					return
				}
			}
			yield(columnar.Other)
			return
		}
		at, _ := slices.BinarySearchFunc(x.Fields, key, compareSpanField)
		for ; at < len(x.Fields) && compareSpanField(x.Fields[at], key) == 0; at++ {
			if t := x.Fields[at].Type; (!hasColumn(t) || x.Split[Attr{key, t}]) && !yield(t) {
				return
			}
		}
	}
}

// compareSpanField orders fields like FieldSet.list, by scope name and key.
func compareSpanField(f columnar.Field, key string) int {
	return cmp.Or(cmp.Compare(f.Scope.String(), columnar.ScopeSpan.String()), cmp.Compare(f.Key, key))
}

// overflow decodes the overflow list of the row group.
func (s *segment) overflow(ctx context.Context) (*OverflowList, error) { return s.overflowOf(ctx, nil) }

// overflowOf decodes the overflow list of at least some rows, nil for all.
func (s *segment) overflowOf(ctx context.Context, within columnar.Bitmap) (l *OverflowList, err error) {
	if l, ok := s.cachedOverflow().get(); ok {
		return l, nil
	}
	err = s.decodeOverflow(ctx, within, (*rawColumn).copyList, func(list *OverflowList, whole bool) error {
		l = list
		if whole && !readplan.IsWide(ctx) {
			s.cachedOverflow().put(l, l.size())
		}
		return nil
	})
	return l, err
}

// decodeOverflow is overflowOf without the cache. Unless column makes a copy, the list is valid only during use. whole
// says that no row is left out or damaged.
func (s *segment) decodeOverflow(
	ctx context.Context, within columnar.Bitmap, column func(*rawColumn) Column,
	use func(l *OverflowList, whole bool) error,
) error {
	var ofValues, ofUse error // read would take them for damage of its column, and call again
	ofKeys := s.read(ctx, ColOverflowKey, within, func(keys *rawColumn) error {
		ofValues = s.read(ctx, ColOverflowValue, within, func(values *rawColumn) error {
			l := &OverflowList{column(keys), column(values)}
			whole := !keys.partial && !keys.lost && !values.partial && !values.lost
			if !whole {
				l.align()
			}
			if want, found := len(l.Key.Codes), len(l.Value.Codes); want != found {
				ofUse = fmt.Errorf("%w: %d keys, %d values", parquet.ErrDamaged, want, found)
				ofUse = s.b.wrapError(s.location(ColOverflowValue), ofUse)
			} else {
				ofUse = use(l, whole)
			}
			return nil
		})
		return nil
	})
	return cmp.Or(ofKeys, ofValues, ofUse)
}

func (s *segment) cachedOverflow() slot[*OverflowList] { return cachedOverflow.of(s, 0) }

// OverflowList holds the span attributes that have no column of their own.
type OverflowList struct {
	Key, Value Column
}

// each calls visit with the encoded values of a key, by ascending row, while it returns true.
func (l *OverflowList) each(key []byte, visit func(row uint32, value []byte) bool) {
	isKey, found := make([]bool, l.Key.Dict.Len()+1), false // by code
	for i := range l.Key.Dict.Len() {
		isKey[i+1] = string(l.Key.Dict.Entry(i)) == string(key)
		found = found || isKey[i+1]
	}
	if !found {
		return
	}
	at, end := -1, 0 // the row of the last value, and the end of its list
	for e, code := range l.Key.Codes {
		if !isKey[code] {
			continue
		}
		for end <= e {
			at++
			end += int(l.Key.Lens[at])
		}
		if !visit(l.Key.Rows[at], l.Value.Dict.Entry(int(l.Value.Codes[e]-1))) {
			return
		}
	}
}

// align removes the rows that are missing in one of the two columns, because of damage or because their pages end
// at different rows.
func (l *OverflowList) align() {
	keys, values := l.Key, l.Value
	if slices.Equal(keys.Rows, values.Rows) && slices.Equal(keys.Lens, values.Lens) {
		return
	}
	keyAt, valueAt := listOffsets(keys.Lens), listOffsets(values.Lens)
	l.Key, l.Value = Column{Rows: []uint32{}, Dict: keys.Dict}, Column{Rows: []uint32{}, Dict: values.Dict}
	j := 0
	for i, row := range keys.Rows {
		for j < len(values.Rows) && values.Rows[j] < row {
			j++
		}
		if j == len(values.Rows) || values.Rows[j] != row || keys.Lens[i] != values.Lens[j] {
			continue
		}
		l.Key.Rows, l.Value.Rows = append(l.Key.Rows, row), append(l.Value.Rows, row)
		l.Key.Lens, l.Value.Lens = append(l.Key.Lens, keys.Lens[i]), append(l.Value.Lens, keys.Lens[i])
		l.Key.Codes = append(l.Key.Codes, keys.Codes[keyAt[i]:keyAt[i+1]]...)
		l.Value.Codes = append(l.Value.Codes, values.Codes[valueAt[j]:valueAt[j+1]]...)
	}
}

// size returns the memory of the list in bytes.
func (l *OverflowList) size() int64 {
	n := 4 * (2*len(l.Key.Rows) + 2*len(l.Key.Lens) + 2*len(l.Key.Codes))
	for _, d := range []*parquet.Dict{l.Key.Dict, l.Value.Dict} {
		n += len(d.Arena) + 4*len(d.Offsets)
	}
	return int64(n)
}

// Extract fills dst with the values of one key and type as a sparse vector.
func (l *OverflowList) Extract(key []byte, t columnar.Type, dst *columnar.Vector) error {
	var x extractor
	err := l.extract(key, t, nil, &x)
	x.finish(t, dst)
	return err
}

// extract adds the values of some rows, nil for all, to x.
func (l *OverflowList) extract(key []byte, t columnar.Type, rows columnar.Bitmap, x *extractor) (err error) {
	var value trace.Value
	l.each(key, func(row uint32, raw []byte) bool {
		if n := len(x.rows); (rows != nil && !rows.Has(row)) || (n > 0 && x.rows[n-1] == row) {
			return true
		}
		if err = trace.DecodeValue(raw, &value); err != nil {
			err = fmt.Errorf("overflow value of %q: %w", key, err)
		} else if TypeOf(&value) == t {
			x.add(row, t, &value, raw)
		}
		return err == nil
	})
	return err
}

// extractor builds a sparse vector. Its strings have a dictionary, because a long one may occur in every row.
type extractor struct {
	rows, lists, codes []uint32
	ints               []int64
	floats             []float64
	texts              parquet.Interner
}

func (x *extractor) add(row uint32, t columnar.Type, v *trace.Value, raw []byte) {
	x.rows = append(x.rows, row)
	switch {
	case t&columnar.Array != 0:
		x.lists = append(x.lists, uint32(x.count(t.Elem())))
		for e, err := range v.Elements() {
			if err == nil {
				x.addValue(t.Elem(), &e, nil)
			}
		}
	default:
		x.addValue(t, v, raw)
	}
}

func (x *extractor) count(t columnar.Type) int {
	switch t {
	case columnar.Int, columnar.Bool:
		return len(x.ints)
	case columnar.Float:
		return len(x.floats)
	}
	return len(x.codes)
}

func (x *extractor) addValue(t columnar.Type, v *trace.Value, raw []byte) {
	switch t {
	case columnar.Int, columnar.Bool:
		x.ints = append(x.ints, v.Int)
	case columnar.Float:
		x.floats = append(x.floats, v.Float())
	case columnar.Other:
		x.addText(raw)
	default:
		x.addText(v.Bytes)
	}
}

func (x *extractor) addText(v []byte) { x.codes = append(x.codes, x.texts.Code(v)) }

// reset empties the extractor and keeps its memory.
func (x *extractor) reset() {
	texts := x.texts
	if texts.Len() > 64 { // clearing its table would cost more than most keys do
		texts = parquet.Interner{}
	}
	texts.Reset()
	*x = extractor{x.rows[:0], x.lists[:0], x.codes[:0], x.ints[:0], x.floats[:0], texts}
}

func (x *extractor) finish(t columnar.Type, dst *columnar.Vector) {
	copy(dst.UseRows(len(x.rows)), x.rows)
	switch t.Elem() {
	case columnar.Int, columnar.Bool:
		copy(dst.UseInts(len(x.ints)), x.ints)
	case columnar.Float:
		copy(dst.UseFloats(len(x.floats)), x.floats)
	default:
		dst.UseDict(x.texts.Arena, x.texts.Offsets)
		copy(dst.UseCodes(len(x.codes)), x.codes)
	}
	if t&columnar.Array != 0 {
		x.lists = append(x.lists, uint32(x.count(t.Elem())))
		copy(dst.UseLists(len(x.lists)), x.lists)
	}
}
