package recent

import (
	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/trace"
)

// attrKey holds the columns and the last use of a key of span attributes.
type attrKey struct {
	column     *column // the first of its types; nil: none
	nextRow    uint32  // the row after the last one with the key
	follower   uint32  // code of the key after this one in that row
	overflowed uint32  // values in the overflow list
}

// Up to cachedKeys, the keys of a head and their columns stay in the processor's cache. With more, each attribute would
// wait for memory several times in a row. So an unexpected key starts a batch of up to keysAtOnce lookups.
const (
	cachedKeys = 1024
	keysAtOnce = 16
)

// keyCodes returns the positions of the keys of a span in h.keys, and adds those that are new. It first expects each
// key to follow the same one as last time, which needs no hash. The result is valid until the next call.
func (h *head) keyCodes(attrs []trace.Attr) []uint32 {
	codes, last := h.codes[:0], uint32(0)
	for len(codes) < len(attrs) {
		known, rest, expected := len(codes), attrs[len(codes):], h.keys[last].follower
		switch {
		case expected != 0 && string(h.over.key.Entry(int(expected-1))) == string(rest[0].Key):
			codes, last = append(codes, expected), expected
			continue
		case len(h.keys) <= cachedKeys:
			codes = append(codes, h.keyCode(rest[0].Key))
		default:
			codes = h.appendKeyCodes(codes, rest[:min(len(rest), keysAtOnce)])
		}
		for _, code := range codes[known:] {
			h.keys[last].follower, last = code, code
		}
	}
	h.codes = codes
	return codes
}

// appendKeyCodes looks up some keys and loads their columns, so that the waits overlap; see [parquet.Prepare].
func (h *head) appendKeyCodes(codes []uint32, attrs []trace.Attr) []uint32 {
	var lookups [keysAtOnce]parquet.Lookup
	for i := range attrs {
		lookups[i] = parquet.Lookup{In: &h.over.key, Value: attrs[i].Key}
	}
	parquet.Prepare(lookups[:len(attrs)])
	for i := range attrs {
		codes = append(codes, h.withKey(lookups[i].Code()))
	}
	var columns [keysAtOnce]*column
	for i, code := range codes[len(codes)-len(attrs):] {
		columns[i] = h.keys[code].column
	}
	for _, c := range columns[:len(attrs)] {
		if c != nil && len(c.rows) > 0 {
			h.loaded += int(c.Type) + len(c.codes) + int(c.rows[len(c.rows)-1])
		}
	}
	return codes
}

// keyCode returns the position of a key in h.keys, and adds the key if it is new.
func (h *head) keyCode(key []byte) uint32 { return h.withKey(h.over.key.Code(key)) }

// withKey adds an entry to h.keys if a code of h.over.key is new, and returns the code.
func (h *head) withKey(code uint32) uint32 {
	if int(code) == len(h.keys) {
		h.keys = append(h.keys, attrKey{})
	}
	return code
}
