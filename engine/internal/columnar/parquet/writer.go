package parquet

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

const magic = "PAR1"

// Writer writes row groups to a file. Leaves may be added until Close: a column
// that is added late gets a chunk of nulls in the earlier groups, because Parquet
// requires every group to list every column.
type Writer struct {
	w      io.Writer
	off    int64
	leaves []Leaf
	groups []writtenGroup
	enc    *Encoder
	err    error
	inTail bool   // the bytes that are written count for sum
	sum    uint32 // see Tail.Checksum

	familyOf func(leaf, size int) int // nil unless Cluster was called
	families []family
	deferred spool // the chunks of families
	filters  spool
}

type writtenGroup struct {
	rows   int
	at     int64
	bytes  int64
	chunks []encoded // with absolute offsets
}

// NewWriter starts a file on w. It uses the caller's encoder at Close.
func NewWriter(w io.Writer, enc *Encoder) *Writer {
	clear(enc.z.choices) // the same values always give the same file
	f := &Writer{w: w, enc: enc}
	f.write([]byte(magic))
	return f
}

func (f *Writer) write(b []byte) {
	if f.err != nil {
		return
	}
	n, err := f.w.Write(b)
	f.off += int64(n)
	if f.inTail {
		f.sum = checksum.Update(f.sum, b)
	}
	f.fail(err)
}

// fail notes the first error. Nothing is written after it.
func (f *Writer) fail(err error) {
	if err != nil && f.err == nil {
		f.err = fmt.Errorf("write Parquet file: %w", err)
	}
}

// AddLeaf adds a column and returns its number. A column that is missing in some
// groups must be optional or a list.
func (f *Writer) AddLeaf(l Leaf) int {
	f.leaves = append(f.leaves, l)
	return len(f.leaves) - 1
}

// Leaf returns column n.
func (f *Writer) Leaf(n int) *Leaf { return &f.leaves[n] }

// AddGroup writes the pages of a row group contiguously, so that one read can fetch
// it, apart from those that [Writer.Cluster] moves.
func (f *Writer) AddGroup(g *Group) error {
	if g.Rows > maxGroupRows || slices.ContainsFunc(g.chunks, func(c encoded) bool { return c.values > maxChunkValues }) {
		f.fail(fmt.Errorf("row group of %d rows is too large; readers accept %d, and %d values in a column",
			g.Rows, maxGroupRows, maxChunkValues))
	}
	w := writtenGroup{rows: g.Rows, at: f.off, bytes: int64(len(g.buf)), chunks: slices.Clone(g.chunks)}
	for i := range w.chunks {
		c := &w.chunks[i]
		f.place(c, g.buf)
		if c.bloom != nil {
			b := c.bloom.bytes
			c.bloom = &filter{at: int64(f.putAside(&f.filters, b)), size: len(b), sum: checksum.Of(b)}
		}
	}
	f.groups = append(f.groups, w)
	if f.deferred.size() >= maxDeferred {
		f.writeFamilies()
	}
	return f.err
}

// shift converts the offsets of a chunk to absolute ones.
func (c *encoded) shift(base int64) {
	c.start, c.end, c.data = c.start+int(base), c.end+int(base), c.data+int(base)
	pages := make([]format.PageLocation, len(c.pages))
	for i, p := range c.pages {
		p.Offset += base
		pages[i] = p
	}
	c.pages = pages
}

// Tail locates a file's metadata: bloom filters of ids, page indexes and footer are the
// bytes [Index, Size), so that one read opens the file. The far larger bloom filters of strings precede it.
type Tail struct {
	Index, Size int64
	Footer      int    // length of the footer including its last 8 bytes
	Checksum    uint32 // CRC-32C of [Index, Size)
}

// KeyValue is an entry of a file's key-value metadata.
type KeyValue = format.KeyValue

