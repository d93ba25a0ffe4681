package parquet

import (
	"bytes"
	"encoding/binary"
	"math/bits"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/huff0"
)

// Long values often start alike: with a system prompt, or with the earlier messages of a conversation. The rest is
// prose, in which a search for repetitions takes five times as long as Huffman coding and gains little. So the method
// huffman also matches the start of each long value against earlier ones. Each match begins a zstd block, which is the
// one sequence of the block; the bytes up to the next match are its literals.
//
// The shared text need not be the very start. In an event, a map or the overflow list it follows a time and some
// lengths, which differ from value to value.

const (
	// minPrefix is the shortest match. From this length on, codes of match lengths follow one rule.
	minPrefix = 131
	// maxPrefix is the longest match of one block.
	maxPrefix = maxBlock / 2
	// probeBytes is the length of the texts by which similar values are found.
	probeBytes = 64
	// maxLead is the most bytes before a match that are taken for a header instead of prose.
	maxLead = 128
)

// match says that some bytes repeat those at an offset before them.
type match struct {
	at, length, offset int
	lead               int // bytes of its value before the match, with the length of the value
}

// prefixFinder finds the values that start like an earlier one.
type prefixFinder struct {
	latest  map[uint64]int // position of a probe by its hash
	matches []match
}

// find returns the matches of a section in ascending order. They are valid until the next call.
func (f *prefixFinder) find(src content) []match {
	if f.latest == nil {
		f.latest = map[uint64]int{}
	}
	clear(f.latest)
	f.matches = f.matches[:0]
	b := src.bytes
	for at := len(b) - src.texts + 4; at < len(b); {
		end := at + min(int(binary.LittleEndian.Uint32(b[at-4:])), len(b)-at)
		for m := f.longest(b, at, end); m.length >= minPrefix; {
			n := min(m.length, maxPrefix)
			f.matches = append(f.matches, match{m.at, n, m.offset, m.lead})
			m.at, m.length, m.lead = m.at+n, m.length-n, 0
		}
		at = end + 4
	}
	return f.matches
}

// longest notes the value b[at:end] and returns its best match. Probes at several depths tell similar prompts apart.
func (f *prefixFinder) longest(b []byte, at, end int) (best match) {
	for _, depth := range [...]int{minPrefix, 512, 2048} {
		if at+depth > end {
			break
		}
		probe := at + depth - probeBytes
		key := xxhash.Sum64(b[probe:][:probeBytes]) + uint64(depth)
		from, found := f.latest[key]
		f.latest[key] = probe
		offset := probe - from
		if !found || offset > window || (offset == best.offset && probe < best.at+best.length) {
			continue
		}
		start := probe - commonSuffix(b[:from], b[at:probe])
		if length := probe - start + commonPrefix(b[from:probe], b[probe:end]); length > best.length {
			best = match{start, length, offset, start - at + 4}
		}
	}
	return best
}

func commonSuffix(a, b []byte) (n int) {
	for n < min(len(a), len(b)) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}

func commonPrefix(a, b []byte) (n int) {
	const step = 64
	most := min(len(a), len(b))
	for n+step <= most && bytes.Equal(a[n:n+step], b[n:n+step]) {
		n += step
	}
	for n < most && a[n] == b[n] {
		n++
	}
	return n
}

// appendTexts appends a section of long strings as blocks.
func (c *compressor) appendTexts(dst []byte, src content, last bool) []byte {
	matches := c.prefixes.find(src)
	if len(matches) == 0 {
		return c.appendBlocks(dst, huffman, src.bytes, last)
	}
	defer func() { c.huffman.Reuse = huff0.ReusePolicyNone }()
	for at := 0; at < len(src.bytes); {
		var m match
		if len(matches) > 0 && matches[0].at == at {
			m, matches = matches[0], matches[1:]
		}
		end := min(at+maxBlock/2+m.length, len(src.bytes))
		if len(matches) > 0 {
			end = min(end, matches[0].at)
		}
		// The header of the next value has bytes that the Huffman codes of the text lack, so it gets a block of its own.
		// Otherwise nearly every block would need new codes.
		text := end
		if len(matches) > 0 && matches[0].at == end {
			if lead := matches[0].lead; lead <= maxLead && end-lead-(at+m.length) >= minHuffman {
				text -= lead
			}
		}
		header := len(dst)
		dst = appendSequence(c.appendLiterals(append(dst, 0, 0, 0), src.bytes[at+m.length:text]), m)
		fields := compressedBlock | (len(dst)-header-3)<<3
		if last && end == len(src.bytes) {
			fields |= lastBlock
		}
		dst[header], dst[header+1], dst[header+2] = byte(fields), byte(fields>>8), byte(fields>>16)
		if text < end {
			dst = c.appendBlock(dst, stored, src.bytes[text:end], false)
		}
		at = end
	}
	return dst
}

// Fields of literals and sequences, see sections 3.1.1.3.1.1 and 3.1.1.3.2 of the RFC.
const (
	rawLiterals      = 3 << 2      // a size of 20 bits
	treelessLiterals = 3 | 3<<2    // huffmanLiterals with the codes of the last block
	singleCodes      = 0b010101_00 // literal lengths, offsets and match lengths have one code each
	matchLengthCodes = 36          // plus n is the code of lengths from 2ⁿ+3 on, for n ≥ 7
)

// codeLife bounds the use of Huffman codes to a multiple of the bytes that they were made for. Those may be unusual:
// the first block of a page has the system prompt, which may be in another language than the rest.
const codeLife = 16

// appendLiterals appends the literals of a block, with the Huffman codes of an earlier block if these suffice.
func (c *compressor) appendLiterals(dst, src []byte) []byte {
	if len(src) >= minHuffman {
		coded, reused, err := huff0.Compress4X(src, &c.huffman) // fails if there is no gain
		if err == nil {
			kind := uint64(huffmanLiterals)
			if reused {
				kind, c.codesLeft = treelessLiterals, c.codesLeft-len(src)
			} else {
				c.codesLeft = codeLife * len(src)
			}
			c.huffman.Reuse = huff0.ReusePolicyPrefer
			if c.codesLeft < 0 {
				c.huffman.Reuse = huff0.ReusePolicyNone
			}
			dst = appendLittleEndian(dst, kind|uint64(len(src))<<4|uint64(len(coded))<<22, literalsHeader)
			return append(dst, coded...)
		}
	}
	return append(appendLittleEndian(dst, rawLiterals|uint64(len(src))<<4, 3), src...)
}

// appendSequence appends the sequences of a block that starts with a match, or has none.
func appendSequence(dst []byte, m match) []byte {
	if m.length == 0 {
		return append(dst, 0)
	}
	length, offset := uint64(m.length-3), uint64(m.offset+3)
	lengthBits, offsetBits := bits.Len64(length)-1, bits.Len64(offset)-1
	dst = append(dst, 1, singleCodes, 0, byte(offsetBits), byte(matchLengthCodes+lengthBits))
	// The codes stand for the highest bits. That of the offset stays, as the mark that ends the stream.
	return appendLittleEndian(dst, length&^(1<<lengthBits)|offset<<lengthBits, (lengthBits+offsetBits)/8+1)
}
