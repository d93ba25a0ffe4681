package recent

import (
	"encoding/binary"
	"math/bits"
	"math/rand/v2"
	"slices"
	"sort"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// A column is nearly unique when more than 3 in 5 of its first uniqueSample
	// values are distinct. Its values are then only appended: looking up what is
	// never found is a third of the cost of decoding.
	uniqueSample = 8192
)

// head collects spans as columns. One writer appends while readers use snapshots:
// slices only grow, and what a snapshot covers never changes. A head is reset, not
// freed, unless a snapshot of it may be in use.
type head struct {
	rows    int
	trace   []uint32
	ids     []trace.ID
	touched []int64 // last arrival of each trace, Unix ns
	sizes   []int64 // bytes of the spans of each trace
	largest int64   // of sizes
	slots   []uint32
	seed    uint64

	start, duration, span, parent []int64
	kind, status, resource, scope []uint32
	content                       []trace.Content
	name                          column
	message, state                column
	flags, droppedA, droppedE     column
	droppedL                      column
	events, links, extra          column

	keys     []attrKey // by code in over.key; the first predicts the first attribute of a span
	order    []*column
	spare    int // columns that the head may have however few its spans are; see [head.mayAddColumn]
	list     block.List
	encoded  []byte // a value of the overflow list
	repeated []byte // attributes whose key the span had before
	over     struct {
		rows, lens, keys []uint32
		key              parquet.Interner // all keys, also those with a column
		value            column           // AnyValue messages, parallel to keys
	}

	resources, scopes groupset.Set
	origins           []trace.Origin // by resource, without a scope

	walker      walker
	bytes       int // of values, about
	columnBytes columnBytes
	oldest      int64
	newest      int64
	marks       []arrivalMark
	latest      int64 // the greatest arrival time; it differs from newest, the last one, if the clock went back
	summary     headSummary
	lent        snapshots
}

// arrivalMark tells that the rows from first on arrived at a time or later.
type arrivalMark struct {
	at    int64 // Unix ns
	first int
}

// markPeriod is the least time between two marks.
const markPeriod = int64(250 * time.Millisecond)

// rowsSince returns the first row that may have arrived since a time, in Unix ns.
func (h *head) rowsSince(since int64) int {
	n := sort.Search(len(h.marks), func(i int) bool { return h.marks[i].at > since })
	if n == 0 {
		return 0
	}
	return h.marks[n-1].first
}

// column holds the values of one sparse column, or of a dense one without rows.
type column struct {
	block.Attr
	unique      bool
	uniqueKnown bool
	other       *column // of the same key and another type
	rows        []uint32
	codes       []uint32
	dict        parquet.Interner
	lens        []uint32 // of a column of arrays: elements of each row's
	ints        []int64
}

func newHead() *head {
	h := &head{seed: rand.Uint64(), keys: make([]attrKey, 1), spare: maxColumns}
	h.walker.h = h
	h.over.value.uniqueKnown = true // never unique: one key may repeat a long value among the IDs of others
	h.message.Type, h.state.Type = columnar.String, columnar.String
	return h
}

// reset empties the head. It drops the columns that had no value since the last
// reset.
func (h *head) reset() {
	h.rows, h.bytes, h.summary, h.largest, h.marks, h.latest = 0, 0, headSummary{}, 0, h.marks[:0], 0
	h.columnBytes = columnBytes{}
	h.trace, h.ids, h.touched, h.sizes = h.trace[:0], h.ids[:0], h.touched[:0], h.sizes[:0]
	clear(h.slots)
	for _, s := range []*[]int64{&h.start, &h.duration, &h.span, &h.parent} {
		*s = (*s)[:0]
	}
	for _, s := range []*[]uint32{&h.content, &h.kind, &h.status, &h.resource, &h.scope,
		&h.over.rows, &h.over.lens, &h.over.keys} {
		*s = (*s)[:0]
	}
	for _, c := range h.fixedColumns() {
		c.reset()
	}
	recycle(&h.over.key)
	h.over.value.reset()
	clear(h.keys)
	h.keys = h.keys[:1]
	h.order = slices.DeleteFunc(h.order, func(c *column) bool { return len(c.rows) == 0 })
	for _, c := range h.order {
		c.reset()
		k := &h.keys[h.keyCode([]byte(c.Key))]
		c.other, k.column = k.column, c
	}
	h.resources.Reset()
	h.origins = h.origins[:0]
	h.scopes.Reset()
}

func (h *head) fixedColumns() [10]*column {
	return [...]*column{
		&h.name, &h.message, &h.state, &h.flags, &h.droppedA, &h.droppedE, &h.droppedL, &h.events, &h.links, &h.extra,
	}
}

func (c *column) reset() {
	c.rows, c.lens, c.codes, c.ints = c.rows[:0], c.lens[:0], c.codes[:0], c.ints[:0]
	recycle(&c.dict)
}

