// Package traceindex finds which of many blocks may contain a trace, with one request to the bucket instead of one or more
// per block.
//
// An index covers a group of blocks with one object. A [Builder] writes it: it stores three bytes for each trace of
// each block, a fingerprint of the trace id. The traces are divided into shards by their id, and the fingerprints of a shard
// stand together, for all blocks. [Index.Find] therefore reads one shard. It never misses a block that contains the trace,
// and names a wrong one for one trace in 100,000.
//
// docs/formats/trace-index.md describes the object.
package traceindex

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

const magic = "rctltrx1"

const (
	// tracesPerShard is the number of traces of a block in a shard. It determines how many bytes a lookup reads, and how many
	// wrong blocks it names.
	tracesPerShard = 128
	maxShards      = 1 << 17
	// width is the size of a fingerprint in bytes.
	width = 3
)

// hash mixes all bits of a trace id: ids may begin with a time or with zeros.
func hash(id trace.ID) uint64 {
	x := binary.BigEndian.Uint64(id[:8])*0x9e3779b97f4a7c15 ^ binary.BigEndian.Uint64(id[8:])
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// locate returns the shard of a trace and its fingerprint.
func locate(id trace.ID, shards int) (shard int, fingerprint [width]byte) {
	h := hash(id)
	return int(h >> 32 * uint64(shards) >> 32), [width]byte{byte(h), byte(h >> 8), byte(h >> 16)}
}

// Builder writes the index of a group of blocks. Its files are in a folder that the caller removes.
type Builder struct {
	dir    string
	shards int
	counts [][]uint32 // traces by block and shard
}

// NewBuilder returns a builder for blocks with this number of traces on average.
func NewBuilder(dir string, traces int64) *Builder {
	return &Builder{dir: dir, shards: int(min(max(traces/tracesPerShard, 1), maxShards))}
}

func (b *Builder) path(block int) string { return filepath.Join(b.dir, fmt.Sprint(block)) }

// Add adds the traces of the next block.
func (b *Builder) Add(ids []trace.ID) error {
	counts, ends := make([]uint32, b.shards), make([]uint32, b.shards)
	for _, id := range ids {
		s, _ := locate(id, b.shards)
		counts[s]++
	}
	sum := uint32(0)
	for s, n := range counts {
		ends[s] = sum
		sum += n
	}
	sorted := make([]byte, width*len(ids)) // by shard
	for _, id := range ids {
		s, f := locate(id, b.shards)
		copy(sorted[width*ends[s]:], f[:])
		ends[s]++
	}
	b.counts = append(b.counts, counts)
	return os.WriteFile(b.path(len(b.counts)-1), sorted, 0o600)
}

// Write writes the index to a file.
func (b *Builder) Write(path string) (err error) {
	out, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	w := bufio.NewWriterSize(out, 1<<20)
	if _, err := w.Write(b.header()); err != nil {
		return err
	}
	blocks := make([]*bufio.Reader, len(b.counts))
	for i := range blocks {
		f, err := os.Open(b.path(i))
		if err != nil {
			return err
		}
		defer f.Close() //nolint:errcheck // only read
		blocks[i] = bufio.NewReaderSize(f, 64<<10)
	}
	var shard []byte
	for s := range b.shards {
		shard = shard[:0]
		for i, r := range blocks {
			shard = binary.AppendUvarint(shard, uint64(b.counts[i][s]))
			at := len(shard)
			shard = append(shard, make([]byte, width*b.counts[i][s])...)
			if _, err := io.ReadFull(r, shard[at:]); err != nil {
				return err
			}
		}
		if _, err := w.Write(withSum(shard)); err != nil {
			return err
		}
	}
	return w.Flush()
}

// header returns the first part of the object: the offsets of all shards.
func (b *Builder) header() []byte {
	h := append(make([]byte, 0, headerSize(b.shards)), magic...)
	h = binary.LittleEndian.AppendUint32(h, uint32(b.shards))
	h = binary.LittleEndian.AppendUint32(h, uint32(len(b.counts)))
	at := uint64(headerSize(b.shards))
	var size [binary.MaxVarintLen64]byte
	for s := range b.shards {
		h = binary.LittleEndian.AppendUint64(h, at)
		for _, counts := range b.counts {
			at += uint64(binary.PutUvarint(size[:], uint64(counts[s]))) + width*uint64(counts[s])
		}
		at += sumSize
	}
	return withSum(binary.LittleEndian.AppendUint64(h, at))
}

const (
	fixedSize = len(magic) + 8 // before the offsets
	sumSize   = 4
)

func headerSize(shards int) int { return fixedSize + 8*(shards+1) + sumSize }

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func withSum(b []byte) []byte {
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}
