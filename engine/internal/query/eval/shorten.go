package eval

import (
	"bytes"
	"fmt"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// MaxShown is the size of the longest text that searches and lists of values show whole. Tempo stores no more.
	MaxShown = 2048
	// shownStart leaves room for the mark within MaxShown, so a text that was shortened is not shortened again.
	shownStart = MaxShown - 64
)

// Shorten returns what a list shows of a text: the text itself, or [Abbreviate] of one that exceeds [MaxShown].
func Shorten(text []byte) []byte {
	if len(text) <= MaxShown {
		return text
	}
	return Abbreviate(trace.StringValue(text), shownStart)
}

// label returns a value as the label of a series, with memory of its own.
func label(v Value) trace.Value {
	if a := v.Attribute(); len(a.Bytes) > MaxShown {
		return trace.StringValue(Abbreviate(a, shownStart))
	}
	return v.OwnedAttribute()
}

// Abbreviate returns the first n bytes of a longer string, its size, and a hash that keeps different values apart. For
// other values, it leaves out the first bytes.
func Abbreviate(v trace.Value, n int) []byte {
	var start []byte
	if v.Kind == trace.KindString {
		start = bytes.ToValidUTF8(v.Bytes[:n], nil) // a copy
	}
	return fmt.Appendf(start, "… (%d bytes, hash %016x)", len(v.Bytes), Fingerprint(&v))
}
