package dedup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/trace"
)

// joinedSegment is a [columnar.Segment] of traces whose parts lie in several segments, so that these traces can be
// evaluated as a whole. It stores no spans: its columns read the rows they need from the columns of the parts. Copies
// of a span are left out, except for the first. Its rows are those of the first part, then those of the second, and so
// on.
type joinedSegment struct {
	info   columnar.Info
	traces columnar.Traces
	parts  []joinedPart
	tables [2]*columnar.Table
}

type joinedPart struct {
	seg  columnar.Segment
	rows []uint32  // of seg, ascending; they become rows base, base+1, … of the joined segment
	base uint32    // row of the first of them
	off  [2]uint32 // added to entries of the part's tables
	n    int       // rows of seg
}

// segmentTraces is a subset of the traces of a segment.
type segmentTraces struct {
	seg    *segment
	traces []sharedTrace // by ascending index
}

// joinedRow is a row of a part with the index of its trace.
type joinedRow struct {
	row   uint32
	trace int
	start int64
}

// newJoined joins parts. Of the copies of a span, the first in the order of the parts
// counts.
func newJoined(ctx context.Context, parts []segmentTraces) (*joinedSegment, error) {
	j := &joinedSegment{}
	needs := identities()
	needs.Tables = true
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyStart)
	ctx, end := planParts(ctx, readplan.All, needs, parts)
	defer end()
	unique, err := uniqueRows(ctx, parts)
	if err != nil {
		return nil, err
	}
	var all []joinedRow // of the joined segment
	for n, x := range parts {
		rows := unique[n]
		if len(rows) == 0 {
			continue
		}
		p := joinedPart{seg: x.seg.seg.Segment, base: uint32(len(all)), n: x.seg.info.Rows, rows: make([]uint32, len(rows))}
		for i, r := range rows {
			p.rows[i] = r.row
			all = append(all, joinedRow{p.base + uint32(i), r.trace, r.start})
		}
		j.parts = append(j.parts, p)
		j.addInfo(x.seg.info, len(rows))
	}
	j.group(parts, all)
	for kind := range j.tables {
		if err := j.joinTables(ctx, kind); err != nil {
			return nil, err
		}
	}
	j.listFields()
	return j, nil
}

// uniqueRows lists the live rows of each part in ascending order, without the spans that an earlier part has.
func uniqueRows(ctx context.Context, parts []segmentTraces) (_ [][]joinedRow, err error) {
	spans, starts := make(spanIdentities, len(parts)), make([][]int64, len(parts))
	for i := range parts {
		if spans[i], starts[i], err = parts[i].read(ctx); err != nil {
			return nil, fmt.Errorf("%s: %w", parts[i].seg.source, err)
		}
	}
	if err := completeContents(ctx, parts, spans, Sequential); err != nil {
		return nil, err
	}
	seen, rows := make(map[spanKey]struct{}), make([][]joinedRow, len(parts))
	for i := range parts {
		n := 0
		for index, x := range parts[i].spans(spans[i]) {
			if _, dup := seen[x.key(index)]; !dup {
				seen[x.key(index)] = struct{}{}
				rows[i] = append(rows[i], joinedRow{x.row, index, starts[i][n]})
			}
			n++
		}
		slices.SortFunc(rows[i], func(a, b joinedRow) int { return cmp.Compare(a.row, b.row) })
	}
	return rows, nil
}

// read returns the live spans of each trace, and the starts of all of them in the same order.
func (x *segmentTraces) read(ctx context.Context) (byTrace [][]spanIdentity, starts []int64, err error) {
	m, err := x.seg.spanReader(ctx, numbers(x.traces))
	if err != nil {
		return nil, nil, err
	}
	defer m.scan.End()
	start, err := m.scan.Intrinsic(columnar.KeyStart, m.within)
	if err != nil {
		return nil, nil, err
	}
	all := make([]spanIdentity, 0, m.within.Count())
	byTrace, starts = make([][]spanIdentity, len(x.traces)), make([]int64, 0, cap(all))
	for k, t := range x.traces {
		spans, err := m.of(t.Number)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, spans...)
		byTrace[k] = all[len(all)-len(spans):]
		for _, y := range spans {
			starts = append(starts, start.Int(y.row))
		}
	}
	return byTrace, starts, nil
}

