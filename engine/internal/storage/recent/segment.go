package recent

import (
	"bytes"
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// segment is a snapshot of a head as a columnar.Segment. It copies nothing: vectors
// alias the head's columns, which only grow.
type segment struct {
	cols     *block.Columns
	info     columnar.Info
	overflow *block.OverflowIndex

	lineage uint64
	index   *traceIndex
	once    sync.Once
	traces  *columnar.Traces

	table [2]*columnar.Table
	// byKey returns the attribute columns of each key. compare() asks for every key, and there may be thousands.
	byKey func() map[string][]*block.AttrColumn
}

// newSegment returns the segment of a snapshot.
func newSegment(cols *block.Columns, bytes int64, k *headSummary) *segment {
	s := &segment{cols: cols, overflow: k.overflow, index: k.index, lineage: k.lineage}
	s.byKey = sync.OnceValue(func() map[string][]*block.AttrColumn {
		byKey := make(map[string][]*block.AttrColumn, len(cols.Attrs))
		for i := range cols.Attrs {
			byKey[cols.Attrs[i].Key] = append(byKey[cols.Attrs[i].Key], &cols.Attrs[i])
		}
		return byKey
	})
	s.table[0] = columnar.TableOf(columnar.ScopeResource, cols.Tables[0])
	s.table[1] = columnar.TableOf(columnar.ScopeInstrumentation, cols.Tables[1])
	s.info = columnar.Info{
		Rows: cols.Rows, Traces: len(cols.IDs), Bytes: bytes, Start: k.start, End: k.end, MinID: k.low, MaxID: k.high,
	}
	k.overflow.Describe(&s.info)
	return s
}

// headSummary describes the spans of a head. Each snapshot looks only at what is new.
type headSummary struct {
	rows, ids  int
	start, end int64
	low, high  trace.ID
	set        block.FieldSet
	overflow   *block.OverflowIndex
	index      *traceIndex
	lineage    uint64 // a random number for the head, until it is reset
}

// summarize brings the summary up to date with a snapshot and returns a copy.
func (h *head) summarize(cols *block.Columns) *headSummary {
	k := &h.summary
	if k.index == nil {
		k.index, k.lineage = new(traceIndex), rand.Uint64()
	}
	duration := cols.Fixed[block.ColDuration].Ints
	for ; k.rows < cols.Rows; k.rows++ {
		start := cols.Start[k.rows]
		end := columnar.SpanEnd(start, duration[k.rows])
		if k.rows == 0 {
			k.start, k.end = start, end
		}
		k.start, k.end = min(k.start, start), max(k.end, end)
	}
	for ; k.ids < len(cols.IDs); k.ids++ {
		id := cols.IDs[k.ids]
		if k.ids == 0 {
			k.low, k.high = id, id
		}
		if compareIDs(id, k.low) < 0 {
			k.low = id
		}
		if compareIDs(id, k.high) > 0 {
			k.high = id
		}
	}
	k.set.Update(cols)
	out := *k
	out.overflow = k.set.OverflowIndex()
	return &out
}

func compareIDs(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) }

// Info implements columnar.Segment.
func (s *segment) Info() *columnar.Info { return &s.info }

// Lineage returns a number that all snapshots of a head share. They have the same span in each row that both have.
func (s *segment) Lineage() uint64 { return s.lineage }

// Columns implements columnar.Segment.
func (s *segment) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	switch scope {
	case columnar.ScopeIntrinsic:
		if c, t := s.intrinsic(key); c != nil && (c.Rows == nil || len(c.Rows) > 0) {
			return append(dst, &vector{col: c, t: t, positive: key == columnar.KeyDuration, rows: s.cols.Rows})
		}
	case columnar.ScopeSpan:
		return s.attributes(dst, key)
	}
	return dst
}

func (s *segment) attributes(dst []columnar.Column, key string) []columnar.Column {
	found := map[columnar.Type]bool{}
	for _, a := range s.byKey()[key] {
		found[a.Type] = true
		dst = append(dst, &vector{col: &a.Column, t: a.Type, rows: s.cols.Rows})
	}
	if len(s.cols.Fixed[block.ColOverflowKey].Codes) == 0 {
		return dst
	}
	for t := range s.overflow.Types(key, func(t columnar.Type) bool { return found[t] }) {
		dst = append(dst, &overflow{s: s, key: key, t: t})
	}
	return dst
}

