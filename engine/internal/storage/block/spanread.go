package block

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/support/panics"
)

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
	r := spanReader{segment: s, traces: traces, rows: rows, essential: columnar.DamageFrom(ctx).Tolerant()}
	for batch := range slices.Chunk(rows, s.batchRows()) {
		if err := r.visitBatch(ctx, batch, visit); err != nil {
			return err
		}
	}
	return nil
}

// batchRows returns how many rows to assemble at once.
func (s *segment) batchRows() int {
	var attrs int64
	for n := ColOverflowValue; n < len(s.b.leaves); n++ {
		values := s.chunk(n).Values - s.chunk(n).Nulls
		if n != ColOverflowValue {
			values = min(values, int64(s.info.Rows)) // an array is one attribute
		}
		attrs += values
	}
	return batchRows(s.info.Rows, attrs, s.rowBytes()*int64(s.info.Rows))
}

// spanReader reads the spans of some rows of a segment, a batch at a time.
type spanReader struct {
	*segment
	traces *columnar.Traces
	rows   []uint32 // of all batches
	// ids has those of the rows that are not yet visited. Parents lie anywhere in a trace, so the first batch reads
	// all; it is nil until then.
	ids []spanIDs
	// Damage of most columns leaves a span incomplete. Without the essential ones it is lost.
	essential *columnar.Damage
}

// spanIDs are the IDs of a span, and of its parent if that follows from the nested sets.
type spanIDs struct {
	trace        uint32 // its number in the segment
	span, parent int64
}

// family returns the rows of all traces of which some are read.
func (r *spanReader) family() columnar.Bitmap {
	family, t := columnar.NewBitmap(r.info.Rows), 0
	for _, row := range r.rows {
		for r.traces.Offsets[t+1] <= row {
			t++
		}
		if !family.Has(row) { // once for each trace, which may have all rows
			family.SetRange(r.traces.Offsets[t], r.traces.Offsets[t+1])
		}
	}
	return family
}

// within returns the rows to read of each column for a batch, nil for none.
func (r *spanReader) within(batch []uint32) func(leaf int) columnar.Bitmap {
	var family columnar.Bitmap
	if r.ids == nil {
		family = r.family()
	}
	sel := columnar.NewBitmap(r.info.Rows)
	for _, row := range batch {
		sel.Set(row)
	}
	return func(leaf int) columnar.Bitmap {
		switch leaf {
		case ColTraceID, ColNestedRight, ColTraceDuration, ColRootName, ColRootService, ColTraceSpans, ColTraceErrors:
			return nil
		case ColSpanID, ColNestedLeft, ColNestedParent:
			return family
		}
		if content, stored := r.contentLeaf(); stored && leaf == content {
			return nil
		}
		return sel
	}
}

func (r *spanReader) visitBatch(ctx context.Context, batch []uint32, visit func(columnar.RawSpan) error) error {
	within := r.within(batch)
	fetched, err := r.prefetch(ctx, within)
	if err != nil {
		return err
	}
	defer fetched.release()
	essential := columnar.WithDamage(ctx, r.essential)
	if r.ids == nil {
		if err := r.readIDs(essential, within(ColSpanID), fetched); err != nil {
			return err
		}
	}
	a := newAssembler(batch)
	for i, ids := range r.ids[:len(batch)] {
		a.spans[i].TraceID = r.traces.IDs[ids.trace]
		binary.BigEndian.PutUint64(a.spans[i].SpanID[:], uint64(ids.span))
		binary.BigEndian.PutUint64(a.spans[i].ParentID[:], uint64(ids.parent))
	}
	r.ids = r.ids[len(batch):]
	if err := r.assemble(ctx, essential, a, within, fetched); err != nil {
		return err
	}
	return a.visit(r.essential.Lost(r.segment), visit)
}

// assemble reads all columns of the spans. Two goroutines share the work: one reads
// attributes, the other reads the fixed columns, which fill different fields, and
// then attributes too.
func (s *segment) assemble(
	ctx, essential context.Context, a *assembler, within func(int) columnar.Bitmap, fetched *byteRanges,
) error {
	ctx = columnar.WithDamage(ctx, columnar.DamageFrom(ctx).Tolerant())
	cols := make([][]spanAttr, len(s.b.leaves))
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
	err := s.assembleFixed(ctx, essential, a, &list, within, fetched)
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
	list.align() // in released blocks, the pages of long values have fewer rows than those of their keys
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
func (s *segment) assembleFixed(
	ctx, essential context.Context, a *assembler, list *OverflowList, within func(int) columnar.Bitmap,
	fetched *byteRanges,
) error {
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

// readIDs sets r.ids.
func (r *spanReader) readIDs(ctx context.Context, family columnar.Bitmap, fetched *byteRanges) error {
	rows := make([]uint32, 0, family.Count())
	for row, ok := family.Next(0); ok; row, ok = family.Next(row + 1) {
		rows = append(rows, row)
	}
	var cols [3][]int64 // id, left and parent of each row
	for i, n := range [...]int{ColSpanID, ColNestedLeft, ColNestedParent} {
		cols[i] = make([]int64, len(rows))
		pick := func(c *rawColumn) error { return r.b.wrapError(r.location(n), c.pick(rows, cols[i])) }
		if err := r.readPrefetched(ctx, n, family, fetched, pick); err != nil {
			return err
		}
	}
	ids, left, parent := cols[0], cols[1], cols[2]
	var at []int32 // by left number within the trace: its entry plus 1
	t, first := 0, 0
	var from, to uint32 // rows of the trace; first is the entry of row from
	r.ids = make([]spanIDs, len(r.rows))
	for i, row := range r.rows {
		if row >= to {
			for r.traces.Offsets[t+1] <= row {
				t++
			}
			from, to = r.traces.Offsets[t], r.traces.Offsets[t+1]
			first, _ = slices.BinarySearch(rows, from)
			at = sized(at, 2*int(to-from)+1)
			clear(at)
			for e := first; e < first+int(to-from); e++ {
				if uint64(left[e]) < uint64(len(at)) { // unless it is damaged
					at[left[e]] = int32(e + 1)
				}
			}
		}
		k := first + int(row-from)
		r.ids[i] = spanIDs{trace: uint32(t), span: ids[k]}
		if p := parent[k]; p > 0 && p < int64(len(at)) && at[p] > 0 {
			r.ids[i].parent = ids[at[p]-1]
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