// addInfo adds the metadata of a part.
func (j *joinedSegment) addInfo(of *columnar.Info, rows int) {
	if j.info.Rows == 0 || of.Start < j.info.Start {
		j.info.Start = of.Start
	}
	j.info.Rows += rows
	j.info.End = max(j.info.End, of.End)
	j.info.Bytes += of.Bytes * int64(rows) / int64(of.Rows)
}

// group lists the rows by trace and start. Indexes of shared traces ascend with their ids.
func (j *joinedSegment) group(parts []segmentTraces, all []joinedRow) {
	ids := map[int]trace.ID{}
	for _, x := range parts {
		for _, t := range x.traces {
			ids[t.Index] = x.seg.traces.IDs[t.Number]
		}
	}
	slices.SortStableFunc(all, func(a, b joinedRow) int {
		return cmp.Or(cmp.Compare(a.trace, b.trace), cmp.Compare(a.start, b.start))
	})
	j.traces.Perm = make([]uint32, len(all))
	for i, r := range all {
		j.traces.Perm[i] = r.row
		if i == 0 || all[i-1].trace != r.trace {
			j.traces.IDs = append(j.traces.IDs, ids[r.trace])
			j.traces.Offsets = append(j.traces.Offsets, uint32(i))
		}
	}
	j.traces.Offsets = append(j.traces.Offsets, uint32(len(all)))
	j.info.Unique, j.info.Traces = true, len(j.traces.IDs)
	if n := len(j.traces.IDs); n > 0 {
		j.info.MinID, j.info.MaxID = j.traces.IDs[0], j.traces.IDs[n-1]
	}
}

var tableScopes = [2]columnar.Scope{columnar.ScopeResource, columnar.ScopeInstrumentation}

// joinTables concatenates the distinct tables of the parts.
func (j *joinedSegment) joinTables(ctx context.Context, kind int) error {
	var all []*columnar.Table
	size := 0
	occurrences := make(map[*columnar.Table]uint32)
	for i := range j.parts {
		t, err := j.parts[i].seg.Table(ctx, tableScopes[kind])
		if err != nil {
			return err
		}
		place, ok := occurrences[t]
		if !ok {
			place = uint32(size)
			occurrences[t] = place
			all, size = append(all, t), size+t.Len()
		}
		j.parts[i].off[kind] = place
	}
	j.tables[kind] = columnar.JoinTables(all...)
	return nil
}

func (j *joinedSegment) listFields() {
	seen := make(map[columnar.Field]struct{})
	for _, p := range j.parts {
		for _, f := range p.seg.Info().Fields {
			if _, ok := seen[f]; !ok {
				seen[f] = struct{}{}
				j.info.Fields = append(j.info.Fields, f)
			}
		}
	}
}

// Info implements [columnar.Segment].
func (j *joinedSegment) Info() *columnar.Info { return &j.info }

// Table implements [columnar.Segment].
func (j *joinedSegment) Table(_ context.Context, scope columnar.Scope) (*columnar.Table, error) {
	if scope == columnar.ScopeInstrumentation {
		return j.tables[1], nil
	}
	return j.tables[0], nil
}

// Traces implements [columnar.Segment].
func (j *joinedSegment) Traces(context.Context) (*columnar.Traces, error) { return &j.traces, nil }

// Find implements [columnar.Segment].
func (j *joinedSegment) Find(_ context.Context, id trace.ID, dst []uint32) ([]uint32, error) {
	if t, ok := slices.BinarySearchFunc(j.traces.IDs, id, compareIDs); ok {
		dst = append(dst, j.traces.Perm[j.traces.Offsets[t]:j.traces.Offsets[t+1]]...)
	}
	return dst, nil
}

