package block

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// dropped is the output row of a row that is left out.
const dropped = ^uint32(0)

// sparseShare selects how a column is gathered: with fewer than 1 value in
// sparseShare rows, its values are sorted by row instead of being spread over all
// rows.
const sparseShare = 32

// gatherer brings the values of one column into output order. Sealing has one
// source, merging has many; both pass the output row of each source row.
type gatherer struct {
	rows       int
	sparse     bool
	skipJoined bool // leave out rows marked as joined
	n          int
	codes      []uint32
	ints       []int64
	mask       []byte // 1 for the rows of ints that have a value
	decoded    []int64
	pairs      []pair
	out        Column
}

type pair struct {
	row uint32
	v   int64
}

// begin starts a column of rows rows with at most n values.
func (g *gatherer) begin(rows, n int, ints bool) {
	g.rows, g.n = rows, 0
	g.sparse = n*sparseShare < rows
	if g.sparse {
		g.pairs = g.pairs[:0]
		return
	}
	if !ints {
		g.codes = sized(g.codes, rows)
		clear(g.codes)
		return
	}
	g.ints = sized(g.ints, rows)
	g.mask = sized(g.mask, rows)
	clear(g.mask)
}

func sized[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n, n+n/8)
	}
	return s[:n]
}

// codesOf adds a column of dictionary codes. rowMap holds the output row of each
// row; remap holds the new code of each code.
func (g *gatherer) codesOf(c *Column, rowMap []uint32, remap []uint32) {
	for i, k := range c.Codes {
		if k == 0 {
			continue
		}
		row := uint32(i)
		if c.Rows != nil {
			row = c.Rows[i]
		}
		to := g.place(rowMap, row)
		if to == dropped {
			continue
		}
		if remap != nil {
			k = remap[k-1]
		}
		g.n++
		if g.sparse {
			g.pairs = append(g.pairs, pair{to, int64(k)})
		} else {
			g.codes[to] = k
		}
	}
}

// intsOf adds a column of integers, or of codes that index dict or, without dict,
// are the numbers themselves.
func (g *gatherer) intsOf(c *Column, rowMap []uint32, dict []int64) {
	ints, mask, placed := g.ints, g.mask, 0
	for i, v := range g.numbers(c, dict) {
		row := uint32(i)
		if c.Rows != nil {
			row = c.Rows[i]
		}
		if to := outputRow(rowMap, row); to < joined && !g.sparse { // nearly all rows
			ints[to], mask[to] = v, 1
			placed++
		} else if to = g.place(rowMap, row); to != dropped {
			g.addInt(to, v)
		}
	}
	g.n += placed
}

// numbers returns the entries of a column of integers. They are valid until the next call.
func (g *gatherer) numbers(c *Column, dict []int64) []int64 {
	if c.Codes == nil {
		return c.Ints
	}
	g.decoded = sized(g.decoded, len(c.Codes))
	out := g.decoded
	for i, k := range c.Codes {
		if dict != nil {
			out[i] = dict[k-1]
		} else {
			out[i] = int64(int32(k))
		}
	}
	return out
}

func (g *gatherer) addInt(row uint32, v int64) {
	g.n++
	if g.sparse {
		g.pairs = append(g.pairs, pair{row, v})
		return
	}
	g.ints[row] = v
	g.mask[row] = 1
}

// outputRow returns rowMap[i], or dropped beyond its end.
func outputRow(rowMap []uint32, i uint32) uint32 {
	if i >= uint32(len(rowMap)) {
		return dropped
	}
	return rowMap[i]
}

// addCode adds a single code.
func (g *gatherer) addCode(row, code uint32) {
	g.n++
	if g.sparse {
		g.pairs = append(g.pairs, pair{row, int64(code)})
	} else {
		g.codes[row] = code
	}
}

// place returns the output row of row i, or dropped.
func (g *gatherer) place(rowMap []uint32, i uint32) uint32 {
	to := outputRow(rowMap, i)
	if to < joined || to == dropped {
		return to
	}
	if g.skipJoined {
		return dropped
	}
	return to &^ joined
}

// finishCodes returns the gathered codes. The column is valid until begin.
func (g *gatherer) finishCodes(d *parquet.Dict) *Column {
	g.out = Column{Rows: g.out.Rows[:0], Codes: g.out.Codes[:0], Ints: g.out.Ints[:0], Dict: d}
	if !g.sparse {
		return &Column{Codes: g.codes, Dict: d}
	}
	g.sortPairs()
	for _, p := range g.pairs {
		g.out.Rows, g.out.Codes = append(g.out.Rows, p.row), append(g.out.Codes, uint32(p.v))
	}
	return &Column{Rows: notNil(g.out.Rows), Codes: g.out.Codes, Dict: d}
}

// finishInts returns the gathered integers. The column is valid until begin.
func (g *gatherer) finishInts() *Column {
	g.out = Column{Rows: g.out.Rows[:0], Codes: g.out.Codes[:0], Ints: g.out.Ints[:0]}
	switch {
	case g.sparse:
		g.sortPairs()
		for _, p := range g.pairs {
			g.out.Rows, g.out.Ints = append(g.out.Rows, p.row), append(g.out.Ints, p.v)
		}
	case g.n == g.rows:
		return &Column{Ints: g.ints}
	default:
		rows, ints, n := sized(g.out.Rows, g.n+1), sized(g.out.Ints, g.n+1), 0
		for r, v := range g.ints { // without a branch, which could not be predicted
			rows[n], ints[n] = uint32(r), v
			n += int(g.mask[r])
		}
		g.out.Rows, g.out.Ints = rows[:n], ints[:n]
	}
	return &Column{Rows: notNil(g.out.Rows), Ints: g.out.Ints}
}

func (g *gatherer) sortPairs() {
	slices.SortStableFunc(g.pairs, func(a, b pair) int { return cmp.Compare(a.row, b.row) })
}

func notNil(rows []uint32) []uint32 {
	if rows == nil {
		return []uint32{}
	}
	return rows
}