func (s *segment) intrinsic(key string) (*block.Column, columnar.Type) {
	f := &s.cols.Fixed
	switch key {
	case columnar.KeySpanID:
		return &f[block.ColSpanID], columnar.Int
	case columnar.KeyParentID:
		return &f[block.ColParentID], columnar.Int
	case columnar.KeyStart:
		return &block.Column{Ints: s.cols.Start}, columnar.Int
	case columnar.KeyContent:
		return &block.Column{Codes: s.cols.Content}, columnar.Int
	case columnar.KeyDuration:
		return &f[block.ColDuration], columnar.Int
	case columnar.KeyName:
		return &f[block.ColName], columnar.String
	case columnar.KeyKind:
		return &f[block.ColKind], columnar.Int
	case columnar.KeyStatus:
		return &f[block.ColStatus], columnar.Int
	case columnar.KeyStatusMessage:
		return &f[block.ColStatusMessage], columnar.String
	case columnar.KeyTraceState:
		return &f[block.ColTraceState], columnar.String
	case columnar.KeyResource:
		return &f[block.ColResource], columnar.Int
	case columnar.KeyScope:
		return &f[block.ColScope], columnar.Int
	case columnar.KeyEvents:
		return &f[block.ColEvents], columnar.Bytes
	case columnar.KeyLinks:
		return &f[block.ColLinks], columnar.Bytes
	case columnar.KeyExtra:
		return &f[block.ColExtra], columnar.Bytes
	}
	return nil, columnar.Nil
}

// Table implements columnar.Segment.
func (s *segment) Table(_ context.Context, scope columnar.Scope) (*columnar.Table, error) {
	if scope == columnar.ScopeInstrumentation {
		return s.table[1], nil
	}
	return s.table[0], nil
}

// Traces implements columnar.Segment: rows arrive in any order, so there is a Perm.
func (s *segment) Traces(context.Context) (*columnar.Traces, error) {
	s.once.Do(func() { s.traces = s.index.of(s.cols) })
	return s.traces, nil
}

// Find implements columnar.Segment.
func (s *segment) Find(_ context.Context, id trace.ID, dst []uint32) ([]uint32, error) {
	no := slices.Index(s.cols.IDs, id)
	if no < 0 {
		return dst, nil
	}
	for row, n := range s.cols.Trace {
		if int(n) == no {
			dst = append(dst, uint32(row))
		}
	}
	return dst, nil
}

// Spans implements columnar.Segment.
func (s *segment) Spans(_ context.Context, rows []uint32, visit func(columnar.RawSpan) error) error {
	return s.cols.EachSpan(rows, visit)
}

// vector is a column of a snapshot as a columnar.Column.
type vector struct {
	col      *block.Column
	t        columnar.Type
	positive bool
	rows     int
	dict     *columnar.Dict
}

// Type implements columnar.Column.
func (v *vector) Type() columnar.Type { return v.t }

// Stats implements columnar.Column.
func (v *vector) Stats() columnar.ColumnStats {
	st := columnar.ColumnStats{Values: v.col.Len()}
	if v.col.Lens != nil {
		st.Values = len(v.col.Lens)
	}
	if v.col.Dict != nil && !v.col.Plain {
		st.Distinct = v.col.Dict.Len()
	}
	return st
}

// Dict implements columnar.Column.
func (v *vector) Dict(context.Context) (*columnar.Dict, error) {
	if v.col.Dict == nil || v.col.Ints != nil || v.plain() {
		return nil, nil
	}
	if v.dict == nil {
		return &columnar.Dict{Arena: v.col.Dict.Arena, Offsets: v.col.Dict.Offsets}, nil
	}
	return v.dict, nil
}

// plain reports whether entries may repeat, so that they are values and not a dictionary.
func (v *vector) plain() bool { return v.col.Plain || v.t == columnar.Bytes }

