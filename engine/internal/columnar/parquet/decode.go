package parquet

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
)

// Values holds a decoded chunk or some of its pages. It is like Chunk, except that
// integers with a dictionary stay codes.
type Values struct {
	// Rows lists the rows that have a value. If it is nil, every row of the pages has
	// one.
	Rows []uint32
	// Lens holds the number of elements of each of Rows in a LIST.
	Lens []uint32
	// Ints holds plain integers.
	Ints []int64
	// Codes refer to a dictionary: entry code-1.
	Codes []uint32
	// Plain holds strings without a dictionary, one entry for each value.
	Plain Dict
	// Count is the number of values decoded so far.
	Count int
}

// Reset empties v and keeps its memory.
func (v *Values) Reset() {
	v.Plain.Reset()
	*v = Values{Rows: v.Rows[:0], Lens: v.Lens[:0], Ints: v.Ints[:0], Codes: v.Codes[:0], Plain: v.Plain}
}

// Mark is a position in Values.
type Mark struct{ rows, lens, ints, codes, strings, count int }

// Mark returns the end of v.
func (v *Values) Mark() Mark {
	return Mark{len(v.Rows), len(v.Lens), len(v.Ints), len(v.Codes), v.Plain.Len(), v.Count}
}

// Truncate removes the values after a position.
func (v *Values) Truncate(m Mark) {
	v.Rows, v.Lens, v.Ints, v.Codes, v.Count = v.Rows[:m.rows], v.Lens[:m.lens], v.Ints[:m.ints], v.Codes[:m.codes], m.count
	if v.Plain.Len() > m.strings {
		v.Plain.Offsets = v.Plain.Offsets[:m.strings+1]
		v.Plain.Arena = v.Plain.Arena[:v.Plain.Offsets[m.strings]]
	}
}

// Grow makes room for the numbers or codes of a whole chunk.
func (v *Values) Grow(l *Leaf, c *ChunkInfo) {
	const most = 1 << 17 // the metadata may be damaged
	switch n := int(min(c.Values-c.Nulls, most)); {
	case c.HasDict():
		v.Codes = slices.Grow(v.Codes, n)
	case l.Kind.IsInt():
		v.Ints = slices.Grow(v.Ints, n)
	}
}

// Decoder decodes pages. It is not safe for concurrent use and reuses its buffers.
type Decoder struct {
	z        *zstd.Decoder
	buf      []byte
	borrowed Body
	places   []uint32 // see DecodeSelected
}

// NewDecoder returns a decoder.
func NewDecoder() (*Decoder, error) {
	z, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxMemory(maxPageSize))
	if err != nil {
		return nil, fmt.Errorf("make zstd decoder: %w", err)
	}
	return &Decoder{z: z}, nil
}

// header is the relevant part of a page header.
type header struct {
	typ                      format.PageType
	uncompressed, compressed int64
	crc                      uint32
	hasCRC                   bool
	values                   int64
	encoding                 format.Encoding
}

func (r *compact) header() (h header) {
	sub := func(id int, typ byte) bool {
		switch {
		case id == 1 && typ == tI32:
			h.values = r.int()
		case id == 2 && typ == tI32:
			h.encoding = format.Encoding(r.int())
		default:
			return false
		}
		return true
	}
	r.each(func(id int, typ byte) bool {
		switch {
		case id == 1 && typ == tI32:
			h.typ = format.PageType(r.int())
		case id == 2 && typ == tI32:
			h.uncompressed = r.int()
		case id == 3 && typ == tI32:
			h.compressed = r.int()
		case id == 4 && typ == tI32:
			h.crc, h.hasCRC = uint32(r.int()), true
		case (id == 5 || id == 7) && typ == tStruct:
			r.each(sub)
		default:
			return false
		}
		return true
	})
	return h
}

// spare bytes follow a page in memory. The last offset of a dictionary lies within them, and zstd is faster with them.
const spare = 16

// storedPage checks the page at the start of b. It returns its body as it is stored, and the bytes after the page.
func storedPage(b []byte, c *ChunkInfo) (h header, body, rest []byte, err error) {
	r := compact{b: b}
	h = r.header()
	switch {
	case r.bad || (c.summed && !isSoundHeader(b[:len(b)-len(r.b)])):
		return h, nil, nil, damaged("page header")
	case h.compressed < 0 || h.compressed > int64(len(r.b)) || h.uncompressed < 0 || h.uncompressed > maxPageSize || h.values < 0 || h.values > maxGroupRows*16:
		return h, nil, nil, damaged("page of %d bytes, %d of them there", h.compressed, len(r.b))
	}
	body, rest = r.b[:h.compressed], r.b[h.compressed:]
	if h.hasCRC && crc32.ChecksumIEEE(body) != h.crc {
		return h, nil, nil, damaged("page checksum")
	}
	return h, body, rest, nil
}

