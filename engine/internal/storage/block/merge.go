package block

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
)

// StripeRows is the number of output rows that a merge processes at a time. It
// bounds the memory of a merge, apart from the metadata of its blocks: about 40 bytes a row of
// encoded pages and one column as values. Larger stripes decode the dictionaries of
// unsorted inputs fewer times.
const StripeRows = 1 << 18

// StripeBytes ends a stripe of large spans earlier. It counts bytes before compression. A merge takes about three
// times as much memory.
const StripeBytes = 64 << 20

// MergeOptions identifies the block that Merge writes.
type MergeOptions struct {
	Tenant, ID string
	Created    time.Time
	// StripeRows replaces the constant of that name; 0 means the constant.
	StripeRows int
	// StripeBytes replaces the constant of that name; 0 means the constant.
	StripeBytes int64
	// TraceMemory limits the bytes that one trace may take, see [TraceSizeError]; 0 is unlimited.
	TraceMemory int64
	// Unsettled says that the output may share spans with other blocks. It then keeps the hashes of replicated spans.
	Unsettled bool
	// Replicated says that the caller has left out inputs with only copies, so the merge itself may find no copy.
	Replicated bool
}

// Merge merges blocks of one tenant into a block in the new local folder dir. On
// error it removes dir. It merges columns without decoding spans. Of spans with the
// same trace, span id, kind and content only one is kept, and the nested sets of traces that
// were in several inputs are computed again. The inputs should have a small cache,
// because nothing in them is read twice on purpose.
func (w *Writer) Merge(ctx context.Context, dir string, inputs []*Block, o MergeOptions) (*Meta, error) {
	if len(inputs) == 0 {
		return nil, errors.New("merge blocks: no inputs")
	}
	if o.StripeRows == 0 {
		o.StripeRows = StripeRows
	}
	o.StripeBytes = cmp.Or(o.StripeBytes, StripeBytes)
	meta := Meta{Tenant: o.Tenant, ID: o.ID, Created: o.Created.UTC()}
	for _, in := range inputs {
		meta.Level = max(meta.Level, in.meta.Level+1)
		meta.Replaces = append(meta.Replaces, in.meta.ID)
		if received := cmp.Or(in.meta.Received, in.meta.End); received.After(meta.Received) {
			meta.Received = received
		}
	}
	meta.Ranges, meta.LongSpans = mergedRanges(inputs)
	out, err := w.create(dir, meta)
	if err != nil {
		return nil, err
	}
	m := &merger{w: w, out: out, o: o, ctx: ctx}
	done, err := m.run(inputs)
	if err != nil {
		out.abort()
		return nil, fmt.Errorf("merge %d blocks: %w", len(inputs), err)
	}
	return done, nil
}

// merger is the state of one merge.
type merger struct {
	w       *Writer
	out     *output
	o       MergeOptions
	ctx     context.Context // context of Merge
	inputs  []*mergeInput
	sources []*source // row groups with rows in the stripe
	// services holds the code of each resource's service name in serviceDict.
	services    []uint32
	serviceDict *parquet.Dict
	names       parquet.Interner // names of root spans of the joined traces in the stripe
	promoter    promoter
	fields      FieldSet
	vector      columnar.Vector
	rowBytes    []int64 // average size of a row in each trace of the stripe
	copies      int     // spans dropped so far
	contentLeaf int     // column number; 0: the output has none
}

// mergeInput is a cursor over the traces of one input block.
type mergeInput struct {
	b      *Block
	group  int
	seg    *segment         // a copy of that row group, so that its parsed indexes do not stay in memory
	traces *columnar.Traces // traces of the row group, nil at the end
	next   int              // index of the next trace in traces
	source *source          // rows of the row group in this stripe, if any
	remap  [2][]uint32      // output index of each resource and scope
	// resources keeps that table in memory, once whole spans had to be compared.
	resources *columnar.Table
}

// source is the part of one input row group that goes into the stripe.
type source struct {
	in       *mergeInput
	seg      *segment
	rowMap   []uint32 // output row of each input row, marked with joined for joined traces
	rows     int
	rowBytes int64           // average size of a row
	within   columnar.Bitmap // nil if all rows are needed
}

// joined marks the rows of traces that were in several inputs. Their derived
// columns are computed, not copied.
const joined = 1 << 31

func (m *merger) run(inputs []*Block) (*Meta, error) {
	fields := &m.fields
	fields.reset()
	for _, b := range inputs {
		in := &mergeInput{b: b, group: -1}
		m.inputs = append(m.inputs, in)
		fields.addIndex(b.overflow)
		if err := in.nextGroup(m.ctx); err != nil {
			return nil, err
		}
	}
	if err := m.mergeTables(); err != nil {
		return nil, err
	}
	attrs, err := m.chooseAttrs()
	if err != nil {
		return nil, err
	}
	for _, a := range attrs {
		m.out.column(a)
	}
	for {
		rows, err := m.plan()
		if err != nil || rows == 0 {
			if err != nil {
				return nil, err
			}
			return m.out.finish(m.w, fields)
		}
		if err := m.writeStripe(rows); err != nil {
			return nil, err
		}
	}
}

