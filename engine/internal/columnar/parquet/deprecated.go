package parquet

import "math"

// DecodeRows is Decode for the rows [from, to) of the group only. Lists are decoded completely.
//
// Deprecated: Use [Decoder.DecodeSelected], which takes any set of rows.
func (d *Decoder) DecodeRows(v *Values, l *Leaf, c *ChunkInfo, p PageInfo, b *Body, entries, from, to int) error {
	from, to = max(from, p.First), min(to, p.First+p.Rows)
	if l.List != "" || from >= to {
		return d.Decode(v, l, c, p, b, entries)
	}
	rows, listed := make([]uint64, (to+63)/64), v.Rows
	for row := from; row < to; row++ {
		rows[row>>6] |= 1 << (row & 63)
	}
	err := d.DecodeSelected(v, l, c, p, b, entries, rows)
	if !l.Optional || c.Nulls == 0 {
		v.Rows = listed
	}
	return err
}

// LacksRows reports whether no row of a bitmap has a value in the data page at the start of b. It returns false for
// lists, for columns without nulls and for damaged pages.
//
// Deprecated: Use [Decoder.DecodeSelected], which decodes no values of such a page.
func (d *Decoder) LacksRows(l *Leaf, c *ChunkInfo, p PageInfo, b []byte, rows []uint64) bool {
	if !l.Optional || c.Nulls == 0 {
		return false
	}
	var v Values
	body, err := d.BorrowBody(c, p, b)
	return err == nil && d.DecodeSelected(&v, l, c, p, body, math.MaxInt32, rows) == nil && v.Count == 0
}

// Keep removes the numbers or codes after a position whose row is not in a bitmap. v must list its rows and hold no lists.
//
// Deprecated: Use [Decoder.DecodeSelected], which does not decode the other values.
func (v *Values) Keep(m Mark, bitmap []uint64) {
	rows := v.Rows[m.rows:]
	kept := len(rows)
	switch kept {
	case len(v.Ints) - m.ints:
		kept = keep(rows, v.Ints[m.ints:], bitmap)
		v.Ints = v.Ints[:m.ints+kept]
	case len(v.Codes) - m.codes:
		kept = keep(rows, v.Codes[m.codes:], bitmap)
		v.Codes = v.Codes[:m.codes+kept]
	}
	v.Rows, v.Count = v.Rows[:m.rows+kept], m.count+kept
}

// Pick assigns the rows [from, to) to the values after a position. It drops the numbers or codes whose row is not in the
// bitmap; a nil bitmap keeps all.
//
// Deprecated: Use [Decoder.DecodeSelected], which does not decode the other values.
func (v *Values) Pick(m Mark, bitmap []uint64, from, to int) {
	if bitmap == nil || v.Plain.Len() > m.strings {
		v.Rows = extend(v.Rows, to-from)
		rows := v.Rows[m.rows:]
		for i := range rows {
			rows[i] = uint32(from + i)
		}
		return
	}
	for at := from &^ 63; at < to; at += 64 {
		v.Rows = appendWord(v.Rows, bitmap[at>>6], at, from-at, to-at)
	}
	rows := v.Rows[m.rows:]
	if len(v.Ints) > m.ints {
		v.Ints = v.Ints[:m.ints+pick(v.Ints[m.ints:], rows, uint32(from))]
	} else {
		v.Codes = v.Codes[:m.codes+pick(v.Codes[m.codes:], rows, uint32(from))]
	}
	v.Count = m.count + len(rows)
}

// keep moves the rows of a bitmap and their values to the front, and returns their number.
func keep[T any](rows []uint32, values []T, bitmap []uint64) (n int) {
	for i, row := range rows {
		if bitmap[row>>6]>>(row&63)&1 != 0 {
			rows[n], values[n] = row, values[i]
			n++
		}
	}
	return n
}

// Lookup is a call of [Interner.Code].
//
// Deprecated: Call that directly.
type Lookup struct {
	In    *Interner
	Value []byte
}

// Code makes the call.
func (l *Lookup) Code() uint32 { return l.In.Code(l.Value) }

// Prepare does nothing.
//
// Deprecated: See [Lookup].
func Prepare([]Lookup) {}
