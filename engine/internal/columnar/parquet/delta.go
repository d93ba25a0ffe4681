package parquet

import (
	"encoding/binary"
	"errors"
	"math"
	"math/bits"
)

// Parameters of DELTA_BINARY_PACKED: blocks of 128 values in 4 miniblocks.
const (
	deltaBlock = 128
	deltaMini  = 32
)

// appendDelta appends vals in DELTA_BINARY_PACKED. aligned rounds widths up to 32 bits, which pays if most deltas are far smaller
// than the largest.
func appendDelta(dst []byte, vals []int64, aligned bool) []byte {
	dst = binary.AppendUvarint(dst, deltaBlock)
	dst = binary.AppendUvarint(dst, deltaBlock/deltaMini)
	dst = binary.AppendUvarint(dst, uint64(len(vals)))
	if len(vals) == 0 {
		return binary.AppendVarint(dst, 0)
	}
	dst = binary.AppendVarint(dst, vals[0])
	prev := vals[0]
	vals = vals[1:]
	var d [deltaBlock]uint64
	for len(vals) > 0 {
		n := min(len(vals), deltaBlock)
		low, high := int64(math.MaxInt64), int64(math.MinInt64)
		for i, v := range vals[:n] {
			x := v - prev
			prev = v
			d[i] = uint64(x)
			low, high = min(low, x), max(high, x)
		}
		switch {
		case low >= math.MinInt8 && high <= math.MaxInt8:
			dst = appendAlignedDeltas(dst, d[:n], 8)
		case aligned && low >= math.MinInt32 && high <= math.MaxInt32 && high-low >= 1<<26:
			dst = appendAlignedDeltas(dst, d[:n], 32)
		default:
			dst = appendDeltaBlock(dst, d[:n], low)
		}
		vals = vals[n:]
	}
	return dst
}

// appendAlignedDeltas appends a block of deltas that fit into signed integers of whole bytes. Equal deltas are the same bytes in
// all such blocks, so that they compress better than with the fewest bits.
func appendAlignedDeltas(dst []byte, d []uint64, width byte) []byte {
	low := int64(-1) << (width - 1)
	dst = append(binary.AppendVarint(dst, low), width, width, width, width)
	for _, x := range d {
		dst = appendLittleEndian(dst, x-uint64(low), int(width/8))
	}
	return append(dst, make([]byte, -len(d)&(deltaMini-1)*int(width/8))...)
}

func appendDeltaBlock(dst []byte, d []uint64, low int64) []byte {
	dst = binary.AppendVarint(dst, low)
	at := len(dst)
	dst = append(dst, 0, 0, 0, 0)
	for m := 0; m*deltaMini < len(d); m++ {
		mini := d[m*deltaMini : min((m+1)*deltaMini, len(d))]
		var or uint64
		for i := range mini {
			mini[i] -= uint64(low)
			or |= mini[i]
		}
		w := bits.Len64(or)
		dst[at+m] = byte(w)
		dst = appendBits64(dst, mini, w)
	}
	return dst
}

// appendBits64 packs up to 32 values of w bits each, padded to 32 values.
func appendBits64(dst []byte, vals []uint64, w int) []byte {
	end := len(dst) + deltaMini*w/8
	var acc uint64
	have := 0
	for _, v := range vals {
		acc |= v << have
		if have+w < 64 {
			have += w
			continue
		}
		dst = binary.LittleEndian.AppendUint64(dst, acc)
		acc = 0
		if have > 0 {
			acc = v >> (64 - have)
		}
		have += w - 64
	}
	for ; have > 0; have -= 8 {
		dst = append(dst, byte(acc))
		acc >>= 8
	}
	for len(dst) < end {
		dst = append(dst, 0)
	}
	return dst
}

var errDelta = errors.New("damaged delta data")

// decodeDelta fills out, whose length must equal the number of values in src.
func decodeDelta(out []int64, src []byte) error {
	_, err := decodeDeltaPrefix(out, src)
	return err
}

// decodeDeltaPrefix is decodeDelta, and returns the bytes after the values.
func decodeDeltaPrefix(out []int64, src []byte) ([]byte, error) {
	var head [3]uint64
	for i := range head {
		v, n := binary.Uvarint(src)
		if n <= 0 {
			return nil, errDelta
		}
		head[i], src = v, src[n:]
	}
	if head[0] != deltaBlock || head[1] != deltaBlock/deltaMini || head[2] != uint64(len(out)) {
		return nil, errDelta
	}
	prev, n := binary.Varint(src)
	if n <= 0 {
		return nil, errDelta
	}
	src = src[n:]
	if len(out) == 0 {
		return src, nil
	}
	out[0] = prev
	for out = out[1:]; len(out) > 0; {
		k := min(len(out), deltaBlock)
		rest, err := decodeDeltaBlock(out[:k], src, prev)
		if err != nil {
			return nil, err
		}
		prev, src, out = out[k-1], rest, out[k:]
	}
	return src, nil
}

func decodeDeltaBlock(out []int64, src []byte, prev int64) ([]byte, error) {
	low, n := binary.Varint(src)
	if n <= 0 || len(src) < n+4 {
		return nil, errDelta
	}
	widths := src[n : n+4]
	src = src[n+4:]
	for m := 0; m*deltaMini < len(out); m++ {
		w := int(widths[m])
		nb := deltaMini * w / 8
		if w > 64 || len(src) < nb {
			return nil, errDelta
		}
		mini := out[m*deltaMini : min((m+1)*deltaMini, len(out))]
		if w == 0 {
			for i := range mini {
				prev += low
				mini[i] = prev
			}
			continue
		}
		prev = unpackDelta(mini, src, w, low, prev)
		src = src[nb:]
	}
	return src, nil
}

// unpackDelta decodes the miniblock of w-bit deltas at the start of src and returns the last value.
func unpackDelta(out []int64, src []byte, w int, low, prev int64) int64 {
	mask := uint64(1)<<w - 1
	if w == 64 {
		mask = ^uint64(0)
	}
	if w <= 56 && len(src) >= deltaMini*w/8+8 { // one load contains each value
		for i := range out {
			bit := uint(i * w)
			prev += low + int64(binary.LittleEndian.Uint64(src[bit>>3:])>>(bit&7)&mask)
			out[i] = prev
		}
		return prev
	}
	bit := 0
	for i := range out {
		p, s := bit>>3, bit&7
		var v uint64
		if p+8 <= len(src) {
			v = binary.LittleEndian.Uint64(src[p:]) >> s
		} else {
			for k, b := range src[p:] {
				v |= uint64(b) << (8 * k)
			}
			v >>= s
		}
		if s+w > 64 {
			v |= uint64(src[p+8]) << (64 - s)
		}
		prev += low + int64(v&mask)
		out[i] = prev
		bit += w
	}
	return prev
}