// nextGroup moves the cursor to the next row group.
func (in *mergeInput) nextGroup(ctx context.Context) (err error) {
	in.group++
	in.next, in.traces, in.source = 0, nil, nil
	if in.group < len(in.b.segments) {
		in.seg = in.b.newSegment(in.group)
		in.seg.info = *in.b.segments[in.group].Info()
		in.traces, err = in.seg.Traces(ctx)
	}
	return err
}

// estimate returns about how many of a chunk's values are in the stripe.
func (p *source) estimate(leaf int) int {
	c := p.seg.chunk(leaf)
	n := c.Values - c.Nulls
	return int(math.Ceil(float64(n) * float64(p.rows) / float64(p.seg.info.Rows)))
}

// estimate returns about how many values of a fixed column are in the stripe.
func (m *merger) estimate(leaf int) (values int) {
	for _, p := range m.sources {
		values += p.estimate(leaf)
	}
	return values
}

// writeStripe writes the planned rows as row groups.
func (m *merger) writeStripe(rows int) error {
	w := m.w
	cuts := w.derived.cut(&w.o, m.rowBytes)
	w.stripe.begin(w.enc, cuts)
	for n := range ColOverflowKey {
		if err := pause.Point(m.ctx); err != nil {
			return err
		}
		c, err := m.fixedColumn(n, rows)
		if err != nil {
			return err
		}
		if err := w.stripe.put(n, m.out.pq.Leaf(n), c); err != nil {
			return err
		}
	}
	if err := m.overflow(); err != nil {
		return err
	}
	order := make([]Attr, len(m.out.attrs))
	for a, n := range m.out.attrs {
		order[n-FixedColumns] = a
	}
	for i, a := range order {
		if err := pause.Point(m.ctx); err != nil {
			return err
		}
		c, err := m.attrColumn(a, FixedColumns+i, rows)
		if err != nil {
			return err
		}
		if err := w.stripe.put(FixedColumns+i, m.out.pq.Leaf(FixedColumns+i), c); err != nil {
			return err
		}
	}
	if err := m.mergeContent(rows); err != nil {
		return err
	}
	w.derived.countErrors(&m.out.meta)
	return m.out.addGroups(&w.stripe, w.derived.groups(cuts))
}

// fixedColumn merges one fixed column.
func (m *merger) fixedColumn(n, rows int) (*Column, error) {
	leaf := m.out.pq.Leaf(n)
	w := m.w
	if n == ColTraceID {
		return w.traceIDs(rows), nil
	}
	w.gather.begin(rows, m.estimate(n), leaf.Kind.IsInt())
	w.gather.skipJoined = isDerived(n)
	defer func() { w.gather.skipJoined = false }()
	if !leaf.Kind.IsInt() {
		c, err := m.gatherStrings(func(p *source) int { return n })
		if err != nil {
			return nil, err
		}
		return m.addJoinedRoots(n, c), nil
	}
	for _, p := range m.sources {
		if err := m.gatherInts(p, n, m.renumbering(p, n)); err != nil {
			return nil, err
		}
	}
	m.addJoined(n)
	c := w.gather.finishInts()
	m.readSummaries(n, c)
	return c, nil
}

// isDerived reports whether a column is derived from whole traces.
func isDerived(n int) bool {
	switch n {
	case ColParentID, ColNestedLeft, ColNestedRight, ColNestedParent, ColTraceStart, ColStartOffset,
		ColTraceDuration, ColRootName, ColRootService, ColTraceSpans, ColTraceErrors:
		return true
	}
	return false
}

// renumbering returns the new numbers for the values of a column, or nil if they
// stay the same.
func (m *merger) renumbering(p *source, n int) []uint32 {
	switch n {
	case ColResource:
		return p.in.remap[0]
	case ColScope:
		return p.in.remap[1]
	}
	return nil
}

// gatherInts gathers a column of integers from one source.
func (m *merger) gatherInts(p *source, leaf int, numbers []uint32) error {
	return p.seg.read(m.ctx, leaf, p.within, func(r *rawColumn) error {
		c, dict := r.column()
		if numbers != nil {
			var err error
			if c, dict, err = renumber(c, dict, numbers); err != nil {
				return p.seg.b.wrapError(p.seg.location(leaf), err)
			}
		}
		m.w.gather.intsOf(c, p.rowMap, dict)
		return nil
	})
}

// renumber replaces each number n of a column by to[n].
func renumber(c *Column, dict []int64, to []uint32) (*Column, []int64, error) {
	src := dict
	if c.Codes == nil {
		src = c.Ints
	}
	out := make([]int64, len(src))
	for i, v := range src {
		if v < 0 || v >= int64(len(to)) {
			return nil, nil, fmt.Errorf("%w: entry %d of a table of %d", parquet.ErrDamaged, v, len(to))
		}
		out[i] = int64(to[v])
	}
	if c.Codes == nil {
		return &Column{Rows: c.Rows, Ints: out}, nil, nil
	}
	return c, out, nil
}

