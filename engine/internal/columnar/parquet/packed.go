package parquet

import (
	"encoding/binary"
	"slices"

	"github.com/parquet-go/parquet-go/format"
)

// PackedGroup holds the metadata and the page indexes of the chunks of a row group. A small chunk takes about 40 bytes,
// against 230 as a [ChunkInfo] with its part of the tail. It is immutable.
type PackedGroup struct {
	rows   int
	bytes  []byte
	starts []uint32 // in bytes, by leaf
}

// Pack returns the row groups of a file from [ParseTail], without the bounds of strings. tail holds the bytes of the
// file from offset at on. The result refers to neither.
func (f *File) Pack(tail []byte, at int64) []PackedGroup {
	out := make([]PackedGroup, len(f.Groups))
	var b []byte
	for i, g := range f.Groups {
		starts := make([]uint32, len(g.Chunks))
		b = b[:0]
		for n, c := range g.Chunks {
			if !f.Leaves[n].Kind.IsInt() {
				c.Min, c.Max = nil, nil
			}
			offsets, _ := indexBytes(tail, at, c.offsets) // Pages reports a missing one
			columns, _ := indexBytes(tail, at, c.columns)
			starts[n], b = uint32(len(b)), c.appendPacked(b, offsets, columns)
		}
		out[i] = PackedGroup{g.Rows, slices.Clone(b), starts}
	}
	return out
}

func (c *ChunkInfo) appendPacked(b, offsets, columns []byte) []byte {
	flags := int64(c.codec) << 1
	if c.summed {
		flags |= 1
	}
	for _, n := range [...]int64{
		flags, c.Start, c.Data - c.Start, c.End - c.Data, c.Uncompressed, c.Values, c.Values - c.Nulls, c.Distinct,
		c.Bloom, int64(c.BloomLen), int64(c.bloomSum),
	} {
		b = binary.AppendUvarint(b, uint64(n))
	}
	for _, field := range [...][]byte{c.Min, c.Max, offsets, columns} {
		b = append(binary.AppendUvarint(b, uint64(len(field))), field...)
	}
	return b
}

// Size returns the memory of the row group in bytes.
func (g *PackedGroup) Size() int { return cap(g.bytes) + 4*len(g.starts) }

// Chunk returns the metadata of a chunk.
func (g *PackedGroup) Chunk(leaf int) (c ChunkInfo) {
	r := compact{b: g.bytes[g.starts[leaf]:]}
	next := func() int64 { return int64(r.uvarint()) }
	nextIndex := func() indexRange {
		n := len(r.bytes())
		return indexRange{int64(len(g.bytes) - len(r.b) - n), n}
	}
	flags := next()
	c.codec, c.summed = format.CompressionCodec(flags>>1), flags&1 != 0
	c.compressed = c.codec == format.Zstd
	c.Start = next()
	c.Data = c.Start + next()
	c.End = c.Data + next()
	c.Uncompressed, c.Values = next(), next()
	c.Nulls, c.Distinct = c.Values-next(), next()
	c.Bloom, c.BloomLen, c.bloomSum = next(), int(next()), uint32(next())
	c.Min, c.Max, c.offsets, c.columns = r.bytes(), r.bytes(), nextIndex(), nextIndex()
	return c
}

// Pages returns the pages of a result of Chunk.
func (g *PackedGroup) Pages(l *Leaf, c *ChunkInfo) ([]PageInfo, error) {
	return c.pages(l, g.rows, g.bytes, 0)
}