// page reads the header of the page at the start of b. It returns the body,
// decompressed into *buf if necessary, and the bytes after the page.
func (d *Decoder) page(b []byte, want format.PageType, c *ChunkInfo, buf *[]byte) (
	h header, body, rest []byte, err error) {
	if h, body, rest, err = storedPage(b, c); err != nil {
		return h, nil, nil, err
	}
	if h.typ != want {
		return h, nil, nil, damaged("page header")
	}
	if !c.compressed {
		if h.uncompressed != h.compressed {
			return h, nil, nil, damaged("page of %d bytes in %d", h.uncompressed, h.compressed)
		}
		return h, body, rest, nil
	}
	if n := int(h.uncompressed) + spare; cap(*buf) < n && n <= maxDict+spare {
		*buf = make([]byte, 0, n+cap(*buf)/4) // a buffer that is reused must not grow for each slightly larger page
	}
	out, err := d.z.DecodeAll(body, (*buf)[:0])
	if err != nil {
		return h, nil, nil, damaged("page: %v", err)
	}
	*buf = out
	if int64(len(out)) != h.uncompressed {
		return h, nil, nil, damaged("page of %d bytes instead of %d", len(out), h.uncompressed)
	}
	return h, out, rest, nil
}

// Dict decodes the string dictionary at the start of b. The result owns its memory.
func (d *Decoder) Dict(k Kind, c *ChunkInfo, b []byte) (*Dict, error) {
	h, body, err := d.dictBody(c, b)
	if err != nil {
		return nil, err
	}
	out := &Dict{Arena: body, Offsets: make([]uint32, 0, min(h.values, int64(len(body)/4))+1)}
	if k == Fixed16 {
		if int64(len(body)) != 16*h.values {
			return nil, damaged("dictionary of %d ids in %d bytes", h.values, len(body))
		}
		for at := 0; at <= len(body); at += 16 {
			out.Offsets = append(out.Offsets, uint32(at))
		}
		return out, nil
	}
	rest, ok := splitPlain(out, body, 0, int(h.values))
	if !ok || rest != len(body) {
		return nil, damaged("dictionary of %d entries", h.values)
	}
	out.Arena, out.Gap = append(out.Arena, 0, 0, 0, 0), 4
	return out, nil
}

func (d *Decoder) dictBody(c *ChunkInfo, b []byte) (header, []byte, error) {
	if !c.HasDict() || int64(len(b)) < c.Data-c.Start {
		return header{}, nil, damaged("no dictionary page")
	}
	h, body, _, err := d.page(b[:c.Data-c.Start], format.DictionaryPage, c, new([]byte))
	if err != nil {
		return h, nil, fmt.Errorf("dictionary: %w", err)
	}
	if !c.compressed {
		body = slices.Clone(body)
	}
	return h, body, nil
}

// splitPlain appends the offsets of n length-prefixed strings in body, starting at
// offset at. The dictionary's gap of 4 skips the lengths.
func splitPlain(d *Dict, body []byte, at, n int) (end int, ok bool) {
	for range n {
		if at+4 > len(body) {
			return 0, false
		}
		size := int64(binary.LittleEndian.Uint32(body[at:]))
		at += 4
		if size > int64(len(body)-at) {
			return 0, false
		}
		d.Offsets = append(d.Offsets, uint32(at))
		at += int(size)
	}
	d.Offsets = append(d.Offsets, uint32(at)+4)
	return at, true
}

// IntDict decodes the integer dictionary at the start of b.
func (d *Decoder) IntDict(k Kind, c *ChunkInfo, b []byte) ([]int64, error) {
	h, body, err := d.dictBody(c, b)
	if err != nil {
		return nil, err
	}
	n := intSize(k)
	if k == Bool || int64(len(body)) != int64(n)*h.values {
		return nil, damaged("dictionary of %d integers in %d bytes", h.values, len(body))
	}
	out := make([]int64, h.values)
	for i := range out {
		out[i] = intAt(k, body[n*i:])
	}
	return out, nil
}

// Body is a decompressed data page. It is immutable.
type Body struct {
	encoding format.Encoding
	values   int
	data     []byte
}

// BorrowBody decompresses the data page at the start of b. The result is valid until the decoder reads another page.
func (d *Decoder) BorrowBody(c *ChunkInfo, p PageInfo, b []byte) (*Body, error) {
	body, err := d.body(c, p, b)
	d.borrowed = body
	return &d.borrowed, err
}

func (d *Decoder) body(c *ChunkInfo, p PageInfo, b []byte) (Body, error) {
	if len(b) < p.Size {
		return Body{}, damaged("page is cut off")
	}
	h, data, _, err := d.page(b[:p.Size], format.DataPage, c, &d.buf)
	return Body{h.encoding, int(h.values), data}, err
}

// Page decodes the data page at the start of b and appends its values to v. entries
// is the size of the chunk's dictionary. Row numbers in v are relative to the
// group.
func (d *Decoder) Page(v *Values, l *Leaf, c *ChunkInfo, p PageInfo, b []byte, entries int) error {
	body, err := d.body(c, p, b)
	if err != nil {
		return err
	}
	return d.Decode(v, l, c, p, &body, entries)
}

