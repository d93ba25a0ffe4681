package metrics

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// sizeCompared is the estimated memory of a row in a comparisonCounter.
const sizeCompared = 40 + sizeTallied

// comparisonCounter evaluates compare() on one unit, one attribute after the other.
type comparisonCounter struct {
	s       *eval.Scan
	p       *Plan
	out     *FunctionResult
	recount map[comparedGroup]*Tally // see comparison
	keep    int                      // values of a group that get a series
	tallied int                      // values in the tallies of out

	within columnar.Bitmap
	all    comparedRows // of within

	// Of the current attribute.
	comparedRows // all, or sparse
	sparse       comparedRows
	fingerprints []uint64 // parallel to rows
	unlabelled   []unlabelledSeries
	tally        Tally // of the current side
}

// unlabelledSeries is a series whose label is the value of a row.
type unlabelledSeries struct {
	label *trace.Value
	row   uint32
}

// comparedRows lists rows in ascending order.
type comparedRows struct {
	rows  []uint32
	sides [len(sides)][]comparedRow
}

// comparedRow is a span that compare() counts.
type comparedRow struct {
	index  int32 // in rows
	step   int32
	weight float64
}

func (c *comparison) run(s *eval.Scan, p *Plan, rows columnar.Bitmap, out *FunctionResult) error {
	attrs := c.attrs(s.Info)
	counter := comparisonCounter{s: s, p: p, out: out, recount: c.recount, keep: c.seriesPerGroup(p, len(attrs))}
	if p.req.Tally {
		out.TallyAbove = counter.keep
	}
	if err := counter.divide(c, rows); err != nil || len(counter.all.rows) == 0 {
		return err
	}
	defer func(outer context.Context) { s.Context = outer }(s.Context)
	s.Context = readplan.WithMemo(s.Context, s.Take)
	mark, tallies := s.Mark(), s.Memory.Part() // the memory of each attribute is reused for the next
	for _, a := range attrs {
		if p.req.Tally && c.recount == nil && len(out.Series) > p.comparedSeries() {
			counter.keep = 0 // too many attributes: tally the others
		}
		if err := counter.attribute(a); err != nil {
			return err
		}
		s.Reset(mark)
		s.Forget(a)
		if counter.tallied > maxTallied {
			out.limitTallies()
			counter.tallied = out.talliedValues()
		}
		if err := tallies.Set(int64(sizeTally*len(out.Tallies) + sizeTallied*counter.tallied)); err != nil {
			return err
		}
	}
	out.limitTallies()
	return nil
}

// divide assigns the rows within the time range to the baseline and the selection.
func (c *comparisonCounter) divide(by *comparison, rows columnar.Bitmap) error {
	if err := c.s.Take(sizeCompared * int64(rows.Count())); err != nil {
		return err
	}
	selected := c.s.Bitmap()
	if err := by.selection.Eval(c.s, rows, selected); err != nil {
		return err
	}
	start, err := c.s.Intrinsic(columnar.KeyStart, rows)
	var weight func(uint32) float64
	if err == nil && c.p.weighted {
		weight, err = weights(c.s, rows)
	}
	if err != nil {
		return err
	}
	at := indexer{v: c.p.v, lo: math.MaxInt64}
	c.within = c.s.Bitmap()
	err = c.s.EachRow(rows, c.within, func(row uint32) bool {
		t, side := start.Int(row), 0
		x := comparedRow{index: int32(len(c.all.rows)), step: int32(at.of(t)), weight: 1}
		if x.step < 0 {
			return false
		}
		if weight != nil {
			x.weight = weight(row)
		}
		if selected.Has(row) && (by.end == 0 || t >= by.start && t <= by.end) {
			side = 1
		}
		c.all.rows, c.all.sides[side] = append(c.all.rows, row), append(c.all.sides[side], x)
		return true
	})
	c.fingerprints = make([]uint64, len(c.all.rows))
	return err
}

// chooseRows sets the rows to visit for an attribute: all, unless its columns list those with a value.
func (c *comparisonCounter) chooseRows(a *traceql.Attr) error {
	rows, sparse, err := c.s.SparseRows(c.sparse.rows[:0], a, c.within)
	if err != nil || !sparse || 8*len(rows) > len(c.all.rows) {
		c.comparedRows = c.all
		return err
	}
	byRow := func(x comparedRow, row uint32) int { return cmp.Compare(c.all.rows[x.index], row) }
	for side, all := range c.all.sides {
		some := c.sparse.sides[side][:0]
		for i, row := range rows {
			if at, ok := slices.BinarySearchFunc(all, row, byRow); ok {
				some = append(some, comparedRow{index: int32(i), step: all[at].step, weight: all[at].weight})
			}
		}
		c.sparse.sides[side] = some
	}
	c.sparse.rows = rows
	c.comparedRows = c.sparse
	return nil
}

