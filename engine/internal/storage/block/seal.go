package block

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// SealOptions identifies the block that Seal writes.
type SealOptions struct {
	Tenant, ID        string
	Created, Received time.Time // see [Meta]
	// Fields spares collecting the keys again if the caller has a set that is up to date with the columns. Seal does not
	// change it.
	Fields *FieldSet
}

// Seal sorts the columns and writes them as a block to dir, a folder that must not
// exist. On error it removes dir. It does not change the columns. The files are
// durable on return, the name dir is not: the caller syncs its parent.
func (w *Writer) Seal(dir string, c *Columns, o SealOptions) (*Meta, error) {
	out, err := w.create(dir, Meta{Tenant: o.Tenant, ID: o.ID, Created: o.Created.UTC(), Received: o.Received.UTC()})
	if err != nil {
		return nil, err
	}
	m, err := w.seal(out, c, o.Fields)
	if err != nil {
		out.abort()
		return nil, err
	}
	return m, nil
}

func (w *Writer) seal(out *output, c *Columns, known *FieldSet) (*Meta, error) {
	c, err := c.withContent()
	if err != nil {
		return nil, err
	}
	services, serviceDict, err := newTableEncoder(w).finish(w, out, c.tables())
	if err != nil {
		return nil, err
	}
	w.sorter.sort(c)
	contents, err := w.sorter.contents(c)
	if err != nil {
		return nil, err
	}
	rows := w.sorter.layout(c, &w.derived, services, contents)
	if rows == 0 {
		return out.finish(w, &FieldSet{})
	}
	w.fields = known.clone()
	w.fields.Update(c)
	chosen, rare := w.chooseAttrs(out, c, rows)
	cuts := w.derived.cut(&w.o, w.rowBytes(c, rare))
	w.stripe.begin(w.enc, cuts)
	w.derived.countErrors(&out.meta)
	if err := w.sealFixed(out, c, rows, serviceDict); err != nil {
		return nil, err
	}
	if err := w.sealAttrs(out, c, rows, chosen, rare); err != nil {
		return nil, err
	}
	if err := w.sealContent(out, c, rows); err != nil {
		return nil, err
	}
	out.meta.Ranges, out.meta.LongSpans = spanRanges(c, w.sorter.rowMap)
	if err := out.addGroups(&w.stripe, w.derived.groups(cuts)); err != nil {
		return nil, err
	}
	return out.finish(w, &w.fields)
}

// countErrors adds the number of error spans to the meta.
func (f *derivedColumns) countErrors(m *Meta) {
	for i := range f.traces {
		m.Errors += int64(f.traces[i].errors)
	}
}

// sealFixed writes the fixed columns except the overflow list.
func (w *Writer) sealFixed(out *output, c *Columns, rows int, services *parquet.Dict) error {
	rowMap := w.sorter.rowMap
	for n := range ColOverflowKey {
		leaf := out.pq.Leaf(n)
		col := w.derivedColumn(n, rows, c.Fixed[ColName].Dict, services)
		if col == nil {
			col = w.gatherColumn(leaf, &c.Fixed[n], rowMap, rows)
		}
		if err := w.stripe.put(n, leaf, col); err != nil {
			return err
		}
	}
	return nil
}

// gatherColumn brings one column of Columns into output order.
func (w *Writer) gatherColumn(leaf *parquet.Leaf, c *Column, rowMap []uint32, rows int) *Column {
	if c.Lens != nil {
		return listColumn(w.lists.reorder(c, rowMap), leaf.Kind.IsInt(), c.Dict, c.Plain)
	}
	w.gather.begin(rows, c.Len(), leaf.Kind.IsInt())
	if leaf.Kind.IsInt() {
		w.gather.intsOf(c, rowMap, nil)
		return w.gather.finishInts()
	}
	d := c.Dict
	if d == nil {
		d = new(parquet.Dict)
	}
	w.gather.codesOf(c, rowMap, nil)
	return w.codeColumn(d, c.Plain)
}

