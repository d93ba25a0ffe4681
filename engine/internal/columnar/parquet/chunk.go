package parquet

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/parquet-go/parquet-go/bloom"
	"github.com/parquet-go/parquet-go/bloom/xxhash"
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

const (
	convertedUTF8 = deprecated.UTF8
	convertedList = deprecated.List
)

// PageValues is the number of values after which a page ends, unless few remain. Smaller pages make
// the spans of a trace cheaper to fetch, larger ones compress better: pages of 2 k
// values cost 2.4 bytes a span more than 8 k, pages of 32 k save 0.7 bytes but slow
// a lookup down by half.
const PageValues = 8192

// pageCodes replaces PageValues for indices of at most a byte in files that stay. Such pages are small and decompress fast.
const pageCodes = 4 * PageValues

// maxStat is the maximum length of a string statistic. Chunks with longer bounds
// have none.
const maxStat = 64

// Dict holds byte strings: entry i is Arena[Offsets[i] : Offsets[i+1]-Gap].
type Dict struct {
	Arena   []byte
	Offsets []uint32
	Gap     uint32
}

// Len returns the number of entries.
func (d *Dict) Len() int { return max(len(d.Offsets)-1, 0) }

// Entry returns entry i, which aliases the arena.
func (d *Dict) Entry(i int) []byte { return d.Arena[d.Offsets[i] : d.Offsets[i+1]-d.Gap] }

// Append adds an entry. The dictionary must not have a gap.
func (d *Dict) Append(v []byte) {
	if len(d.Offsets) == 0 {
		d.Offsets = append(d.Offsets, 0)
	}
	if len(v) > cap(d.Arena)-len(d.Arena) {
		d.grow(len(v))
	}
	d.Arena = append(d.Arena, v...)
	d.Offsets = append(d.Offsets, uint32(len(d.Arena)))
}

// grow makes room for n more bytes. It doubles the arena, because append would copy each byte of a large one five
// times, and touch the spare memory too.
func (d *Dict) grow(n int) {
	d.Arena = append(make([]byte, 0, max(2*cap(d.Arena), len(d.Arena)+n, 32)), d.Arena...)
}

// Reset empties the dictionary and keeps its memory.
func (d *Dict) Reset() { d.Arena, d.Offsets, d.Gap = d.Arena[:0], d.Offsets[:0], 0 }

// Chunk holds the values of one column in one row group.
type Chunk struct {
	// Rows lists the rows that have a value, in ascending order. If it is nil, every
	// row has one, or with Codes every row whose code is not 0.
	Rows []uint32
	// Lens holds the number of elements of each of Rows in a LIST.
	Lens []uint32
	// Ints holds the values of integer kinds, one for each of Rows or each element.
	Ints []int64
	// Codes holds the values of other kinds: entry code-1 of Dict. 0 is null and only
	// allowed if Rows is nil.
	Codes []uint32
	Dict  *Dict
	// Plain disables the dictionary, for values that rarely repeat.
	Plain bool
	// OnePage keeps plain, long strings in one page, up to 16 MiB, so that the text that they share is compressed and
	// stored once. A reader then needs memory for all of them.
	OnePage bool
}

// Group collects the encoded chunks of one row group. Reset allows reusing it.
type Group struct {
	Rows   int
	buf    []byte
	chunks []encoded
}

// Reset empties the group for n rows and keeps its memory.
func (g *Group) Reset(n int) { g.Rows, g.buf, g.chunks = n, g.buf[:0], g.chunks[:0] }

// Size returns the number of bytes encoded so far.
func (g *Group) Size() int { return len(g.buf) }

// encoded is a finished chunk. Offsets are relative to the start of the group.
type encoded struct {
	leaf                 int
	start, end           int
	data                 int // offset of the first data page
	dict                 bool
	values, nulls        int64
	uncompressed         int64
	encodings            []format.Encoding
	codec                format.CompressionCodec
	pages                []format.PageLocation
	minV, maxV           []byte
	pageMin, pageMax     [][]byte
	pageNulls            []int64
	bounded, pageBounded bool
	distinct             int64
	bloom                *filter // nil: none
}

