package parquet

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/klauspost/compress/huff0"
)

// Fields of literals, see section 3.1.1.3.1 of RFC 8878.
const (
	rawLiterals      = 3 << 2   // a size of 20 bits
	treelessLiterals = 3 | 3<<2 // huffmanLiterals with the codes of an earlier block
	jumpTable        = 6        // bytes for the sizes of three streams
	maxCodeBits      = 11
)

// About sampleBytes of a section are counted, in runs of sampleRun.
const (
	sampleBytes = 64 << 10
	sampleRun   = 64
)

// noCode stands for a byte without a code. With a scale of 0, it sets the highest bit of its group in encode.
const noCode = math.MaxUint64

// textCoder writes long text as the literals of zstd blocks. For each section, call begin, then count for each text,
// then chooseCodes, then appendLiterals for each text.
//
// Package huff0 chooses and describes the Huffman codes. Its own encoder counts all bytes before it writes them, and
// takes about twice as long (BenchmarkLiterals). This one counts a sample, so it may meet a byte without a code, and
// then chooses new codes. Such a byte keeps a code in later sections, so that happens less than 256 times for a chunk.
// Codes for all bytes from the start would make the text a few percent larger.
type textCoder struct {
	counts       [256]uint32 // of the sample; at least 1 for the bytes of the alphabet
	stride, skip int         // bytes from one run of the sample to the next; up to the next one

	// codes has the code of each byte, and scales has 2 to the power of its length.
	codes, scales [256]uint64
	hasCodes      bool
	table         []byte // describes the codes; empty once a block has it
	scratch       huff0.Scratch
	// stream holds the codes of a quarter of a block. With this size, writing a word needs no check of its position.
	stream [1<<16 + 8]byte
}

// forgetAlphabet lets the next section have codes only for its own bytes.
func (h *textCoder) forgetAlphabet() { clear(h.counts[:]) }

// begin starts a section of a size.
func (h *textCoder) begin(size int) {
	for b, n := range h.counts {
		h.counts[b] = min(n, 1)
	}
	h.stride, h.skip = sampleRun+size/sampleBytes*sampleRun, 0
}

// count adds to the sample.
func (h *textCoder) count(text []byte) {
	if len(text) < minHuffman {
		return
	}
	for ; h.skip < len(text); h.skip += h.stride {
		for _, b := range text[h.skip:min(h.skip+sampleRun, len(text))] {
			h.counts[b]++
		}
	}
	h.skip -= len(text)
}

// chooseCodes makes codes for the counts. There are none if all bytes are equal, or all are equally frequent.
func (h *textCoder) chooseCodes() {
	err := h.scratch.BuildCTable(&h.counts)
	if err == nil {
		h.table, err = h.scratch.AppendTable(h.table[:0])
	}
	h.hasCodes = err == nil
	if h.hasCodes {
		h.assignCodes(h.lengths())
	}
}

// lengths returns the length of each code. Package huff0 tells only the size of a text with given frequencies. For the
// frequencies 8, 8×16, 8×16² and so on, each hexadecimal digit of that size is the length of one code.
func (h *textCoder) lengths() (lengths [256]uint8) {
	const digits = 7 // the package counts the bits in a uint32
	used := make([]byte, 0, len(h.counts))
	for b, n := range h.counts {
		if n > 0 {
			used = append(used, byte(b))
		}
	}
	var probe [256]uint32
	for some := range slices.Chunk(used, digits) {
		for i, b := range some {
			probe[b] = 8 << (4 * i)
		}
		size := h.scratch.EstimateSize(&probe)
		for i, b := range some {
			lengths[b], probe[b] = uint8(size>>(4*i)&15), 0
		}
	}
	return lengths
}