// Read implements columnar.Column.
func (v *vector) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	dst.Reset()
	c := v.col
	if c.Rows != nil && len(c.Rows) < v.rows {
		dst.Rows = c.Rows
	}
	if c.Lens != nil {
		lists, at := dst.UseLists(len(c.Lens)+1), uint32(0)
		for i, n := range c.Lens {
			lists[i] = at
			at += n
		}
		lists[len(c.Lens)] = at
	}
	switch {
	case c.Ints != nil && v.t.Elem() == columnar.Float:
		out := dst.UseFloats(len(c.Ints))
		for i, x := range c.Ints {
			out[i] = math.Float64frombits(uint64(x))
		}
	case v.positive && slices.ContainsFunc(c.Ints, func(x int64) bool { return x < 0 }):
		out := dst.UseInts(len(c.Ints))
		for i, x := range c.Ints {
			out[i] = max(x, 0)
		}
	case c.Ints != nil:
		dst.Ints = c.Ints
	case c.Dict == nil || v.t == columnar.Int:
		dst.Codes = c.Codes
	case v.plain():
		v.strings(within, dst)
	default:
		d, err := v.Dict(ctx)
		if err != nil {
			return err
		}
		dst.Dict, dst.Codes = d, c.Codes
	}
	return nil
}

// strings lists plain values. Codes ascend one by one unless the column stopped
// looking values up halfway. It then copies the values of within, and leaves the others empty.
func (v *vector) strings(within columnar.Bitmap, dst *columnar.Vector) {
	c := v.col
	if len(c.Codes) == c.Dict.Len() {
		dst.Arena, dst.Offsets = c.Dict.Arena, c.Dict.Offsets
		return
	}
	size := 0
	for row, text := range v.texts {
		if within == nil || within.Has(row) {
			size += len(text)
		}
	}
	arena, offsets := dst.UseStrings(size, len(c.Codes)+1)
	at, i := 0, 0
	for row, text := range v.texts {
		offsets[i] = uint32(at)
		i++
		if within == nil || within.Has(row) {
			at += copy(arena[at:], text)
		}
	}
	offsets[len(c.Codes)] = uint32(at)
}

// texts yields each string of the column with its row.
func (v *vector) texts(yield func(row uint32, text []byte) bool) {
	c := v.col
	for i, codes := 0, c.Codes; len(codes) > 0; i++ {
		row, n := uint32(i), uint32(1)
		if c.Rows != nil {
			row = c.Rows[i]
		}
		if c.Lens != nil {
			n = c.Lens[i]
		}
		for _, k := range codes[:n] {
			if !yield(row, c.Dict.Entry(int(k-1))) {
				return
			}
		}
		codes = codes[n:]
	}
}

// Batches implements columnar.Batcher. Even values that Read does not copy have batches, for callers that do.
func (v *vector) Batches() (starts []uint32) {
	if v.col.Dict == nil || len(v.col.Dict.Arena) <= columnar.LongBytes {
		return nil
	}
	size := 0
	for row, text := range v.texts {
		if size >= columnar.BatchBytes {
			starts, size = append(starts, row), 0
		}
		size += len(text)
	}
	return starts
}

// overflow is a key and type of the overflow list as a columnar.Column.
type overflow struct {
	s   *segment
	key string
	t   columnar.Type
}

// Type implements columnar.Column.
func (o *overflow) Type() columnar.Type { return o.t }

// Stats implements columnar.Column.
func (o *overflow) Stats() columnar.ColumnStats { return columnar.ColumnStats{} }

// Dict implements columnar.Column.
func (o *overflow) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// Read implements columnar.Column.
func (o *overflow) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	return block.OverflowColumn{Segment: o.s, List: o.s.overflowList, Key: o.key, Type: o.t}.Read(ctx, within, dst)
}

func (s *segment) overflowList(context.Context) (*block.OverflowList, error) {
	f := &s.cols.Fixed
	return &block.OverflowList{Key: f[block.ColOverflowKey], Value: f[block.ColOverflowValue]}, nil
}

// ColumnKeys implements columnar.Overflower.
func (s *segment) ColumnKeys(dst []string) ([]string, bool) {
	for i := range s.cols.Attrs {
		dst = append(dst, s.cols.Attrs[i].Key)
	}
	return dst, true
}

// EachOverflow implements columnar.Overflower.
func (s *segment) EachOverflow(
	ctx context.Context, within columnar.Bitmap, visit func(row uint32, key []byte, v *trace.Value),
) error {
	return block.OverflowColumn{Segment: s, List: s.overflowList}.Each(ctx, within, visit)
}