// derivedColumn returns fixed column n if it is derived from whole traces,
// otherwise nil.
func (w *Writer) derivedColumn(n, rows int, names, services *parquet.Dict) *Column {
	f := &w.derived
	switch n {
	case ColTraceID:
		return w.traceIDs(rows)
	case ColParentID:
		c := &Column{Rows: []uint32{}}
		c.Rows, c.Ints = f.parentIDs(c.Rows, c.Ints)
		return c
	case ColNestedLeft:
		return w.int32Column(f.left[:rows])
	case ColNestedRight:
		return w.int32Column(f.right[:rows])
	case ColNestedParent:
		return w.int32Column(f.parent[:rows])
	case ColTraceStart:
		return &Column{Ints: f.start[:rows]}
	case ColStartOffset:
		return &Column{Ints: f.offset[:rows]}
	case ColTraceDuration:
		return f.perTrace(func(t *traceInfo) (int64, bool) { return t.end - t.start, true })
	case ColRootName:
		c := f.perTraceCodes(func(t *traceInfo) uint32 { return t.root })
		c.Dict = names
		return c
	case ColRootService:
		c := f.perTraceCodes(func(t *traceInfo) uint32 { return t.service })
		c.Dict = services
		return c
	case ColTraceSpans:
		return f.perTrace(func(t *traceInfo) (int64, bool) { return int64(t.n), true })
	case ColTraceErrors:
		return f.perTrace(func(t *traceInfo) (int64, bool) { return int64(t.errors), t.errors > 0 })
	}
	return nil
}

// traceIDs returns the column of trace ids: ascending codes of ascending ids.
func (w *Writer) traceIDs(rows int) *Column {
	w.ids.Reset()
	w.gather.begin(rows, rows, false)
	for i := range w.derived.traces {
		t := &w.derived.traces[i]
		w.ids.Append(t.id[:])
		for r := t.row; r < t.row+t.n; r++ {
			w.gather.codes[r] = uint32(i + 1)
		}
	}
	return &Column{Codes: w.gather.codes, Dict: &w.ids}
}

func (w *Writer) int32Column(v []int32) *Column {
	w.gather.begin(len(v), len(v), true)
	for i, n := range v {
		w.gather.ints[i] = int64(n)
	}
	return &Column{Ints: w.gather.ints}
}

// sealAttrs writes the overflow list and then the attribute columns.
func (w *Writer) sealAttrs(out *output, c *Columns, rows int, chosen []Attr, rare []*AttrColumn) error {
	clear(w.fields.split) // the promoter marks what remains in the overflow list
	p := promoter{columns: out.attrs, fields: &w.fields}
	values, size := c.Fixed[ColOverflowValue].Len(), c.Fixed[ColOverflowValue].size()
	for _, a := range rare {
		values, size = values+a.rowCount(), size+a.size()
	}
	w.overflow.begin(values, size)
	w.overflow.addList(&c.Fixed[ColOverflowKey], &c.Fixed[ColOverflowValue], w.sorter.rowMap, &p)
	for _, a := range rare {
		w.overflow.addColumn(a.Attr, &a.Column, w.sorter.rowMap, nil)
	}
	if err := w.overflow.write(&w.stripe, out.pq); err != nil {
		return err
	}
	columns := make(map[Attr]*Column, len(c.Attrs))
	for i := range c.Attrs {
		columns[c.Attrs[i].Attr] = &c.Attrs[i].Column
	}
	for i, a := range chosen {
		n := FixedColumns + i
		leaf := out.pq.Leaf(n)
		col := columns[a]
		if promoted := p.values[n]; len(promoted) == 0 && col != nil { // nil: its values are all in omitted rows
			col = w.gatherColumn(leaf, col, w.sorter.rowMap, rows)
		} else {
			col = w.gatherWithPromoted(a, col, promoted, rows)
		}
		if err := w.stripe.put(n, leaf, col); err != nil {
			return err
		}
	}
	return nil
}

// gatherWithPromoted brings an attribute column into output order, together with
// values from the overflow list. c may be nil.
func (w *Writer) gatherWithPromoted(a Attr, c *Column, promoted []promotedValue, rows int) *Column {
	if c == nil {
		c = &Column{Rows: []uint32{}, Dict: new(parquet.Dict)}
	}
	w.strings.Reset()
	text, rowMap := a.Type.Elem() == columnar.String, w.sorter.rowMap
	if a.Type&columnar.Array != 0 {
		w.lists.begin()
		if text {
			w.remapLists(c, rowMap, false)
			w.lists.add(c, rowMap, w.remap, nil)
		} else {
			w.lists.add(c, rowMap, nil, nil)
		}
		w.addPromotedLists(promoted)
		return listColumn(w.lists.finish(), !text, &w.strings.Dict, false)
	}
	w.gather.begin(rows, c.Len()+len(promoted), !text)
	if text {
		w.gatherCodes(c, rowMap, false)
	} else {
		w.gather.intsOf(c, rowMap, nil)
	}
	return w.finishPromoted(promoted, text, false)
}