// filter is the bloom filter of a chunk.
type filter struct {
	bytes []byte // header and bits, until a Writer has put them aside
	at    int64  // then their position in its spool, and later in the file
	size  int
	sum   uint32
}

// Encoder encodes chunks as pages. It is not safe for concurrent use and reuses its
// buffers.
type Encoder struct {
	compact bool // spend time to save bytes
	z       *compressor
	page    []byte
	head    bytes.Buffer
	codes   []uint32
	rows    []uint32
	remap   []uint32
	order   []uint32
	table   intTable
	hashes  []uint64
	levels  []uint32
	rep     levelWriter
	def     levelWriter
	proto   thrift.CompactProtocol
	cut     func(from, to int) int // shortens pages of long strings

	longText bool // the chunk has long strings
}

// NewEncoder returns an encoder. Use zstd level 1 for blocks that will soon be
// merged, 3 for blocks that stay.
func NewEncoder(level int) (*Encoder, error) {
	z, err := newCompressor(level)
	return &Encoder{z: z, compact: level > 1}, err
}

// Close releases the encoder's memory.
func (e *Encoder) Close() error { return e.z.close() }

// Encode appends a chunk of the leaf with the given number to the group. Leaves
// must come in ascending order.
func (e *Encoder) Encode(g *Group, number int, leaf *Leaf, c Chunk) error {
	ch := encoded{leaf: number, start: len(g.buf), codec: format.Zstd}
	if leaf.Hint == Raw {
		ch.codec = format.Uncompressed
	}
	var err error
	switch {
	case leaf.Kind.IsInt():
		err = e.ints64(g, &ch, leaf, c)
	default:
		err = e.strings(g, &ch, leaf, c)
	}
	if err != nil {
		return fmt.Errorf("encode column %s: %w", leaf.Name, err)
	}
	ch.end = len(g.buf)
	g.chunks = append(g.chunks, ch)
	return nil
}

// strings encodes a chunk of codes.
func (e *Encoder) strings(g *Group, ch *encoded, leaf *Leaf, c Chunk) error {
	rows, codes := c.Rows, c.Codes
	if rows == nil && leaf.Optional && leaf.List == "" {
		rows, codes = e.present(codes)
	}
	if err := e.used(c.Dict, codes); err != nil {
		return err
	}
	e.stringStats(ch, leaf, c.Dict)
	if leaf.Bloom {
		var err error
		if ch.bloom, err = e.bloomOf(leaf, c.Dict); err != nil {
			return err
		}
	}
	ch.distinct = int64(len(e.order))
	var limit int
	limit, e.longText = e.plainPageBytes(leaf, &c, len(codes))
	defer func() { e.longText = false }()
	if limit > 0 {
		ch.encodings = []format.Encoding{format.Plain, format.RLE}
		ch.data = len(g.buf)
		if e.cut == nil { // otherwise EncodePair has set a cut for both of its columns
			e.cut = func(from, to int) int { return cutBytes(c.Dict, codes, from, to, limit) }
			defer func() { e.cut = nil }()
		}
		return e.pages(g, ch, leaf, c, rows, len(codes), func(from, to int) format.Encoding {
			for _, k := range codes[from:to] {
				e.page = appendPlain(e.page, leaf.Kind, c.Dict.Entry(int(k-1)))
			}
			return format.Plain
		})
	}
	if e.compact && len(e.order) > manyStrings {
		e.groupSimilar(c.Dict)
	}
	e.page = e.page[:0]
	for _, k := range e.order {
		e.page = appendPlain(e.page, leaf.Kind, c.Dict.Entry(int(k)))
	}
	if err := e.dictPage(g, ch, len(e.order)); err != nil {
		return err
	}
	width := indexWidth(len(e.order))
	ch.pageBounded = leaf.Kind == Fixed16 && len(codes) > 0
	return e.pages(g, ch, leaf, c, rows, len(codes), func(from, to int) format.Encoding {
		if ch.pageBounded {
			low, high := idBounds(c.Dict, codes[from:to])
			ch.pageMin, ch.pageMax = append(ch.pageMin, low), append(ch.pageMax, high)
		}
		e.codes = extend(e.codes[:0], to-from)
		indices, remap := e.codes, e.remap
		for i, k := range codes[from:to] {
			indices[i] = remap[k-1] - 1
		}
		e.page = appendHybrid(append(e.page, byte(width)), e.codes, width)
		return format.RLEDictionary
	})
}

