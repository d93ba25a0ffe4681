package metrics

import (
	"math"
	"slices"
)

// comparedRow is a row of an extract in the current query, or several with the same value, step and side.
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
type comparedRows struct {
	all         []comparedRow
	first, last uint32   // steps of the rows within the range
	places      []uint32 // of the side and the step of each row among the sums of a value; empty with weights

	// combined holds the rows of each pattern. Those that are not computed yet have none.
	combined []countedRows
	some     countedRows
	sums     []uint32
}

// set finds the step and the side of each row.
func (r *comparedRows) set(p *Plan, x *extract, selected []bool) {
	c := p.comparison()
	r.all, r.first, r.last = r.all[:0], math.MaxUint32, 0
	for i, t := range x.starts {
		row := comparedRow{weight: 1, side: outside}
		if since := uint64(t) - uint64(p.v.start) - 1; t > p.v.start && since/uint64(p.v.step) < uint64(p.v.n) {
			row.step, row.side = uint32(since/uint64(p.v.step)), 0
			r.first, r.last = min(r.first, row.step), max(r.last, row.step)
			if selected[i] && (c.end == 0 || (t >= c.start && t <= c.end)) {
				row.side = 1
			}
		}
		if x.weights != nil {
			row.weight = x.weights[i]
		}
		r.all = append(r.all, row)
	}
	r.places = r.places[:0]
	if x.weights == nil {
		for _, row := range r.all {
			r.places = append(r.places, row.side*(r.last-r.first+1)+max(row.step, r.first)-r.first)
		}
	}
	for i := range r.combined {
		r.combined[i].reset()
	}
}

func (c *countedRows) reset() { c.rows, c.numbers = c.rows[:0], c.numbers[:0] }

// of returns the rows to count for an attribute. They are valid until the next call.
func (r *comparedRows) of(a *extractedAttr) countedRows {
	switch {
	case r.first > r.last:
		return countedRows{}
	case a.pattern != nil:
		return r.ofPattern(a.pattern)
	case a.places == nil:
		return countedRows{r.all, a.numbers}
	}
	r.some.reset()
	for _, place := range a.places {
		r.some.rows = append(r.some.rows, r.all[place])
	}
	return countedRows{r.some.rows, a.numbers}
}

// ofPattern combines the rows with the same value, step and side, once for all attributes with a pattern.
func (r *comparedRows) ofPattern(p *pattern) countedRows {
	steps := int(r.last - r.first + 1)
	size := int(cell(uint32(p.values+1), 0)) * steps
	if size > 4*len(r.places) { // few rows would be combined, or they have weights
		r.some.numbers = slices.Grow(r.some.numbers[:0], len(p.numbers))[:len(p.numbers)]
		for i, number := range p.numbers {
			r.some.numbers[i] = uint32(number)
		}
		return countedRows{r.all, r.some.numbers}
	}
	for len(r.combined) <= p.index {
		r.combined = append(r.combined, countedRows{})
	}
	out := &r.combined[p.index]
	if len(out.rows) > 0 {
		return *out
	}
	r.sums = append(r.sums[:0], make([]uint32, size)...)
	sums, places, ofValue := r.sums, r.places[:len(p.numbers)], cell(1, 0)*uint32(steps)
	for i, number := range p.numbers {
		sums[uint32(number)*ofValue+places[i]]++
	}
	for number := uint32(1); number <= uint32(p.values); number++ {
		for side := range outside {
			for step, sum := range r.sums[int(cell(number, side))*steps:][:steps] {
				if sum > 0 {
					out.rows = append(out.rows, comparedRow{float64(sum), r.first + uint32(step), side})
					out.numbers = append(out.numbers, number)
				}
			}
		}
	}
	return *out
}