// recycle empties a dictionary, and keeps its memory unless most of that was unused. If the shape of the spans changes,
// a head would otherwise keep the largest size that each of its columns ever had, which no limit counts.
func recycle(d *parquet.Interner) {
	if cap(d.Arena) > 256<<10+4*len(d.Arena) {
		*d = parquet.Interner{}
	}
	d.Reset()
}

// walker appends the spans that it visits to the head.
type walker struct {
	h        *head
	span     trace.Span
	origin   trace.Origin
	now      int64
	rejected int
	resource uint32
	scope    uint32
	last     trace.ID
	lastNo   uint32
}

// Resource implements trace.Visitor.
func (w *walker) Resource(g *trace.Group) error {
	number, isNew := w.h.resources.Add(g)
	w.resource = number
	if isNew {
		var o trace.Origin
		o.SetResource(g.Raw)
		w.h.origins = append(w.h.origins, o)
	}
	w.origin = w.h.origins[w.resource]
	return nil
}

// Scope implements trace.Visitor.
func (w *walker) Scope(g *trace.Group) error {
	w.scope, _ = w.h.scopes.Add(g)
	w.origin.SetScope(g.Raw)
	return nil
}

// Span implements trace.Visitor. It counts and skips a span that cannot be decoded;
// the same bytes always skip the same spans.
func (w *walker) Span(raw []byte) error {
	if trace.DecodeSpan(raw, &w.span) != nil {
		w.rejected++
		return nil
	}
	w.h.append(w, &w.span)
	size := w.h.sizes[w.lastNo] + framed(len(raw))
	w.h.sizes[w.lastNo], w.h.largest = size, max(w.h.largest, size)
	return nil
}

// framed returns the size of a span message with its tag and length.
func framed(n int) int64 { return int64(n + 1 + (bits.Len(uint(n)|1)+6)/7) }

// add appends the spans of OTLP bytes that arrived at now. It returns how many, and
// how many could not be decoded.
func (h *head) add(otlp []byte, now int64) (spans, rejected int, err error) {
	before := h.rows
	h.bytes += len(otlp)
	if n := len(h.marks); n == 0 || now-h.marks[n-1].at >= markPeriod {
		h.marks = append(h.marks, arrivalMark{now, before})
	}
	h.walker.now, h.walker.rejected, h.walker.last = now, 0, trace.ID{}
	err = trace.Walk(otlp, &h.walker)
	h.encoded = nil // it may be large, and idle tenants are many
	if before == 0 && h.rows > 0 {
		h.oldest = now
	}
	h.newest, h.latest = now, max(h.latest, now)
	h.measure()
	return h.rows - before, h.walker.rejected, err
}

func (h *head) append(w *walker, s *trace.Span) {
	row := uint32(h.rows)
	if s.TraceID != w.last {
		w.last, w.lastNo = s.TraceID, h.traceNumber(s.TraceID, w.now)
	}
	h.touched[w.lastNo] = w.now
	h.trace = append(h.trace, w.lastNo)
	h.span = append(h.span, int64(binary.BigEndian.Uint64(s.SpanID[:])))
	h.parent = append(h.parent, int64(binary.BigEndian.Uint64(s.ParentID[:])))
	h.start = append(h.start, int64(s.Start))
	h.duration = append(h.duration, int64(s.End-s.Start))
	h.kind, h.status = append(h.kind, uint32(s.Kind)), append(h.status, uint32(s.StatusCode))
	h.resource, h.scope = append(h.resource, w.resource), append(h.scope, w.scope)
	h.content = append(h.content, w.origin.Content(s))
	if s.NotUTF8 {
		h.repair(s)
	}
	h.name.codes = append(h.name.codes, h.name.dict.Code(s.Name))
	h.message.text(row, s.StatusMessage)
	h.state.text(row, s.TraceState)
	h.flags.number(row, s.Flags)
	h.droppedA.number(row, s.DroppedAttributes)
	h.droppedE.number(row, s.DroppedEvents)
	h.droppedL.number(row, s.DroppedLinks)
	h.events.blob(row, s.Events)
	h.links.blob(row, s.Links)
	h.repeated = h.repeated[:0]
	h.attributes(row, s.Attrs)
	if len(h.repeated) > 0 {
		s.Unknown = append(slices.Clone(s.Unknown), h.repeated...)
	}
	h.extra.blob(row, s.Unknown)
	h.rows++
}

func (c *column) text(row uint32, v []byte) {
	if len(v) > 0 {
		c.rows, c.codes = append(c.rows, row), append(c.codes, c.dict.Code(v))
	}
}

func (c *column) blob(row uint32, v []byte) {
	if len(v) > 0 {
		c.rows, c.codes = append(c.rows, row), append(c.codes, c.dict.Add(v))
	}
}

