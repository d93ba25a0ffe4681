package block

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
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

// A query for one key of the overflow list reads the values of all keys there. So up to maxBulkyColumns further
// attributes get a column however rare they are, if their values are long and add up to minBulk bytes: the prompts or
// response bodies of one service would otherwise slow down the rare keys of all others.
const (
	maxBulkyColumns = 100
	minBulk         = 64 << 10
	minBulkyValue   = 128
)

// attrUse measures the values of an attribute. An array is one value.
type attrUse struct{ values, bytes int64 }

func (u attrUse) plus(o attrUse) attrUse { return attrUse{u.values + o.values, u.bytes + o.bytes} }

func (u attrUse) isBulky() bool { return u.bytes >= max(minBulk, minBulkyValue*u.values) }

// worthColumn reports whether the attribute is frequent or bulky enough for a column in a block of so many rows.
func (u attrUse) worthColumn(rows int) bool {
	return u.values > 0 && (u.values*columnShare >= int64(rows) || u.isBulky())
}

// chooseColumns returns the attributes that get a column in a block with so many bytes of values: those with the most
// values, in that order, and then the bulkiest of the others.
func chooseColumns(uses map[Attr]attrUse, bytes int64) (chosen []Attr) {
	type candidate struct {
		Attr
		attrUse
	}
	all := make([]candidate, 0, len(uses))
	for a, use := range uses {
		if len(a.Key) <= columnar.LongKey {
			all = append(all, candidate{a, use})
		}
	}
	slices.SortFunc(all, func(a, b candidate) int {
		if a.values != b.values {
			return cmp.Compare(b.values, a.values)
		}
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Type, b.Type))
	})
	frequent := min(int64(len(all)), maxColumns, minColumns+max(bytes, 0)/bytesPerColumn)
	bulky := slices.DeleteFunc(all[frequent:], func(c candidate) bool { return !c.isBulky() })
	slices.SortStableFunc(bulky, func(a, b candidate) int { return cmp.Compare(b.bytes, a.bytes) })
	for _, c := range slices.Concat(all[:frequent], bulky[:min(len(bulky), maxBulkyColumns)]) {
		chosen = append(chosen, c.Attr)
	}
	return chosen
}

// chooseAttrs adds the attributes that get a column to the output. rare are the columns of c that get none.
func (w *Writer) chooseAttrs(out *output, c *Columns, rows int) (chosen []Attr, rare []*AttrColumn) {
	uses, bytes := make(map[Attr]attrUse, len(c.Attrs)), 0
	for a, use := range w.fields.overflow.matching(c, func(u attrUse) bool { return u.worthColumn(rows) }) {
		if fitsColumn(a.Type) {
			uses[a] = use
		}
	}
	for i := range c.Attrs {
		a := &c.Attrs[i]
		uses[a.Attr] = uses[a.Attr].plus(attrUse{int64(a.rowCount()), int64(a.valueBytes())})
		bytes += a.valueBytes()
	}
	for i := range c.Fixed {
		bytes += c.Fixed[i].valueBytes()
	}
	maps.DeleteFunc(uses, func(_ Attr, u attrUse) bool { return !u.worthColumn(rows) })
	chosen = chooseColumns(uses, int64(bytes))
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
	uses, listed := map[Attr]attrUse{}, map[Attr]attrUse{}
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
				uses[a] = uses[a].plus(attrUse{int64(b.meta.Groups[g].Rows) - s.chunk(n).Nulls, s.valueBytes(n)})
			}
		}
		if len(b.attrs) >= minColumns && len(b.attrs) < maxColumns && overflow <= smallOverflow {
			if err := m.countOverflow(b, listed); err != nil {
				return nil, err
			}
		}
	}
	for a, use := range listed {
		if _, hasColumn := uses[a]; hasColumn || use.worthColumn(rows) {
			uses[a] = uses[a].plus(use)
		}
	}
	return chooseColumns(uses, bytes), nil
}

// countOverflow adds the values in the overflow lists of a block that a column could store.
func (m *merger) countOverflow(b *Block, uses map[Attr]attrUse) error {
	add := func(l *OverflowList, _ bool) error {
		for _, e := range new(overflowCounts).update(&l.Key, &l.Value) {
			if fitsColumn(e.t) && e.storable > 0 {
				a := Attr{string(l.Key.Dict.Entry(int(e.key - 1))), e.t}
				uses[a] = uses[a].plus(e.use())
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
