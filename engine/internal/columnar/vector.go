package columnar

import "slices"

// Vector holds the values of a column, one entry per row (or per trace), in one of four encodings:
//
//	Codes with Dict      code 0 is null, otherwise entry code-1 of Dict
//	Codes without Dict   the number itself as 32-bit two's complement ("direct codes"), never null
//	Ints, Floats         plain numbers (Bool: Ints 0 and 1); Present has the entries that are not null
//	Arena with Offsets   plain strings: value i is Arena[Offsets[i] : Offsets[i+1]-Gap]; Present as above
//
// A sparse vector has Rows: entry i belongs to row Rows[i] (ascending), and all other rows are null. An array vector has
// Lists: the list of entry i contains the values [Lists[i], Lists[i+1]) of the encoding, none of them null. An empty list
// is not null unless Present says so.
//
// The vector owns the memory of the Use methods and reuses it for the next Read. A column may also set a field to its own
// memory, which is then read-only.
type Vector struct {
	Dict    *Dict
	Codes   []uint32
	Ints    []int64
	Floats  []float64
	Arena   []byte
	Offsets []uint32
	Gap     uint32
	Present Bitmap // nil: all entries
	Rows    []uint32
	Lists   []uint32

	own struct {
		codes, offsets, rows, lists []uint32
		ints                        []int64
		floats                      []float64
		arena                       []byte
		present                     Bitmap
	}
}

// Reset empties the vector but keeps its memory.
func (v *Vector) Reset() {
	own := v.own
	*v = Vector{}
	v.own = own
}

// Size returns the size of the vector's own memory in bytes.
func (v *Vector) Size() int64 {
	o := &v.own
	return int64(4*(cap(o.codes)+cap(o.offsets)+cap(o.rows)+cap(o.lists)) + 8*(cap(o.ints)+cap(o.floats)+cap(o.present)) + cap(o.arena))
}

// UseCodes sets Codes to n entries of the vector's own memory, with any content, and returns it. The other Use methods
// do the same for their fields.
func (v *Vector) UseCodes(n int) []uint32 {
	v.own.codes = sized(v.own.codes, n)
	v.Codes = v.own.codes
	return v.Codes
}

// UseInts sets Ints; see UseCodes.
func (v *Vector) UseInts(n int) []int64 {
	v.own.ints = sized(v.own.ints, n)
	v.Ints = v.own.ints
	return v.Ints
}

// UseFloats sets Floats; see UseCodes.
func (v *Vector) UseFloats(n int) []float64 {
	v.own.floats = sized(v.own.floats, n)
	v.Floats = v.own.floats
	return v.Floats
}

// UseRows sets Rows; see UseCodes.
func (v *Vector) UseRows(n int) []uint32 {
	v.own.rows = sized(v.own.rows, n)
	v.Rows = v.own.rows
	return v.Rows
}

// UseLists sets Lists; see UseCodes.
func (v *Vector) UseLists(n int) []uint32 {
	v.own.lists = sized(v.own.lists, n)
	v.Lists = v.own.lists
	return v.Lists
}

// UseStrings sets Arena (n bytes) and Offsets (m entries); see UseCodes.
func (v *Vector) UseStrings(n, m int) ([]byte, []uint32) {
	v.own.arena, v.own.offsets = sized(v.own.arena, n), sized(v.own.offsets, m)
	v.Arena, v.Offsets = v.own.arena, v.own.offsets
	return v.Arena, v.Offsets
}

// UseDict sets Dict to a copy of some distinct strings in the vector's own memory. Unlike that of a column, this
// dictionary is valid only until the next Read.
func (v *Vector) UseDict(arena []byte, offsets []uint32) {
	d := new(Dict)
	d.Arena, d.Offsets = v.UseStrings(len(arena), max(len(offsets), 1))
	d.Offsets[0], v.Arena, v.Offsets, v.Dict = 0, nil, nil, d
	copy(d.Arena, arena)
	copy(d.Offsets, offsets)
}

// UsePresent sets Present to an empty bitmap for n entries; see UseCodes.
func (v *Vector) UsePresent(n int) Bitmap {
	v.own.present = sized(v.own.present, (n+63)/64)
	clear(v.own.present)
	v.Present = v.own.present
	return v.Present
}

// sized returns s with n entries of any content. It never returns nil, because a nil field has a meaning.
func sized[T any](s []T, n int) []T {
	if s == nil || cap(s) < n {
		return make([]T, n, n+n/4+1)
	}
	return s[:n]
}