// Spans implements [columnar.Segment].
func (j *joinedSegment) Spans(ctx context.Context, rows []uint32, visit func(columnar.RawSpan) error) error {
	for _, p := range j.parts {
		n, _ := slices.BinarySearch(rows, p.base+uint32(len(p.rows)))
		if n == 0 {
			continue
		}
		of := make([]uint32, n)
		for i, row := range rows[:n] {
			of[i] = p.rows[row-p.base]
		}
		at := 0
		err := p.seg.Spans(ctx, of, func(r columnar.RawSpan) error {
			r.Row, r.Resource, r.Scope = rows[at], r.Resource+p.off[0], r.Scope+p.off[1]
			at++
			return visit(r)
		})
		if err != nil {
			return err
		}
		rows = rows[n:]
	}
	return nil
}

// Columns implements [columnar.Segment]. Optional columns that do not follow from those of the parts are missing.
func (j *joinedSegment) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	switch {
	case scope == columnar.ScopeTrace || scope == columnar.ScopeEvent || scope == columnar.ScopeLink:
		return dst
	case key == columnar.KeyNestedLeft || key == columnar.KeyNestedRight || key == columnar.KeyNestedParent || key == columnar.KeyService:
		if scope == columnar.ScopeIntrinsic {
			return dst
		}
	}
	kind := -1
	if scope == columnar.ScopeIntrinsic {
		kind = slices.Index([]string{columnar.KeyResource, columnar.KeyScope}, key)
	}
	if len(j.parts) == 0 && scope == columnar.ScopeIntrinsic {
		return append(dst, &joinedColumn{j: j, typ: columnar.Int, table: kind}) // without rows
	}
	first := len(dst)
	var cols []columnar.Column
	for i := range j.parts {
		for _, c := range j.parts[i].seg.Columns(cols[:0], scope, key) {
			at := slices.IndexFunc(dst[first:], func(x columnar.Column) bool {
				x2 := x.(*joinedColumn)
				return x2.typ == c.Type() && x2.cols[i] == nil
			})
			if at < 0 {
				at = len(dst) - first
				dst = append(dst, &joinedColumn{j: j, key: readplan.Column{Scope: scope, Key: key}, typ: c.Type(), table: kind, cols: make([]columnar.Column, len(j.parts))})
			}
			dst[first+at].(*joinedColumn).cols[i] = c
		}
	}
	return dst
}

// joinedColumn is a column of a joined segment.
type joinedColumn struct {
	j     *joinedSegment
	key   readplan.Column
	typ   columnar.Type
	table int               // 0, 1: the values are entries of that table; -1: they are not
	cols  []columnar.Column // by part; nil: no values
}

// Type implements [columnar.Column].
func (c *joinedColumn) Type() columnar.Type { return c.typ }

// Stats implements [columnar.Column].
func (c *joinedColumn) Stats() columnar.ColumnStats { return columnar.ColumnStats{} }

// Dict implements [columnar.Column].
func (c *joinedColumn) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// Batches implements [columnar.Batcher] with the batches of the parts.
func (c *joinedColumn) Batches() (starts []uint32) {
	for i, p := range c.j.parts {
		b, ok := c.cols[i].(columnar.Batcher)
		if !ok {
			continue
		}
		rows := b.Batches()
		if len(rows) > 0 {
			starts = append(starts, p.base)
		}
		for _, row := range rows {
			n, _ := slices.BinarySearch(p.rows, row)
			starts = append(starts, p.base+uint32(n))
		}
	}
	return starts
}

