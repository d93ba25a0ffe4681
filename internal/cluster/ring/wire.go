package ring

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Limits of decoded values. They are far above any real ring and keep a malicious
// value from exhausting the memory.
const (
	// MaxEncodedSize is the largest plain protobuf value, in bytes.
	MaxEncodedSize = 64 << 20
	// MaxEntries is the largest number of entries in one map.
	MaxEntries = 1 << 17
)

var errWire = errors.New("unexpected wire type")

// Reader iterates over the fields of a protobuf message. It accepts padded
// varints and any field order, and never reads beyond its buffer. After an
// error, Next returns false and Err the error.
//
// This package and internal/cluster/partition decode their messages by hand, because
// decoding is a large part of the work of a node in a large cluster.
type Reader struct {
	buf   []byte
	pos   int
	start int
	num   protowire.Number
	typ   protowire.Type
	err   error
}

// NewReader returns a reader of b.
func NewReader(b []byte) Reader { return Reader{buf: b} }

// Next reads the next tag. It returns false at the end and after an error.
func (r *Reader) Next() bool {
	if r.err != nil || r.pos >= len(r.buf) {
		return false
	}
	r.start = r.pos
	var n int
	r.num, r.typ, n = protowire.ConsumeTag(r.buf[r.pos:])
	r.advance(n)
	return r.err == nil
}

// advance moves past the n bytes that a function of protowire has consumed. A negative n is its error.
func (r *Reader) advance(n int) {
	if n < 0 {
		r.Fail(protowire.ParseError(n))
		return
	}
	r.pos += n
}

// Num returns the number of the current field.
func (r *Reader) Num() protowire.Number { return r.num }

// Err returns the first error and its field.
func (r *Reader) Err() error {
	if r.err == nil {
		return nil
	}
	return fmt.Errorf("protobuf field %d at byte %d: %w", r.num, r.start, r.err)
}

// Fail records err unless there is an earlier error.
func (r *Reader) Fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// Varint reads the current field as a varint.
func (r *Reader) Varint() uint64 {
	if r.typ != protowire.VarintType {
		r.Fail(errWire)
		return 0
	}
	v, n := protowire.ConsumeVarint(r.buf[r.pos:])
	r.advance(n)
	return v
}

// Bytes reads the current field as length-delimited bytes that alias the
// buffer.
func (r *Reader) Bytes() []byte {
	if r.typ != protowire.BytesType {
		r.Fail(errWire)
		return nil
	}
	b, n := protowire.ConsumeBytes(r.buf[r.pos:])
	r.advance(n)
	return b
}

// Tokens appends the current field, a packed or a single uint32, to dst. It
// truncates values to 32 bits.
func (r *Reader) Tokens(dst []uint32) []uint32 {
	if r.typ == protowire.VarintType {
		return append(dst, uint32(r.Varint()))
	}
	b := r.Bytes()
	if r.err != nil {
		return dst
	}
	out, err := appendTokens(dst, b)
	if err != nil {
		r.err = err
	}
	return out
}

// Skip skips the current field and appends its bytes, including the tag, to
// unknown.
func (r *Reader) Skip(unknown []byte) []byte {
	r.pass()
	if r.err != nil {
		return unknown
	}
	return append(unknown, r.buf[r.start:r.pos]...)
}

// pass skips the current field.
func (r *Reader) pass() { r.advance(protowire.ConsumeFieldValue(r.num, r.typ, r.buf[r.pos:])) }

// appendTokens decodes packed varints. It counts them first, eight bytes at a
// time, to allocate the exact size.
func appendTokens(dst []uint32, b []byte) ([]uint32, error) {
	n := countVarints(b)
	if len(dst) == 0 {
		dst = make([]uint32, 0, n)
	} else {
		dst = slices.Grow(dst, n) // doubles the capacity, for fields with many short runs
	}
	pos := 0
	for pos+8 <= len(b) {
		w := binary.LittleEndian.Uint64(b[pos:])
		if w&0x8080808080 == 0x80808080 { // five bytes: 15 of 16 random tokens
			dst = append(dst, uint32(w&0x7f|w>>1&0x3f80|w>>2&0x1fc000|w>>3&0xfe00000|w>>4&0xf0000000))
			pos += 5
			continue
		}
		size := (bits.TrailingZeros64(^w&0x8080808080808080) + 1) / 8
		if size > 5 || size == 0 {
			break
		}
		w &= 1<<(8*size) - 1
		w = w&0x7f | w>>1&0x3f80 | w>>2&0x1fc000 | w>>3&0xfe00000 | w>>4&0x7f0000000
		dst = append(dst, uint32(w))
		pos += size
	}
	for pos < len(b) {
		v, size := protowire.ConsumeVarint(b[pos:])
		if size < 0 {
			return dst, protowire.ParseError(size)
		}
		dst = append(dst, uint32(v))
		pos += size
	}
	return dst, nil
}

func countVarints(b []byte) int {
	n := 0
	for ; len(b) >= 8; b = b[8:] {
		n += bits.OnesCount64(^binary.LittleEndian.Uint64(b) & 0x8080808080808080)
	}
	for _, c := range b {
		if c < 0x80 {
			n++
		}
	}
	return n
}

// AppendVarintField appends a varint field, nothing for zero.
func AppendVarintField(b []byte, num protowire.Number, v uint64) []byte {
	if v == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, num, protowire.VarintType), v)
}

// AppendStringField appends a string field, nothing for an empty string.
func AppendStringField(b []byte, num protowire.Number, s string) []byte {
	if s == "" {
		return b
	}
	return protowire.AppendString(protowire.AppendTag(b, num, protowire.BytesType), s)
}

// AppendTokensField appends a packed uint32 field, nothing for an empty list.
func AppendTokensField(b []byte, num protowire.Number, tokens []uint32) []byte {
	if len(tokens) == 0 {
		return b
	}
	b = slices.Grow(b, binary.MaxVarintLen32+5*len(tokens)+2*binary.MaxVarintLen64)
	return AppendMessageField(b, num, func(b []byte) []byte {
		out := b[len(b):cap(b)] // has room to write eight bytes for the last token too
		n := 0
		for _, t := range tokens {
			w := uint64(t)
			w = w&0x7f | w&0x3f80<<1 | w&0x1fc000<<2 | w&0xfe00000<<3 | w&0xf0000000<<4
			if t >= 1<<28 { // fifteen of sixteen random tokens
				binary.LittleEndian.PutUint64(out[n:], w|0x80808080)
				n += 5
				continue
			}
			size := (bits.Len32(t|1)*9 + 64) >> 6
			binary.LittleEndian.PutUint64(out[n:], w|0x80808080&(1<<(8*size-8)-1))
			n += size
		}
		return b[:len(b)+n]
	})
}

// AppendMessageField appends a length-delimited field, also an empty one. body
// appends the message to its argument; the length is inserted afterwards, so
// that no size is calculated in advance.
func AppendMessageField(b []byte, num protowire.Number, body func([]byte) []byte) []byte {
	b = protowire.AppendTag(b, num, protowire.BytesType)
	mark := len(b)
	const room = 3 // bytes reserved for the length, exact for 16 KiB to 2 MiB
	b = append(b, 0, 0, 0)
	b = body(b)
	size := len(b) - mark - room
	var head [binary.MaxVarintLen64]byte
	n := binary.PutUvarint(head[:], uint64(size))
	if n > room {
		b = append(b, head[:n-room]...)
	}
	copy(b[mark+n:], b[mark+room:mark+room+size])
	copy(b[mark:], head[:n])
	return b[:mark+n+size]
}
