package recent

import (
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// traceIndex orders the rows of a head by trace. Nearly every query has a snapshot of its own, with a few more rows
// than the last one, so the index sorts only the traces that have grown. It is safe for concurrent use.
type traceIndex struct {
	mu      sync.Mutex
	last    columnar.Traces // immutable
	numbers []uint32        // of its traces in the head

	namesakes namesakeCounts
}

// of returns the traces of a snapshot.
func (x *traceIndex) of(cols *block.Columns) *columnar.Traces {
	x.mu.Lock()
	defer x.mu.Unlock()
	if cols.Rows < len(x.last.Perm) { // a later snapshot came first
		return new(traceIndex).of(cols)
	}
	n := len(cols.IDs)
	grown, from := rowsByTrace(cols, len(x.last.Perm))
	t := columnar.Traces{IDs: make([]trace.ID, n), Offsets: make([]uint32, n+1), Perm: make([]uint32, 0, cols.Rows)}
	t.Distinct, t.Starts, t.Ends = columnar.NewBitmap(n), make([]int64, n), make([]int64, n)
	durations := cols.Fixed[block.ColDuration].Ints
	numbers, old := x.withNewTraces(cols.IDs), uint32(0)
	places, numberOf := make([]uint32, n), cols.Trace
	t.Of = func(row uint32) uint32 { return places[numberOf[row]] }
	for place, no := range numbers {
		places[no] = uint32(place)
		isDistinct := false
		if int(no) < len(x.numbers) {
			t.Perm = append(t.Perm, x.last.Perm[x.last.Offsets[old]:x.last.Offsets[old+1]]...)
			isDistinct, t.Starts[place], t.Ends[place] = x.last.Distinct.Has(old), x.last.Starts[old], x.last.Ends[old]
			old++
		}
		if added := grown[from[no]:from[no+1]]; len(added) > 0 {
			t.Perm = append(t.Perm, added...)
			rows := t.Perm[t.Offsets[place]:]
			block.SortByStart(rows, cols.Start) // as a block has them, so that trees get the same numbers
			isDistinct, t.Starts[place] = areDistinct(cols, rows), cols.Start[rows[0]]
			for _, row := range added {
				t.Ends[place] = max(t.Ends[place], columnar.SpanEnd(cols.Start[row], durations[row]))
			}
		}
		t.IDs[place], t.Offsets[place+1] = cols.IDs[no], uint32(len(t.Perm))
		if isDistinct {
			t.Distinct.Set(uint32(place))
		}
	}
	x.last, x.numbers = t, numbers
	return &t
}

// withNewTraces returns the numbers of all traces by ascending id.
func (x *traceIndex) withNewTraces(ids []trace.ID) []uint32 {
	byID := func(a, b uint32) int { return compareIDs(ids[a], ids[b]) }
	added := make([]uint32, len(ids)-len(x.numbers))
	for i := range added {
		added[i] = uint32(len(x.numbers) + i)
	}
	slices.SortFunc(added, byID)
	all, rest := make([]uint32, 0, len(ids)), x.numbers
	for _, no := range added {
		before, _ := slices.BinarySearchFunc(rest, no, byID)
		all, rest = append(append(all, rest[:before]...), no), rest[before:]
	}
	return append(all, rest...)
}

// rowsByTrace groups the rows from first on. Those of the trace with the number n are rows[from[n]:from[n+1]].
func rowsByTrace(cols *block.Columns, first int) (rows, from []uint32) {
	rows, from = make([]uint32, cols.Rows-first), make([]uint32, len(cols.IDs)+2)
	for _, no := range cols.Trace[first:] {
		from[no+2]++
	}
	for i := 2; i < len(from); i++ {
		from[i] += from[i-1]
	}
	for i, no := range cols.Trace[first:] { // moves each start one place down
		rows[from[no+1]] = uint32(first + i)
		from[no+1]++
	}
	return rows, from
}

// maxSameStart keeps areDistinct from taking quadratic time.
const maxSameStart = 16

// areDistinct reports whether the spans of a trace, sorted by start, are certain to have no copies among them. Copies
// have the same start and id.
func areDistinct(cols *block.Columns, rows []uint32) bool {
	ids, first := cols.Fixed[block.ColSpanID].Ints, 0
	for i, row := range rows {
		if cols.Start[row] != cols.Start[rows[first]] {
			first = i
		}
		if i-first > maxSameStart || slices.ContainsFunc(rows[first:i], func(r uint32) bool { return ids[r] == ids[row] }) {
			return false
		}
	}
	return true
}
