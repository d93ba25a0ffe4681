package block

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// sorter determines the order of rows in a block: by trace id, then start, then
// arrival. Of spans with the same trace, span id, kind and content only the first is kept.
type sorter struct {
	rank   []uint32 // rank of each trace by id
	byRank []uint32 // trace of each rank
	from   []uint32 // first position in order of each rank
	order  []uint32 // input rows in output order
	rowMap []uint32 // output row of each input row
	spans  []spanInfo
	seen   spanSet
}

// sort fills order with all rows, grouped by trace and sorted by start.
func (s *sorter) sort(c *Columns) {
	n := len(c.IDs)
	s.byRank, s.rank, s.from = sized(s.byRank, n), sized(s.rank, n), sized(s.from, n+1)
	for i := range s.byRank {
		s.byRank[i] = uint32(i)
	}
	slices.SortFunc(s.byRank, func(a, b uint32) int { return bytes.Compare(c.IDs[a][:], c.IDs[b][:]) })
	for place, t := range s.byRank {
		s.rank[t] = uint32(place)
	}
	clear(s.from)
	for _, t := range c.Trace {
		s.from[s.rank[t]+1]++
	}
	for i := range n {
		s.from[i+1] += s.from[i]
	}
	s.order = sized(s.order, c.Rows)
	s.rowMap = sized(s.rowMap, c.Rows) // first used for the next free position of each trace
	next := s.rowMap[:0]
	next = append(next, s.from[:n]...)
	for row, t := range c.Trace {
		p := &next[s.rank[t]]
		s.order[*p] = uint32(row)
		*p++
	}
	for i := range n {
		SortByStart(s.order[s.from[i]:s.from[i+1]], c.Start)
	}
}

// SortByStart sorts the rows of one trace by start time. It is stable, and fast for
// rows that are nearly sorted.
func SortByStart(rows []uint32, start []int64) {
	if len(rows) > 64 {
		slices.SortStableFunc(rows, func(a, b uint32) int { return cmp.Compare(start[a], start[b]) })
		return
	}
	for i := 1; i < len(rows); i++ {
		r := rows[i]
		v := start[r]
		j := i
		for ; j > 0 && start[rows[j-1]] > v; j-- {
			rows[j] = rows[j-1]
		}
		rows[j] = r
	}
}

// layout assigns output rows and computes the derived columns. service holds the
// code of each resource's service name. It returns the number of output rows.
func (s *sorter) layout(c *Columns, f *derivedColumns, service []uint32, content []trace.Content) int {
	f.begin(c.Rows)
	span, parent, duration := c.Fixed[ColSpanID].Ints, c.Fixed[ColParentID].Ints, c.Fixed[ColDuration].Ints
	kind, status := c.Fixed[ColKind].Codes, c.Fixed[ColStatus].Codes
	name, resource := c.Fixed[ColName].Codes, c.Fixed[ColResource].Codes
	out := 0
	for place, t := range s.byRank {
		rows := s.order[s.from[place]:s.from[place+1]]
		if c.Excluded != nil && c.Excluded[t] {
			for _, r := range rows {
				s.rowMap[r] = dropped
			}
			continue
		}
		if len(rows) == 0 {
			continue
		}
		s.spans = s.spans[:0]
		s.seen.begin(len(rows))
		first := out
		for _, r := range rows {
			if !s.seen.add(c.key(r), kind[r], content[r]) {
				s.rowMap[r] = dropped
				continue
			}
			s.rowMap[r] = uint32(out)
			out++
			s.spans = append(s.spans, spanInfo{id: uint64(span[r]), parent: uint64(parent[r]), start: c.Start[r], duration: duration[r],
				kind: kind[r], status: status[r], name: name[r], service: service[resource[r]]})
		}
		f.add(c.IDs[t], first, s.spans)
	}
	return out
}

// spanSet detects spans of one trace with the same id, kind and content. Starting a new
// trace takes constant time: entries of earlier rounds are ignored.
type spanSet struct {
	slots []spanKey
	round uint32
}

type spanKey struct {
	id      uint64
	kind    uint32
	content trace.Content
	round   uint32
}

// begin empties the set and makes room for n spans.
func (t *spanSet) begin(n int) {
	if size := len(t.slots); size < 2*n {
		for size = max(size, 64); size < 2*n; {
			size *= 2
		}
		t.slots = make([]spanKey, size)
		t.round = 0
	}
	t.round++
	if t.round == 0 {
		clear(t.slots)
		t.round = 1
	}
}

// add inserts a span and reports whether it was absent.
func (t *spanSet) add(id uint64, kind uint32, content trace.Content) bool {
	mask := uint64(len(t.slots) - 1)
	for at := (id + uint64(kind+content)) * 0x9E3779B97F4A7C15 >> 20 & mask; ; at = (at + 1) & mask {
		s := &t.slots[at]
		if s.round != t.round {
			*s = spanKey{id, kind, content, t.round}
			return true
		}
		if s.id == id && s.kind == kind && s.content == content {
			return false
		}
	}
}
