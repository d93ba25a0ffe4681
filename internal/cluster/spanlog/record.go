package spanlog

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Fields of Tempo's PushBytesRequest. A record's value is one such message; its key is the tenant ID.
const (
	fieldTraces = 2 // bytes of one trace each (OTLP TracesData)
	fieldIDs    = 3 // their trace IDs
)

// Encoder builds the values of records.
type Encoder struct{ value []byte }

// Add appends a trace.
func (e *Encoder) Add(id trace.ID, otlp []byte) {
	e.value = protowire.AppendTag(e.value, fieldTraces, protowire.BytesType)
	e.value = protowire.AppendBytes(e.value, otlp)
	e.value = protowire.AppendTag(e.value, fieldIDs, protowire.BytesType)
	e.value = protowire.AppendBytes(e.value, id[:])
}

// Len returns the size of the value so far.
func (e *Encoder) Len() int { return len(e.value) }

// Take returns a copy of the value and starts a new one in the same memory.
func (e *Encoder) Take() []byte {
	v := bytes.Clone(e.value)
	e.value = e.value[:0]
	return v
}

var errRecord = errors.New("not a Tempo push request")

// Decode appends the spans of a record's value to dst as one OTLP message. Messages of repeated fields can be
// concatenated, so the spans are copied as they are.
func Decode(dst, value []byte) ([]byte, error) {
	dst = slices.Grow(dst, len(value))
	for len(value) > 0 {
		num, typ, n := protowire.ConsumeTag(value)
		if n < 0 {
			return dst, fmt.Errorf("%w: %w", errRecord, protowire.ParseError(n))
		}
		value = value[n:]
		if num != fieldTraces || typ != protowire.BytesType {
			if n = protowire.ConsumeFieldValue(num, typ, value); n < 0 {
				return dst, fmt.Errorf("%w: %w", errRecord, protowire.ParseError(n))
			}
			value = value[n:]
			continue
		}
		otlp, n := protowire.ConsumeBytes(value)
		if n < 0 {
			return dst, fmt.Errorf("%w: %w", errRecord, protowire.ParseError(n))
		}
		dst, value = append(dst, otlp...), value[n:]
	}
	return dst, nil
}

// Damaged reports whether an error says that a record can never be stored.
func Damaged(err error) bool {
	var malformed *trace.MalformedError
	return errors.Is(err, errRecord) || errors.Is(err, tenant.ErrInvalid) || errors.As(err, &malformed)
}