func (c *column) number(row, v uint32) {
	if v != 0 {
		c.rows, c.ints = append(c.rows, row), append(c.ints, int64(int32(v)))
	}
}

// traceNumber returns the number of a trace, which gets one if it is new.
func (h *head) traceNumber(id trace.ID, now int64) uint32 {
	if 2*len(h.ids) >= len(h.slots) {
		h.growTraces()
	}
	mask := uint64(len(h.slots) - 1)
	for at := h.hash(id) & mask; ; at = (at + 1) & mask {
		n := h.slots[at]
		if n == 0 {
			h.ids = append(h.ids, id)
			h.touched, h.sizes = append(h.touched, now), append(h.sizes, 0)
			h.slots[at] = uint32(len(h.ids))
			return uint32(len(h.ids) - 1)
		}
		if h.ids[n-1] == id {
			return n - 1
		}
	}
}

func (h *head) findTrace(id trace.ID) (uint32, bool) {
	if len(h.slots) == 0 {
		return 0, false
	}
	mask := uint64(len(h.slots) - 1)
	for at := h.hash(id) & mask; h.slots[at] != 0; at = (at + 1) & mask {
		if n := h.slots[at] - 1; h.ids[n] == id {
			return n, true
		}
	}
	return 0, false
}

// hash mixes both halves of an id with a secret, because senders choose ids.
func (h *head) hash(id trace.ID) uint64 {
	a, b := binary.LittleEndian.Uint64(id[:8])^h.seed, binary.LittleEndian.Uint64(id[8:])
	a = (a ^ a>>32) * 0x9E3779B97F4A7C15
	b = (b ^ a ^ b>>29) * 0xBF58476D1CE4E5B9
	return b ^ b>>31
}

func (h *head) growTraces() {
	n := max(2*len(h.slots), 1024)
	h.slots = make([]uint32, n)
	mask := uint64(n - 1)
	for i, id := range h.ids {
		at := h.hash(id) & mask
		for h.slots[at] != 0 {
			at = (at + 1) & mask
		}
		h.slots[at] = uint32(i + 1)
	}
}

// snapshot returns the columns as they are now. They stay so while the head grows,
// until reset.
func (h *head) snapshot() *block.Columns {
	c := &block.Columns{Rows: h.rows, Trace: capped(h.trace), IDs: capped(h.ids), Start: capped(h.start), Content: capped(h.content),
		Tables: [2]groupset.List{h.resources.List(), h.scopes.List()}}
	f := &c.Fixed
	f[block.ColSpanID].Ints, f[block.ColParentID].Ints = capped(h.span), capped(h.parent)
	f[block.ColDuration].Ints = capped(h.duration)
	f[block.ColKind].Codes, f[block.ColStatus].Codes = capped(h.kind), capped(h.status)
	f[block.ColResource].Codes, f[block.ColScope].Codes = capped(h.resource), capped(h.scope)
	f[block.ColName] = h.name.view()
	f[block.ColName].Rows = nil
	for n, col := range map[int]*column{block.ColStatusMessage: &h.message, block.ColTraceState: &h.state, block.ColFlags: &h.flags,
		block.ColDroppedAttributes: &h.droppedA, block.ColDroppedEvents: &h.droppedE, block.ColDroppedLinks: &h.droppedL,
		block.ColEvents: &h.events, block.ColLinks: &h.links, block.ColExtra: &h.extra} {
		f[n] = col.view()
	}
	o := &h.over
	keys, values := view(&o.key), view(&o.value.dict)
	f[block.ColOverflowKey] = block.Column{Rows: capped(o.rows), Lens: capped(o.lens), Codes: capped(o.keys), Dict: &keys}
	f[block.ColOverflowValue] = block.Column{
		Rows: capped(o.rows), Lens: capped(o.lens), Codes: capped(o.value.codes), Dict: &values,
	}
	c.Attrs = make([]block.AttrColumn, 0, len(h.order))
	for _, col := range h.order {
		if len(col.rows) > 0 {
			c.Attrs = append(c.Attrs, block.AttrColumn{Attr: col.Attr, Column: col.view()})
		}
	}
	return c
}

func capped[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s[:len(s):len(s)]
}

func view(t *parquet.Interner) parquet.Dict {
	return parquet.Dict{Arena: capped(t.Arena), Offsets: capped(t.Offsets)}
}

func (c *column) view() block.Column {
	d := view(&c.dict)
	out := block.Column{Rows: capped(c.rows), Dict: &d, Plain: c.unique}
	if c.Type&columnar.Array != 0 {
		out.Lens = capped(c.lens)
	}
	if c.ints != nil {
		out.Ints = capped(c.ints)
	} else {
		out.Codes = capped(c.codes)
	}
	return out
}
