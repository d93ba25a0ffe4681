package parquet

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"io"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

// Parquet has checksums for the bodies of pages only. The others are in places that other readers skip: a further field
// in each page header, and an entry of the footer for bloom filters. [Tail.Checksum] covers the footer and the indexes.

// checksumsKey names the entry with the checksums of the bloom filters of strings, by column and row group, in hex. It
// also says that page headers have a checksum, so that damage cannot hide one.
const checksumsKey = "ringctl.crc32c"

// headerSum is the size of the end of a page header: four bytes of checksum and the byte that ends the struct.
const headerSum = 5

// appendHeader appends an encoded page header with a further binary field, the checksum of all bytes before its value.
// The ID of the field is that of the last one plus 15.
func appendHeader(dst, header []byte) []byte {
	start := len(dst)
	dst = append(append(dst, header[:len(header)-1]...), 15<<4|tBinary, 4)
	return append(binary.LittleEndian.AppendUint32(dst, checksum.Of(dst[start:])), 0)
}

// isSoundHeader reports whether the bytes of a page header match its checksum.
func isSoundHeader(b []byte) bool {
	end := len(b) - headerSum
	return end > 0 && binary.LittleEndian.Uint32(b[end:]) == checksum.Of(b[:end])
}

// checksums returns the entry of the footer.
func (f *Writer) checksums() KeyValue {
	var sums []byte
	for n := range f.leaves {
		for i := range f.groups {
			if c := &f.groups[i].chunks[n]; c.bloom != nil && f.leaves[n].Kind == String {
				sums = binary.BigEndian.AppendUint32(sums, c.bloom.sum)
			}
		}
	}
	return KeyValue{Key: checksumsKey, Value: hex.EncodeToString(sums)}
}

// readChecksums moves the entry of the footer into the chunks. Files of earlier releases have none.
func (f *File) readChecksums() error {
	text, ok := f.Meta[checksumsKey]
	if !ok {
		return nil
	}
	delete(f.Meta, checksumsKey)
	sums, err := hex.DecodeString(text)
	if err != nil {
		return damaged("checksums: %v", err)
	}
	for n := range f.Leaves {
		for i := range f.Groups {
			c := &f.Groups[i].Chunks[n]
			c.summed = true
			if c.BloomLen == 0 || f.Leaves[n].Kind != String {
				continue
			}
			if len(sums) < 4 {
				return damaged("checksums are cut off")
			}
			c.bloomSum, sums = binary.BigEndian.Uint32(sums), sums[4:]
		}
	}
	return nil
}

// IsSoundBloom reports whether the bytes of a bloom filter of strings are those that were written.
func (c *ChunkInfo) IsSoundBloom(b Bloom) bool { return !c.summed || checksum.Of(b) == c.bloomSum }

// CheckPages reads the file from its start, and compares each page with its checksums without decompressing it.
func (f *File) CheckPages(file io.Reader) error {
	var chunks []ChunkInfo
	for _, g := range f.Groups {
		chunks = append(chunks, g.Chunks...)
	}
	slices.SortFunc(chunks, func(a, b ChunkInfo) int { return cmp.Compare(a.Start, b.Start) })
	var at int64
	var pages bytes.Buffer
	for _, c := range chunks {
		if _, err := io.CopyN(io.Discard, file, c.Start-at); err != nil {
			return err
		}
		pages.Reset()
		if _, err := io.CopyN(&pages, file, c.End-c.Start); err != nil {
			return err
		}
		at = max(at, c.End)
		for rest := pages.Bytes(); len(rest) > 0; {
			var err error
			if _, _, rest, err = storedPage(rest, &c); err != nil {
				return err
			}
		}
	}
	return nil
}
