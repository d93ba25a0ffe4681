package trace

import (
	"encoding/binary"
	"math"
)

// Summary holds the fields of a span that metrics are made of. Reading it costs a fraction of [DecodeSpan]: attributes
// stay encoded until [FindSpanAttrs] looks for some of them. All slices alias the encoded span.
type Summary struct {
	TraceID    ID
	SpanID     SpanID
	ParentID   SpanID
	Start, End uint64 // as in Span
	Kind       SpanKind
	StatusCode StatusCode
	Flags      uint32

	Name          []byte
	TraceState    []byte
	StatusMessage []byte
}

// Seconds returns the duration of the span, 0 when it ends before it starts.
func (s *Summary) Seconds() float64 {
	if s.End <= s.Start {
		return 0
	}
	return float64(s.End-s.Start) / 1e9
}

// ReadSummary reads one encoded Span message into s. It checks the framing of the fields and the length of the ids,
// not what lies inside attributes, events and links.
func ReadSummary(raw []byte, s *Summary) error {
	*s = Summary{}
	for i := 0; i < len(raw); {
		if end := shortField(raw, i, 9<<3|wireBytes); end > 0 {
			i = end
			continue
		}
		start := i
		tag, next := varint(raw, i)
		if next < 0 {
			return malformedSpan(raw, start)
		}
		if tag&7 == wireBytes && tag>>3 != 0 && tag <= math.MaxUint32 {
			from, to := payload(raw, next)
			if to < 0 {
				return malformedSpan(raw, start)
			}
			i = to
			if err := s.setBytes(tag>>3, raw[from:to]); err != nil {
				return err
			}
			continue
		}
		if i = skip(raw, next, tag, 0); i < 0 {
			return malformedSpan(raw, start)
		}
		switch tag {
		case 7<<3 | wireFixed64:
			s.Start = binary.LittleEndian.Uint64(raw[next:])
		case 8<<3 | wireFixed64:
			s.End = binary.LittleEndian.Uint64(raw[next:])
		case 16<<3 | wireFixed32:
			s.Flags = binary.LittleEndian.Uint32(raw[next:])
		case 6 << 3:
			v, _ := varint(raw, next)
			s.Kind = SpanKind(v)
		}
	}
	return nil
}

func (s *Summary) setBytes(num uint64, b []byte) error {
	switch num {
	case 1:
		if len(b) != len(s.TraceID) {
			return ErrTraceID
		}
		s.TraceID = ID(b)
	case 2:
		if len(b) != len(s.SpanID) {
			return ErrSpanID
		}
		s.SpanID = SpanID(b)
	case 3:
		s.TraceState = b
	case 4:
		s.ParentID = SpanID{}
		copy(s.ParentID[:], b)
	case 5:
		s.Name = b
	case 15:
		return s.setStatus(b)
	}
	return nil
}

func (s *Summary) setStatus(b []byte) error {
	var f field
	for i := 0; i < len(b); {
		next, bad := f.next(b, i)
		if bad != nil {
			return bad.within("status", 0)
		}
		i = next
		switch f.tag {
		case 2<<3 | wireBytes:
			s.StatusMessage = f.b
		case 3 << 3:
			s.StatusCode = StatusCode(f.v)
		}
	}
	return nil
}

// FindSpanAttrs looks for attributes of an encoded Span message. found[i] is set to the value of keys[i], and left
// unchanged when the span has no such attribute. It returns the number of attributes found.
func FindSpanAttrs(span []byte, keys []string, found []Value) int {
	return findAttrs(span, 9<<3|wireBytes, keys, found)
}

// FindResourceAttrs is [FindSpanAttrs] for an encoded Resource message.
func FindResourceAttrs(resource []byte, keys []string, found []Value) int {
	return findAttrs(resource, 1<<3|wireBytes, keys, found)
}

func findAttrs(b []byte, field uint64, keys []string, found []Value) (n int) {
	var lengths uint64 // of the keys, modulo 64
	for _, key := range keys {
		lengths |= 1 << (len(key) % 64)
	}
	for i := 0; i < len(b) && n < len(keys); {
		if end := shortField(b, i, byte(field)); end > i+3 && b[i+2] == 1<<3|wireBytes && lengths>>(b[i+3]%64)&1 == 0 {
			i = end
			continue
		}
		tag, next := varint(b, i)
		if next < 0 {
			return n
		}
		if tag != field {
			if i = skip(b, next, tag, 0); i < 0 {
				return n
			}
			continue
		}
		from, to := payload(b, next)
		if to < 0 {
			return n
		}
		i = to
		n += matchAttr(b[from:to], keys, found)
	}
	return n
}

// matchAttr decodes one KeyValue message when its key is wanted.
func matchAttr(kv []byte, keys []string, found []Value) int {
	if len(kv) < 2 || kv[0] != 1<<3|wireBytes {
		return matchAttrSlow(kv, keys, found)
	}
	from, to := payload(kv, 1)
	if to < 0 {
		return 0
	}
	for k, want := range keys {
		if len(want) == to-from && want == string(kv[from:to]) {
			return matchAttrSlow(kv, keys[k:k+1], found[k:k+1])
		}
	}
	return 0
}

func matchAttrSlow(kv []byte, keys []string, found []Value) int {
	var a Attr
	if readAttr(kv, &a, 1) != nil {
		return 0
	}
	for k, want := range keys {
		if want == string(a.Key) && found[k].Kind == KindEmpty {
			found[k] = a.Value
			return 1
		}
	}
	return 0
}

// ReadAttrField decodes a field with its tag into a. It reports whether the field has the number and is an attribute.
func ReadAttrField(field []byte, number uint64, a *Attr) bool {
	tag, next := varint(field, 0)
	if next < 0 || tag != number<<3|wireBytes {
		return false
	}
	from, to := payload(field, next)
	return to == len(field) && readAttr(field[from:to], a, 1) == nil
}

// MayHaveKey reports whether a field with its tag is worth [ReadAttrField] in a search for a key. It rules out short
// attributes that consist of a key of another length and a value.
func MayHaveKey(field []byte, key string) bool {
	if len(field) >= 0x80 || len(field) < 2 || field[0]|field[1] >= 0x80 {
		return true
	}
	value := shortField(field, 2, 1<<3|wireBytes)
	return value == 0 || value-4 == len(key) || shortField(field, value, 2<<3|wireBytes) != len(field)
}

// EachResourceAttr calls f for every attribute of an encoded Resource message, up to the first malformed one.
func EachResourceAttr(resource []byte, f func(a *Attr)) {
	eachRaw(resource, 1, func(kv []byte, bad *MalformedError) bool {
		var a Attr
		if bad != nil {
			return false
		}
		if _, bad := decodeAttr(kv, &a, 1); bad != nil {
			return false
		}
		f(&a)
		return true
	})
}
