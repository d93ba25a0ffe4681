package dedup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// joinedSegment is a [columnar.Segment] of traces whose parts lie in several segments, so that these traces can be
// evaluated as a whole. It stores no spans: its columns read the rows they need from the columns of the parts. Copies
// of a span are left out, except for the first. Its rows are those of the first part, then those of the second, and so
// on. It belongs to one scan.
type joinedSegment struct {
	info   columnar.Info
	traces columnar.Traces
	parts  []joinedPart
	tables [len(tableKeys)]joinedTable

	hasFields bool
}

type joinedPart struct {
	source string
	seg    columnar.Segment
	rows   []uint32 // of seg, ascending; they become rows base, base+1, … of the joined segment
	base   uint32   // row of the first of them
	n      int      // rows of seg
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

// newJoined joins parts whose copies are masked.
func newJoined(ctx context.Context, parts []segmentTraces) (*joinedSegment, error) {
	j := &joinedSegment{info: columnar.Info{Truncated: true}} // until ListFields
	ctx, end := planParts(ctx, readplan.All, joinNeeds(traceIDs, readplan.From(ctx)), parts)
	defer budget.AfterStep(ctx, end) // the evaluation reads some of these columns
	var scan eval.Scan
	defer scan.End()
	var all []joinedRow // of the joined segment
	for _, x := range parts {
		rows, err := x.liveRows(ctx, &scan)
		if err != nil {
			return nil, err
		}
		if len(rows) == 0 {
			continue
		}
		p := joinedPart{source: x.seg.source, seg: x.seg.seg, base: uint32(len(all)), n: x.seg.info.Rows}
		p.rows = make([]uint32, len(rows))
		for i, r := range rows {
			p.rows[i] = r.row
			all = append(all, joinedRow{p.base + uint32(i), r.trace, r.start})
		}
		j.parts = append(j.parts, p)
		j.addInfo(x.seg.info, len(rows))
	}
	j.group(parts, all)
	return j, nil
}

// liveRows lists the live rows of a part in ascending order.
func (x segmentTraces) liveRows(ctx context.Context, scan *eval.Scan) ([]joinedRow, error) {
	within := x.begin(ctx, scan)
	start, err := scan.Intrinsic(columnar.KeyStart, within)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", x.seg.source, err)
	}
	out := make([]joinedRow, 0, within.Count())
	var rows []uint32
	for _, t := range x.traces {
		rows = x.seg.appendRows(t.Number, rows[:0])
		for _, row := range rows {
			out = append(out, joinedRow{row, t.Index, start.Int(row)})
		}
	}
	slices.SortFunc(out, func(a, b joinedRow) int { return cmp.Compare(a.row, b.row) })
	return out, nil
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
	// The rows of a trace are adjacent in most parts, so sorting these runs takes far fewer steps than sorting the rows.
	var runs [][]joinedRow
	for i, r := range all {
		if last := len(runs) - 1; i > 0 && all[i-1].trace == r.trace {
			runs[last] = runs[last][:len(runs[last])+1]
		} else {
			runs = append(runs, all[i:i+1])
		}
	}
	slices.SortFunc(runs, func(a, b []joinedRow) int { return a[0].trace - b[0].trace })
	t := &j.traces
	t.Perm, t.Offsets = make([]uint32, 0, len(all)), []uint32{0}
	for i, run := range runs {
		for _, r := range run {
			t.Perm = append(t.Perm, r.row)
		}
		if i+1 < len(runs) && runs[i+1][0].trace == run[0].trace {
			continue
		}
		slices.SortFunc(t.Perm[t.Offsets[len(t.IDs)]:], func(a, b uint32) int {
			if all[a].start != all[b].start {
				return cmp.Compare(all[a].start, all[b].start)
			}
			return cmp.Compare(a, b)
		})
		t.IDs, t.Offsets = append(t.IDs, ids[run[0].trace]), append(t.Offsets, uint32(len(t.Perm)))
	}
	j.info.Unique, j.info.Traces = true, len(j.traces.IDs)
	if n := len(j.traces.IDs); n > 0 {
		j.info.MinID, j.info.MaxID = j.traces.IDs[0], j.traces.IDs[n-1]
	}
}

// rowsIn returns the rows of the part's segment that are among some rows of the joined one, nil for all.
func (p *joinedPart) rowsIn(within columnar.Bitmap) columnar.Bitmap {
	rows := columnar.NewBitmap(p.n)
	if within != nil && !within.AnyIn(p.base, p.base+uint32(len(p.rows))) {
		return rows
	}
	for k, row := range p.rows {
		if within == nil || within.Has(p.base+uint32(k)) {
			rows.Set(row)
		}
	}
	return rows
}

// ListFields sets [columnar.Info.Fields]. With thousands of keys in each part, that takes longer than the join, and few
// queries need them.
func (j *joinedSegment) ListFields() {
	if j.hasFields {
		return
	}
	j.hasFields = true
	j.info.Truncated = slices.ContainsFunc(j.parts, func(p joinedPart) bool { return p.seg.Info().Truncated })
	seen := make(map[columnar.Field]struct{})
	lists := map[*columnar.Field]bool{} // the segments of a block share theirs
	for _, p := range j.parts {
		fields := p.seg.Info().Fields
		if len(fields) == 0 || lists[&fields[0]] {
			continue
		}
		lists[&fields[0]] = true
		for _, f := range fields {
			if _, ok := seen[f]; !ok {
				seen[f] = struct{}{}
				j.info.Fields = append(j.info.Fields, f)
			}
		}
	}
}

// Info implements [columnar.Segment].
func (j *joinedSegment) Info() *columnar.Info { return &j.info }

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
	if err := cmp.Or(j.joinTables(ctx, resourceTable), j.joinTables(ctx, scopeTable)); err != nil {
		return err
	}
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
			for of[at] != r.Row { // damaged rows are left out
				at++
			}
			r.Row = rows[at]
			r.Resource, r.Scope = j.tables[resourceTable].entries[rows[at]], j.tables[scopeTable].entries[rows[at]]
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
	case key == columnar.KeyNestedLeft || key == columnar.KeyNestedRight || key == columnar.KeyNestedParent,
		key == columnar.KeyService && !slices.ContainsFunc(j.parts, hasServices):
		if scope == columnar.ScopeIntrinsic {
			return dst
		}
	}
	kind := -1
	if scope == columnar.ScopeIntrinsic {
		kind = slices.Index(tableKeys[:], key)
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
