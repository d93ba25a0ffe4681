package parquet

import (
	"bytes"
	"encoding/binary"
	"iter"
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
	// usualLead is taken for the header of a value without a match.
	usualLead = 48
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

// find returns the matches of a section in ascending order, or nil if no values start alike. A long value without a
// match has one of length 0 behind its header. The matches are valid until the next call.
func (f *prefixFinder) find(src content) []match {
	if f.latest == nil {
		f.latest = map[uint64]int{}
	}
	clear(f.latest)
	f.matches = f.matches[:0]
	b, found := src.bytes, false
	for at := len(b) - src.texts + 4; at < len(b); {
		end := at + min(int(binary.LittleEndian.Uint32(b[at-4:])), len(b)-at)
		m := f.longest(b, at, end)
		if m.length < minPrefix && end-at >= longValue {
			f.matches = append(f.matches, match{at: at + usualLead - 4, lead: usualLead})
		}
		for m.length >= minPrefix {
			found = true
			n := min(m.length, maxPrefix)
			f.matches = append(f.matches, match{m.at, n, m.offset, m.lead})
			m.at, m.length, m.lead = m.at+n, m.length-n, 0
		}
		at = end + 4
	}
	if !found {
		return nil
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

// textPart is a match, which may be empty, and the bytes up to the next part.
type textPart struct {
	match
	text []byte
	// header is that of the next value. It gets a block of its own, because codes for its arbitrary bytes would lengthen
	// those of the text.
	header []byte
	last   bool
}

// textParts divides a section at its matches, and where a block is full.
func textParts(section []byte, matches []match) iter.Seq[textPart] {
	return func(yield func(textPart) bool) {
		for at, matches := 0, matches; at < len(section); {
			var m match
			if len(matches) > 0 && matches[0].at == at {
				m, matches = matches[0], matches[1:]
			}
			at += m.length
			end, header := min(at+maxBlock/2, len(section)), 0
			if len(matches) > 0 && matches[0].at <= end {
				end = matches[0].at
				if lead := matches[0].lead; lead <= maxLead && end-lead > at {
					header = lead
				}
			}
			if !yield(textPart{m, section[at : end-header], section[end-header : end], end == len(section)}) {
				return
			}
			at = end
		}
	}
}

// appendTexts appends a section of long strings as blocks.
func (c *compressor) appendTexts(dst []byte, src content, last bool) []byte {
	matches := c.prefixes.find(src)
	if len(matches) == 0 {
		return c.appendBlocks(dst, huffman, src.bytes, last)
	}
	defer func() { c.huffman.Reuse = huff0.ReusePolicyNone }() // another frame cannot refer to the codes of this one
	for part := range textParts(src.bytes, matches) {
		header := len(dst)
		dst = appendSequence(c.appendLiterals(append(dst, 0, 0, 0), part.text), part.match)
		fields := compressedBlock | (len(dst)-header-3)<<3
		if last && part.last {
			fields |= lastBlock
		}
		dst[header], dst[header+1], dst[header+2] = byte(fields), byte(fields>>8), byte(fields>>16)
		if len(part.header) > 0 {
			dst = c.appendBlock(dst, stored, part.header, false)
		}
	}
	return dst
}

// appendLiterals appends the literals of a block. They use the Huffman codes of an earlier block of the section, unless
// new codes make them smaller.
func (c *compressor) appendLiterals(dst, text []byte) []byte {
	if len(text) >= minHuffman {
		coded, reused, err := huff0.Compress4X(text, &c.huffman) // fails if there is no gain
		if err == nil {
			kind := uint64(huffmanLiterals)
			if reused {
				kind = treelessLiterals
			}
			c.huffman.Reuse = huff0.ReusePolicyAllow
			dst = appendLittleEndian(dst, kind|uint64(len(text))<<4|uint64(len(coded))<<22, literalsHeader)
			return append(dst, coded...)
		}
		c.huffman.Reuse = huff0.ReusePolicyNone // the library may now hold codes that no block describes
	}
	return append(appendLittleEndian(dst, rawLiterals|uint64(len(text))<<4, 3), text...)
}

// Fields of sequences, see section 3.1.1.3.2 of the RFC.
const (
	singleCodes      = 0b010101_00 // literal lengths, offsets and match lengths have one code each
	matchLengthCodes = 36          // plus n is the code of lengths from 2ⁿ+3 on, for n ≥ 7
)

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
