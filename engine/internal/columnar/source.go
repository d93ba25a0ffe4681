package columnar

import (
	"context"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Source is a block or a snapshot of a replica's recent data: a list of segments that do not change while they are
// read.
type Source interface {
	// Name identifies the source in messages: a block id, or "recent spans of ingester-1".
	Name() string
	// Segments lists the segments without I/O. Do not change the slice.
	Segments() []Segment
}

// Segment is up to about 131 k spans with one typed column per attribute: a row group of a block, or a frozen view of
// a head. It is immutable and safe for concurrent use. Rows are numbered from 0 to Info().Rows-1.
//
// A method that reads storage takes a context: it returns ctx's error soon after ctx ends, and adds what it reads to
// the [Meter] in ctx (see [MeterFrom]). An error names the block and the column.
//
// Within one source, a trace lives in one segment (unless it alone is larger than a segment). Between sources, a trace
// may be split and spans may occur twice: evaluation joins and counts once.
type Segment interface {
	// Info returns the metadata without I/O.
	Info() *Info
	// Columns appends the typed columns of an attribute or intrinsic (see the Key constants) to dst, without I/O. There
	// is none if no row has it, and several if its values have several types; a row then has a value in at most one of
	// them. It finds values in columns of their own as well as in the overflow column. If a span repeats a key, they have
	// its first value; see KeyExtra.
	//
	// ScopeSpan and ScopeIntrinsic columns have one entry per row, ScopeTrace columns one per trace (by index in
	// Traces.IDs). ScopeEvent and ScopeLink columns have a list of values per row and are optional: without them the
	// evaluation decodes KeyEvents and KeyLinks. Resource and instrumentation attributes are in Table instead.
	Columns(dst []Column, scope Scope, key string) []Column
	// Table returns the distinct resources (ScopeResource) or scopes (ScopeInstrumentation) to which KeyResource and
	// KeyScope refer. Segments of one block should return the same *Table, because evaluations cache results by
	// pointer.
	Table(ctx context.Context, scope Scope) (*Table, error)
	// Traces maps traces to rows. Repeated calls are cheap.
	Traces(ctx context.Context) (*Traces, error)
	// Find appends the rows of one trace to dst, without reading all trace ids.
	Find(ctx context.Context, id trace.ID, dst []uint32) ([]uint32, error)
	// Spans calls visit with the complete OTLP bytes of the rows (ascending), including events, links, dropped counts
	// and unknown fields. The bytes are valid until visit returns. An error of visit ends the walk.
	Spans(ctx context.Context, rows []uint32, visit func(RawSpan) error) error
}

// RawSpan is a span as received.
type RawSpan struct {
	Row      uint32
	Resource uint32 // entry of Table(ScopeResource)
	Scope    uint32 // entry of Table(ScopeInstrumentation)
	Span     []byte // an OTLP Span message without tag and length
}

// Info is the metadata of a segment.
type Info struct {
	Rows       int
	Traces     int      // distinct traces; 0: unknown
	Start, End int64    // earliest span start and latest span end, Unix ns; every span lies in [Start, End]
	MinID      trace.ID // lower bound of the trace ids
	MaxID      trace.ID // upper bound of the trace ids; segments of a sorted block have disjoint ranges
	Unique     bool     // no span occurs twice in the segment; true for merged blocks
	Bytes      int64    // stored size, which estimates the cost of a read
	Fields     []Field  // attribute keys of all scopes with their types; no intrinsics. See ListsAllKeys
	// ListsTableKeys promises that Fields has every key that is valid UTF-8, also those of resources and scopes. That
	// spares a request for the tables, and decoding them.
	ListsTableKeys bool
	// OtherFields has the Fields of all scopes but spans, if none of them is missing; otherwise it is nil. They have
	// a limit of their own, so they are usually complete even if the keys of spans contain IDs. They are sorted by
	// [CompareKeys].
	OtherFields []Field
	// Truncated reports that Fields lacks keys, however short it is.
	Truncated bool
}

// SpanEnd returns the end of a span for the bounds of its trace and segment. It is the start if the duration is
// negative or the sum overflows, because queries for that time would otherwise skip the segment.
func SpanEnd(start, duration int64) int64 { return max(start, start+max(duration, 0)) }

// Field names a typed column of an attribute.
type Field struct {
	Scope Scope
	Key   string
	Type  Type
}

// Scope is the part of a span that has an attribute.
type Scope uint8

// The scopes. ScopeIntrinsic and ScopeTrace hold the fixed columns named by the Key constants.
const (
	ScopeNone Scope = iota
	ScopeIntrinsic
	ScopeTrace
	ScopeSpan
	ScopeResource
	ScopeEvent
	ScopeLink
	ScopeInstrumentation
)

// ScopeService names a table of resources that may lack all attributes but service.name. A segment offers it, with
// KeyService, if it is cheaper to read than the whole resources. It is no scope of columns.
const ScopeService Scope = 255

var scopeNames = [...]string{"none", "intrinsic", "trace", "span", "resource", "event", "link", "instrumentation"}

// Valid reports whether the scope is one of the constants.
func (s Scope) Valid() bool { return int(s) < len(scopeNames) }

// String returns the name of the scope in TraceQL and in the tags API.
func (s Scope) String() string {
	if s.Valid() {
		return scopeNames[s]
	}
	return "invalid"
}

// Keys of ScopeIntrinsic columns. Those marked optional may be missing; the evaluation then computes them.
const (
	KeySpanID        = "spanID"        // Int: the 8 bytes as a big-endian number
	KeyParentID      = "parentID"      // Int, same; 0 = none
	KeyStart         = "start"         // Int, Unix ns
	KeyDuration      = "duration"      // Int, ns, never negative
	KeyName          = "name"          // String
	KeyKind          = "kind"          // Int, OTLP numbers 0…5
	KeyStatus        = "status"        // Int, OTLP numbers: 0 unset, 1 ok, 2 error
	KeyStatusMessage = "statusMessage" // String; no column or null = empty
	KeyTraceState    = "traceState"    // String; optional: no column or null = empty
	KeyResource      = "resource"      // Int as direct codes: entry of Table(ScopeResource)
	KeyService       = "serviceEntry"  // Int as direct codes: entry of Table(ScopeService); optional
	KeyScope         = "scope"         // Int as direct codes: entry of Table(ScopeInstrumentation)
	KeyEvents        = "events"        // Bytes: the span's events fields, each with tag and length; null = none
	KeyLinks         = "links"         // Bytes: the span's links fields, each with tag and length; null = none
	KeyExtra         = "extra"         // Bytes: other fields, such as the later values of a repeated key; optional
	KeyContent       = "content"       // Int: trace.Content in the low 32 bits; optional, null = not stored; see Contents
	KeyNestedLeft    = "nestedLeft"    // Int as direct codes; optional; see Nest
	KeyNestedRight   = "nestedRight"   // Int as direct codes; optional
	KeyNestedParent  = "nestedParent"  // Int as direct codes; optional; -1 = root, 0 = parent not here
)

// Keys of ScopeTrace columns, one entry per trace; all optional, computed from the rows when missing. A trace's root is
// its earliest span without a parent id; when there is none, both names are null.
const (
	KeyTraceRootName    = "rootName"    // String
	KeyTraceRootService = "rootService" // String: service.name of the root span's resource
	KeyTraceStart       = "traceStart"  // Int, Unix ns: the earliest span start
	KeyTraceEnd         = "traceEnd"    // Int, Unix ns: the latest span end
)

// Type is the type of a column's values.
type Type uint8

// The types. Array types have the Array bit set and a list of values per row. Values of type Other can be shown and
// tested for existence, but not compared: maps, and empty, mixed or nested arrays. Their entries are encoded OTLP
// AnyValue messages. Empty values are not stored and count as missing. If a span has an attribute twice, see
// KeyExtra.
const (
	Nil Type = iota
	String
	Int
	Float
	Bool // as Int 0 and 1
	Bytes
	Other
	Array Type = 0x80
)

// Elem returns the element type of an array type, or t itself.
func (t Type) Elem() Type { return t &^ Array }

// Column is one typed column of a segment. Safe for concurrent use.
type Column interface {
	// Type returns the type of the values.
	Type() Type
	// Stats returns the metadata without I/O.
	Stats() ColumnStats
	// Dict returns the dictionary without reading data pages, or nil if the values are not dictionary-coded. It is
	// read-only and stays valid. Implementations should keep small dictionaries in memory.
	Dict(ctx context.Context) (*Dict, error)
	// Read fills dst with the values of the rows in within (nil: all). Other entries are undefined, so that pages
	// without a row of within need not be read. A sparse vector may contain or omit them.
	Read(ctx context.Context, within Bitmap, dst *Vector) error
}

// ColumnStats is the metadata of a column. Zero values are unknown.
type ColumnStats struct {
	Values   int   // entries that are not null
	Distinct int   // size of the dictionary
	Min, Max int64 // of Int columns, when Bounded
	Bounded  bool
	Bytes    int64 // stored size
	// OnlyChildren says that no row whose KeyNestedParent is negative has a value.
	OnlyChildren bool
}

// Recaller is a [Segment] that never changes and has memory for results of queries. A value may disappear at any time.
type Recaller interface {
	Recall(key string) any
	Remember(key string, value any, size int64)
}

// RecallSeparator divides the parts of a key of a [Recaller].
const RecallSeparator = "\x00"

// Overflower is a [Segment] that keeps the span attributes without a column in one list. A loop over all attributes
// takes them from one pass over that list, which also has the keys that [Info.Fields] has no room for.
type Overflower interface {
	// ColumnKeys appends the keys of the span attributes with a column, in any order and perhaps repeatedly. Only
	// Columns has all values of these. It returns false if the list is too large to read at once. No I/O.
	ColumnKeys(dst []string) (_ []string, ok bool)
	// EachOverflow calls visit with the values of some rows in the list. The rows ascend. The key and the value are
	// valid until visit returns.
	EachOverflow(ctx context.Context, within Bitmap, visit func(row uint32, key []byte, v *trace.Value)) error
}

// Excluder is a [Column] that can rule out a value without reading its pages, for example by a bloom filter.
type Excluder interface {
	// Excludes reports whether no row has the string; false if that is unknown.
	Excludes(ctx context.Context, value []byte) bool
}

// AttrExcluder is a [Segment] whose dictionaries cover all values of a repeated key, and cost less than its KeyExtra.
type AttrExcluder interface {
	// ExcludesAttr reports whether no span has an attribute with a key and, unless that is nil, a text; false if that
	// is unknown.
	ExcludesAttr(ctx context.Context, key string, text []byte) bool
}

// Batcher is a [Column] whose values may be too large to read at once. Its Read takes memory only for the rows in
// within.
type Batcher interface {
	// Batches returns the ascending rows at which the second and later batches of about [BatchBytes] start. It returns
	// nil if a read of all rows takes no more than about [LongBytes]. No I/O.
	Batches() []uint32
}

// The sizes of a [Batcher]. Smaller columns are read at once, so that they can be cached.
const (
	BatchBytes = 2 << 20
	LongBytes  = 8 << 20
)

// PageBounds is an Int [Column] that knows the minimum and maximum of its pages.
type PageBounds interface {
	// Restrict removes from sel (never nil) the rows of pages that have no value in [lo, hi]. No I/O.
	Restrict(sel Bitmap, lo, hi int64)
}

// Dict is the dictionary of a column: code i+1 stands for entry i. Exactly one of Offsets, Ints and Floats is set,
// according to the element type (Bool uses Ints). Entries are distinct.
type Dict struct {
	// Entry i of a String, Bytes or Other dictionary is Arena[Offsets[i] : Offsets[i+1]-Gap]; len(Offsets) = entries+1.
	// With a Gap of 4, for the length between two entries, a Parquet dictionary page can be used without a copy.
	Arena   []byte
	Offsets []uint32
	Gap     uint32

	Ints   []int64
	Floats []float64

	// Sorted reports whether the entries ascend.
	Sorted bool
	// Shared reports whether entries may be missing in this segment.
	Shared bool
}

// Len returns the number of entries.
func (d *Dict) Len() int {
	switch {
	case d.Ints != nil:
		return len(d.Ints)
	case d.Floats != nil:
		return len(d.Floats)
	case len(d.Offsets) > 0:
		return len(d.Offsets) - 1
	}
	return 0
}

// Bytes returns entry i of a String, Bytes or Other dictionary. It is read-only.
func (d *Dict) Bytes(i int) []byte {
	return d.Arena[d.Offsets[i] : d.Offsets[i+1]-d.Gap : d.Offsets[i+1]-d.Gap]
}

// Append adds an entry to a dictionary of strings without a Gap.
func (d *Dict) Append(entry []byte) {
	if len(d.Offsets) == 0 {
		d.Offsets = append(d.Offsets, 0)
	}
	d.Arena = append(d.Arena, entry...)
	d.Offsets = append(d.Offsets, uint32(len(d.Arena)))
}

// Traces maps traces to rows. Traces are numbered by ascending id.
type Traces struct {
	IDs []trace.ID
	// The rows of trace t are Offsets[t] to Offsets[t+1]-1, or those entries of Perm. len(Offsets) = len(IDs)+1.
	Offsets []uint32
	// Perm lists the rows by trace. It is nil in segments that are sorted by trace.
	Perm []uint32
	// Distinct has traces that are known to have no span twice in the segment. It may be nil.
	Distinct Bitmap
	// Starts and Ends have the first start and the last end of the spans of each trace. They may be nil.
	Starts, Ends []int64
	// Of returns the trace of a row. It may be nil; a scan that needs it then inverts Perm.
	Of func(row uint32) uint32
}

// SetRows adds the rows of the trace with an index to a bitmap.
func (t *Traces) SetRows(rows Bitmap, index int) {
	if t.Perm == nil {
		rows.SetRange(t.Offsets[index], t.Offsets[index+1])
		return
	}
	for _, row := range t.Perm[t.Offsets[index]:t.Offsets[index+1]] {
		rows.Set(row)
	}
}
