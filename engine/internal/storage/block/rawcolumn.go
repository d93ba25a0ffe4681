package block

import (
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// rawColumn is a column as decoded from its pages.
type rawColumn struct {
	rows    int // rows of the segment
	leaf    *parquet.Leaf
	v       *parquet.Values
	dict    *columnar.Dict
	sparse  bool // v.Rows lists the rows with a value; otherwise all rows have one
	partial bool // pages or rows are missing from v
	lost    bool // values are missing because of damage
}

// complete reports whether every row has a value.
func (r *rawColumn) complete() bool { return !r.sparse || len(r.v.Rows) == r.rows }

// vector converts the raw column to dst.
func (r *rawColumn) vector(t columnar.Type, dst *columnar.Vector) {
	if t&columnar.Array != 0 {
		copy(dst.UseLists(len(r.v.Lens)+1), listOffsets(r.v.Lens))
		t = t.Elem()
	}
	switch {
	case r.dict != nil:
		r.codes(dst)
	case t == columnar.Float:
		out := dst.UseFloats(len(r.v.Ints))
		for i, v := range r.v.Ints {
			out[i] = parquet.Float(v)
		}
		r.setRows(dst)
	case r.leaf.Kind.IsInt():
		copy(dst.UseInts(len(r.v.Ints)), r.v.Ints)
		r.setRows(dst)
	default:
		p := &r.v.Plain
		if len(p.Offsets) == 0 {
			p.Offsets = append(p.Offsets, 0)
		}
		arena, offsets := dst.UseStrings(len(p.Arena), len(p.Offsets))
		copy(arena, p.Arena)
		copy(offsets, p.Offsets)
		r.setRows(dst)
	}
}

// setRows makes the vector sparse unless every row has a value.
func (r *rawColumn) setRows(dst *columnar.Vector) {
	if !r.complete() {
		copy(dst.UseRows(len(r.v.Rows)), r.v.Rows)
	}
}

// codes sets the codes of dst, one for each row if the column is dense.
func (r *rawColumn) codes(dst *columnar.Vector) {
	dst.Dict = r.dict
	switch {
	case r.complete():
		copy(dst.UseCodes(len(r.v.Codes)), r.v.Codes)
	case dst.Lists != nil || len(r.v.Codes)*8 < r.rows:
		copy(dst.UseCodes(len(r.v.Codes)), r.v.Codes)
		copy(dst.UseRows(len(r.v.Rows)), r.v.Rows)
	default:
		out := dst.UseCodes(r.rows)
		clear(out)
		for i, row := range r.v.Rows {
			out[row] = r.v.Codes[i]
		}
	}
}

// ints converts the raw column to plain integers.
func (r *rawColumn) ints(dst *columnar.Vector) {
	out := dst.UseInts(max(len(r.v.Ints), len(r.v.Codes)))
	copy(out, r.v.Ints)
	for i, k := range r.v.Codes {
		out[i] = r.dict.Ints[k-1]
	}
	r.setRows(dst)
}

// direct converts a column of small integers without nulls to direct codes.
func (r *rawColumn) direct(dst *columnar.Vector) error {
	if r.dict != nil && r.dict.Ints == nil || r.leaf.Kind != parquet.Int32 {
		return fmt.Errorf("%w: column %s", parquet.ErrDamaged, r.leaf.Name)
	}
	out := dst.UseCodes(r.rows)
	if r.lost {
		clear(out)
	}
	value := func(i int) uint32 {
		if r.dict != nil {
			return uint32(int32(r.dict.Ints[r.v.Codes[i]-1]))
		}
		return uint32(int32(r.v.Ints[i]))
	}
	switch {
	case r.sparse:
		for i, row := range r.v.Rows {
			out[row] = value(i)
		}
	case r.dict != nil:
		dict := r.dict.Ints
		for i, code := range r.v.Codes {
			out[i] = uint32(dict[code-1])
		}
	default:
		for i, v := range r.v.Ints {
			out[i] = uint32(v)
		}
	}
	return nil
}

// list returns a column of lists of strings. It is valid for as long as r.
func (r *rawColumn) list() Column {
	c, _ := r.column()
	return Column{Rows: c.Rows, Lens: notNil(c.Lens), Codes: notNil(c.Codes), Dict: c.Dict}
}

// copyList is list for a caller that keeps the column.
func (r *rawColumn) copyList() Column {
	c := r.list()
	c.Rows, c.Lens, c.Codes = slices.Clone(c.Rows), slices.Clone(c.Lens), slices.Clone(c.Codes)
	if r.dict == nil { // a dictionary is immutable
		c.Dict = &parquet.Dict{Arena: slices.Clone(c.Dict.Arena), Offsets: slices.Clone(c.Dict.Offsets)}
	}
	return c
}

// floatBits is the inverse of parquet.Float for a dictionary.
func floatBits(f []float64) []int64 {
	out := make([]int64, len(f))
	for i, v := range f {
		out[i] = int64(math.Float64bits(v))
	}
	return out
}
