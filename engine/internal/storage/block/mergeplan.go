package block

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// plan takes traces from the inputs in ascending order until the stripe is full,
// assigns the output row of each of their rows, and returns the number of rows.
func (m *merger) plan() (int, error) {
	f := &m.w.derived
	f.begin(0)
	m.names.Reset()
	m.sources, m.rowBytes = m.sources[:0], m.rowBytes[:0]
	var joins []joinedTrace
	rows, bytes := 0, int64(0)
	for rows < m.o.StripeRows && bytes < m.stripeBytes(rows) {
		id, ok := m.nextTrace()
		if !ok {
			break
		}
		j := joinedTrace{id: id, row: rows, trace: len(f.traces)}
		for _, in := range m.inputs {
			if in.traces == nil || in.traces.IDs[in.next] != id {
				continue
			}
			from, to := in.traces.Offsets[in.next], in.traces.Offsets[in.next+1]
			j.parts = append(j.parts, traceRows{m.sourceOf(in), from, to})
			j.n += int(to - from)
			in.next++
			if in.next == len(in.traces.IDs) {
				if err := in.nextGroup(m.ctx); err != nil {
					return 0, err
				}
			}
		}
		if err := m.checkSize(&j); err != nil {
			return 0, err
		}
		size := j.bytes()
		bytes, m.rowBytes = bytes+size, append(m.rowBytes, size/int64(j.n))
		f.traces = append(f.traces, traceInfo{id: id, row: uint32(rows), n: uint32(j.n), copied: true})
		if len(j.parts) > 1 {
			joins = append(joins, j)
			rows += j.n
			continue
		}
		rows += j.parts[0].place(uint32(rows))
	}
	for _, p := range m.sources {
		p.finish()
	}
	if len(joins) == 0 {
		return rows, nil
	}
	return m.joinTraces(joins)
}

// stripeBytes returns the size at which a stripe of some rows is full. A stripe of several row groups saves decoding
// dictionaries again. For long spans that is little of the work, so their stripes end with one row group.
func (m *merger) stripeBytes(rows int) int64 {
	const longSpan = 1 << 10
	return min(m.o.StripeBytes, max(m.w.o.GroupBytes, int64(rows)*longSpan))
}

// nextTrace returns the lowest trace id at any cursor.
func (m *merger) nextTrace() (id trace.ID, ok bool) {
	for _, in := range m.inputs {
		if in.traces == nil {
			continue
		}
		if next := in.traces.IDs[in.next]; !ok || bytes.Compare(next[:], id[:]) < 0 {
			id, ok = next, true
		}
	}
	return id, ok
}

// sourceOf returns the part of the input's current row group in the stripe.
func (m *merger) sourceOf(in *mergeInput) *source {
	if in.source == nil || len(m.sources) == 0 || !slices.Contains(m.sources, in.source) {
		seg := in.seg
		p := &source{in: in, seg: seg, rowMap: make([]uint32, seg.info.Rows), rowBytes: seg.rowBytes()}
		for i := range p.rowMap {
			p.rowMap[i] = dropped
		}
		in.source = p
		m.sources = append(m.sources, p)
	}
	return in.source
}

// finish determines which rows must be read.
func (p *source) finish() {
	if p.rows == p.seg.info.Rows {
		return
	}
	p.within = columnar.NewBitmap(p.seg.info.Rows)
	for i, r := range p.rowMap {
		if r != dropped {
			p.within.Set(uint32(i))
		}
	}
}

// traceRows are the rows of a trace in one source.
type traceRows struct {
	source   *source
	from, to uint32
}

// place maps the rows to output rows from row on.
func (c traceRows) place(row uint32) int {
	for r := c.from; r < c.to; r++ {
		c.source.rowMap[r] = row + r - c.from
	}
	c.source.rows += int(c.to - c.from)
	return int(c.to - c.from)
}

// joinedTrace is a trace that is in several inputs.
type joinedTrace struct {
	id     trace.ID
	trace  int // index in the stripe
	row, n int
	parts  []traceRows
}

// bytes estimates the size of the trace from the averages of its sources.
func (j *joinedTrace) bytes() (n int64) {
	for _, part := range j.parts {
		n += int64(part.to-part.from) * part.source.rowBytes
	}
	return n
}

