package recent

// attrKey holds the columns and the last use of a key of span attributes.
type attrKey struct {
	column     *column // the first of its types; nil: none
	nextRow    uint32  // the row after the last one with the key
	follower   uint32  // code of the key after this one in that row
	overflowed uint32  // values in the overflow list
}

// keyAfter is keyCode for the key that follows another one, or 0 for none, in a span. It first expects the same key as
// last time, which needs no hash.
func (h *head) keyAfter(last uint32, key []byte) uint32 {
	code := h.keys[last].follower
	if code == 0 || string(h.over.key.Entry(int(code-1))) != string(key) {
		code = h.keyCode(key)
		h.keys[last].follower = code
	}
	return code
}

// keyCode returns the position of a key in h.keys, and adds the key if it is new.
func (h *head) keyCode(key []byte) uint32 {
	code := h.over.key.Code(key)
	if int(code) == len(h.keys) {
		h.keys = append(h.keys, attrKey{})
	}
	return code
}
