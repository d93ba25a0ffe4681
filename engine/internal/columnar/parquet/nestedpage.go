package parquet

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"math/bits"

	"github.com/klauspost/compress/s2"
	"github.com/parquet-go/parquet-go/format"
)

// NestedPage is a decoded data page or dictionary of a NestedLeaf. Decoding another page reuses its memory.
type NestedPage struct {
	// Repetition and Definition hold the levels of each entry.
	Repetition, Definition []uint8
	// Count is the number of values, which are the entries that are not null.
	Count int
	// Ints holds numbers: integers, 0 and 1 for booleans, and the bits of doubles.
	Ints []int64
	// Strings holds byte arrays. With Coded it is the dictionary, and Codes holds the entry of each value.
	Strings Dict
	Coded   bool
	Codes   []uint32

	body    []byte
	offsets []uint32
}

// Text returns value i of a column of byte arrays. It is read-only.
func (p *NestedPage) Text(i int) []byte {
	if p.Coded {
		i = int(p.Codes[i])
	}
	return p.Strings.Entry(i)
}

// Size returns the memory of a dictionary in bytes.
func (p *NestedPage) Size() int64 { return int64(cap(p.body) + 4*cap(p.offsets) + 8*cap(p.Ints)) }

// nestedHeader is the header of a dictionary or of a data page of either version.
type nestedHeader struct {
	header
	rows                   int64 // of version 2, like the following fields
	repetition, definition int64 // bytes of the levels
	stored                 bool  // the values are not compressed
}

// fits reports whether the sizes in a header are possible, if so many bytes follow it.
func (h *nestedHeader) fits(bytesLeft int) bool {
	room := min(h.compressed, h.uncompressed)
	if min(room, h.values, h.rows, h.repetition, h.definition) < 0 {
		return false
	}
	return h.repetition <= room-h.definition && h.compressed <= int64(bytesLeft) && h.uncompressed <= maxPageSize
}

// splitPage returns the page at the start of b, and the bytes after it.
func splitPage(b []byte) (h nestedHeader, body, rest []byte, err error) {
	r := compact{b: b}
	numbers := func(into map[int]*int64) {
		r.each(func(id int, typ byte) bool {
			h.stored = h.stored || id == 7 && typ == tFalse
			if typ != tI32 || into[id] == nil {
				return false
			}
			*into[id] = r.int()
			return true
		})
	}
	var encoding int64
	r.each(func(id int, typ byte) bool {
		switch (thriftField{id, typ}) {
		case thriftField{1, tI32}:
			h.typ = format.PageType(r.int())
		case thriftField{2, tI32}:
			h.uncompressed = r.int()
		case thriftField{3, tI32}:
			h.compressed = r.int()
		case thriftField{4, tI32}:
			h.crc = uint32(r.int())
			h.hasCRC = true
		case thriftField{5, tStruct}, thriftField{7, tStruct}:
			numbers(map[int]*int64{1: &h.values, 2: &encoding})
		case thriftField{8, tStruct}:
			numbers(map[int]*int64{1: &h.values, 3: &h.rows, 4: &encoding, 5: &h.definition, 6: &h.repetition})
		default:
			return false
		}
		return true
	})
	h.encoding = format.Encoding(encoding)
	if r.bad || !h.fits(len(r.b)) {
		return h, nil, nil, damaged("page header")
	}
	return h, r.b[:h.compressed], r.b[h.compressed:], nil
}

// PageRows returns the rows of the data page at the start of b, or 0 if its header does not have them, and the bytes
// after the page.
func PageRows(b []byte) (rows int, rest []byte, err error) {
	h, _, rest, err := splitPage(b)
	return int(h.rows), rest, err
}

// decompress checks a page and returns its body without the levels of version 2. It may alias body or p.body.
func (d *Decoder) decompress(p *NestedPage, c *ChunkInfo, h *nestedHeader, body []byte) (_ []byte, err error) {
	if h.hasCRC && crc32.ChecksumIEEE(body) != h.crc {
		return nil, damaged("page checksum")
	}
	body = body[h.repetition+h.definition:]
	size := int(h.uncompressed - h.repetition - h.definition)
	switch {
	case h.stored || c.codec == format.Uncompressed || len(body) == 0:
	case c.codec == format.Zstd:
		p.body, err = d.z.DecodeAll(body, p.body[:0])
		body = p.body
	case c.codec == format.Snappy:
		if n, err := s2.DecodedLen(body); err != nil || n != size {
			return nil, damaged("page of %d bytes instead of %d", n, size)
		}
		p.body, err = s2.Decode(p.body[:cap(p.body)], body)
		body = p.body
	default:
		return nil, damaged("compression %s", c.codec)
	}
	if err != nil {
		return nil, damaged("page: %v", err)
	}
	if len(body) != size {
		return nil, damaged("page of %d bytes instead of %d", len(body), size)
	}
	return body, nil
}

