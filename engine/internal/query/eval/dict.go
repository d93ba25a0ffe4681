package eval

import (
	"bytes"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// codeSet is a set of dictionary codes. Code 0 is null.
type codeSet struct {
	bits columnar.Bitmap
	n    int    // number of codes in the set
	one  uint32 // the only code if n is 1
	size int    // number of possible codes, null included
}

func newCodeSet(size int) *codeSet { return &codeSet{bits: columnar.NewBitmap(size), size: size} }

func (s *codeSet) add(code uint32) {
	if !s.bits.Has(code) {
		s.bits.Set(code)
		s.n++
		s.one = code
	}
}

// matchDict tests every entry of a dictionary once. It calls step regularly and stops at its error.
func matchDict(d *columnar.Dict, m *matcher, step func() error) (*codeSet, error) {
	n := d.Len()
	set := newCodeSet(n + 1)
	switch {
	case d.Ints != nil:
		for i, x := range d.Ints {
			if m.int(x) {
				set.add(uint32(i) + 1)
			}
		}
	case d.Floats != nil:
		for i, x := range d.Floats {
			if m.float(x) {
				set.add(uint32(i) + 1)
			}
		}
	case m.op == traceql.OpEq:
		if i := findEntry(d, m.lit.Text); i >= 0 {
			set.add(uint32(i) + 1)
		}
	case m.op == traceql.OpMatch && len(m.literal) > 1:
		return set, matchLiteral(d, m, set, step)
	default:
		for i := range n {
			if i&63 == 0 {
				if err := step(); err != nil {
					return nil, err
				}
			}
			if m.str(d.Bytes(i)) {
				set.add(uint32(i) + 1)
			}
		}
	}
	return set, nil
}

// findEntry returns the entry equal to s, or -1. It compares the length and the last byte first, because these differ
// most often.
func findEntry(d *columnar.Dict, s []byte) int {
	n := d.Len()
	if d.Sorted {
		i := sort.Search(n, func(i int) bool { return bytes.Compare(d.Bytes(i), s) >= 0 })
		if i < n && bytes.Equal(d.Bytes(i), s) {
			return i
		}
		return -1
	}
	size := uint32(len(s)) + d.Gap
	if size == d.Gap {
		for i := range n {
			if len(d.Bytes(i)) == 0 {
				return i
			}
		}
		return -1
	}
	last := s[len(s)-1]
	from := d.Offsets[0]
	for i, to := range d.Offsets[1:] {
		if to-from == size && d.Arena[to-d.Gap-1] == last && bytes.Equal(d.Arena[from:to-d.Gap], s) {
			return i
		}
		from = to
	}
	return -1
}

// matchLiteral searches the whole arena for the required literal and runs the expression only on entries with a hit.
func matchLiteral(d *columnar.Dict, m *matcher, set *codeSet, step func() error) error {
	n := d.Len()
	if n == 0 {
		return nil
	}
	at, tried := int(d.Offsets[0]), 0
	for {
		i := bytes.Index(d.Arena[at:], m.literal)
		if i < 0 {
			return nil
		}
		at += i
		// The last entry that starts at or before the hit contains it.
		e := sort.Search(n, func(k int) bool { return int(d.Offsets[k+1]) > at })
		if e >= n {
			return nil
		}
		if at+len(m.literal) > int(d.Offsets[e+1]-d.Gap) { // the hit spans two entries
			at++
			continue
		}
		if m.re.match(d.Bytes(e)) {
			set.add(uint32(e) + 1)
		}
		if tried++; tried&63 == 0 {
			if err := step(); err != nil {
				return err
			}
		}
		at = int(d.Offsets[e+1])
	}
}

// selectCodes adds the rows of within whose code is in the set to out. The codes of other rows may be invalid, because
// they were not read.
func selectCodes(codes []uint32, set *codeSet, within, out columnar.Bitmap) {
	if isSparse(within) {
		for row := range within.All {
			if c := codes[row]; int(c) < set.size && set.bits.Has(c) {
				out.Set(row)
			}
		}
		return
	}
	in := set.bits
	for w, word := range within {
		if word == 0 {
			continue
		}
		block := codes[w<<6 : min(w<<6+64, len(codes))]
		var hit uint64
		for j, c := range block {
			if k := int(c >> 6); k < len(in) {
				hit |= in[k] >> (c & 63) & 1 << (j & 63)
			}
		}
		out[w] |= hit & word
	}
}

// isSparse reports whether visiting the rows one by one is faster than testing 64 at a time.
func isSparse(rows columnar.Bitmap) bool { return rows.Count() < 16*len(rows) }

// selectInts adds the rows of within whose number matches to out.
func selectInts(ints []int64, m *matcher, within, out columnar.Bitmap) {
	if isSparse(within) {
		for row := range within.All {
			if m.int(ints[row]) {
				out.Set(row)
			}
		}
		return
	}
	lo, width := uint64(m.lo), uint64(m.hi)-uint64(m.lo)
	none := m.lo > m.hi
	for w, word := range within {
		if word == 0 {
			continue
		}
		var hit uint64
		if !none {
			for j, x := range ints[w<<6 : min(w<<6+64, len(ints))] {
				if uint64(x)-lo <= width {
					hit |= 1 << (j & 63)
				}
			}
		}
		if m.invert {
			hit = ^hit
		}
		out[w] |= hit & word
	}
}