// gatherStrings gathers a column of strings from all sources. leaf returns the
// column's number in the source's block, negative if it is absent. Values of mostly
// unique columns are not deduplicated.
func (m *merger) gatherStrings(leaf func(*source) int) (*Column, error) {
	w := m.w
	unique, size := m.plainText(leaf)
	resetFor(&w.strings, size)
	for _, p := range m.sources {
		n := leaf(p)
		if n < 0 || p.seg.chunk(n).Nulls == p.seg.chunk(n).Values {
			continue
		}
		err := p.seg.read(m.ctx, n, p.within, func(r *rawColumn) error {
			c, _ := r.column()
			w.gatherCodes(c, p.rowMap, unique)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return w.codeColumn(&w.strings.Dict, unique), nil
}

// plainText reports whether most of a column's values are stored without a dictionary, and about how many bytes of
// such values are in the stripe.
func (m *merger) plainText(leaf func(*source) int) (most bool, size int) {
	plain, values := 0, 0
	for _, p := range m.sources {
		if n := leaf(p); n >= 0 {
			c := p.seg.chunk(n)
			values += int(c.Values - c.Nulls)
			if p.seg.isPlainText(n) {
				plain += int(c.Values - c.Nulls)
				size += int(c.Uncompressed * int64(p.rows) / int64(p.seg.info.Rows))
			}
		}
	}
	return 2*plain > values, min(max(size, 0), StripeBytes) // the metadata may be damaged
}

// gatherCodes gathers a column of strings from one source with new codes.
// Dictionary entries that the stripe does not use are omitted.
func (w *Writer) gatherCodes(c *Column, rowMap []uint32, unique bool) {
	w.remap = sized(w.remap, c.Dict.Len())
	clear(w.remap)
	for i, k := range c.Codes {
		if k == 0 || w.remap[k-1] != 0 {
			continue
		}
		row := uint32(i)
		if c.Rows != nil {
			row = c.Rows[i]
		}
		if outputRow(rowMap, row) == dropped {
			continue
		}
		w.remapCode(c.Dict, k, unique)
	}
	w.gather.codesOf(c, rowMap, w.remap)
}

// remapCode assigns a new code to a dictionary entry.
func (w *Writer) remapCode(d *parquet.Dict, k uint32, unique bool) {
	if v := d.Entry(int(k - 1)); unique {
		w.remap[k-1] = w.strings.Add(v)
	} else {
		w.remap[k-1] = w.strings.Code(v)
	}
}

// attrColumn merges one attribute column, including values that were in overflow
// lists.
func (m *merger) attrColumn(a Attr, number, rows int) (*Column, error) {
	w := m.w
	leafOf := func(p *source) int {
		if n, ok := p.seg.b.attrs[a]; ok {
			return n
		}
		return -1
	}
	if a.Type&columnar.Array != 0 {
		return m.lists(a, number, leafOf)
	}
	promoted := m.promoter.values[number]
	total := len(promoted)
	for _, p := range m.sources {
		if n := leafOf(p); n >= 0 {
			total += p.estimate(n)
		}
	}
	text := a.Type == columnar.String
	w.gather.begin(rows, total, !text)
	if text {
		c, err := m.gatherStrings(leafOf)
		if err != nil || len(promoted) == 0 {
			return c, err
		}
		return w.finishPromoted(promoted, text, c.Plain), nil
	}
	for _, p := range m.sources {
		n := leafOf(p)
		if n < 0 || p.seg.chunk(n).Nulls == p.seg.chunk(n).Values {
			continue
		}
		if err := m.gatherInts(p, n, nil); err != nil {
			return nil, err
		}
	}
	return w.finishPromoted(promoted, text, false), nil
}

// overflow merges the overflow lists. Values whose attribute has a column in the
// output move there; values of input columns that the output lacks are added.
func (m *merger) overflow() error {
	w := m.w
	_, size := m.plainText(func(*source) int { return ColOverflowValue })
	w.overflow.begin(m.estimate(ColOverflowKey), size)
	m.promoter = promoter{columns: m.out.attrs, fields: &m.fields, texts: new(parquet.Interner)}
	for _, p := range m.sources {
		if c := p.seg.chunk(ColOverflowKey); c.Nulls < c.Values {
			err := p.seg.decodeOverflow(m.ctx, p.within, (*rawColumn).list, func(l *OverflowList, _ bool) error {
				w.overflow.addList(&l.Key, &l.Value, p.rowMap, &m.promoter)
				return nil
			})
			if err != nil {
				return err
			}
		}
		for a, n := range p.seg.b.attrs {
			if _, ok := m.out.attrs[a]; ok || p.seg.chunk(n).Nulls == p.seg.chunk(n).Values {
				continue
			}
			if m.promoter.hasColumn([]byte(a.Key)) {
				m.fields.addColumnKey(a)
			}
			err := p.seg.read(m.ctx, n, p.within, func(r *rawColumn) error {
				c, dict := r.column()
				w.overflow.addColumn(a, c, p.rowMap, dict)
				return nil
			})
			if err != nil {
				return err
			}
		}
	}
	return w.overflow.write(&w.stripe, m.out.pq)
}