// present returns the rows whose code is not 0, and their codes.
func (e *Encoder) present(codes []uint32) (rows, out []uint32) {
	e.rows, e.levels = extend(e.rows[:0], len(codes)), extend(e.levels[:0], len(codes))
	rows, out = e.rows, e.levels
	n := 0
	for i, k := range codes { // without a branch, which could not be predicted
		rows[n], out[n] = uint32(i), k
		n += int((k | -k) >> 31)
	}
	return rows[:n], out[:n]
}

// used sets order to the entries in order of first use, and remap to 1 + the
// position of each entry in order.
func (e *Encoder) used(d *Dict, codes []uint32) error {
	n := d.Len()
	if cap(e.remap) < n {
		e.remap = make([]uint32, n+n/4)
	}
	e.remap = e.remap[:n]
	clear(e.remap)
	e.order = e.order[:0]
	for _, k := range codes {
		if k-1 >= uint32(n) {
			return fmt.Errorf("code %d of a dictionary of %d", k, n)
		}
		if e.remap[k-1] == 0 {
			e.order = append(e.order, k-1)
			e.remap[k-1] = uint32(len(e.order))
		}
	}
	return nil
}

// groupSimilar sorts the used entries by length and text, which puts URLs and statements of one pattern next to each other.
// Entries of equal length, such as ids, stay in the order of first use, in which their indices compress better.
func (e *Encoder) groupSimilar(d *Dict) {
	size := len(d.Entry(int(e.order[0])))
	if !slices.ContainsFunc(e.order, func(k uint32) bool { return len(d.Entry(int(k))) != size }) {
		return
	}
	keys := e.hashes[:0] // length and entry
	for _, k := range e.order {
		keys = append(keys, uint64(len(d.Entry(int(k))))<<32|uint64(k))
	}
	slices.SortFunc(keys, func(a, b uint64) int {
		if a>>32 != b>>32 {
			return cmp.Compare(a, b)
		}
		return bytes.Compare(d.Entry(int(uint32(a))), d.Entry(int(uint32(b))))
	})
	for i, key := range keys {
		e.order[i], e.remap[uint32(key)] = uint32(key), uint32(i+1)
	}
	e.hashes = keys
}

func appendPlain(dst []byte, k Kind, v []byte) []byte {
	if k != Fixed16 {
		n := uint32(len(v))
		dst = append(dst, byte(n), byte(n>>8), byte(n>>16), byte(n>>24))
	}
	return append(dst, v...)
}

// idBounds returns the smallest and the largest of the entries.
func idBounds(d *Dict, codes []uint32) (low, high []byte) {
	last := uint32(0)
	for _, k := range codes {
		if k == last {
			continue
		}
		last = k
		v := d.Entry(int(k - 1))
		if low == nil || bytes.Compare(v, low) < 0 {
			low = v
		}
		if high == nil || bytes.Compare(v, high) > 0 {
			high = v
		}
	}
	return bytes.Clone(low), bytes.Clone(high)
}

// manyStrings is the number of distinct strings above which computing bounds is
// only worthwhile for files that stay, which are those with bloom filters.
const manyStrings = 1024

