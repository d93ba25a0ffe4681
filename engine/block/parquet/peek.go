package parquet

import (
	"hash/crc32"

	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
)

// minPeek is the size of a page from which decompressing its levels twice costs little.
const minPeek = 32 << 10

// LacksRows reports whether no row of a bitmap has a value in the data page at the start of b, such as no root span a
// database statement. It decompresses only the first zstd block, which has just the levels in most large pages; see
// compressor.compress. It returns false if that does not tell, and leaves damage to the reader of the whole page.
func (d *Decoder) LacksRows(l *Leaf, c *ChunkInfo, p PageInfo, b []byte, rows []uint64) bool {
	if !l.Optional || l.List != "" || c.Nulls == 0 || !c.compressed || len(b) < p.Size {
		return false
	}
	r := compact{b: b[:p.Size]}
	h := r.header()
	if r.bad || h.typ != format.DataPage || h.uncompressed < minPeek || h.values != int64(p.Rows) ||
		h.compressed != int64(len(r.b)) || !h.hasCRC {
		return false
	}
	levels, _, err := prefixed(d.firstBlock(r.b))
	if err != nil {
		return false
	}
	found := false
	err = eachPresentRun(levels, p, func(first, n int, present []byte) {
		for at := 0; at < n && !found; at += 64 {
			found = presentWord(present, at, n)&bitsFrom(rows, first+at) != 0
		}
	})
	return err == nil && !found && crc32.ChecksumIEEE(r.b) == h.crc && (!c.summed || isSoundHeader(b[:p.Size-len(r.b)]))
}

// firstBlock returns the content of the first block of a frame if that is a small part of the frame, else nil.
func (d *Decoder) firstBlock(frame []byte) []byte {
	const blockHeader = 3
	var h zstd.Header
	blocks, err := h.DecodeAndStrip(frame)
	if err != nil || !h.FirstBlock.OK || h.FirstBlock.Last || 4*(blockHeader+h.FirstBlock.CompressedSize) > len(blocks) {
		return nil
	}
	d.peeked, err = (&zstd.Header{WindowSize: window}).AppendTo(d.peeked[:0])
	if err != nil {
		return nil
	}
	at := len(d.peeked)
	d.peeked = append(d.peeked, blocks[:blockHeader+h.FirstBlock.CompressedSize]...)
	d.peeked[at] |= lastBlock
	d.buf, err = d.z.DecodeAll(d.peeked, d.buf[:0])
	if err != nil {
		return nil
	}
	return d.buf
}