// Decode is Page for a page that is already decompressed.
func (d *Decoder) Decode(v *Values, l *Leaf, c *ChunkInfo, p PageInfo, b *Body, entries int) error {
	body, n := b.data, b.values
	var err error
	if l.List != "" {
		body, n, err = listLevels(v, l, c, body, n, p)
	} else if n != p.Rows {
		return damaged("page of %d rows instead of %d", n, p.Rows)
	} else if l.Optional {
		body, n, err = d.presence(v, c, body, p)
	}
	if err != nil {
		return err
	}
	v.Count += n
	return d.values(v, l.Kind, b.encoding, body, n, entries)
}

// presence reads the definition levels of an optional column.
func (d *Decoder) presence(v *Values, c *ChunkInfo, body []byte, p PageInfo) ([]byte, int, error) {
	levels, body, err := prefixed(body)
	if err != nil {
		return nil, 0, err
	}
	if c.Nulls == 0 {
		return body, p.Rows, nil
	}
	before := len(v.Rows)
	err = eachPresentRun(levels, p, func(first, n int, present []byte) {
		if present != nil {
			v.Rows = appendBits(v.Rows, present, first, 0, n)
			return
		}
		for row := range n {
			v.Rows = append(v.Rows, uint32(first+row))
		}
	})
	if err != nil {
		return nil, 0, damaged("levels: %v", err)
	}
	return body, len(v.Rows) - before, nil
}

// prefixed splits a page's body into levels, which have a 4-byte length prefix, and
// the rest.
func prefixed(body []byte) (levels, rest []byte, err error) {
	if len(body) < 4 {
		return nil, nil, damaged("levels are cut off")
	}
	n := int64(binary.LittleEndian.Uint32(body))
	if n > int64(len(body)-4) {
		return nil, nil, damaged("levels are cut off")
	}
	return body[4 : 4+n], body[4+n:], nil
}

// extend lengthens s by n entries with undefined values.
func extend[T any](s []T, n int) []T {
	if cap(s)-len(s) >= n {
		return s[:len(s)+n]
	}
	grown := make([]T, len(s)+n, max(len(s)+n, 2*cap(s))) // append would copy each entry of a long list five times
	copy(grown, s)
	return grown
}

// values appends n values of body.
func (d *Decoder) values(v *Values, k Kind, enc format.Encoding, body []byte, n, entries int) error {
	switch {
	case enc == format.RLEDictionary:
		return indices(v, body, n, entries)
	case enc == format.DeltaBinaryPacked && k.IsInt() && k != Bool:
		at := len(v.Ints)
		if n > (len(body)+1)*deltaBlock {
			return damaged("%d deltas in %d bytes", n, len(body))
		}
		v.Ints = extend(v.Ints, n)
		if err := decodeDelta(v.Ints[at:], body); err != nil {
			return damaged("%v", err)
		}
		return nil
	case enc != format.Plain:
		return damaged("encoding %s", enc)
	case k == Bool:
		if len(body) < (n+7)/8 {
			return damaged("%d booleans in %d bytes", n, len(body))
		}
		for i := range n {
			v.Ints = append(v.Ints, int64(body[i/8]>>(i%8)&1))
		}
		return nil
	case k.IsInt():
		size := intSize(k)
		if len(body) != n*size {
			return damaged("%d integers in %d bytes", n, len(body))
		}
		at := len(v.Ints)
		v.Ints = extend(v.Ints, n)
		out := v.Ints[at:]
		for i := range out {
			out[i] = intAt(k, body[size*i:])
		}
		return nil
	}
	return plainStrings(v, k, body, n)
}

// plainStrings appends n strings to v.Plain.
func plainStrings(v *Values, k Kind, body []byte, n int) error {
	if len(v.Plain.Offsets) == 0 {
		v.Plain.Offsets = append(v.Plain.Offsets, 0)
	}
	if len(body) > cap(v.Plain.Arena)-len(v.Plain.Arena) && n > 1 {
		v.Plain.grow(len(body))
	}
	for range n {
		text, rest, ok := nextString(k, body)
		if !ok {
			return damaged("strings are cut off")
		}
		v.Plain.Append(text)
		body = rest
	}
	return nil
}

// indices appends the n codes of a page.
func indices(v *Values, body []byte, n, entries int) error {
	if n == 0 {
		return nil
	}
	if len(body) == 0 {
		return damaged("indices are cut off")
	}
	v.Codes = extend(v.Codes, n)
	out := v.Codes[len(v.Codes)-n:]
	if _, err := decodeHybrid(out, body[1:], int(body[0])); err != nil {
		return damaged("indices: %v", err)
	}
	return indicesToCodes(out, entries)
}

// indicesToCodes checks the indices in a dictionary, and adds 1 to each.
func indicesToCodes(out []uint32, entries int) error {
	for i, c := range out {
		if c >= uint32(entries) {
			return damaged("index %d of %d entries", c, entries)
		}
		out[i] = c + 1
	}
	return nil
}
