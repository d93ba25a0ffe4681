package block

import (
	"cmp"
	"context"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// OverflowColumn is a key and type of the overflow list of a segment.
type OverflowColumn struct {
	Segment columnar.Segment
	List    func(context.Context) (*OverflowList, error) // decodes the list of the segment
	Key     string
	Type    columnar.Type
}

// Read is the Read of a columnar.Column. For a query that reads all attributes, the first call groups the list by key,
// and the others only visit their own values.
func (c OverflowColumn) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	dst.Reset()
	memo := readplan.MemoFrom(ctx)
	if memo == nil || within == nil {
		list, err := c.List(ctx)
		if err != nil {
			return err
		}
		return list.Extract([]byte(c.Key), c.Type, dst)
	}
	known, ok := memo.Values[c.Segment].(*groupedOverflow)
	if ok && known.rows.Contains(within) {
		return known.extract(c.Key, c.Type, dst)
	}
	rows, taken := within.Clone(), int64(0)
	if ok {
		rows.Or(known.rows)
		taken = known.size()
	}
	list, err := c.List(ctx)
	if err != nil {
		return err
	}
	grouped := list.group(rows)
	if err := memo.Take(grouped.size() - taken); err != nil {
		return err
	}
	memo.Values[c.Segment] = grouped
	return grouped.extract(c.Key, c.Type, dst)
}

// Each is the EachOverflow of a columnar.Overflower. It visits all keys and types.
func (c OverflowColumn) Each(
	ctx context.Context, within columnar.Bitmap, visit func(row uint32, key []byte, v *trace.Value),
) error {
	l, err := c.List(ctx)
	if err != nil {
		return err
	}
	return cmp.Or(l.visit(within, visit), ctx.Err())
}

// visit calls visit with the attributes of some rows that are not empty.
func (l *OverflowList) visit(within columnar.Bitmap, visit func(row uint32, key []byte, v *trace.Value)) error {
	var value trace.Value
	end := uint32(0)
	for i, row := range l.Key.Rows {
		end += l.Key.Lens[i]
		for e := int(end - l.Key.Lens[i]); e < int(end) && within.Has(row); e++ {
			if err := trace.DecodeValue(text(&l.Value, e), &value); err != nil {
				return fmt.Errorf("overflow value of %q: %w", text(&l.Key, e), err)
			}
			if value.Kind != trace.KindEmpty {
				visit(row, text(&l.Key, e), &value)
			}
		}
	}
	return nil
}

// ColumnKeys implements columnar.Overflower.
func (s *segment) ColumnKeys(dst []string) ([]string, bool) {
	for a := range s.b.attrs {
		dst = append(dst, a.Key)
	}
	return dst, true
}

// EachOverflow implements columnar.Overflower.
func (s *segment) EachOverflow(
	ctx context.Context, within columnar.Bitmap, visit func(row uint32, key []byte, v *trace.Value),
) error {
	if c := s.chunk(ColOverflowKey); c.Nulls == c.Values {
		return nil
	}
	starts := s.overflowBatches()
	if s.isPlainText(ColOverflowValue) && s.decodedBytes(ColOverflowValue) > columnar.BatchBytes {
		starts = s.divide(ColOverflowValue) // nothing keeps the values, so a buffer for all of them has no use
	}
	if s.cachedOverflow().has() {
		return OverflowColumn{Segment: s, List: s.overflow}.Each(ctx, within, visit)
	}
	for batch := range within.Split(starts) {
		use := func(l *OverflowList, _ bool) error { return l.visit(batch, visit) }
		if err := cmp.Or(s.decodeOverflow(ctx, batch, (*rawColumn).list, use), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// groupedOverflow holds the overflow list of some rows by key.
type groupedOverflow struct {
	rows   columnar.Bitmap
	byKey  map[string]*[]overflowValue // in the order of the list
	values parquet.Dict                // encoded AnyValue messages

	extractor extractor
}

type overflowValue struct{ row, entry uint32 }

// group copies the attributes of some rows, so that the rest of the list can be freed.
func (l *OverflowList) group(rows columnar.Bitmap) *groupedOverflow {
	g := &groupedOverflow{rows: rows, byKey: map[string]*[]overflowValue{}}
	copied := make([]uint32, l.Value.Dict.Len()) // code in g.values by entry of the list; 0: not yet
	var entries []int                            // to copy
	end, size := uint32(0), 0
	for i, row := range l.Key.Rows {
		end += l.Key.Lens[i]
		if !rows.Has(row) {
			continue
		}
		for e := end - l.Key.Lens[i]; e < end; e++ {
			key, value := l.Key.Dict.Entry(int(l.Key.Codes[e]-1)), int(l.Value.Codes[e]-1)
			if copied[value] == 0 {
				entries, size = append(entries, value), size+len(l.Value.Dict.Entry(value))
				copied[value] = uint32(len(entries))
			}
			list := g.byKey[string(key)]
			if list == nil {
				list = new([]overflowValue)
				g.byKey[string(key)] = list
			}
			*list = append(*list, overflowValue{row, copied[value] - 1})
		}
	}
	g.values.Arena = make([]byte, 0, size) // doubling would count up to twice against the memory of the query
	for _, entry := range entries {
		g.values.Append(l.Value.Dict.Entry(entry))
	}
	return g
}

// size estimates the memory in bytes.
func (g *groupedOverflow) size() int64 {
	const sizeKey = 80
	n := 8*len(g.rows) + cap(g.values.Arena) + 4*cap(g.values.Offsets)
	for key, list := range g.byKey {
		n += sizeKey + len(key) + 8*cap(*list)
	}
	return int64(n)
}

// extract is [OverflowList.Extract] for the rows of g.
func (g *groupedOverflow) extract(key string, t columnar.Type, dst *columnar.Vector) error {
	x := &g.extractor
	x.reset()
	var list []overflowValue
	if found := g.byKey[key]; found != nil {
		list = *found
	}
	for _, v := range list {
		if n := len(x.rows); n > 0 && x.rows[n-1] == v.row {
			continue // the first value of a row counts
		}
		var val trace.Value
		raw := g.values.Entry(int(v.entry))
		if err := trace.DecodeValue(raw, &val); err != nil {
			return fmt.Errorf("overflow value of %q: %w", key, err)
		}
		if TypeOf(&val) == t {
			x.add(v.row, t, &val, raw)
		}
	}
	x.finish(t, dst)
	return nil
}
