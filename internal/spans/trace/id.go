package trace

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
)

// ID is a trace id. The zero ID is invalid.
type ID [16]byte

// SpanID is a span id. The zero SpanID is invalid as an id and means "no parent" in
// parent ids.
type SpanID [8]byte

// ErrID reports a malformed id.
var ErrID = errors.New("invalid id")

// ParseID parses 1 to 32 hex digits and pads them with zeros on the left, which
// converts the 64-bit ids of older tracers.
func ParseID(s string) (ID, error) {
	var id ID
	if err := parseHex(id[:], s); err != nil {
		return ID{}, fmt.Errorf("trace id %q: %w", clip(s), err)
	}
	return id, nil
}

// ParseSpanID parses 1 to 16 hex digits and pads them with zeros on the left.
func ParseSpanID(s string) (SpanID, error) {
	var id SpanID
	if err := parseHex(id[:], s); err != nil {
		return SpanID{}, fmt.Errorf("span id %q: %w", clip(s), err)
	}
	return id, nil
}

func parseHex(dst []byte, s string) error {
	if len(s) == 0 || len(s) > 2*len(dst) {
		return fmt.Errorf("%w: want 1 to %d hex digits, got %d characters", ErrID, 2*len(dst), len(s))
	}
	at := 2*len(dst) - len(s) // position in half bytes
	for i := range len(s) {
		d, ok := hexDigit(s[i])
		if !ok {
			return fmt.Errorf("%w: %q is not a hex digit", ErrID, s[i:i+1])
		}
		if at%2 == 0 {
			d <<= 4
		}
		dst[at/2] |= d
		at++
	}
	return nil
}

func hexDigit(c byte) (byte, bool) {
	switch {
	case '0' <= c && c <= '9':
		return c - '0', true
	case 'a' <= c && c <= 'f':
		return c - 'a' + 10, true
	case 'A' <= c && c <= 'F':
		return c - 'A' + 10, true
	}
	return 0, false
}

// clip shortens untrusted text in an error message.
func clip(s string) string {
	if len(s) > 48 {
		return s[:48] + "…"
	}
	return s
}

// String returns 32 lower-case hex digits.
func (id ID) String() string { return hex.EncodeToString(id[:]) }

// IsZero reports whether all bytes are zero.
func (id ID) IsZero() bool { return id == ID{} }

// Compare orders IDs by their bytes, as blocks do.
func (id ID) Compare(other ID) int { return bytes.Compare(id[:], other[:]) }

// String returns 16 lower-case hex digits.
func (id SpanID) String() string { return hex.EncodeToString(id[:]) }

// IsZero reports whether all bytes are zero.
func (id SpanID) IsZero() bool { return id == SpanID{} }

const (
	fnvOffset = 2166136261
	fnvPrime  = 16777619
)

// Token returns the position of a trace on the rings: the 32-bit FNV-1 hash of the
// tenant and the id, as in Tempo.
func Token(tenant string, id ID) uint32 {
	h := uint32(fnvOffset)
	for i := range len(tenant) {
		h = h*fnvPrime ^ uint32(tenant[i])
	}
	for _, c := range id {
		h = h*fnvPrime ^ uint32(c)
	}
	return h
}
