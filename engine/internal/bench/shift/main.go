// Command shift fills a bucket with copies of a block that have other times and trace IDs. So hundreds of millions of realistic
// spans take minutes to write:
//
//	go run ./engine/internal/bench/shift -copies 100 -step 36s DIR/blocks/single-tenant/BLOCK OTHER/blocks/single-tenant
//
// The first copy starts with the original, each further one a step earlier. The copies are only for measuring: the bounds in
// their Parquet metadata are those of the original.
package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/bloom"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

func main() {
	copies := flag.Int("copies", 10, "number of copies")
	step := flag.Duration("step", time.Hour, "time between two copies; longer blocks are squeezed into it, with 0 all copies overlap")
	flag.Parse()
	for n := range *copies {
		c := blockCopy{number: n, step: *step}
		if err := c.write(flag.Arg(0), flag.Arg(1)); err != nil {
			fmt.Fprintf(os.Stderr, "shift: copy %d: %v\n", n, err)
			os.Exit(1)
		}
	}
}

// blockCopy changes a block in memory without moving any of its pages.
type blockCopy struct {
	number int
	step   time.Duration
	meta   *block.Meta
	data   []byte
}

// write copies the block in dir into the directory of a tenant.
func (c *blockCopy) write(dir, tenantDir string) (err error) {
	var files [3][]byte
	names := [3]string{block.DataName, block.ResourcesName, block.MetaName}
	for i, name := range names {
		if files[i], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	if c.meta, err = block.ParseMeta(files[2]); err != nil {
		return err
	}
	c.data, c.meta.Replaces = files[0], nil
	if c.meta.ID, err = block.NewID(); err != nil {
		return err
	}
	if err := c.change(); err != nil {
		return err
	}
	if files[2], err = c.meta.Encode(); err != nil {
		return err
	}
	to := filepath.Join(tenantDir, c.meta.ID)
	err = os.MkdirAll(to, 0o700)
	for i, name := range names {
		err = errors.Join(err, os.WriteFile(filepath.Join(to, name), files[i], 0o600))
	}
	return err
}

// shifted returns the new start of a trace. It is rounded, so that it compresses better than before.
func (c *blockCopy) shifted(t int64) int64 {
	start, scale := c.meta.Start.UnixNano(), 1.0
	if c.step > 0 {
		scale = min(1, c.step.Seconds()/c.meta.End.Sub(c.meta.Start).Seconds())
	}
	return (start + int64(scale*float64(t-start)) - int64(c.number)*int64(c.step)) &^ 0xffff
}

// change rewrites the start and the ID of every trace.
func (c *blockCopy) change() error {
	f, _, err := parquet.ParseTail(c.data, int64(len(c.data)))
	if err != nil {
		return err
	}
	var end int64
	for i := range f.Groups {
		g, chunks := &c.meta.Groups[i], f.Groups[i].Chunks
		pages, err := f.Pages(i, block.ColTraceStart, c.data, 0)
		for _, p := range pages {
			err = errors.Join(err, c.changeStarts(c.data[p.At:][:p.Size]))
		}
		if err = errors.Join(err, c.changeIDs(&chunks[block.ColTraceID], g)); err != nil {
			return err
		}
		_, longest, _ := chunks[block.ColTraceDuration].Ints(parquet.Int64)
		g.Start, g.End = c.shifted(g.Start), c.shifted(g.End)+longest
		end = max(end, g.End)
	}
	m := c.meta
	m.DataIndexCRC = crc32.Checksum(c.data[m.DataIndex:], castagnoli)
	m.Start, m.End = time.Unix(0, c.shifted(m.Start.UnixNano())), time.Unix(0, end)
	m.MinTrace, m.MaxTrace = m.Groups[0].Min, m.Groups[len(m.Groups)-1].Max
	return nil
}

func (c *blockCopy) changeStarts(page []byte) error {
	return changePage(page, 8, func(v []byte) {
		binary.LittleEndian.PutUint64(v, uint64(c.shifted(int64(binary.LittleEndian.Uint64(v)))))
	})
}

// changeIDs ends each trace ID with the number of the copy, which keeps their order.
func (c *blockCopy) changeIDs(chunk *parquet.ChunkInfo, g *block.Group) error {
	rename := func(id []byte) { binary.BigEndian.PutUint64(id[8:], uint64(c.number)) }
	rename(g.Min[:])
	rename(g.Max[:])
	filter := make(bloom.SplitBlockFilter, chunk.BloomLen/bloom.BlockSize) // its header is shorter than a block
	err := changePage(c.data[chunk.Start:chunk.Data], 16, func(id []byte) {
		rename(id)
		filter.Insert(xxhash.Sum64(id))
	})
	copy(c.data[chunk.Bloom+int64(chunk.BloomLen%bloom.BlockSize):], filter.Bytes())
	return err
}

// headerSumField precedes the checksum at the end of a page header.
const headerSumField = "\xf8\x04"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Without options, these cannot fail.
var (
	decoder, _ = zstd.NewReader(nil)
	encoder, _ = zstd.NewWriter(nil)
)

// changePage changes the values of a page in place. The rest of the page becomes a frame that decoders skip. Its content is
// chosen such that the checksum in the header is as long as before.
func changePage(page []byte, width int, change func(value []byte)) error {
	var at, sum, size int
	for i := range 4 { // the header starts with type, size, compressed size and checksum
		v, length := binary.Varint(page[at+1:])
		if i == 2 {
			size = int(v)
		}
		sum, at = at+1, at+1+length
	}
	body := page[len(page)-size:]
	values, err := decoder.DecodeAll(body, nil)
	if err != nil {
		return err
	}
	for v := range slices.Chunk(values, width) {
		change(v)
	}
	out := encoder.EncodeAll(values, nil)
	rest := size - len(out) - 8
	if rest < 4 {
		return fmt.Errorf("a page does not fit into its %d bytes", size)
	}
	copy(body, binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(out, 0x184D2A50), uint32(rest)))
	for filler := uint32(0); ; filler++ {
		binary.LittleEndian.PutUint32(body[size-4:], filler)
		if crc := binary.AppendVarint(nil, int64(int32(crc32.ChecksumIEEE(body)))); len(crc) == at-sum {
			copy(page[sum:], crc)
			if header := page[:len(page)-size]; bytes.HasSuffix(header[:len(header)-5], []byte(headerSumField)) {
				binary.LittleEndian.PutUint32(header[len(header)-5:], crc32.Checksum(header[:len(header)-5], castagnoli))
			}
			return nil
		}
	}
}