// NestedDict decodes the dictionary at the start of b. The result owns its memory.
func (d *Decoder) NestedDict(l *NestedLeaf, c *ChunkInfo, b []byte) (*NestedPage, error) {
	h, body, _, err := splitPage(b)
	if err != nil || h.typ != format.DictionaryPage {
		return nil, damaged("no dictionary page")
	}
	p := &NestedPage{Count: int(h.values)}
	if body, err = d.decompress(p, c, &h, body); err != nil {
		return nil, err
	}
	if p.body == nil {
		p.body = bytes.Clone(body)
	}
	return p, p.plain(l, p.body)
}

// NestedPage decodes the data page at the start of b into p, which may alias b, and returns the bytes after it. dict is
// nil if the chunk has no dictionary.
func (d *Decoder) NestedPage(p *NestedPage, l *NestedLeaf, c *ChunkInfo, dict *NestedPage, b []byte) (rest []byte, err error) {
	h, stored, rest, err := splitPage(b)
	if err != nil || h.typ != format.DataPage && h.typ != format.DataPageV2 || h.values > c.Values {
		return nil, damaged("page header")
	}
	body, err := d.decompress(p, c, &h, stored)
	repetition, definition := stored[:h.repetition], stored[h.repetition:h.repetition+h.definition]
	if err == nil && h.typ == format.DataPage && len(l.Lists) > 0 {
		repetition, body, err = prefixed(body)
	}
	if err == nil && h.typ == format.DataPage && l.Defined > 0 {
		definition, body, err = prefixed(body)
	}
	if err != nil {
		return nil, err
	}
	p.Repetition, p.Definition = extend(p.Repetition[:0], int(h.values)), extend(p.Definition[:0], int(h.values))
	if !decodeLevels(p.Repetition, repetition, uint8(len(l.Lists))) || !decodeLevels(p.Definition, definition, l.Defined) {
		return nil, damaged("levels")
	}
	p.Count, p.Coded = bytes.Count(p.Definition, []byte{l.Defined}), false
	if p.Count == 0 {
		return rest, nil
	}
	return rest, p.values(l, h.encoding, dict, body)
}

// decodeLevels fills out from the RLE/bit-packing hybrid. Levels may exceed highest.
func decodeLevels(out []uint8, src []byte, highest uint8) bool {
	width := uint(bits.Len8(highest))
	if width == 0 {
		clear(out)
		return true
	}
	for len(out) > 0 {
		h, n := binary.Uvarint(src)
		if n <= 0 || n == len(src) || h>>1 > 1<<31 {
			return false
		}
		src = src[n:]
		if h&1 == 0 {
			run := out[:min(int(h>>1), len(out))]
			for i := range run {
				run[i] = src[0]
			}
			out, src = out[len(run):], src[1:]
			continue
		}
		size, count := int(h>>1)*int(width), min(int(h>>1)*8, len(out))
		if len(src) < size {
			return false
		}
		unpackLevels(out[:count], src, width)
		out, src = out[count:], src[size:]
	}
	return true
}

// unpackLevels spreads each group of 8 values to the bytes of a word, by halving it three times.
func unpackLevels(out []uint8, src []byte, width uint) {
	fours, twos, ones := uint64(1)<<(4*width)-1, (uint64(1)<<(2*width)-1)*(1<<32|1), (uint64(1)<<width-1)*0x0001000100010001
	var last [8]byte
	for ; len(out) > 0; src = src[width:] {
		word := src
		if len(src) < 8 {
			copy(last[:], src)
			word = last[:]
		}
		x := binary.LittleEndian.Uint64(word)
		x = x&fours | x>>(4*width&63)&fours<<32
		x = x&twos | x>>(2*width&63)&twos<<16
		x = x&ones | x>>(width&63)&ones<<8
		if len(out) < 8 {
			binary.LittleEndian.PutUint64(last[:], x)
			copy(out, last[:])
			return
		}
		binary.LittleEndian.PutUint64(out, x)
		out = out[8:]
	}
}

