package parquet

import (
	"encoding/binary"
	"errors"
	"math/bits"
)

// minRun is the shortest repetition that is written as a run. Shorter ones stay
// bit-packed: a run costs a header and a value, and zstd compresses repeated bytes
// anyway.
const minRun = 16

// indexWidth returns the number of bits for codes below n, rounded up to 1, 2, 4,
// 8, 16, 24 or 32. Indices that straddle bytes compress worse with zstd, by 1.7
// bytes a span.
func indexWidth(n int) int {
	b := bits.Len32(uint32(max(n, 2) - 1))
	switch {
	case b <= 2:
		return b
	case b <= 4:
		return 4
	}
	return (b + 7) &^ 7
}

// appendHybrid appends vals in Parquet's RLE/bit-packing hybrid. width must be a
// result of indexWidth.
func appendHybrid(dst []byte, vals []uint32, width int) []byte {
	start, i := 0, 0
	for i+minRun <= len(vals) {
		if v := vals[i]; (v^vals[i+1])|(v^vals[i+minRun/2])|(v^vals[i+minRun-1]) != 0 { // no run starts here
			i++
			continue
		}
		r := runLength(vals[i:])
		pad := -(i - start) & 7
		if r-pad < minRun {
			i += r
			continue
		}
		i += pad
		dst = appendPacked(dst, vals[start:i], width)
		dst = appendRun(dst, vals[i], r-pad, width)
		i += r - pad
		start = i
	}
	return appendPacked(dst, vals[start:], width)
}

func runLength(v []uint32) int {
	first := v[0]
	for i := 1; i < len(v); i++ {
		if v[i] != first {
			return i
		}
	}
	return len(v)
}

// appendRun appends v n times.
func appendRun(dst []byte, v uint32, n, width int) []byte {
	if n == 0 {
		return dst
	}
	dst = binary.AppendUvarint(dst, uint64(n)<<1)
	for w := 0; w < width; w += 8 {
		dst = append(dst, byte(v>>w))
	}
	return dst
}

// appendPacked appends vals bit-packed, padded with zeros to a multiple of 8.
func appendPacked(dst []byte, vals []uint32, width int) []byte {
	if len(vals) == 0 {
		return dst
	}
	groups := (len(vals) + 7) / 8
	dst = binary.AppendUvarint(dst, uint64(groups)<<1|1)
	n := len(dst)
	dst = append(dst, make([]byte, groups*width)...)
	out := dst[n:]
	switch width {
	case 8:
		for i, v := range vals {
			out[i] = byte(v)
		}
	case 16:
		for i, v := range vals {
			binary.LittleEndian.PutUint16(out[2*i:], uint16(v))
		}
	case 24:
		for i, v := range vals {
			out[3*i], out[3*i+1], out[3*i+2] = byte(v), byte(v>>8), byte(v>>16)
		}
	case 32:
		for i, v := range vals {
			binary.LittleEndian.PutUint32(out[4*i:], v)
		}
	default: // 1, 2 and 4 bits divide a byte
		for i, v := range vals {
			bit := i * width
			out[bit>>3] |= byte(v) << (bit & 7)
		}
	}
	return dst
}

var errHybrid = errors.New("damaged run-length data")

// decodeHybrid fills out with values of the given width and returns the remaining
// bytes. It does not limit the values.
func decodeHybrid(out []uint32, src []byte, width int) ([]byte, error) {
	for len(out) > 0 {
		n, packed, run, rest, err := nextRun(src, width)
		if err != nil {
			return nil, err
		}
		n = min(n, len(out))
		if packed {
			unpack(out[:n], run, width)
		} else {
			v := uint32(loadWord(src, len(src)-len(rest)-len(run)) & (1<<(8*len(run)) - 1))
			for i := range out[:n] {
				out[i] = v
			}
		}
		src, out = rest, out[n:]
	}
	return src, nil
}

// unpack reads len(out) bit-packed values. src must be long enough.
func unpack(out []uint32, src []byte, width int) {
	switch width {
	case 0:
		clear(out)
	case 8:
		src = src[:len(out)]
		for i := range out {
			out[i] = uint32(src[i])
		}
	case 16:
		for i := range out {
			out[i] = uint32(binary.LittleEndian.Uint16(src[2*i:]))
		}
	case 24:
		for i := range out {
			out[i] = uint32(src[3*i]) | uint32(src[3*i+1])<<8 | uint32(src[3*i+2])<<16
		}
	case 32:
		for i := range out {
			out[i] = binary.LittleEndian.Uint32(src[4*i:])
		}
	case 1, 2, 4:
		mask := uint32(1)<<width - 1
		for i := range out {
			bit := i * width
			out[i] = uint32(src[bit>>3]) >> (bit & 7) & mask
		}
	default:
		var acc uint64
		var have, p int
		mask := uint64(1)<<width - 1
		for i := range out {
			for have < width {
				acc |= uint64(src[p]) << have
				have, p = have+8, p+1
			}
			out[i] = uint32(acc & mask)
			acc, have = acc>>width, have-width
		}
	}
}

// appendPresence appends the definition levels of rows [from, to). present lists
// the rows with a value, ascending and absolute.
func appendPresence(dst []byte, present []uint32, from, to int) []byte {
	n := to - from
	switch {
	case len(present) == n:
		return appendRun(dst, 1, n, 1)
	case len(present) == 0:
		return appendRun(dst, 0, n, 1)
	case len(present)*32 < n:
		return appendSparsePresence(dst, present, from, to)
	}
	groups := (n + 7) / 8
	dst = binary.AppendUvarint(dst, uint64(groups)<<1|1)
	at := len(dst)
	dst = append(dst, make([]byte, groups)...)
	out := dst[at:]
	for _, r := range present {
		r -= uint32(from)
		out[r>>3] |= 1 << (r & 7)
	}
	return dst
}

// appendSparsePresence writes presence as runs, so that its cost depends on the
// number of values.
func appendSparsePresence(dst []byte, present []uint32, from, to int) []byte {
	next := from
	for i := 0; i < len(present); {
		j := i + 1
		for j < len(present) && present[j] == present[j-1]+1 {
			j++
		}
		dst = appendRun(dst, 0, int(present[i])-next, 1)
		dst = appendRun(dst, 1, j-i, 1)
		next = int(present[j-1]) + 1
		i = j
	}
	return appendRun(dst, 0, to-next, 1)
}

// appendBits appends base plus the position of each set bit in [from, to).
func appendBits(rows []uint32, src []byte, base, from, to int) []uint32 {
	for at := from &^ 63; at < to; at += 64 {
		rows = appendWord(rows, loadWord(src, at/8), base+at, from-at, to-at)
	}
	return rows
}

// appendWord is appendBits for one word. The range may extend beyond it.
func appendWord(rows []uint32, word uint64, base, from, to int) []uint32 {
	for word &= ^uint64(0) << max(from, 0) & (^uint64(0) >> max(64-to, 0)); word != 0; word &= word - 1 {
		rows = append(rows, uint32(base+bits.TrailingZeros64(word)))
	}
	return rows
}
