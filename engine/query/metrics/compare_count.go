package metrics

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
)

// sizeCompared is the estimated memory of a row in compare().
const sizeCompared = 48 + sizeTallied

// extractPlace locates the cached extract of a unit. The zero value means that the unit caches none.
type extractPlace struct {
	seg columnar.Recaller
	key string
}

func (p *Plan) extractPlace(u *dedup.Unit) extractPlace {
	if len(p.functions) != 1 || p.functions[0].comparison == nil {
		return extractPlace{}
	}
	seg, rows := u.Recaller()
	return extractPlace{seg, "compare " + rows + " " + p.req.Query}
}

// recall returns the extract, or nil.
func (k extractPlace) recall() *extract {
	if k.seg == nil {
		return nil
	}
	x, _ := k.seg.Recall(k.key).(*extract)
	return x
}

// run evaluates compare() on the rows of a unit, and leaves their extract at a place if it is small.
func (c *comparison) run(s *eval.Scan, p *Plan, rows columnar.Bitmap, place extractPlace, out *FunctionResult) error {
	const leastPerRow = sizeExtractedRow + 4*len(comparedIntrinsics)
	size := leastPerRow * rows.Count()
	keep := place.seg != nil && c.recount == nil && 4*size <= maxExtract(s.Info)
	x := &extractor{s: s}
	if err := s.Take(sizeCompared * int64(rows.Count())); err != nil {
		return err
	}
	if err := x.readRows(p, c, rows, !keep); err != nil || len(x.rows) == 0 {
		return err
	}
	defer func(outer context.Context) { s.Context = outer }(s.Context)
	s.Context = readplan.WithMemo(s.Context, s.Take)
	counter := c.newCounter(s, p, &x.extract, out)
	mark := s.Mark() // the memory of each attribute is reused for the next
	for _, attr := range c.attrs(s.Info) {
		a, err := x.read(attr)
		if err == nil {
			err = counter.attribute(a)
		}
		if err != nil {
			return err
		}
		if keep && len(a.fingerprints) > 0 {
			x.attrs, size = append(x.attrs, a.clone()), size+a.size()
			keep = size <= maxExtract(s.Info)
		}
		s.Reset(mark)
		s.Forget(attr)
	}
	if keep {
		s.Remember(place.key, new(x.extract), size)
	}
	out.limitTallies()
	return nil
}

// runExtract is run for a unit that has kept its extract.
func (c *comparison) runExtract(s *eval.Scan, p *Plan, x *extract, out *FunctionResult) error {
	if err := s.Take(sizeCompared * int64(len(x.rows))); err != nil {
		return err
	}
	counter, mark := c.newCounter(s, p, x, out), s.Mark()
	for _, a := range x.attrs {
		if err := counter.attribute(a); err != nil {
			return err
		}
		s.Reset(mark)
	}
	out.limitTallies()
	return nil
}

// comparisonCounter counts the extract of one unit, one attribute after the other.
type comparisonCounter struct {
	s       *eval.Scan
	p       *Plan
	x       *extract
	out     *FunctionResult
	recount map[comparedGroup]*Tally // see comparison
	keep    int                      // values of a group that get a series
	tallied int                      // values in the tallies of out
	tallies *budget.Budget           // their memory
	rows    []comparedRow            // parallel to those of x

	// Of the current attribute, by side and number of a value.
	counts     [len(sides)][]float64
	series     [len(sides)][]int32 // position in out.Series plus 1; 0: none; wantsSeries: none yet
	unlabelled []unlabelledSeries
}

const wantsSeries = -1

// comparedRow is a span that compare() counts.
type comparedRow struct {
	step   int32 // -1: outside of the range
	side   uint8
	weight float64
}

// unlabelledSeries is a series whose label is the value of a row.
type unlabelledSeries struct {
	label *trace.Value
	row   uint32
}

func (c *comparison) newCounter(s *eval.Scan, p *Plan, x *extract, out *FunctionResult) *comparisonCounter {
	counter := &comparisonCounter{
		s: s, p: p, x: x, out: out, recount: c.recount, tallies: s.Memory.Part(),
		keep: c.seriesPerGroup(p, len(comparedIntrinsics)+len(s.Info.Fields)), rows: make([]comparedRow, len(x.rows)),
	}
	if p.req.Tally {
		out.TallyAbove = counter.keep
	}
	at := indexer{v: p.v, lo: math.MaxInt64}
	for i := range counter.rows {
		row := comparedRow{step: int32(at.of(x.starts[i])), weight: 1}
		if x.selected[i] {
			row.side = 1
		}
		if x.weights != nil {
			row.weight = x.weights[i]
		}
		counter.rows[i] = row
	}
	return counter
}