// Int returns a plain or dictionary-coded number, 0 for null.
func (v *Vector) Int(row uint32) int64 {
	switch {
	case v.Rows != nil:
		i, ok := find(v.Rows, row)
		if !ok {
			return 0
		}
		row = uint32(i)
	case v.Present != nil && !v.Present.Has(row):
		return 0
	}
	switch {
	case v.Ints != nil:
		return v.Ints[row]
	case v.Dict == nil:
		return int64(int32(v.Codes[row]))
	case v.Codes[row] == 0:
		return 0
	}
	return v.Dict.Ints[v.Codes[row]-1]
}

// Text returns a string, nil for null.
func (v *Vector) Text(row uint32) []byte {
	switch {
	case v.Rows != nil:
		i, ok := find(v.Rows, row)
		if !ok {
			return nil
		}
		row = uint32(i)
	case v.Present != nil && !v.Present.Has(row):
		return nil
	}
	return v.TextAt(row)
}

// TextAt returns string i of the encoding, nil for code 0.
func (v *Vector) TextAt(i uint32) []byte {
	if v.Dict == nil {
		return v.Arena[v.Offsets[i] : v.Offsets[i+1]-v.Gap]
	}
	if v.Codes[i] == 0 {
		return nil
	}
	return v.Dict.Bytes(int(v.Codes[i] - 1))
}

// Entry returns the position of a row's value, or of its list in an array vector; false for null.
func (v *Vector) Entry(row uint32) (uint32, bool) {
	switch {
	case v.Rows != nil:
		i, ok := find(v.Rows, row)
		return uint32(i), ok
	case v.Present != nil && !v.Present.Has(row):
		return 0, false
	case v.Lists == nil && v.Dict != nil && v.Codes[row] == 0:
		return 0, false
	}
	return row, true
}

// IntAt returns number i of the encoding.
func (v *Vector) IntAt(i uint32) int64 {
	switch {
	case v.Ints != nil:
		return v.Ints[i]
	case v.Dict == nil:
		return int64(int32(v.Codes[i]))
	}
	return v.Dict.Ints[v.Codes[i]-1]
}

// FloatAt returns number i of the encoding.
func (v *Vector) FloatAt(i uint32) float64 {
	if v.Dict != nil {
		return v.Dict.Floats[v.Codes[i]-1]
	}
	return v.Floats[i]
}

// AnyOf reports whether one of the rows has a value.
func (v *Vector) AnyOf(rows Bitmap) bool {
	if v.Rows != nil {
		return slices.ContainsFunc(v.Rows, rows.Has)
	}
	for row, ok := rows.Next(0); ok; row, ok = rows.Next(row + 1) {
		if v.Has(row) {
			return true
		}
	}
	return false
}

// Has reports whether entry i of a vector that is not sparse has a value.
func (v *Vector) Has(i uint32) bool {
	switch {
	case v.Present != nil && !v.Present.Has(i):
		return false
	case v.Lists != nil || v.Dict == nil:
		return true
	}
	return v.Codes[i] != 0
}

// find returns the index of a row in an ascending list.
func find(rows []uint32, row uint32) (int, bool) {
	lo, hi := 0, len(rows)
	for lo < hi {
		mid := int(uint(lo+hi) / 2)
		if rows[mid] < row {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo, lo < len(rows) && rows[lo] == row
}

// Cursor reads a vector faster than its own methods if the rows ascend: in a sparse one, it continues at the last row.
type Cursor struct {
	v    *Vector
	next int // in v.Rows
}

// Cursor returns a cursor before the first row.
func (v *Vector) Cursor() Cursor { return Cursor{v: v} }

// Entry is [Vector.Entry].
func (c *Cursor) Entry(row uint32) (uint32, bool) {
	rows := c.v.Rows
	if rows == nil {
		return row, c.v.Has(row)
	}
	i := c.next
	if i > 0 && rows[i-1] >= row {
		i = 0
	}
	for i < len(rows) && rows[i] < row {
		i++
	}
	c.next = i
	return uint32(i), i < len(rows) && rows[i] == row
}

// Int is [Vector.Int].
func (c *Cursor) Int(row uint32) int64 {
	i, ok := c.Entry(row)
	if !ok || (c.v.Dict != nil && c.v.Codes[i] == 0) {
		return 0
	}
	return c.v.IntAt(i)
}
