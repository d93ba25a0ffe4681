package block

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// assembler reconstructs spans from columns.
type assembler struct {
	rows     []uint32 // ascending
	spans    []trace.Span
	resource []uint32
	scope    []uint32
}

// An assembled span takes several times its encoded size, so many rows are assembled in batches. Otherwise a few
// lookups of a long trace would take more memory than the process has, before their budget sees the first span.
const (
	assemblyBytes = 8 << 20
	sizeSpan      = 300 // a [trace.Span]
	sizeAttr      = 170 // a [trace.Attr], and its [spanAttr]
)

// batchRows returns how many rows to assemble at once, of so many that have attributes and other bytes in all.
func batchRows(rows int, attrs, bytes int64) int {
	perRow := sizeSpan + (sizeAttr*attrs+bytes)/int64(max(rows, 1))
	return int(max(1, assemblyBytes/perRow))
}

func newAssembler(rows []uint32) *assembler {
	return &assembler{rows: rows, spans: make([]trace.Span, len(rows)), resource: make([]uint32, len(rows)), scope: make([]uint32, len(rows))}
}

// each calls f for each requested row that has an entry.
func (a *assembler) each(c *Column, f func(span, entry int)) {
	if c.Rows == nil {
		n := c.Len()
		for i, r := range a.rows {
			if int(r) < n {
				f(i, int(r))
			}
		}
		return
	}
	// Either list may be much longer than the other, so each skips to the next row of the other.
	for i, e := 0, 0; i < len(a.rows) && e < len(c.Rows); {
		switch want, has := a.rows[i], c.Rows[e]; {
		case want == has:
			f(i, e)
			i, e = i+1, e+1
		case want < has:
			skip, _ := slices.BinarySearch(a.rows[i:], has)
			i += skip
		default:
			skip, _ := slices.BinarySearch(c.Rows[e:], want)
			e += skip
		}
	}
}

// number returns entry e of a column of integers.
func number(c *Column, e int, dict []int64) int64 {
	switch {
	case c.Codes == nil:
		return c.Ints[e]
	case dict != nil:
		return dict[c.Codes[e]-1]
	}
	return int64(int32(c.Codes[e]))
}

// text returns entry e of a column of strings.
func text(c *Column, e int) []byte {
	if k := c.Codes[e]; k != 0 {
		return c.Dict.Entry(int(k - 1))
	}
	return nil
}

// setFixed sets the span fields of a fixed column. Starts must come before
// durations.
func (a *assembler) setFixed(n int, c *Column, dict []int64) {
	num := func(set func(s *trace.Span, v int64)) {
		a.each(c, func(i, e int) { set(&a.spans[i], number(c, e, dict)) })
	}
	str := func(set func(s *trace.Span, v []byte)) {
		a.each(c, func(i, e int) { set(&a.spans[i], text(c, e)) })
	}
	switch n {
	case ColSpanID:
		num(func(s *trace.Span, v int64) { binary.BigEndian.PutUint64(s.SpanID[:], uint64(v)) })
	case ColParentID:
		num(func(s *trace.Span, v int64) { binary.BigEndian.PutUint64(s.ParentID[:], uint64(v)) })
	case ColTraceStart, ColStartOffset:
		num(func(s *trace.Span, v int64) { s.Start += uint64(v) })
	case ColDuration:
		num(func(s *trace.Span, v int64) { s.End = s.Start + uint64(v) })
	case ColName:
		str(func(s *trace.Span, v []byte) { s.Name = v })
	case ColKind:
		num(func(s *trace.Span, v int64) { s.Kind = trace.SpanKind(v) })
	case ColStatus:
		num(func(s *trace.Span, v int64) { s.StatusCode = trace.StatusCode(v) })
	case ColStatusMessage:
		str(func(s *trace.Span, v []byte) { s.StatusMessage = v })
	case ColTraceState:
		str(func(s *trace.Span, v []byte) { s.TraceState = v })
	case ColFlags:
		num(func(s *trace.Span, v int64) { s.Flags = uint32(v) })
	case ColDroppedAttributes:
		num(func(s *trace.Span, v int64) { s.DroppedAttributes = uint32(v) })
	case ColDroppedEvents:
		num(func(s *trace.Span, v int64) { s.DroppedEvents = uint32(v) })
	case ColDroppedLinks:
		num(func(s *trace.Span, v int64) { s.DroppedLinks = uint32(v) })
	case ColEvents:
		str(func(s *trace.Span, v []byte) { s.Events = v })
	case ColLinks:
		str(func(s *trace.Span, v []byte) { s.Links = v })
	case ColExtra:
		str(func(s *trace.Span, v []byte) { s.Unknown = v })
	case ColResource:
		a.each(c, func(i, e int) { a.resource[i] = uint32(number(c, e, dict)) })
	case ColScope:
		a.each(c, func(i, e int) { a.scope[i] = uint32(number(c, e, dict)) })
	}
}

// addAttr adds the values of an attribute column.
func (a *assembler) addAttr(at Attr, c *Column, dict []int64) {
	for _, x := range a.attrs(at, c, dict) {
		a.spans[x.span].Attrs = append(a.spans[x.span].Attrs, x.attr)
	}
}