func (p *NestedPage) values(l *NestedLeaf, e format.Encoding, dict *NestedPage, body []byte) error {
	switch {
	case e == format.Plain:
		return p.plain(l, body)
	case isCoded(e) && dict != nil && len(body) > 0:
		return p.coded(l, dict, body)
	case e == format.DeltaLengthByteArray && l.IsText():
		return p.deltaStrings(body)
	case e == format.DeltaBinaryPacked && (l.Type == format.Int64 || l.Type == format.Int32):
		p.Ints = extend(p.Ints[:0], p.Count)
		if err := decodeDelta(p.Ints, body); err != nil {
			return damaged("%v", err)
		}
		for i := 0; l.Type == format.Int32 && i < len(p.Ints); i++ {
			p.Ints[i] = int64(int32(p.Ints[i]))
		}
		return nil
	case e == format.RLE && l.Type == format.Boolean && len(body) > 4:
		p.Codes, p.Ints = extend(p.Codes[:0], p.Count), p.Ints[:0]
		if _, err := decodeHybrid(p.Codes, body[4:], 1); err != nil {
			return damaged("%v", err)
		}
		for _, c := range p.Codes {
			p.Ints = append(p.Ints, int64(c&1))
		}
		return nil
	}
	return damaged("encoding %s of %s", e, l.Type)
}

func (p *NestedPage) plain(l *NestedLeaf, body []byte) error {
	n := p.Count
	switch {
	case l.IsText() && n <= len(body)/4:
		p.Strings = Dict{Arena: body, Gap: 4, Offsets: extend(p.offsets[:0], n+1)[:0]}
		p.offsets = p.Strings.Offsets
		if _, ok := splitPlain(&p.Strings, body, 0, n); !ok {
			return damaged("strings are cut off")
		}
	case l.Type == format.Boolean && n <= 8*len(body):
		p.Ints = extend(p.Ints[:0], n)
		for i := range p.Ints {
			p.Ints[i] = int64(body[i/8] >> (i % 8) & 1)
		}
	case l.Type == format.Int32 && n <= len(body)/4:
		p.Ints = extend(p.Ints[:0], n)
		for i := range p.Ints {
			p.Ints[i] = intAt(Int32, body[4*i:])
		}
	case (l.Type == format.Int64 || l.Type == format.Double) && n <= len(body)/8:
		p.Ints = extend(p.Ints[:0], n)
		for i := range p.Ints {
			p.Ints[i] = intAt(Int64, body[8*i:])
		}
	default:
		return damaged("%d values of %s in %d bytes", n, l.Type, len(body))
	}
	return nil
}

func (p *NestedPage) coded(l *NestedLeaf, dict *NestedPage, body []byte) error {
	p.Codes = extend(p.Codes[:0], p.Count)
	if _, err := decodeHybrid(p.Codes, body[1:], int(body[0])); err != nil {
		return damaged("%v", err)
	}
	for _, c := range p.Codes {
		if int64(c) >= int64(dict.Count) {
			return damaged("entry %d of a dictionary of %d", c, dict.Count)
		}
	}
	if l.IsText() {
		p.Strings, p.Coded = dict.Strings, true
		return nil
	}
	p.Ints = p.Ints[:0]
	for _, c := range p.Codes {
		p.Ints = append(p.Ints, dict.Ints[c])
	}
	return nil
}

// deltaStrings decodes all lengths, which are followed by all bytes.
func (p *NestedPage) deltaStrings(body []byte) error {
	p.Ints, p.offsets = extend(p.Ints[:0], p.Count), extend(p.offsets[:0], p.Count+1)
	body, err := decodeDeltaPrefix(p.Ints, body)
	if err != nil {
		return damaged("%v", err)
	}
	end := int64(0)
	p.offsets[0] = 0
	for i, n := range p.Ints {
		if end += int64(uint32(n)); end > int64(len(body)) {
			return damaged("strings are cut off")
		}
		p.offsets[i+1] = uint32(end)
	}
	p.Strings = Dict{Arena: body, Offsets: p.offsets}
	return nil
}
