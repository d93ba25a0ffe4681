package parquet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/klauspost/compress/huff0"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
)

// method is a way to fill the blocks of a zstd frame (RFC 8878). Methods are in the order of their cost.
type method uint8

const (
	stored  method = iota
	huffman        // without a search for repetitions, which finds only chance matches in most codes and levels
	fastest        // zstd level 1
	strong         // the level of the encoder
)

// section identifies parts of pages that have similar bytes.
type section struct {
	leaf     int
	page     format.PageType
	encoding format.Encoding // RLE for levels
	longText bool            // long strings in the PLAIN encoding
}

// choice is the best method for a section at the last trial.
type choice struct {
	method method
	left   int // bytes until the next trial
}

const (
	// trialPeriod is the number of pages of similar size from one trial to the next.
	trialPeriod = 32
	// window is larger than all pages except some dictionaries.
	window = 1 << 20
	// maxBlock is the most that a zstd block may expand to.
	maxBlock = 128 << 10
	// minHuffman is the size below which a table of codes costs more than it saves.
	minHuffman = 64
	// textGain bounds compressor.gain for long text. Such a column has most bytes of its block, and each method takes
	// several times as long on prose as the one before.
	textGain = 5
	// strongGain bounds compressor.gain for the method strong, which takes three or four times as long as fastest.
	strongGain = 10
)

// compressor turns pages into zstd frames. It chooses a method for each section by trying all of them on some pages.
type compressor struct {
	encoders []*zstd.Encoder // for the methods from fastest on
	huffman  huff0.Scratch
	choices  map[section]choice
	sample   int // bytes of a trial
	least    int // smaller sections are stored as they are
	untried  int // smaller sections get Huffman codes without a trial, which would be most of the time of a small file
	gain     int // a more expensive method must save 1/gain of the size
	frame    []byte
	trial    []byte
	err      error
}

func newCompressor(level int) (*compressor, error) {
	c := &compressor{choices: map[section]choice{}, sample: 2 << 10, least: 256, untried: 2 << 10, gain: 3}
	if level > 1 {
		c.sample, c.least, c.untried, c.gain = window, 0, 0, 100
	}
	c.huffman.Reuse = huff0.ReusePolicyNone
	for _, level := range slices.Compact([]int{1, level}) {
		// With WithLowerEncoderMem, a page that exceeds the window would move the whole window for each block.
		z, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.EncoderLevel(level)), zstd.WithEncoderConcurrency(1),
			zstd.WithEncoderCRC(false), zstd.WithWindowSize(window), zstd.WithAllLitEntropyCompression(true))
		if err != nil {
			return nil, fmt.Errorf("make zstd encoder: %w", err)
		}
		c.encoders = append(c.encoders, z)
	}
	return c, nil
}

func (c *compressor) close() (err error) {
	for _, z := range c.encoders {
		err = errors.Join(err, z.Close())
	}
	return err
}

// compress returns a frame that is valid until the next call. The first bytes of the page are its levels. They get blocks of
// their own if possible, because one Huffman code for levels and values fits neither.
func (c *compressor) compress(s section, page []byte, levels int) ([]byte, error) {
	header := zstd.Header{FrameContentSize: uint64(len(page)), WindowSize: window, SingleSegment: len(page) <= window}
	c.frame, c.err = header.AppendTo(c.frame[:0])
	if levels >= minHuffman && levels < len(page) {
		// Blocks with matches depend on earlier ones, so only one section of a frame may have them.
		levelSection := section{leaf: s.leaf, page: s.page, encoding: format.RLE}
		if m := c.methodOf(levelSection, page[:levels]); m < fastest {
			c.frame = c.appendBlocks(c.frame, m, page[:levels], false)
			page = page[levels:]
		}
	}
	c.frame = c.appendBlocks(c.frame, c.methodOf(s, page), page, true)
	return c.frame, c.err
}

// methodOf returns the method for a section, after a trial if one is due.
func (c *compressor) methodOf(s section, src []byte) method {
	if len(src) < c.least {
		return stored
	}
	if len(src) < c.untried {
		return huffman
	}
	best, sample, gain := c.choices[s], c.sample, c.gain
	if s.longText {
		sample = window / 4 // repetitions lie far apart
		gain = min(gain, textGain)
	}
	best.left -= len(src)
	if best.left <= 0 {
		best = choice{c.bestMethod(src[:min(sample, len(src))], gain), trialPeriod * len(src)}
	}
	c.choices[s] = best
	return best.method
}

// bestMethod tries all methods on a sample; see cheapestMethod.
func (c *compressor) bestMethod(sample []byte, gain int) method {
	sizes := make([]int, int(fastest)+len(c.encoders))
	for m := range sizes {
		sizes[m] = c.size(method(m), sample)
	}
	return cheapestMethod(sizes, gain)
}

// cheapestMethod returns the cheapest method, unless a more expensive one saves 1/gain of the size.
func cheapestMethod(sizes []int, gain int) (best method) {
	saves := func(m, instead method) bool { return sizes[m] < sizes[instead]-sizes[instead]/gain }
	for m := huffman; int(m) < len(sizes); m++ {
		if m == strong {
			gain = min(gain, strongGain)
		}
		if saves(m, best) {
			best = m
		}
	}
	if best == strong && !saves(strong, fastest) { // fastest is nearly as small, which is common on prose
		return fastest
	}
	return best
}

// appendBlocks appends src as blocks. Those of the methods from fastest on always end the frame.
func (c *compressor) appendBlocks(dst []byte, m method, src []byte, last bool) []byte {
	if m >= fastest && len(src) > 0 {
		frame := c.encoders[m-fastest].EncodeAll(src, dst)
		var header zstd.Header
		blocks, err := header.DecodeAndStrip(frame[len(dst):])
		c.err = errors.Join(c.err, err)
		return append(frame[:len(dst)], blocks...)
	}
	for ; len(src) > maxBlock; src = src[maxBlock:] {
		dst = c.appendBlock(dst, m, src[:maxBlock], false)
	}
	return c.appendBlock(dst, m, src, last)
}

// Fields of the headers of blocks and literals, see sections 3.1.1.2 and 3.1.1.3.1.1 of the RFC.
const (
	lastBlock       = 1
	compressedBlock = 2 << 1
	huffmanLiterals = 2 | 3<<2 // four streams, sizes of 18 bits
	literalsHeader  = 5        // bytes
)

// appendBlock appends a block without matches.
func (c *compressor) appendBlock(dst []byte, m method, src []byte, last bool) []byte {
	var flags uint64
	if last {
		flags = lastBlock
	}
	if m == huffman && len(src) >= minHuffman {
		coded, _, err := huff0.Compress4X(src, &c.huffman) // fails if there is no gain
		if size := literalsHeader + len(coded) + 1; err == nil && size < len(src) {
			dst = appendLittleEndian(dst, flags|compressedBlock|uint64(size)<<3, 3)
			dst = appendLittleEndian(dst, huffmanLiterals|uint64(len(src))<<4|uint64(len(coded))<<22, literalsHeader)
			return append(append(dst, coded...), 0) // number of sequences
		}
	}
	return append(appendLittleEndian(dst, flags|uint64(len(src))<<3, 3), src...)
}

// appendLittleEndian appends the n lowest bytes of v.
func appendLittleEndian(dst []byte, v uint64, n int) []byte {
	return binary.LittleEndian.AppendUint64(dst, v)[:len(dst)+n]
}

// size returns the compressed size of src.
func (c *compressor) size(m method, src []byte) int {
	c.trial = c.appendBlocks(c.trial[:0], m, src, true)
	return len(c.trial)
}
