package block

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/panics"
	"github.com/ringctl/ringctl/engine/trace"
)

// assembler reconstructs spans from columns.
type assembler struct {
	rows     []uint32 // ascending
	spans    []trace.Span
	resource []uint32
	scope    []uint32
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
	from := 0
	for i, r := range a.rows {
		e, ok := slices.BinarySearch(c.Rows[from:], r)
		from += e
		if ok {
			f(i, from)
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
	a.each(c, func(i, e int) {
		if c.Codes != nil && c.Codes[e] == 0 {
			return
		}
		out = append(out, spanAttr{i, trace.Attr{Key: key, Value: valueAt(at.Type, c, e, dict)}})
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

// Spans implements columnar.Segment.
func (s *segment) Spans(ctx context.Context, rows []uint32, visit func(columnar.RawSpan) error) error {
	if len(rows) == 0 {
		return nil
	}
	if int(rows[len(rows)-1]) >= s.info.Rows {
		return fmt.Errorf("block %s: row %d of %d", s.b.meta.ID, rows[len(rows)-1], s.info.Rows)
	}
	traces, err := s.Traces(ctx)
	if err != nil {
		return err
	}
	a := newAssembler(rows)
	sel, family := columnar.NewBitmap(s.info.Rows), columnar.NewBitmap(s.info.Rows)
	t := 0
	for i, r := range rows {
		for traces.Offsets[t+1] <= r {
			t++
		}
		a.spans[i].TraceID = traces.IDs[t]
		sel.Set(r)
		if !family.Has(r) { // once for each trace, which may have all rows
			family.SetRange(traces.Offsets[t], traces.Offsets[t+1])
		}
	}
	within := func(leaf int) columnar.Bitmap {
		switch leaf {
		case ColTraceID, ColNestedRight, ColTraceDuration, ColRootName, ColRootService, ColTraceSpans, ColTraceErrors:
			return nil
		case ColSpanID, ColNestedLeft, ColNestedParent:
			return family
		}
		if content, stored := s.contentLeaf(); stored && leaf == content {
			return nil
		}
		return sel
	}
	fetched, err := s.prefetch(ctx, within)
	if err != nil {
		return err
	}
	defer fetched.release()
	// Damage of most columns leaves a span incomplete. Without the essential ones it is lost.
	essential := columnar.DamageFrom(ctx).Tolerant()
	if err := s.assemble(ctx, columnar.WithDamage(ctx, essential), a, traces, within, fetched); err != nil {
		return err
	}
	return a.visit(essential.Lost(s), visit)
}

// assemble reads all columns of the spans. Two goroutines share the work: one reads
// attributes, the other reads the fixed columns, which fill different fields, and
// then attributes too.
func (s *segment) assemble(ctx, essential context.Context, a *assembler, traces *columnar.Traces, within func(int) columnar.Bitmap, fetched *byteRanges) error {
	ctx = columnar.WithDamage(ctx, columnar.DamageFrom(ctx).Tolerant())
	cols := make([][]spanAttr, len(s.b.file.Leaves))
	var next atomic.Int64
	next.Store(FixedColumns)
	attrs := func() (err error) {
		defer panics.Recover(&err)
		for n := int(next.Add(1)) - 1; n < len(cols); n = int(next.Add(1)) - 1 {
			attr, ok := attrOf(s.leaf(n))
			if !ok {
				continue
			}
			if err := s.readColumn(ctx, n, within, fetched, func(c *Column, ints []int64) { cols[n] = a.attrs(attr, c, ints) }); err != nil {
				next.Store(int64(len(cols)))
				return err
			}
		}
		return nil
	}
	other := make(chan error, 1)
	go func() { other <- attrs() }()
	var list OverflowList
	err := s.assembleFixed(ctx, essential, a, &list, traces, within, fetched)
	if err == nil {
		err = attrs()
	}
	next.Store(int64(len(cols)))
	if also := <-other; err == nil {
		err = also
	}
	if err != nil {
		return err
	}
	a.setAttrs(cols)
	keys := a.countLists(&list.Key)
	list.align() // the pages of long values have fewer rows than those of their keys
	if values := a.countLists(&list.Value); keys != values && columnar.DamageFrom(ctx).Lost(s) == nil {
		err := fmt.Errorf("%w: %d rows with keys, %d with their values", parquet.ErrDamaged, keys, values)
		return s.b.wrapError(s.location(ColOverflowValue), err)
	}
	if err := a.addOverflow(&list); err != nil {
		return s.b.wrapError(s.location(ColOverflowValue), fmt.Errorf("%w: %w", parquet.ErrDamaged, err))
	}
	return s.checkReferences(ctx, a)
}

// assembleFixed reads the fixed columns, and the overflow list into list.
func (s *segment) assembleFixed(ctx, essential context.Context, a *assembler, list *OverflowList, traces *columnar.Traces, within func(int) columnar.Bitmap, fetched *byteRanges) error {
	if err := s.readIDs(essential, a, traces, within(ColSpanID), fetched); err != nil {
		return err
	}
	for n := range FixedColumns {
		if n == ColSpanID || n == ColNestedLeft || n == ColNestedParent {
			continue // readIDs has read them
		}
		ctx := ctx
		if n == ColTraceStart || n == ColStartOffset || n == ColResource || n == ColScope {
			ctx = essential
		}
		err := s.readColumn(ctx, n, within, fetched, func(c *Column, ints []int64) {
			switch n {
			case ColOverflowKey:
				list.Key = cloneColumn(c)
			case ColOverflowValue:
				list.Value = cloneColumn(c)
			default:
				a.setFixed(n, c, ints)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// readColumn passes a column to use, unless it is empty or not requested.
func (s *segment) readColumn(ctx context.Context, n int, within func(int) columnar.Bitmap, fetched *byteRanges, use func(*Column, []int64)) error {
	c, sel := s.chunk(n), within(n)
	if sel == nil || c.Nulls == c.Values {
		return nil
	}
	return s.readPrefetched(ctx, n, sel, fetched, func(r *rawColumn) error {
		use(r.ownedColumn())
		return nil
	})
}

// checkReferences verifies that every span refers to an existing resource and
// scope.
func (s *segment) checkReferences(ctx context.Context, a *assembler) error {
	sizes, err := s.b.tableSizes(ctx)
	if err != nil {
		return err
	}
	resources, scopes := sizes[0], sizes[1]
	for i := range a.rows {
		if int(a.resource[i]) >= resources || int(a.scope[i]) >= scopes {
			return s.b.wrapError(ResourcesName, fmt.Errorf("%w: resource %d of %d, scope %d of %d",
				parquet.ErrDamaged, a.resource[i], resources, a.scope[i], scopes))
		}
	}
	return nil
}

// ownedColumn is column with strings that remain valid after the read.
func (r *rawColumn) ownedColumn() (*Column, []int64) {
	c, ints := r.column()
	if r.dict == nil && c.Dict != nil {
		c.Dict = &parquet.Dict{Arena: bytes.Clone(c.Dict.Arena), Offsets: slices.Clone(c.Dict.Offsets)}
	}
	return c, ints
}

// column converts the raw column to a Column, plus the numbers that its codes stand
// for, if any. The result is valid during the read.
func (r *rawColumn) column() (*Column, []int64) {
	c := &Column{Ints: r.v.Ints, Codes: r.v.Codes, Lens: r.v.Lens}
	if r.sparse {
		c.Rows = notNil(r.v.Rows)
	}
	if r.leaf.Kind.IsInt() {
		if r.dict == nil {
			c.Codes = nil
			return c, nil
		}
		ints := r.dict.Ints
		if r.dict.Floats != nil {
			ints = floatBits(r.dict.Floats)
		}
		return c, ints
	}
	if r.dict != nil {
		c.Dict = &parquet.Dict{Arena: r.dict.Arena, Offsets: r.dict.Offsets, Gap: r.dict.Gap}
		return c, nil
	}
	c.Dict = &r.v.Plain
	r.v.Codes = sized(r.v.Codes, c.Dict.Len())
	for i := range r.v.Codes {
		r.v.Codes[i] = uint32(i + 1)
	}
	c.Codes = r.v.Codes
	return c, nil
}

// cloneColumn copies the slices of a column that belong to the read.
func cloneColumn(c *Column) Column {
	return Column{Rows: slices.Clone(c.Rows), Lens: slices.Clone(c.Lens), Codes: slices.Clone(c.Codes), Ints: slices.Clone(c.Ints), Dict: c.Dict}
}

// readIDs sets the span ids, and the parent ids that follow from the nested sets.
func (s *segment) readIDs(ctx context.Context, a *assembler, traces *columnar.Traces, family columnar.Bitmap, fetched *byteRanges) error {
	rows := make([]uint32, 0, family.Count())
	for r, ok := family.Next(0); ok; r, ok = family.Next(r + 1) {
		rows = append(rows, r)
	}
	var cols [3][]int64 // id, left and parent of each row
	for i, n := range [...]int{ColSpanID, ColNestedLeft, ColNestedParent} {
		cols[i] = make([]int64, len(rows))
		err := s.readPrefetched(ctx, n, family, fetched, func(r *rawColumn) error { return s.b.wrapError(s.location(n), r.pick(rows, cols[i])) })
		if err != nil {
			return err
		}
	}
	ids, left, parent := cols[0], cols[1], cols[2]
	var at []int32 // by left number within the trace: its entry plus 1
	t, first := 0, 0
	var from, to uint32 // rows of the trace; first is the entry of row from
	for i, r := range a.rows {
		if r >= to {
			for traces.Offsets[t+1] <= r {
				t++
			}
			from, to = traces.Offsets[t], traces.Offsets[t+1]
			first, _ = slices.BinarySearch(rows, from)
			at = sized(at, 2*int(to-from)+1)
			clear(at)
			for e := first; e < first+int(to-from); e++ {
				if uint64(left[e]) < uint64(len(at)) { // unless it is damaged
					at[left[e]] = int32(e + 1)
				}
			}
		}
		k := first + int(r-from)
		binary.BigEndian.PutUint64(a.spans[i].SpanID[:], uint64(ids[k]))
		if p := parent[k]; p > 0 && p < int64(len(at)) && at[p] > 0 {
			binary.BigEndian.PutUint64(a.spans[i].ParentID[:], uint64(ids[at[p]-1]))
		}
	}
	return nil
}

// pick copies the integers of some rows, which must ascend, to out. Rows without a
// value are left unchanged.
func (r *rawColumn) pick(rows []uint32, out []int64) error {
	if r.dict != nil && r.dict.Ints == nil {
		return fmt.Errorf("%w: column %s", parquet.ErrDamaged, r.leaf.Name)
	}
	value := func(i int) int64 {
		if r.dict != nil {
			return r.dict.Ints[r.v.Codes[i]-1]
		}
		return r.v.Ints[i]
	}
	if !r.sparse {
		for k, row := range rows {
			out[k] = value(int(row))
		}
		return nil
	}
	k := 0
	for i, row := range r.v.Rows {
		for k < len(rows) && rows[k] < row {
			k++
		}
		if k == len(rows) {
			break
		}
		if rows[k] == row {
			out[k] = value(i)
		}
	}
	return nil
}
