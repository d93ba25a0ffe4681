package metrics

import "github.com/ringctl/ringctl/engine/internal/columnar"

// comparedRow is a row of an extract in the current query.
type comparedRow struct {
	weight float64
	step   uint32
	side   uint32 // position in sides, or outside
}

// outside is the side of rows outside of the range. Counting them apart is cheaper than testing for them.
const outside = uint32(len(sides))

// countedRows holds rows and the numbers of their values.
type countedRows struct {
	rows    []comparedRow
	numbers []uint32
}

// count adds the rows to the counts of their cells.
func (c countedRows) count(counts []float64) {
	rows := c.rows[:len(c.numbers)]
	for i, number := range c.numbers {
		counts[cell(number, rows[i].side)] += rows[i].weight
	}
}

// addTo adds each row to the series that is the target of its cell, and returns the rows from the first one with a
// negative target on. The target 0 stands for the number of the side.
func (c countedRows) addTo(targets []int32, series [][]float64) countedRows {
	rows := c.rows[:len(c.numbers)]
	for i, number := range c.numbers {
		row := &rows[i]
		target := targets[cell(number, row.side)]
		if target < 0 {
			return countedRows{rows[i:], c.numbers[i:]}
		}
		series[max(target, int32(row.side))][row.step] += row.weight
	}
	return countedRows{}
}

// comparedRows places the rows of an extract in a query. It reuses its memory for the next extract.
type comparedRows struct{ all, some []comparedRow }

// set finds the step and the side of each row. selected is a set of rows of the segment.
func (r *comparedRows) set(p *Plan, x *extract, selected columnar.Bitmap) {
	c := p.comparison()
	r.all = r.all[:0]
	for i, t := range x.starts {
		row := comparedRow{weight: 1, side: outside}
		if since := uint64(t) - uint64(p.v.start) - 1; p.isCompared(t) {
			row.step, row.side = uint32(since/uint64(p.v.step)), 0
			if selected.Has(x.rows[i]) && (c.end == 0 || (t >= c.start && t <= c.end)) {
				row.side = 1
			}
		}
		if x.weights != nil {
			row.weight = x.weights[i]
		}
		r.all = append(r.all, row)
	}
}

// of returns the rows to count for an attribute. They are valid until the next call.
func (r *comparedRows) of(a *extractedAttr) countedRows {
	if a.places == nil {
		return countedRows{r.all, a.numbers}
	}
	r.some = r.some[:0]
	for _, place := range a.places {
		r.some = append(r.some, r.all[place])
	}
	return countedRows{r.some, a.numbers}
}
