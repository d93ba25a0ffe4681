package metrics

import (
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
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

	within columnar.Bitmap
	rows   []uint32 // of within
	sides  [len(sides)][]comparedRow

	// Of the current attribute.
	fingerprints []uint64 // parallel to rows
	value        eval.Getter
	tally        Tally // of the current side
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
	if err := counter.divide(c, rows); err != nil || len(counter.rows) == 0 {
		return err
	}
	mark, tallies := s.Mark(), s.Memory.Part() // the memory of each attribute is reused for the next
	for _, a := range attrs {
		if err := counter.attribute(a); err != nil {
			return err
		}
		s.Reset(mark)
		out.limitTallies()
		if err := tallies.Set(sizeTallied * int64(out.talliedValues())); err != nil {
			return err
		}
	}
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
		x := comparedRow{index: int32(len(c.rows)), step: int32(at.of(t)), weight: 1}
		if x.step < 0 {
			return false
		}
		if weight != nil {
			x.weight = weight(row)
		}
		if selected.Has(row) && (by.end == 0 || t >= by.start && t <= by.end) {
			side = 1
		}
		c.rows, c.sides[side] = append(c.rows, row), append(c.sides[side], x)
		return true
	})
	c.fingerprints = make([]uint64, len(c.rows))
	return err
}

func (c *comparisonCounter) attribute(a *traceql.Attr) (err error) {
	if c.value, err = c.s.Fingerprints(a, c.within, c.rows, c.fingerprints); err != nil {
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
	return c.s.Context.Err()
}

// chooseValues returns the values that get a series, and whether a row has any value. If there are
// too many, it adds their tally to the result, or the mark that some are left out.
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
		c.out.Tallies = append(c.out.Tallies, own)
		return nil, true
	}
	c.out.Series = append(c.out.Series, PartialSeries{Labels: cutLabels(g.side, g.attr), Counts: make([]float64, c.p.v.n)})
	return t.top(c.keep), true
}

// count adds the series of those values that occur, and the total of all values.
func (c *comparisonCounter) count(g comparedGroup, rows []comparedRow, values []uint64) error {
	wanted := newValueSet(values, 0)
	series := make([][]float64, len(values)+1) // by position in wanted
	total, err := c.newSeries(g.side+"_total", g.attr, trace.Value{})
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
			if series[i], err = c.newSeries(g.side, g.attr, c.value(c.rows[row.index]).OwnedAttribute()); err != nil {
				return err
			}
		}
		series[i][row.step] += row.weight
	}
	return nil
}

// newSeries adds a series to the result and returns its counts.
func (c *comparisonCounter) newSeries(kind, attr string, value trace.Value) ([]float64, error) {
	labels := []eval.Attribute{{Key: labelType, Value: trace.StringValue([]byte(kind))}, {Key: attr, Value: value}}
	series := PartialSeries{Labels: labels, Counts: make([]float64, c.p.v.n)}
	c.out.Series = append(c.out.Series, series)
	return series.Counts, c.s.Memory.Take(series.size())
}
