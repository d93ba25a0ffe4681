package parquet

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/parquet-go/parquet-go/format"
)

// DecodeSelected is Decode for the rows in a bitmap of the group, such as one trace or all root spans. It always lists
// the rows of the values, and skips the other values of a page as far as their encoding allows. It refuses lists.
func (d *Decoder) DecodeSelected(
	v *Values, l *Leaf, c *ChunkInfo, p PageInfo, b *Body, entries int, rows []uint64,
) error {
	if b.values != p.Rows || l.List != "" {
		return damaged("page of %d values instead of %d rows", b.values, p.Rows)
	}
	s, body := selection{wanted: rows, rows: v.Rows, places: d.places[:0]}, b.data
	var levels []byte
	var err error
	if l.Optional {
		if levels, body, err = prefixed(body); err != nil {
			return err
		}
	}
	if !l.Optional || c.Nulls == 0 {
		s.addRun(p.First, p.Rows, nil)
	} else if err := eachPresentRun(levels, p, s.addRun); err != nil {
		return damaged("levels: %v", err)
	}
	v.Rows, d.places = s.rows, s.places
	if len(s.places) == 0 {
		return nil
	}
	v.Count += len(s.places)
	return d.valuesAt(v, l.Kind, b.encoding, body, s.values, entries)
}

// selection finds the wanted rows of a page that have a value, and the places of these among all its values.
type selection struct {
	wanted       []uint64
	rows, places []uint32
	values       int // so far
}

// addRun adds n rows. Those with a bit in present have a value; nil stands for all.
func (s *selection) addRun(first, n int, present []byte) {
	rows, places, values := s.rows, s.places, s.values
	for at := 0; at < n; at += 64 {
		has := presentWord(present, at, n)
		for hits := has & bitsFrom(s.wanted, first+at); hits != 0; hits &= hits - 1 {
			rows = append(rows, uint32(first+at+bits.TrailingZeros64(hits)))
			places = append(places, uint32(values+bits.OnesCount64(has&(hits^(hits-1)))-1))
		}
		values += bits.OnesCount64(has)
	}
	s.rows, s.places, s.values = rows, places, values
}

// presentWord returns the rows with a value among the 64 from a position of a run on; see selection.addRun.
func presentWord(present []byte, at, n int) uint64 {
	has := ^uint64(0) >> max(at+64-n, 0)
	if present != nil {
		has &= loadWord(present, at>>3)
	}
	return has
}

// loadWord returns the 8 bytes at a position, with zeros for those beyond the end.
func loadWord(b []byte, at int) (word uint64) {
	if b = b[at:]; len(b) >= 8 {
		return binary.LittleEndian.Uint64(b)
	}
	for i, x := range b {
		word |= uint64(x) << (8 * i)
	}
	return word
}

// bitsFrom returns the 64 bits from a position on, with zeros for those beyond the end.
func bitsFrom(bitmap []uint64, at int) (word uint64) {
	if i := at >> 6; i < len(bitmap) {
		word = bitmap[i] >> (at & 63)
		if i+1 < len(bitmap) {
			word |= bitmap[i+1] << 1 << (63 - at&63)
		}
	}
	return word
}

// nextRun splits a run off data in the RLE/bit-packing hybrid. It has n packed values, or one value n times.
func nextRun(src []byte, width int) (n int, packed bool, run, rest []byte, err error) {
	h, k := binary.Uvarint(src)
	if k <= 0 || h>>1 == 0 || h>>1 > 1<<31 || width > 32 {
		return 0, false, nil, nil, errHybrid
	}
	n, size := int(h>>1), (width+7)/8
	if packed = h&1 == 1; packed {
		n, size = 8*n, n*width
	}
	if len(src)-k < size {
		return 0, false, nil, nil, errHybrid
	}
	return n, packed, src[k : k+size], src[k+size:], nil
}

// eachPresentRun visits the runs of definition levels that have values; see selection.addRun.
func eachPresentRun(levels []byte, p PageInfo, visit func(first, n int, present []byte)) error {
	for at := 0; at < p.Rows; {
		n, packed, run, rest, err := nextRun(levels, 1)
		switch n = min(n, p.Rows-at); {
		case err != nil || (!packed && run[0] > 1):
			return errHybrid
		case packed:
			visit(p.First+at, n, run)
		case run[0] == 1:
			visit(p.First+at, n, nil)
		}
		levels, at = rest, at+n
	}
	return nil
}

// valuesAt appends those of the n values of body that are at d.places.
func (d *Decoder) valuesAt(v *Values, k Kind, enc format.Encoding, body []byte, n, entries int) error {
	switch size := intSize(k); {
	case enc == format.RLEDictionary:
		return indicesAt(v, body, d.places, entries)
	case enc == format.Plain && !k.IsInt():
		return stringsAt(v, k, body, d.places)
	case enc == format.Plain && k != Bool && len(body) == n*size:
		for _, place := range d.places {
			v.Ints = append(v.Ints, intAt(k, body[size*int(place):]))
		}
		return nil
	}
	at := len(v.Ints)
	if err := d.values(v, k, enc, body, n, entries); err != nil {
		return err
	}
	v.Ints = v.Ints[:at+pick(v.Ints[at:], d.places, 0)]
	return nil
}

// pick moves the values of some rows to the front, and returns their number.
func pick[T any](values []T, rows []uint32, first uint32) int {
	for i, row := range rows {
		values[i] = values[row-first]
	}
	return len(rows)
}

// indicesAt appends the codes at some ascending places of a page.
func indicesAt(v *Values, body []byte, places []uint32, entries int) error {
	if len(body) == 0 {
		return damaged("indices are cut off")
	}
	width, body := int(body[0]), body[1:]
	v.Codes = extend(v.Codes, len(places))
	out := v.Codes[len(v.Codes)-len(places):]
	for i, first := 0, 0; i < len(places); {
		n, packed, run, rest, err := nextRun(body, width)
		if err != nil {
			return damaged("indices: %v", err)
		}
		stride, mask := 0, uint64(1)<<(8*len(run))-1
		if packed {
			stride, mask = width, 1<<width-1
		}
		for ; i < len(places) && int(places[i]) < first+n; i++ {
			bit := (int(places[i]) - first) * stride
			out[i] = uint32(loadWord(run[:len(run)+len(rest)], bit>>3) >> (bit & 7) & mask)
		}
		body, first = rest, first+n
	}
	return indicesToCodes(out, entries)
}

// stringsAt appends the plain strings at some ascending places of a page.
func stringsAt(v *Values, k Kind, body []byte, places []uint32) error {
	if len(v.Plain.Offsets) == 0 {
		v.Plain.Offsets = append(v.Plain.Offsets, 0)
	}
	if need := len(body) / int(places[len(places)-1]+1) * len(places); need > cap(v.Plain.Arena)-len(v.Plain.Arena) {
		v.Plain.Arena = slices.Grow(v.Plain.Arena, need)
	}
	for at := uint32(0); len(places) > 0; at++ {
		text, rest, ok := nextString(k, body)
		if !ok {
			return damaged("strings are cut off")
		}
		if body = rest; at == places[0] {
			v.Plain.Append(text)
			places = places[1:]
		}
	}
	return nil
}

// nextString splits a plain string off a page.
func nextString(k Kind, body []byte) (text, rest []byte, ok bool) {
	size := uint64(16)
	if k != Fixed16 {
		if len(body) < 4 {
			return nil, nil, false
		}
		size, body = uint64(binary.LittleEndian.Uint32(body)), body[4:]
	}
	if size > uint64(len(body)) {
		return nil, nil, false
	}
	return body[:size], body[size:], true
}