// spanAttr is an attribute of a span.
type spanAttr struct {
	span int
	attr trace.Attr
}

// attrs returns the values of an attribute column.
func (a *assembler) attrs(at Attr, c *Column, dict []int64) (out []spanAttr) {
	key := []byte(at.Key)
	if at.Type&columnar.Array != 0 {
		return a.arrays(key, at.Type, c, dict)
	}
	hasValue := func(e int) bool { return c.Codes == nil || c.Codes[e] != 0 }
	values := 0 // counted first: for a long trace, growing the list takes longer than reading the column
	a.each(c, func(_, e int) {
		if hasValue(e) {
			values++
		}
	})
	out = make([]spanAttr, 0, values)
	a.each(c, func(i, e int) {
		if hasValue(e) {
			out = append(out, spanAttr{i, trace.Attr{Key: key, Value: valueAt(at.Type, c, e, dict)}})
		}
	})
	return out
}

// arrays is attrs for a column of arrays.
func (a *assembler) arrays(key []byte, t columnar.Type, c *Column, dict []int64) (out []spanAttr) {
	first := listOffsets(c.Lens)
	rows := Column{Rows: notNil(c.Rows), Codes: c.Lens}
	a.each(&rows, func(i, e int) {
		v := trace.Value{Kind: trace.KindArray, Bytes: appendList(nil, t, c, int(first[e]), int(first[e+1]), dict)}
		out = append(out, spanAttr{i, trace.Attr{Key: key, Value: v}})
	})
	return out
}

// setAttrs sets the attributes of all spans from lists of attributes, one for each
// column.
func (a *assembler) setAttrs(cols [][]spanAttr) {
	counts, all := make([]int, len(a.spans)), 0
	for _, col := range cols {
		for i := range col {
			counts[col[i].span]++
		}
		all += len(col)
	}
	memory := make([]trace.Attr, all)
	for i, n := range counts {
		a.spans[i].Attrs, memory = memory[:0:n], memory[n:]
	}
	for _, col := range cols {
		for i := range col {
			s := &a.spans[col[i].span]
			s.Attrs = append(s.Attrs, col[i].attr)
		}
	}
}

// countLists returns the number of requested rows that have a list.
func (a *assembler) countLists(c *Column) (n int) {
	a.each(&Column{Rows: notNil(c.Rows)}, func(int, int) { n++ })
	return n
}

// addOverflow adds the attributes of the overflow list.
func (a *assembler) addOverflow(l *OverflowList) error {
	first := listOffsets(l.Key.Lens)
	var bad error
	list := Column{Rows: notNil(l.Key.Rows), Codes: l.Key.Lens}
	a.each(&list, func(i, at int) {
		for e := int(first[at]); e < int(first[at+1]); e++ {
			attr := trace.Attr{Key: text(&l.Key, e)}
			if err := trace.DecodeValue(text(&l.Value, e), &attr.Value); err != nil {
				bad = fmt.Errorf("overflow value of %q: %w", attr.Key, err)
			}
			a.spans[i].Attrs = append(a.spans[i].Attrs, attr)
		}
	})
	return bad
}

// visit encodes the spans and passes them to f, except lost rows.
func (a *assembler) visit(lost columnar.Bitmap, f func(columnar.RawSpan) error) error {
	var buf []byte
	for i := range a.spans {
		if lost != nil && lost.Has(a.rows[i]) {
			continue
		}
		buf = trace.AppendSpan(buf[:0], &a.spans[i])
		if err := f(columnar.RawSpan{Row: a.rows[i], Resource: a.resource[i], Scope: a.scope[i], Span: buf}); err != nil {
			return err
		}
	}
	return nil
}

// EachSpan reconstructs the spans of rows, which must ascend, as OTLP Span
// messages. See columnar.Segment.Spans.
func (c *Columns) EachSpan(rows []uint32, visit func(columnar.RawSpan) error) error {
	attrs, elements := c.Fixed[ColOverflowKey].Len(), 0 // strings are not copied, but arrays are encoded
	for i := range c.Attrs {
		attrs += c.Attrs[i].rowCount()
		if c.Attrs[i].Lens != nil {
			elements += c.Attrs[i].Len()
		}
	}
	for batch := range slices.Chunk(rows, batchRows(c.Rows, int64(attrs), sizeElement*int64(elements))) {
		if err := c.visitBatch(batch, visit); err != nil {
			return err
		}
	}
	return nil
}

func (c *Columns) visitBatch(rows []uint32, visit func(columnar.RawSpan) error) error {
	a := newAssembler(rows)
	for i, r := range rows {
		a.spans[i].TraceID = c.IDs[c.Trace[r]]
		a.spans[i].Start = uint64(c.Start[r])
	}
	for n := range ColOverflowKey {
		if n != ColTraceStart && n != ColStartOffset {
			a.setFixed(n, &c.Fixed[n], nil)
		}
	}
	for i := range c.Attrs {
		a.addAttr(c.Attrs[i].Attr, &c.Attrs[i].Column, nil)
	}
	if err := a.addOverflow(&OverflowList{c.Fixed[ColOverflowKey], c.Fixed[ColOverflowValue]}); err != nil {
		return err
	}
	return a.visit(nil, visit)
}