// attribute adds the series or the tallies of an attribute.
func (c *comparisonCounter) attribute(a *extractedAttr) error {
	counted := func(side string) bool { return c.recount == nil || c.recount[comparedGroup{side, a.name}] != nil }
	if len(a.fingerprints) == 0 || !slices.ContainsFunc(sides[:], counted) {
		return c.s.Context.Err()
	}
	if c.p.req.Tally && c.recount == nil && len(c.out.Series) > c.p.comparedSeries() {
		c.keep = 0 // too many attributes: tally the others
	}
	c.countValues(a)
	var totals [len(sides)][]float64
	for i, side := range sides {
		if !counted(side) || !c.chooseValues(a, i) {
			continue
		}
		var err error
		if totals[i], err = c.newSeries(side+"_total", a.name); err != nil {
			return err
		}
	}
	if totals[0] != nil || totals[1] != nil {
		if err := c.countSteps(a, totals); err != nil {
			return err
		}
	}
	if c.tallied > maxTallied {
		c.out.limitTallies()
		c.tallied = c.out.talliedValues()
	}
	return cmp.Or(c.label(a), c.tallies.Set(int64(sizeTally*len(c.out.Tallies)+sizeTallied*c.tallied)), c.s.Context.Err())
}

// countValues counts each value on each side.
func (c *comparisonCounter) countValues(a *extractedAttr) {
	for side := range sides {
		c.counts[side] = append(c.counts[side][:0], make([]float64, len(a.fingerprints)+1)...)
		c.series[side] = append(c.series[side][:0], make([]int32, len(a.fingerprints)+1)...)
	}
	for i, number := range a.numbers {
		if row := &c.rows[a.place(i)]; row.step >= 0 {
			c.counts[row.side][number] += row.weight
		}
	}
}

// chooseValues marks the values that get a series on a side, and reports whether the side gets any series. If there are
// too many values, it adds the mark that some are left out, or their tally in the place of all series.
func (c *comparisonCounter) chooseValues(a *extractedAttr, side int) (found bool) {
	g, counts, series := comparedGroup{sides[side], a.name}, c.counts[side][1:], c.series[side][1:]
	only, n := c.recount[g], 0
	for i, count := range counts {
		if found = found || count > 0; count > 0 && (only == nil || only.position(a.fingerprints[i]) > 0) {
			series[i] = wantsSeries
			n++
		}
	}
	if n <= c.keep {
		return found
	}
	t := &Tally{Side: g.side, Attr: g.attr, Fingerprints: make([]uint64, 0, n), Counts: make([]float64, 0, n)}
	for i, f := range a.fingerprints {
		if series[i] == wantsSeries {
			t.Fingerprints, t.Counts = append(t.Fingerprints, f), append(t.Counts, counts[i])
		}
	}
	if c.p.req.Tally {
		c.out.Tallies, c.tallied = append(c.out.Tallies, t), c.tallied+n
		return false
	}
	mark := PartialSeries{Labels: cutLabels(g.side, g.attr), Counts: make([]float64, c.p.v.n)}
	c.out.Series = append(c.out.Series, mark)
	top := newValueSet(t.top(c.keep), 0)
	for i, f := range a.fingerprints {
		if top.position(f) == 0 {
			series[i] = 0
		}
	}
	return true
}

// countSteps adds the rows to the totals of their sides, and to the series of their values. It skips sides without one.
func (c *comparisonCounter) countSteps(a *extractedAttr, totals [len(sides)][]float64) error {
	for i, number := range a.numbers {
		row := &c.rows[a.place(i)]
		total := totals[row.side]
		if number == 0 || row.step < 0 || total == nil {
			continue
		}
		total[row.step] += row.weight
		at := &c.series[row.side][number]
		if *at == wantsSeries {
			if err := c.newValueSeries(a, i); err != nil {
				return err
			}
			*at = int32(len(c.out.Series))
		}
		if *at > 0 {
			c.out.Series[*at-1].Counts[row.step] += row.weight
		}
	}
	return nil
}

// newValueSeries adds the series for the value and the side of a.numbers[i].
func (c *comparisonCounter) newValueSeries(a *extractedAttr, i int) error {
	if _, err := c.newSeries(sides[c.rows[a.place(i)].side], a.name); err != nil {
		return err
	}
	label := &c.out.Series[len(c.out.Series)-1].Labels[1].Value
	var known bool
	if *label, known = a.label(a.numbers[i]); !known {
		c.unlabelled = append(c.unlabelled, unlabelledSeries{label, c.x.rows[a.place(i)]})
	}
	return c.s.Memory.Take(int64(len(label.Bytes)))
}

// label reads the values of the new series that the extract lacks.
func (c *comparisonCounter) label(a *extractedAttr) error {
	if len(c.unlabelled) == 0 {
		return nil
	}
	defer c.s.Forget(a.attr)
	rows := c.s.Bitmap()
	for _, x := range c.unlabelled {
		rows.Set(x.row)
	}
	get, err := c.s.AttributeGetter(a.attr, rows)
	if err != nil {
		return err
	}
	get = c.s.Elements.Choose(c.s.Context, a.attr, get)
	size := 0
	for _, x := range c.unlabelled {
		*x.label = get(x.row).OwnedAttribute()
		size += len(x.label.Bytes)
	}
	c.unlabelled = c.unlabelled[:0]
	return c.s.Memory.Take(int64(size))
}

// newSeries adds a series without a value in its label to the result, and returns its counts.
func (c *comparisonCounter) newSeries(kind, attr string) ([]float64, error) {
	labels := []eval.Attribute{{Key: labelType, Value: trace.StringValue([]byte(kind))}, {Key: attr}}
	series := PartialSeries{Labels: labels, Counts: make([]float64, c.p.v.n)}
	c.out.Series = append(c.out.Series, series)
	return series.Counts, c.s.Memory.Take(series.size())
}