// Read implements [columnar.Column]. It returns plain values for all rows, and sparse ones for lists.
func (c *joinedColumn) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.Needs{Columns: []readplan.Column{c.key}}, c.j.steps)
	defer end()
	w := c.writer(dst)
	var tmp columnar.Vector
	for i, p := range c.j.parts {
		rows := columnar.NewBitmap(p.n)
		for k, row := range p.rows {
			if c.cols[i] != nil && (within == nil || within.Has(p.base+uint32(k))) {
				rows.Set(row)
			}
		}
		if rows.Empty() {
			w.skip(p.rows)
			continue
		}
		tmp.Reset()
		if err := c.cols[i].Read(ctx, rows, &tmp); err != nil {
			return err
		}
		if c.table >= 0 {
			w.off = p.off[c.table]
		}
		for _, row := range p.rows {
			w.add(&tmp, row, rows.Has(row))
		}
	}
	w.end()
	return ctx.Err()
}

// joinedWriter fills a vector row by row.
type joinedWriter struct {
	dst   *columnar.Vector
	row   uint32
	nulls bool
	text  bool
	lists bool
	float bool
	table bool
	off   uint32 // added to entries of a table
}

func (c *joinedColumn) writer(dst *columnar.Vector) *joinedWriter {
	n := c.j.info.Rows
	w := &joinedWriter{dst: dst, lists: c.typ&columnar.Array != 0, table: c.table >= 0}
	values := n
	if w.lists {
		dst.UseRows(0)
		dst.UseLists(1)[0] = 0
		values = 0
	} else {
		dst.UsePresent(n)
	}
	switch c.typ.Elem() {
	case columnar.String, columnar.Bytes, columnar.Other:
		w.text = true
		_, offsets := dst.UseStrings(0, values+1)
		offsets[0] = 0
	case columnar.Float:
		w.float = true
		dst.UseFloats(values)
	default:
		if w.table {
			dst.UseCodes(values)
		} else {
			dst.UseInts(values)
		}
	}
	return w
}

// skip appends nulls.
func (w *joinedWriter) skip(rows []uint32) {
	for range rows {
		w.add(nil, 0, false)
	}
}

// add appends the value of a row of v, or null if the row is not wanted.
func (w *joinedWriter) add(v *columnar.Vector, row uint32, wanted bool) {
	at, ok := uint32(0), false
	if wanted {
		at, ok = v.Entry(row)
	}
	switch {
	case w.lists && ok:
		for k := v.Lists[at]; k < v.Lists[at+1]; k++ {
			w.append(v, k)
		}
		w.dst.Rows = append(w.dst.Rows, w.row)
		w.dst.Lists = append(w.dst.Lists, uint32(max(len(w.dst.Offsets)-1, len(w.dst.Floats), len(w.dst.Ints))))
	case w.lists:
	case ok:
		w.dst.Present.Set(w.row)
		w.set(v, at)
	default:
		w.nulls = true
		w.null()
	}
	w.row++
}

// set stores the value of the current row.
func (w *joinedWriter) set(v *columnar.Vector, at uint32) {
	switch {
	case w.table:
		w.dst.Codes[w.row] = uint32(v.IntAt(at)) + w.off
	case w.text:
		w.dst.Arena = append(w.dst.Arena, v.TextAt(at)...)
		w.dst.Offsets[w.row+1] = uint32(len(w.dst.Arena))
	case w.float:
		w.dst.Floats[w.row] = v.FloatAt(at)
	default:
		w.dst.Ints[w.row] = v.IntAt(at)
	}
}

// null stores a null for the current row.
func (w *joinedWriter) null() {
	switch {
	case w.table:
		w.dst.Codes[w.row] = 0
	case w.text:
		w.dst.Offsets[w.row+1] = uint32(len(w.dst.Arena))
	}
}

// append adds an element to the list of the current row.
func (w *joinedWriter) append(v *columnar.Vector, at uint32) {
	switch {
	case w.text:
		w.dst.Arena = append(w.dst.Arena, v.TextAt(at)...)
		w.dst.Offsets = append(w.dst.Offsets, uint32(len(w.dst.Arena)))
	case w.float:
		w.dst.Floats = append(w.dst.Floats, v.FloatAt(at))
	default:
		w.dst.Ints = append(w.dst.Ints, v.IntAt(at))
	}
}

func (w *joinedWriter) end() {
	if !w.nulls || w.table {
		w.dst.Present = nil
	}
}
