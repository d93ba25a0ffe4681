package block

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// derivedColumns computes what follows from whole traces: nested sets and per-trace
// summaries, in the order of the output rows.
type derivedColumns struct {
	nester  columnar.Nester
	kinds   []uint8
	spans   []spanInfo         // of the trace being added
	service func(i int) uint32 // of spans[i]

	// One entry per span, in the order of add. A trace starts at its base.
	left, right, parent []int32
	ids, parents        []uint64
	offset              []int64
	start               []int64 // start of the span's trace
	n                   int

	// One entry per trace, in output order.
	traces []traceInfo
}

// traceInfo is the summary of one trace.
type traceInfo struct {
	id      trace.ID
	row     uint32 // first row
	base    uint32 // index of its first span in derivedColumns
	n       uint32
	start   int64
	end     int64
	root    uint32 // code of the root span's name, 0 if there is no root
	service uint32 // code of the root span's service, 0 if unknown
	errors  uint32
	copied  bool // a merge copies the derived values from the input
}

// begin makes room for rows spans.
func (f *derivedColumns) begin(rows int) {
	f.left, f.right, f.parent = sized(f.left, rows), sized(f.right, rows), sized(f.parent, rows)
	f.ids, f.parents = sized(f.ids, rows), sized(f.parents, rows)
	f.offset, f.start = sized(f.offset, rows), sized(f.start, rows)
	f.traces, f.n = f.traces[:0], 0
}

// spanInfo holds the fields of a span that the derived columns depend on.
type spanInfo struct {
	id, parent      uint64
	start, duration int64
	kind, status    uint32
	name, service   uint32
	content         trace.Content // in a merge, of spans whose key and kind occur twice
}

// add computes the next trace. Its spans are sorted by start and become the output
// rows from row on.
func (f *derivedColumns) add(id trace.ID, row int, spans []spanInfo) {
	n, base := len(spans), f.n
	t := traceInfo{id: id, row: uint32(row), base: uint32(base), n: uint32(n), start: spans[0].start, end: spans[0].start}
	f.kinds = sized(f.kinds, n)
	for i := range spans {
		s := &spans[i]
		f.ids[base+i], f.parents[base+i] = s.id, s.parent
		f.kinds[i] = uint8(min(s.kind, 255))
		f.offset[base+i], f.start[base+i] = s.start-t.start, t.start
		t.end = max(t.end, columnar.SpanEnd(s.start, s.duration))
		if s.status == uint32(trace.StatusError) {
			t.errors++
		}
		if t.root == 0 && s.parent == 0 {
			t.root, t.service = s.name, s.service
		}
	}
	f.n += n
	if f.spans = spans; f.service == nil {
		f.service = func(i int) uint32 { return f.spans[i].service }
	}
	f.nester.Nest(f.ids[base:f.n], f.parents[base:f.n], f.kinds, f.service,
		f.left[base:f.n], f.right[base:f.n], f.parent[base:f.n])
	f.traces = append(f.traces, t)
}

// parentIDs returns the rows whose parent id does not follow from the nested set,
// and those ids.
func (f *derivedColumns) parentIDs(rows []uint32, out []int64) ([]uint32, []int64) {
	var at []int32 // row by left number
	for i := range f.traces {
		t := &f.traces[i]
		if t.copied {
			continue
		}
		from, to := int(t.base), int(t.base+t.n)
		at = sized(at, 2*int(t.n)+1)
		for r := from; r < to; r++ {
			at[f.left[r]] = int32(r)
		}
		for r := from; r < to; r++ {
			var derived uint64
			if p := f.parent[r]; p > 0 {
				derived = f.ids[at[p]]
			}
			if f.parents[r] != derived {
				rows, out = append(rows, uint32(r)-t.base+t.row), append(out, int64(f.parents[r]))
			}
		}
	}
	return rows, out
}

// perTrace builds a column with a value on the first row of each trace for which
// get returns one.
func (f *derivedColumns) perTrace(get func(*traceInfo) (int64, bool)) *Column {
	c := &Column{Rows: make([]uint32, 0, len(f.traces)), Ints: make([]int64, 0, len(f.traces))}
	for i := range f.traces {
		if v, ok := get(&f.traces[i]); ok {
			c.Rows, c.Ints = append(c.Rows, f.traces[i].row), append(c.Ints, v)
		}
	}
	return c
}

// perTraceCodes is perTrace for strings. Code 0 means no value.
func (f *derivedColumns) perTraceCodes(get func(*traceInfo) uint32) *Column {
	c := &Column{Rows: make([]uint32, 0, len(f.traces)), Codes: make([]uint32, 0, len(f.traces))}
	for i := range f.traces {
		if v := get(&f.traces[i]); v != 0 {
			c.Rows, c.Codes = append(c.Rows, f.traces[i].row), append(c.Codes, v)
		}
	}
	return c
}

// groups describes the row groups for meta.json.
func (f *derivedColumns) groups(cuts []int) []Group {
	out := make([]Group, len(cuts)-1)
	g := 0
	for i := range f.traces {
		t := &f.traces[i]
		if int(t.row) >= cuts[g+1] {
			g++
		}
		o := &out[g]
		if o.Traces == 0 {
			o.Min, o.Start, o.End = HexID(t.id), t.start, t.end
		}
		o.Start, o.End, o.Max = min(o.Start, t.start), max(o.End, t.end), HexID(t.id)
		o.Traces++
		o.Rows += int(t.n)
	}
	return out
}