func (c *comparisonCounter) attribute(a *traceql.Attr) error {
	if err := c.chooseRows(a); err != nil {
		return err
	}
	done := 0 // of c.rows
	err := c.s.InBatches(c.within, []*traceql.Attr{a}, func(part columnar.Bitmap) error {
		from := done
		for done < len(c.rows) && part.Has(c.rows[done]) {
			done++
		}
		_, err := c.s.Fingerprints(a, part, c.rows[from:done], c.fingerprints[from:done])
		return err
	})
	if err != nil {
		return err
	}
	for i, side := range sides {
		g := comparedGroup{side, a.String()}
		if c.recount != nil && c.recount[g] == nil {
			continue
		}
		if values, found := c.chooseValues(g, c.sides[i]); found {
			if err := c.count(g, c.sides[i], values); err != nil {
				return err
			}
		}
	}
	return cmp.Or(c.label(a), c.s.Context.Err())
}

// label sets the values in the labels of the new series. Of long text, it reads only these again.
func (c *comparisonCounter) label(a *traceql.Attr) error {
	if len(c.unlabelled) == 0 {
		return nil
	}
	rows := c.s.Bitmap()
	for _, x := range c.unlabelled {
		rows.Set(x.row)
	}
	get, err := c.s.AttributeGetter(a, rows)
	if err != nil {
		return err
	}
	get = c.s.Elements.Choose(c.s.Context, a, get)
	size := 0
	for _, x := range c.unlabelled {
		*x.label = get(x.row).OwnedAttribute()
		size += len(x.label.Bytes)
	}
	c.unlabelled = c.unlabelled[:0]
	return c.s.Memory.Take(int64(size))
}

// chooseValues returns the values that get a series, and whether the group gets any series. If there are too many
// values, it adds the mark that some are left out, or their tally in the place of all series.
func (c *comparisonCounter) chooseValues(g comparedGroup, rows []comparedRow) (values []uint64, found bool) {
	t, only := &c.tally, c.recount[g]
	t.reset()
	for _, row := range rows {
		f := c.fingerprints[row.index]
		if found = found || f != 0; f != 0 && (only == nil || only.position(f) > 0) {
			t.add(f, row.weight)
		}
	}
	switch {
	case len(t.Fingerprints) <= c.keep:
		return t.Fingerprints, found
	case c.p.req.Tally:
		own := &Tally{Side: g.side, Attr: g.attr, Fingerprints: slices.Clone(t.Fingerprints), Counts: slices.Clone(t.Counts)}
		c.out.Tallies, c.tallied = append(c.out.Tallies, own), c.tallied+len(own.Counts)
		return nil, false
	}
	c.out.Series = append(c.out.Series, PartialSeries{Labels: cutLabels(g.side, g.attr), Counts: make([]float64, c.p.v.n)})
	return t.top(c.keep), true
}

// count adds the series of those values that occur, and the total of all values.
func (c *comparisonCounter) count(g comparedGroup, rows []comparedRow, values []uint64) error {
	wanted := newValueSet(values, 0)
	series := make([][]float64, len(values)+1) // by position in wanted
	total, err := c.newSeries(g.side+"_total", g.attr)
	if err != nil {
		return err
	}
	for _, row := range rows {
		f := c.fingerprints[row.index]
		if f == 0 {
			continue
		}
		total[row.step] += row.weight
		i := wanted.position(f)
		if i == 0 {
			continue
		}
		if series[i] == nil {
			if series[i], err = c.newSeries(g.side, g.attr); err != nil {
				return err
			}
			label := &c.out.Series[len(c.out.Series)-1].Labels[1].Value
			c.unlabelled = append(c.unlabelled, unlabelledSeries{label, c.rows[row.index]})
		}
		series[i][row.step] += row.weight
	}
	return nil
}

// newSeries adds a series without a value in its label to the result, and returns its counts.
func (c *comparisonCounter) newSeries(kind, attr string) ([]float64, error) {
	labels := []eval.Attribute{{Key: labelType, Value: trace.StringValue([]byte(kind))}, {Key: attr}}
	series := PartialSeries{Labels: labels, Counts: make([]float64, c.p.v.n)}
	c.out.Series = append(c.out.Series, series)
	return series.Counts, c.s.Memory.Take(series.size())
}