// joinTraces joins the traces that are in several inputs. Because it drops
// duplicate rows, it assigns all output rows again.
func (m *merger) joinTraces(joins []joinedTrace) (int, error) {
	for _, j := range joins {
		for _, c := range j.parts {
			for r := c.from; r < c.to; r++ {
				c.source.rowMap[r] = joined
			}
			c.source.rows += int(c.to - c.from)
		}
	}
	for _, p := range m.sources {
		p.within = nil
		p.finish()
	}
	members := map[*source]*joinedSpans{}
	for _, p := range m.sources {
		if slices.Contains(p.rowMap, joined) {
			list, err := m.readJoined(p)
			if err != nil {
				return 0, err
			}
			members[p] = list
		}
	}
	if err := m.readContents(joins, members); err != nil {
		return 0, err
	}
	return m.assignRows(joins, members), nil
}

// assignRows assigns the output rows of the stripe without duplicates.
func (m *merger) assignRows(joins []joinedTrace, members map[*source]*joinedSpans) int {
	f, tw := &m.w.derived, &m.w.sorter.seen
	traces := slices.Clone(f.traces)
	total := 0
	for _, j := range joins {
		total += j.n
	}
	f.begin(total)
	shift := make([]uint32, 0, len(traces)) // number of rows dropped before each trace
	out := 0
	var spans []spanInfo
	var where []joinedSpan
	for t := range traces {
		shift = append(shift, traces[t].row-uint32(out))
		if len(joins) == 0 || joins[0].trace != t {
			f.traces = append(f.traces, traceInfo{id: traces[t].id, row: uint32(out), n: traces[t].n, copied: true})
			out += int(traces[t].n)
			continue
		}
		spans, where = spans[:0], where[:0]
		tw.begin(joins[0].n)
		for _, c := range joins[0].parts {
			list := members[c.source].of(c)
			for r := c.from; r < c.to; r++ {
				s := &list[r-c.from]
				if !tw.add(s.key(), s.kind, s.content) {
					m.copies++
					c.source.rowMap[r] = dropped
					continue
				}
				where = append(where, joinedSpan{c.source, r, len(where), s})
			}
		}
		slices.SortFunc(where, func(a, b joinedSpan) int {
			return cmp.Or(cmp.Compare(a.span.start, b.span.start), cmp.Compare(a.order, b.order))
		})
		for i, s := range where {
			spans = append(spans, *s.span)
			s.source.rowMap[s.row] = joined | uint32(out+i)
		}
		f.add(traces[t].id, out, spans)
		out += len(where)
		joins = joins[1:]
	}
	m.shiftRows(traces, shift)
	return out
}

// joinedSpan is a span of a joined trace and its place in the input.
type joinedSpan struct {
	source *source
	row    uint32
	order  int
	span   *spanInfo
}

// shiftRows moves the rows of the other traces up by the number of rows dropped
// before them.
func (m *merger) shiftRows(traces []traceInfo, shift []uint32) {
	for _, p := range m.sources {
		t := 0
		for i, r := range p.rowMap {
			if r == dropped || r&joined != 0 {
				continue
			}
			for t+1 < len(traces) && traces[t+1].row <= r {
				t++
			}
			p.rowMap[i] = r - shift[t]
		}
	}
}

// joinedSpans holds the spans of joined traces in a source.
type joinedSpans struct {
	rows  []uint32 // ascending
	spans []spanInfo
}

// of returns the spans of one part of a trace.
func (m *joinedSpans) of(part traceRows) []spanInfo {
	i, _ := slices.BinarySearch(m.rows, part.from)
	return m.spans[i:][:part.to-part.from]
}

// set calls f with the span of a row, if there is one. Rows must ascend; at keeps
// the position between calls.
func (m *joinedSpans) set(at *int, row uint32, f func(*spanInfo)) {
	for *at < len(m.rows) && m.rows[*at] < row {
		*at++
	}
	if *at < len(m.rows) && m.rows[*at] == row {
		f(&m.spans[*at])
	}
}

