package eval

import (
	"encoding/binary"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// SizeAttribute is the estimated memory of an attribute without its text.
const SizeAttribute = 72

func AttributesSize(list []Attribute) int64 {
	n := int64(0)
	for i := range list {
		n += SizeAttribute + int64(len(list[i].Value.Bytes))
	}
	return n
}

// Attribute is a named value in a result. It owns its memory.
type Attribute struct {
	Key   string
	Value trace.Value
}

func AppendValueKey(dst []byte, a *trace.Value) []byte {
	dst = append(dst, byte(a.Kind))
	dst = binary.BigEndian.AppendUint64(dst, uint64(a.Int))
	dst = binary.AppendUvarint(dst, uint64(len(a.Bytes)))
	return append(dst, a.Bytes...)
}

// WithAttributes returns a copy of labels with more appended.
func WithAttributes(labels []Attribute, more ...Attribute) []Attribute {
	return append(append([]Attribute(nil), labels...), more...)
}
