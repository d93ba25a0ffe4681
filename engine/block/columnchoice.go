package block

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
)

// Limits for attribute columns. However few values a column has, it costs about 250 bytes of metadata in each row
// group, and the time to encode that and its pages.
const (
	// columnShare keeps attributes with less than 1 value in so many rows in the overflow list, which is smaller then.
	columnShare = 2048
	// maxColumns bounds the metadata: with 5000 columns, opening a file takes 16 ms instead of 0.3 ms.
	maxColumns = 400
	// A block has minColumns, and one more for each bytesPerColumn of its values. A thousand small tenants would
	// otherwise spend more on columns than on spans, and a query reads all of a small overflow list at little cost.
	minColumns     = 32
	bytesPerColumn = 4 << 10
	// smallOverflow is more than the overflow list of a block that is too small for maxColumns.
	smallOverflow = 2 * maxColumns * bytesPerColumn
)

// worthColumn reports whether an attribute with n values in rows rows is frequent enough for a column.
func worthColumn(n, rows int) bool { return n > 0 && n*columnShare >= rows }

// chooseColumns returns the attributes that get a column in a block with so many bytes of values: those with the most
// values, in that order.
func chooseColumns(counts map[Attr]int, bytes int64) []Attr {
	type counted struct {
		Attr
		values int
	}
	all := make([]counted, 0, len(counts))
	for a, n := range counts {
		all = append(all, counted{a, n})
	}
	slices.SortFunc(all, func(a, b counted) int {
		if a.values != b.values {
			return b.values - a.values
		}
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Type, b.Type))
	})
	chosen := make([]Attr, min(int64(len(all)), maxColumns, minColumns+max(bytes, 0)/bytesPerColumn))
	for i := range chosen {
		chosen[i] = all[i].Attr
	}
	return chosen
}

// chooseAttrs adds the attributes that get a column to the output. rare are the columns of c that get none.
func (w *Writer) chooseAttrs(out *output, c *Columns, rows int) (chosen []Attr, rare []*AttrColumn) {
	counts, bytes := make(map[Attr]int, len(c.Attrs)), 0
	for a, n := range w.fields.overflow.matching(c, func(n int) bool { return worthColumn(n, rows) }) {
		if fitsColumn(a.Type) {
			counts[a] = n
		}
	}
	for i := range c.Attrs {
		counts[c.Attrs[i].Attr] += c.Attrs[i].rowCount()
		bytes += c.Attrs[i].valueBytes()
	}
	for i := range c.Fixed {
		bytes += c.Fixed[i].valueBytes()
	}
	for a, n := range counts {
		if !worthColumn(n, rows) {
			delete(counts, a)
		}
	}
	chosen = chooseColumns(counts, int64(bytes))
	for _, a := range chosen {
		out.column(a)
	}
	for i := range c.Attrs {
		if _, ok := out.attrs[c.Attrs[i].Attr]; !ok {
			rare = append(rare, &c.Attrs[i])
		}
	}
	return chosen, rare
}

// valueBytes returns the size of the values and of the distinct strings of a column.
func (c *Column) valueBytes() int {
	if c.Dict == nil {
		return sizeElement * c.Len()
	}
	return sizeElement*c.Len() + len(c.Dict.Arena)
}

// valueBytes is [Column.valueBytes] for a stored column.
func (s *segment) valueBytes(n int) int64 {
	c := s.chunk(n)
	return sizeElement*(c.Values-c.Nulls) + c.Uncompressed
}

// chooseAttrs returns the attributes that get a column: those that have one in an input, and those that are frequent
// in inputs that were too small for all their columns. The latter would otherwise never get one.
func (m *merger) chooseAttrs() ([]Attr, error) {
	counts, listed := map[Attr]int{}, map[Attr]int{}
	rows, bytes := 0, int64(0)
	for _, in := range m.inputs {
		b, overflow := in.b, int64(0)
		for g := range b.segments {
			s := b.newSegment(g)
			rows, overflow = rows+b.meta.Groups[g].Rows, overflow+s.valueBytes(ColOverflowValue)
			for n := range b.leaves {
				bytes += s.valueBytes(n)
			}
			for a, n := range b.attrs { // lists have several values, but rows without one count as one null
				counts[a] += b.meta.Groups[g].Rows - int(s.chunk(n).Nulls)
			}
		}
		if len(b.attrs) >= minColumns && len(b.attrs) < maxColumns && overflow <= smallOverflow {
			if err := m.countOverflow(b, listed); err != nil {
				return nil, err
			}
		}
	}
	for a, n := range listed {
		if _, hasColumn := counts[a]; hasColumn || worthColumn(n, rows) {
			counts[a] += n
		}
	}
	return chooseColumns(counts, bytes), nil
}

// countOverflow adds the values in the overflow lists of a block that a column could store.
func (m *merger) countOverflow(b *Block, counts map[Attr]int) error {
	add := func(l *OverflowList, _ bool) error {
		for _, e := range new(overflowCounts).update(&l.Key, &l.Value) {
			if fitsColumn(e.t) && e.storable > 0 {
				counts[Attr{string(l.Key.Dict.Entry(int(e.key - 1))), e.t}] += int(e.storable)
			}
		}
		return nil
	}
	for g, stored := range b.segments {
		s := b.newSegment(g)
		s.info = *stored.Info()
		if c := s.chunk(ColOverflowKey); c.Nulls == c.Values {
			continue
		}
		if err := s.decodeOverflow(m.ctx, nil, (*rawColumn).list, add); err != nil {
			return err
		}
	}
	return nil
}

// fitsColumn reports whether there are columns of a type.
func fitsColumn(t columnar.Type) bool { return t != columnar.Nil && t.Elem() != columnar.Other }