// readJoined reads the joined spans of a source.
func (m *merger) readJoined(p *source) (*joinedSpans, error) {
	out := new(joinedSpans)
	within := columnar.NewBitmap(p.seg.info.Rows)
	for i, r := range p.rowMap {
		if r == joined {
			within.Set(uint32(i))
			out.rows = append(out.rows, uint32(i))
		}
	}
	out.spans = make([]spanInfo, len(out.rows))
	number := func(key string, set func(s *spanInfo, v int64)) error {
		v := &m.vector
		e := intrinsic(columnar.ScopeIntrinsic, key)
		c := columnReader{s: p.seg, n: e.leaf, t: e.t, form: e.form}
		if err := c.Read(m.ctx, within, v); err != nil {
			return err
		}
		if v.Rows == nil {
			for i, row := range out.rows {
				set(&out.spans[i], v.Int(row))
			}
			return nil
		}
		at := 0
		entries := *v
		entries.Rows = nil
		for i, row := range v.Rows {
			out.set(&at, row, func(s *spanInfo) { set(s, entries.Int(uint32(i))) })
		}
		return nil
	}
	err := number(columnar.KeySpanID, func(s *spanInfo, v int64) { s.id = uint64(v) })
	for key, set := range map[string]func(*spanInfo, int64){
		columnar.KeyParentID: func(s *spanInfo, v int64) { s.parent = uint64(v) },
		columnar.KeyStart:    func(s *spanInfo, v int64) { s.start = v },
		columnar.KeyDuration: func(s *spanInfo, v int64) { s.duration = v },
		columnar.KeyKind:     func(s *spanInfo, v int64) { s.kind = uint32(v) },
		columnar.KeyStatus:   func(s *spanInfo, v int64) { s.status = uint32(v) },
		columnar.KeyResource: func(s *spanInfo, v int64) {
			if int(v) < len(p.in.remap[0]) {
				s.service = m.services[p.in.remap[0][v]]
			}
		},
	} {
		if err == nil {
			err = number(key, set)
		}
	}
	if err != nil {
		return nil, err
	}
	return out, p.seg.read(m.ctx, ColName, within, func(r *rawColumn) error {
		c, _ := r.column()
		at := 0
		for i, k := range c.Codes {
			row := uint32(i)
			if c.Rows != nil {
				row = c.Rows[i]
			}
			out.set(&at, row, func(s *spanInfo) {
				if s.parent == 0 {
					s.name = m.names.Code(c.Dict.Entry(int(k - 1)))
				}
			})
		}
		return nil
	})
}

// addJoined adds the derived values of joined traces to the gathered column.
func (m *merger) addJoined(n int) {
	if !isDerived(n) {
		return
	}
	f, g := &m.w.derived, &m.w.gather
	if n == ColParentID {
		rows, ids := f.parentIDs(nil, nil)
		for i, r := range rows {
			g.addInt(r, ids[i])
		}
		return
	}
	for i := range f.traces {
		t := &f.traces[i]
		if t.copied {
			continue
		}
		switch n {
		case ColTraceDuration:
			g.addInt(t.row, t.end-t.start)
		case ColTraceSpans:
			g.addInt(t.row, int64(t.n))
		case ColTraceErrors:
			if t.errors > 0 {
				g.addInt(t.row, int64(t.errors))
			}
		default:
			for i := range t.n {
				g.addInt(t.row+i, f.value(n, t.base+i))
			}
		}
	}
}

// value returns a derived value of a span.
func (f *derivedColumns) value(n int, r uint32) int64 {
	switch n {
	case ColNestedLeft:
		return int64(f.left[r])
	case ColNestedRight:
		return int64(f.right[r])
	case ColNestedParent:
		return int64(f.parent[r])
	case ColTraceStart:
		return f.start[r]
	}
	return f.offset[r]
}

// addJoinedRoots adds the root names or services of joined traces to a column.
func (m *merger) addJoinedRoots(n int, c *Column) *Column {
	if n != ColRootName && n != ColRootService {
		return c
	}
	w := m.w
	for i := range w.derived.traces {
		t := &w.derived.traces[i]
		switch {
		case t.copied:
		case n == ColRootName && t.root != 0:
			w.gather.addCode(t.row, w.strings.Code(m.names.Entry(int(t.root-1))))
		case n == ColRootService && t.service != 0:
			w.gather.addCode(t.row, w.strings.Code(m.serviceDict.Entry(int(t.service-1))))
		}
	}
	return w.codeColumn(&w.strings.Dict, c.Plain)
}

// readSummaries copies the summaries of the other traces from their columns.
func (m *merger) readSummaries(n int, c *Column) {
	f := &m.w.derived
	k := 0
	for i := range f.traces {
		t := &f.traces[i]
		if !t.copied {
			continue
		}
		v, ok := c.next(&k, t.row)
		switch {
		case !ok:
		case n == ColTraceStart:
			t.start = v
		case n == ColTraceDuration:
			t.end = t.start + v
		case n == ColTraceErrors:
			t.errors = uint32(v)
		default:
			return
		}
	}
}

// next returns the integer of a row. Rows must ascend; k keeps the position between
// calls.
func (c *Column) next(k *int, row uint32) (int64, bool) {
	if c.Rows == nil {
		return c.Ints[row], true
	}
	for *k < len(c.Rows) && c.Rows[*k] < row {
		*k++
	}
	if *k < len(c.Rows) && c.Rows[*k] == row {
		return c.Ints[*k], true
	}
	return 0, false
}
