package block

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// contentColumn stores [trace.Content] as the last column of blocks that are likely to share spans with others. It
// only saves reading whole spans to compare them, so a block without it is as good.
var contentColumn = parquet.Leaf{Name: "content_hash", Kind: parquet.Int32, Optional: true, Hint: parquet.Raw}

// contentLeaf returns the number of the content column, if it has values in this row group.
func (s *segment) contentLeaf() (int, bool) {
	n := len(s.b.leaves) - 1
	l, c := s.leaf(n), s.chunk(n)
	return n, l.Name == contentColumn.Name && l.Kind == contentColumn.Kind && l.List == "" && c.Nulls < c.Values
}

// withContent returns the columns with Content set.
func (c *Columns) withContent() (*Columns, error) {
	if c.Content != nil {
		return c, nil
	}
	out, rows := *c, make([]uint32, c.Rows)
	out.Content = make([]trace.Content, c.Rows)
	for i := range rows {
		rows[i] = uint32(i)
	}
	return &out, c.eachHash(rows, func(row uint32, hash uint64) { out.Content[row] = trace.ContentOf(hash) })
}

// eachHash is [columnar.EachHash] for columns in memory.
func (c *Columns) eachHash(rows []uint32, visit func(row uint32, hash uint64)) error {
	var span trace.Span
	var origin trace.Origin
	var raw []byte
	t := c.tables()
	return c.EachSpan(rows, func(r columnar.RawSpan) error {
		raw = t[resourceTable].List().AppendRaw(raw[:0], int(r.Resource))
		origin.SetResource(raw)
		raw = t[scopeTable].List().AppendRaw(raw[:0], int(r.Scope))
		origin.SetScope(raw)
		if trace.DecodeSpan(r.Span, &span) == nil {
			visit(r.Row, origin.Hash(&span))
		}
		return nil
	})
}

// key returns the [columnar.NamesakeKey] of a row.
func (c *Columns) key(row uint32) uint64 {
	return columnar.NamesakeKey(uint64(c.Fixed[ColSpanID].Ints[row]), c.Start[row])
}

func (s *spanInfo) key() uint64 { return columnar.NamesakeKey(s.id, s.start) }

// contents returns for each row what tells it from others with its key: c.Content, except in crowded traces. The rows
// must be sorted.
func (s *sorter) contents(c *Columns) ([]trace.Content, error) {
	var crowded []uint32
	for place := range s.byRank {
		rows := s.order[s.from[place]:s.from[place+1]]
		if columnar.Crowded(len(rows), func(i int) uint64 { return c.key(rows[i]) }) {
			crowded = append(crowded, rows...)
		}
	}
	if len(crowded) == 0 {
		return c.Content, nil
	}
	slices.Sort(crowded)
	var numbers columnar.ContentNumbers
	out := slices.Clone(c.Content)
	return out, c.eachHash(crowded, func(row uint32, hash uint64) { out[row] = numbers.Of(hash) })
}

func (w *Writer) sealContent(out *output, c *Columns, rows int) error {
	n := out.pq.AddLeaf(contentColumn)
	leaf := out.pq.Leaf(n)
	return w.stripe.put(n, leaf, w.gatherColumn(leaf, &Column{Codes: c.Content}, w.sorter.rowMap, rows))
}

// replicatedShare is the share of copies, 1 in so many rows, from which the inputs of a merge count as replicated.
const replicatedShare = 16

// keepsContent reports whether the output gets the content column, given the rows of its first stripe.
//
// Replicated spans at the borders of a block have copies in the next block until both are settled. These few spans lie
// in all row groups, so without the column, a count would decode the whole block to compare them. Other merges drop
// the column and save its 4 bytes per span.
func (m *merger) keepsContent(rows int) bool {
	if m.out.meta.Level == 1 {
		return m.o.Replicated || m.copies*replicatedShare > rows
	}
	return m.o.Unsettled && slices.ContainsFunc(m.inputs, func(in *mergeInput) bool {
		if in.b.meta.Level == 0 || len(in.b.segments) == 0 { // new blocks have the column even without replication
			return false
		}
		_, stored := in.b.newSegment(0).contentLeaf()
		return stored
	})
}

// mergeContent writes the content column of a stripe, if the output has one.
func (m *merger) mergeContent(rows int) error {
	if len(m.out.meta.Groups) == 0 && m.keepsContent(rows) {
		m.contentLeaf = m.out.pq.AddLeaf(contentColumn)
	}
	if m.contentLeaf == 0 {
		return nil
	}
	m.w.gather.begin(rows, rows, true)
	for _, p := range m.sources {
		if n, ok := p.seg.contentLeaf(); ok {
			if err := m.gatherInts(p, n, nil); err != nil {
				return err
			}
		}
	}
	return m.w.stripe.put(m.contentLeaf, m.out.pq.Leaf(m.contentLeaf), m.w.gather.finishInts())
}

// readContents sets the content of the spans of the joined traces in which a key and kind occur twice.
func (m *merger) readContents(joins []joinedTrace, members map[*source]*joinedSpans) error {
	repeating, crowded := map[*source][]uint32{}, map[*source][]uint32{}
	var keys []uint64
	for _, j := range joins {
		if !m.repeatsKey(j, members) {
			continue
		}
		keys = keys[:0]
		for _, part := range j.parts {
			for _, s := range members[part.source].of(part) {
				keys = append(keys, s.key())
			}
		}
		wanted := repeating
		if columnar.Crowded(len(keys), func(i int) uint64 { return keys[i] }) {
			wanted = crowded
		}
		for _, part := range j.parts {
			rows := wanted[part.source]
			for r := part.from; r < part.to; r++ {
				rows = append(rows, r)
			}
			wanted[part.source] = rows
		}
	}
	for _, p := range m.sources {
		if _, stored := p.seg.contentLeaf(); crowded[p] == nil && (stored || repeating[p] == nil) {
			continue
		}
		// Whole spans include their resources, which each stripe would decode again.
		resources, err := p.in.b.table(m.ctx, resourceTable)
		if err != nil {
			return err
		}
		p.in.resources = resources
	}
	if err := m.setContents(repeating, members, columnar.Contents); err != nil {
		return err
	}
	return m.setContents(crowded, members, new(columnar.ContentNumbers).Contents)
}

func (m *merger) setContents(
	wanted map[*source][]uint32, members map[*source]*joinedSpans, read columnar.ContentReader,
) error {
	for p, rows := range wanted {
		contents, err := read(m.ctx, p.seg, rows)
		if err != nil {
			return err
		}
		spans, at := members[p], 0
		for i, row := range rows {
			spans.set(&at, row, func(s *spanInfo) { s.content = contents[i] })
		}
	}
	return nil
}

func (m *merger) repeatsKey(j joinedTrace, members map[*source]*joinedSpans) bool {
	seen := &m.w.sorter.seen
	seen.begin(j.n)
	for _, part := range j.parts {
		for _, s := range members[part.source].of(part) {
			if !seen.add(s.key(), s.kind, 0) {
				return true
			}
		}
	}
	return false
}