// assignCodes sets the codes for some lengths. As section 4.2.1.3 of the RFC prescribes, they ascend from the longest
// to the shortest, and by byte within one length.
func (h *textCoder) assignCodes(lengths [256]uint8) {
	var count, next [maxCodeBits + 1]uint64
	for _, length := range lengths {
		count[length]++
	}
	for length := maxCodeBits; length > 1; length-- {
		next[length-1] = (next[length] + count[length]) / 2
	}
	for b, length := range lengths {
		h.codes[b], h.scales[b] = noCode, 0
		if length > 0 {
			h.codes[b], h.scales[b] = next[length], 1<<length
			next[length]++
		}
	}
}

// appendLiterals appends a text of at most maxBlock bytes as the literals of a block.
func (h *textCoder) appendLiterals(dst, text []byte) []byte {
	header := len(dst)
	for try := 0; try < 2 && h.hasCodes && len(text) >= minHuffman; try++ {
		var complete bool
		dst, complete = h.appendStreams(append(extend(dst[:header], literalsHeader), h.table...), text)
		if !complete {
			for _, b := range text {
				h.counts[b] = max(h.counts[b], 1)
			}
			h.chooseCodes()
			continue
		}
		size, kind := len(dst)-header-literalsHeader, uint64(treelessLiterals)
		if size >= len(text) {
			break
		}
		if len(h.table) > 0 {
			kind, h.table = huffmanLiterals, h.table[:0]
		}
		putLittleEndian(dst[header:][:literalsHeader], kind|uint64(len(text))<<4|uint64(size)<<22)
		return dst
	}
	return append(appendLittleEndian(dst[:header], rawLiterals|uint64(len(text))<<4, 3), text...)
}

// appendStreams appends the codes of each quarter of a text, and reports whether all its bytes have one.
func (h *textCoder) appendStreams(dst, text []byte) (_ []byte, complete bool) {
	sizes, quarter := len(dst), (len(text)+3)/4
	dst = extend(dst, jumpTable)
	for i := range 4 {
		stream := h.encode(text[i*quarter : min((i+1)*quarter, len(text))])
		if stream == nil {
			return dst, false
		}
		if 2*i < jumpTable {
			binary.LittleEndian.PutUint16(dst[sizes+2*i:], uint16(len(stream)))
		}
		dst = append(dst, stream...)
	}
	return dst, true
}

// encode returns the codes of src from its last byte to its first, and the bit 1 that marks their end. The result is
// valid until the next call. It is nil if a byte has no code.
//
// Five codes fit into a word beside the bits of an unfinished byte. They are first joined on their own, so that the
// processor can work on several such groups at once. A group has that mark too, which spares summing the lengths.
// Multiplying is faster than shifting by a variable on some processors.
func (h *textCoder) encode(src []byte) []byte {
	at, word, filled := uint(0), uint64(1), uint(0) // the mark is bit number filled%8 of word
	for len(src) >= 5 {
		n := len(src)
		group := h.join(h.join(h.join(h.join(h.join(1, src[n-5]), src[n-4]), src[n-3]), src[n-2]), src[n-1])
		if int64(group) < 0 {
			return nil
		}
		src = src[:n-5]
		word += (group - 1) << (filled % 8)
		filled = filled%8 + uint(bits.Len64(group|1)-1)
		binary.LittleEndian.PutUint64(h.stream[at&0xffff:], word)
		at, word = at+filled/8, word>>(filled&56)
	}
	group := uint64(1)
	for _, b := range src {
		group = h.join(group, b)
	}
	if int64(group) < 0 {
		return nil
	}
	word += (group - 1) << (filled % 8)
	binary.LittleEndian.PutUint64(h.stream[at:], word)
	return h.stream[:int(at)+(bits.Len64(word)+7)/8]
}

// join puts the code of a byte below those of a group.
func (h *textCoder) join(group uint64, b byte) uint64 { return group*h.scales[b] + h.codes[b] }

// putLittleEndian fills dst with the lowest bytes of v.
func putLittleEndian(dst []byte, v uint64) {
	for i := range dst {
		dst[i] = byte(v >> (8 * i))
	}
}
