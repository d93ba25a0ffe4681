package eval

import (
	"context"
	"fmt"
	"slices"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Scan evaluates one query on one segment. It holds the rows that count and the columns read so far. Its memory is
// reused for the next segment. Not safe for concurrent use.
type Scan struct {
	Context context.Context
	Memory  *budget.Budget
	owed    int64 // to Memory; see takeSmall
	taken   int64 // taken from Memory
	seg     columnar.Segment
	Info    *columnar.Info
	Len     int

	Elements ElementChooser // of the pipeline in evaluation, as is asked; see [Pipeline.Bind]
	asked    []askedField
	selected columnar.Bitmap // rows that count; nil: all
	live     columnar.Bitmap // the same, created on first use
	own      columnar.Bitmap // memory of live

	traces      *columnar.Traces
	traceOfRow  []uint32 // trace by row, created on first use
	tables      [3]*columnar.Table
	lastTables  [3]*columnar.Table // of the last segment; the next probably has the same, which no cache may hold
	cols        map[ColumnKey]*ColumnSet
	comparisons map[*comparison]*comparisonState
	nested      *nestedSet
	sum         *TraceSummaries
	roots       *Roots
	numbers     []uint32 // memory of NumberValues
	// tableSets is kept between segments, because the segments of a block share their tables.
	tableSets map[tableKey]*codeSet
	steps     int

	free        []columnRead
	large       weak.Pointer[columnar.Vector] // the last one that was too large for free
	bitmaps     []columnar.Bitmap
	bitmapsUsed int // number of bitmaps in use

	nearHidden bool

	repeats        map[string]*laterValues // see repeatedKeys
	hasReadRepeats bool
}

type ColumnKey struct {
	Scope columnar.Scope
	Key   string
}

// ColumnSet holds the columns of one key and the values read from them.
type ColumnSet struct {
	Columns []columnar.Column
	reads   []columnRead
}

type columnRead struct {
	vec   *columnar.Vector
	have  columnar.Bitmap // rows read so far, unless all
	all   bool
	taken int64 // from the budget
}

// Take takes memory from the budget until the scan ends.
func (s *Scan) Take(n int64) error {
	err := s.Memory.Take(n)
	if err == nil {
		s.taken += n
	}
	return err
}

// takeSmall takes the memory of a group or a value from the budget, for as long as that lasts. It collects small
// amounts, because each call of the budget changes counters that all threads share.
func (s *Scan) takeSmall(n int64) error {
	s.owed += n
	if s.owed < 16<<10 {
		return nil
	}
	n, s.owed = s.owed, 0
	return s.Memory.Take(n)
}

// usualRows is the most rows of a segment of tempod, by default. A row group of Tempo has up to ten times as many.
const usualRows = 1 << 17

// TakeRows is Take for some bytes of each of some rows. Those beyond a usual segment wait for room instead, so that
// a query does not exceed its limit only because of the program that wrote a block.
func (s *Scan) TakeRows(each int64, rows int) error {
	if rows > usualRows {
		ok, err := budget.Reserve(s.Context, each*int64(rows-usualRows))
		if err != nil {
			return err
		}
		if ok {
			rows = usualRows
		}
	}
	return s.Take(each * int64(rows))
}

// End returns the memory to the budget. The scan keeps its own for the next segment, and drops that of the columns.
func (s *Scan) End() {
	s.Memory.Return(s.taken)
	s.taken = 0
	for _, c := range s.cols {
		for _, r := range c.reads {
			if r.vec != nil {
				r.vec.Reset()
				s.free = append(s.free, columnRead{vec: r.vec, have: r.have[:0]})
			}
		}
	}
	// Between segments, the memory counts against no limit. So the garbage collector may take a large vector.
	isLarge := func(r columnRead) bool { return r.vec.Size() > 2*columnar.BatchBytes }
	if i := slices.IndexFunc(s.free, isLarge); i >= 0 {
		s.large = weak.Make(s.free[i].vec)
	}
	s.free = slices.DeleteFunc(s.free, isLarge)
	clear(s.cols)
	clear(s.comparisons)
	s.repeats = nil
	s.hasReadRepeats = false
}

// Begin starts the scan of a segment. live selects the rows that count; nil selects all.
func (s *Scan) Begin(ctx context.Context, seg columnar.Segment, live columnar.Bitmap) {
	s.End()
	if s.cols == nil {
		s.cols, s.comparisons = make(map[ColumnKey]*ColumnSet), make(map[*comparison]*comparisonState)
		s.tableSets = make(map[tableKey]*codeSet)
	}
	s.Memory, s.owed = budget.FromContext(ctx), 0
	s.Context, s.seg, s.Info, s.Len = ctx, seg, seg.Info(), seg.Info().Rows
	s.traces, s.nested, s.sum, s.roots, s.bitmapsUsed = nil, nil, nil, nil, 0
	s.traceOfRow = s.traceOfRow[:0]
	s.tables, s.lastTables = [3]*columnar.Table{}, s.tables
	s.selected, s.live, s.nearHidden = live, nil, false
}

// Rows returns the rows that count; do not change them. The bitmap is created on first use, because searches for rare
// values rarely need it.
func (s *Scan) Rows() columnar.Bitmap {
	if s.live == nil {
		s.own = sizedBitmap(s.own, s.Len)
		s.live = s.own
		if s.selected == nil {
			s.live.Fill(s.Len)
		} else {
			copy(s.live, s.selected)
		}
	}
	return s.live
}

// NearHidden reports whether the dictionaries, tables and fields of the segment may have values of hidden rows.
func (s *Scan) NearHidden() bool { return s.nearHidden }

// SetNearHidden makes NearHidden true until the next Begin.
func (s *Scan) SetNearHidden() { s.nearHidden = true }

// sizedBitmap returns b resized for n rows, with any content. It never returns nil.
func sizedBitmap(b columnar.Bitmap, n int) columnar.Bitmap {
	if words := (n + 63) / 64; b != nil && words <= cap(b) {
		return b[:words]
	}
	return columnar.NewBitmap(n)
}

// Bitmap returns an empty set of rows. It is valid until the next Begin, or Reset to an earlier mark.
func (s *Scan) Bitmap() columnar.Bitmap { return s.BitmapOf(s.Len) }

func (s *Scan) BitmapOf(n int) columnar.Bitmap {
	if s.bitmapsUsed == len(s.bitmaps) {
		s.bitmaps = append(s.bitmaps, nil)
	}
	b := sizedBitmap(s.bitmaps[s.bitmapsUsed], n)
	s.bitmaps[s.bitmapsUsed] = b
	s.bitmapsUsed++
	clear(b)
	return b
}

// Mark returns the current position for Reset.
func (s *Scan) Mark() int { return s.bitmapsUsed }

// Reset reuses the bitmaps returned since Mark.
func (s *Scan) Reset(mark int) { s.bitmapsUsed = mark }

// Step checks the context regularly. Loops over rows call it.
func (s *Scan) Step() error {
	if s.steps++; s.steps&255 != 0 {
		return nil
	}
	return s.Context.Err()
}

// Columns returns the columns of a key. If a span repeats an attribute, they have its last value.
func (s *Scan) Columns(scope columnar.Scope, key string) *ColumnSet {
	k := ColumnKey{scope, key}
	if c, ok := s.cols[k]; ok {
		return c
	}
	c := new(ColumnSet)
	if scope == columnar.ScopeSpan {
		c.Columns = s.spanColumns(key)
	} else {
		c.Columns = s.seg.Columns(nil, scope, key)
	}
	c.reads = make([]columnRead, len(c.Columns))
	s.cols[k] = c
	return c
}

// read returns column i with the values for at least the rows in within (nil: all).
//
// A read of further rows leaves the earlier vector as it is. Callers keep its codes and texts, and a column may number
// its values anew in each read.
func (s *Scan) read(c *ColumnSet, i int, within columnar.Bitmap) (*columnar.Vector, error) {
	r := &c.reads[i]
	if r.vec != nil && (r.all || within != nil && r.have.Contains(within)) {
		return r.vec, nil
	}
	if err := s.Context.Err(); err != nil {
		return nil, err
	}
	if r.vec == nil {
		*r = s.newRead(c.Columns[i])
	} else {
		r.vec = s.newRead(c.Columns[i]).vec
		if within != nil {
			within = union(within, r.have)
		}
	}
	r.vec.Reset()
	if err := c.Columns[i].Read(s.Context, within, r.vec); err != nil {
		return nil, fmt.Errorf("read column: %w", err)
	}
	if err := s.Take(r.vec.Size() - r.taken); err != nil {
		return nil, err
	}
	r.all, r.taken = within == nil, r.vec.Size()
	r.have = append(r.have[:0], within...)
	return r.vec, nil
}

func (s *Scan) newRead(c columnar.Column) columnRead {
	if v := s.large.Value(); v != nil && c.Stats().Bytes > columnar.BatchBytes/4 {
		s.large = weak.Pointer[columnar.Vector]{}
		return columnRead{vec: v}
	}
	if n := len(s.free); n > 0 {
		v := s.free[n-1]
		s.free = s.free[:n-1]
		return v
	}
	return columnRead{vec: new(columnar.Vector)}
}

func union(a, b columnar.Bitmap) columnar.Bitmap {
	u := a.Clone()
	if len(b) == len(a) {
		u.Or(b)
	}
	return u
}

// Intrinsic reads an intrinsic column that every segment has.
func (s *Scan) Intrinsic(key string, within columnar.Bitmap) (*columnar.Vector, error) {
	c := s.Columns(columnar.ScopeIntrinsic, key)
	if len(c.Columns) == 0 {
		return nil, fmt.Errorf("segment has no column %s", key)
	}
	return s.read(c, 0, within)
}

// Optional reads an intrinsic column. It returns nil if the segment does not have it.
func (s *Scan) Optional(key string, within columnar.Bitmap) (*columnar.Vector, error) {
	c := s.Columns(columnar.ScopeIntrinsic, key)
	if len(c.Columns) == 0 {
		return nil, nil
	}
	return s.read(c, 0, within)
}

func (s *Scan) Traces() (*columnar.Traces, error) {
	if s.traces == nil {
		t, err := s.seg.Traces(s.Context)
		if err != nil {
			return nil, err
		}
		s.traces = t
	}
	return s.traces, nil
}

// SetTraces gives the scan the traces of its segment, if the caller holds them. The cache may have dropped them, and
// fetching them again would take a round trip for each segment.
func (s *Scan) SetTraces(t *columnar.Traces) { s.traces = t }

// traceOf returns a function for the trace number of a row. It is needed where traces are permuted.
func (s *Scan) traceOf(t *columnar.Traces) func(row uint32) uint32 {
	if t.Of != nil {
		return t.Of
	}
	if len(s.traceOfRow) != s.Len {
		s.traceOfRow = slices.Grow(s.traceOfRow[:0], s.Len)[:s.Len]
		for i := range t.IDs {
			for _, row := range t.Perm[t.Offsets[i]:t.Offsets[i+1]] {
				s.traceOfRow[row] = uint32(i)
			}
		}
	}
	return func(row uint32) uint32 { return s.traceOfRow[row] }
}

// TracesOf returns the traces that have a row in rows.
func (s *Scan) TracesOf(rows columnar.Bitmap) (columnar.Bitmap, error) {
	t, err := s.Traces()
	if err != nil {
		return nil, err
	}
	out := s.BitmapOf(len(t.IDs))
	if t.Perm != nil {
		of := s.traceOf(t)
		for row, ok := rows.Next(0); ok; row, ok = rows.Next(row + 1) {
			out.Set(of(row))
		}
		return out, nil
	}
	at := 0
	for row, ok := rows.Next(0); ok; row, ok = rows.Next(t.Offsets[at]) {
		at = advance(t.Offsets, at, row)
		out.Set(uint32(at))
		at++
		if at >= len(t.IDs) {
			break
		}
	}
	return out, nil
}

// advance returns the trace of a row, searching from trace at on: first in small steps, then by bisection.
func advance(offsets []uint32, at int, row uint32) int {
	step := 1
	hi := at + 1
	for hi < len(offsets)-1 && offsets[hi] <= row {
		at = hi
		hi = min(hi+step, len(offsets)-1)
		step *= 2
	}
	for hi-at > 1 {
		mid := int(uint(at+hi) / 2)
		if offsets[mid] <= row {
			at = mid
		} else {
			hi = mid
		}
	}
	return at
}

// RowsOf returns all live rows of the traces.
func (s *Scan) RowsOf(traces columnar.Bitmap) (columnar.Bitmap, error) {
	t, err := s.Traces()
	if err != nil {
		return nil, err
	}
	out := s.Bitmap()
	for i, ok := traces.Next(0); ok; i, ok = traces.Next(i + 1) {
		if t.Perm == nil {
			out.SetRange(t.Offsets[i], t.Offsets[i+1])
			continue
		}
		for _, row := range t.Perm[t.Offsets[i]:t.Offsets[i+1]] {
			out.Set(row)
		}
	}
	out.And(s.Rows())
	return out, nil
}

// eachTrace calls f for every trace in rows with its rows in storage order. The slice is reused.
func (s *Scan) eachTrace(rows columnar.Bitmap, f func(t uint32, rows []uint32) error) error {
	traces, err := s.TracesOf(rows)
	if err != nil {
		return err
	}
	var list []uint32
	for i, ok := traces.Next(0); ok; i, ok = traces.Next(i + 1) {
		list = s.TraceRows(i, rows, list[:0])
		if err := s.Step(); err != nil {
			return err
		}
		if err := f(i, list); err != nil {
			return err
		}
	}
	return nil
}

// TraceRows appends the rows of a trace that are in rows.
func (s *Scan) TraceRows(t uint32, rows columnar.Bitmap, dst []uint32) []uint32 {
	lo, hi := s.traces.Offsets[t], s.traces.Offsets[t+1]
	if s.traces.Perm == nil {
		for row, ok := rows.Next(lo); ok && row < hi; row, ok = rows.Next(row + 1) {
			dst = append(dst, row)
		}
		return dst
	}
	for _, row := range s.traces.Perm[lo:hi] {
		if rows.Has(row) {
			dst = append(dst, row)
		}
	}
	return dst
}

// TraceID returns the id of a trace by number.
func (s *Scan) TraceID(t uint32) trace.ID { return s.traces.IDs[t] }