// Close writes null chunks for late columns, the bloom filters, the page indexes
// and the footer with the given metadata.
func (f *Writer) Close(kv ...KeyValue) (_ Tail, err error) {
	defer func() { err = errors.Join(err, f.Discard()) }()
	f.writeFamilies()
	for i := range f.groups {
		if err := f.fillMissing(&f.groups[i]); err != nil {
			return Tail{}, err
		}
	}
	f.blooms(String)
	t := Tail{Index: f.off}
	f.inTail = true
	f.blooms(Fixed16)
	t.Footer = f.writeFooter(append(slices.Clip(kv), f.checksums()))
	t.Size, t.Checksum = f.off, f.sum
	if size := t.Size - t.Index; size > MaxFooter {
		f.fail(fmt.Errorf("metadata of %d bytes; readers accept %d", size, MaxFooter))
	}
	return t, f.err
}

// fillMissing adds the chunks that a group lacks at the end of the file.
func (f *Writer) fillMissing(w *writtenGroup) error {
	if len(w.chunks) == len(f.leaves) {
		return nil
	}
	var g Group
	g.Reset(w.rows)
	have := w.chunks
	all := make([]encoded, 0, len(f.leaves))
	for n := range f.leaves {
		if len(have) > 0 && have[0].leaf == n {
			all, have = append(all, have[0]), have[1:]
			continue
		}
		l := &f.leaves[n]
		if !l.Optional && l.List == "" && w.rows > 0 {
			return fmt.Errorf("write Parquet file: required column %s is missing", l.Name)
		}
		if err := f.enc.Encode(&g, n, l, Chunk{Rows: []uint32{}, Dict: &Dict{}, Plain: true}); err != nil {
			return err
		}
		all = append(all, g.chunks[len(g.chunks)-1])
		all[n].shift(f.off)
	}
	f.write(g.buf)
	w.bytes += int64(len(g.buf))
	w.chunks = all
	return f.err
}

func (f *Writer) rowGroup(w *writtenGroup, ordinal int) format.RowGroup {
	g := format.RowGroup{NumRows: int64(w.rows), FileOffset: w.at, TotalCompressedSize: w.bytes, Ordinal: int16(ordinal)}
	g.Columns = make([]format.ColumnChunk, len(w.chunks))
	for i := range w.chunks {
		g.Columns[i] = f.columnChunk(&w.chunks[i])
		g.TotalByteSize += w.chunks[i].uncompressed
	}
	return g
}

func (f *Writer) columnChunk(c *encoded) format.ColumnChunk {
	l := &f.leaves[c.leaf]
	t, _ := l.Kind.physical()
	out := format.ColumnChunk{MetaData: format.ColumnMetaData{Type: t, Encoding: c.encodings, PathInSchema: l.path(), Codec: c.codec,
		NumValues: c.values, TotalUncompressedSize: c.uncompressed, TotalCompressedSize: int64(c.end - c.start), DataPageOffset: int64(c.data)}}
	m := &out.MetaData
	if c.dict {
		m.DictionaryPageOffset = int64(c.start)
	}
	m.Statistics = format.Statistics{NullCount: c.nulls, DistinctCount: c.distinct}
	if c.bounded {
		m.Statistics.MinValue, m.Statistics.MaxValue = c.minV, c.maxV
	}
	if c.bloom != nil {
		m.BloomFilterOffset, m.BloomFilterLength = c.bloom.at, int32(c.bloom.size)
	}
	return out
}

// blooms writes the bloom filters of the columns of a kind. Those of one column are adjacent, because a search needs all of them.
func (f *Writer) blooms(k Kind) {
	for n := range f.leaves {
		for i := range f.groups {
			if b := f.groups[i].chunks[n].bloom; b != nil && f.leaves[n].Kind == k {
				at := f.off
				f.writeFrom(&f.filters, int(b.at), b.size)
				b.at = at
			}
		}
	}
}

// bloomBytes returns a filter with its header.
func (e *Encoder) bloomBytes(bits []byte) ([]byte, error) {
	h := format.BloomFilterHeader{NumBytes: int32(len(bits)),
		Algorithm:   format.BloomFilterAlgorithm{Value: new(format.SplitBlockAlgorithm)},
		Hash:        format.BloomFilterHash{Value: new(format.XxHash)},
		Compression: format.BloomFilterCompression{Value: new(format.BloomFilterUncompressed)}}
	b, err := thrift.Marshal(&e.proto, &h)
	if err != nil {
		return nil, fmt.Errorf("encode bloom filter header: %w", err)
	}
	return append(b, bits...), nil
}