// stringStats sets the chunk's bounds from the used entries. Most comparisons are
// decided by the first 8 bytes.
func (e *Encoder) stringStats(ch *encoded, leaf *Leaf, d *Dict) {
	if leaf.Kind == Blob || len(e.order) == 0 || len(e.order) > manyStrings && !leaf.Bloom {
		return
	}
	low := d.Entry(int(e.order[0]))
	high := low
	lowHead, highHead := first8(low), first8(low)
	for _, k := range e.order[1:] {
		v := d.Entry(int(k))
		head := first8(v)
		if head < lowHead || head == lowHead && bytes.Compare(v, low) < 0 {
			low, lowHead = v, head
		}
		if head > highHead || head == highHead && bytes.Compare(v, high) > 0 {
			high, highHead = v, head
		}
	}
	if len(low) <= maxStat && len(high) <= maxStat {
		ch.minV, ch.maxV, ch.bounded = bytes.Clone(low), bytes.Clone(high), true
	}
}

// first8 returns the start of v as a number with the same order.
func first8(v []byte) uint64 {
	if len(v) >= 8 {
		return binary.BigEndian.Uint64(v)
	}
	var b [8]byte
	copy(b[:], v)
	return binary.BigEndian.Uint64(b[:])
}

// Bloom filters are worth their size for columns of many short values, the ids that
// people search for, and always for trace ids. Below bloomMin values the dictionary
// page is just as small. Values longer than bloomMaxLen, such as URLs and
// statements, are rarely searched by equality.
const (
	bloomMin    = 1024
	bloomMaxLen = 48
	bloomBits   = 8 // per value: 1 in 40 absent values is not excluded
)

// bloomOf returns the split-block filter of the used entries, or nil if it is not
// worth its size.
func (e *Encoder) bloomOf(leaf *Leaf, d *Dict) (*filter, error) {
	if len(e.order) < bloomMin && leaf.Kind != Fixed16 || len(e.order) == 0 {
		return nil, nil
	}
	if e.dictBytes(d) > bloomMaxLen*len(e.order) {
		return nil, nil
	}
	e.hashes = e.hashes[:0]
	for _, k := range e.order {
		e.hashes = append(e.hashes, xxhash.Sum64(d.Entry(int(k))))
	}
	f := make(bloom.SplitBlockFilter, bloom.NumSplitBlocksOf(int64(len(e.order)), bloomBits))
	f.InsertBulk(e.hashes)
	b, err := e.bloomBytes(f.Bytes())
	return &filter{bytes: b}, err
}

// dictPage writes e.page as a dictionary of n values.
func (e *Encoder) dictPage(g *Group, ch *encoded, n int) error {
	ch.dict = true
	ch.encodings = []format.Encoding{format.Plain, format.RLEDictionary, format.RLE}
	h := format.PageHeader{Type: format.DictionaryPage}
	h.DictionaryPageHeader.Set(format.DictionaryPageHeader{NumValues: int32(n), Encoding: format.Plain})
	err := e.writePage(g, ch, &h, 0)
	ch.data = len(g.buf)
	return err
}

// writePage compresses e.page, which starts with some bytes of levels, and appends it with its header.
func (e *Encoder) writePage(g *Group, ch *encoded, h *format.PageHeader, levelBytes int) (err error) {
	body := e.page
	if ch.codec == format.Zstd {
		s := section{leaf: ch.leaf, page: h.Type, encoding: h.DataPageHeader.V.Encoding}
		s.longText = e.longText && s.encoding == format.Plain
		if body, err = e.z.compress(s, e.page, levelBytes); err != nil {
			return fmt.Errorf("compress page: %w", err)
		}
	}
	h.UncompressedPageSize, h.CompressedPageSize = int32(len(e.page)), int32(len(body))
	h.CRC = int32(crc32.ChecksumIEEE(body))
	e.head.Reset()
	if err := thrift.NewEncoder(e.proto.NewWriter(&e.head)).Encode(h); err != nil {
		return fmt.Errorf("page header: %w", err)
	}
	start := len(g.buf)
	if need := start + 2*e.head.Len() + len(body); need > cap(g.buf) { // append would copy each byte five times
		g.buf = append(make([]byte, 0, 2*need), g.buf...)
	}
	g.buf = appendHeader(g.buf, e.head.Bytes())
	ch.uncompressed += int64(len(g.buf) - start + len(e.page))
	g.buf = append(g.buf, body...)
	return nil
}
