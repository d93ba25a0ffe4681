package trace

import (
	"encoding/binary"
	"iter"
	"math"
	"unicode/utf8"
)

// ValueKind is the type of an attribute value.
type ValueKind uint8

// The kinds of OTLP's AnyValue. KindUnknown is any other member, such as an index
// into the string table of a profile.
const (
	KindEmpty ValueKind = iota
	KindString
	KindBool
	KindInt
	KindDouble
	KindBytes
	KindArray
	KindMap
	KindUnknown
)

// String returns a lower-case name.
func (k ValueKind) String() string {
	names := [...]string{"empty", "string", "bool", "int", "double", "bytes", "array", "map", "unknown"}
	if int(k) < len(names) {
		return names[k]
	}
	return "invalid"
}

// Value is an attribute value. Kind determines which fields are used:
//
//	KindString, KindBytes  Bytes
//	KindInt                Int
//	KindBool               Int, 0 or 1
//	KindDouble             Int holds the IEEE 754 bits, see Float
//	KindArray, KindMap     Bytes is the encoded ArrayValue or KeyValueList
//	KindUnknown            Bytes is the encoded AnyValue
//
// Bytes aliases the input.
type Value struct {
	Bytes []byte
	Int   int64
	Kind  ValueKind
}

// Attr is an attribute. Key aliases the input. Its size is one cache line.
type Attr struct {
	Key   []byte
	Value Value
}

// Bool returns the value of a KindBool value.
func (v *Value) Bool() bool { return v.Int != 0 }

// Float returns the value of a KindDouble value.
func (v *Value) Float() float64 { return math.Float64frombits(uint64(v.Int)) }

// StringValue returns a KindString value.
func StringValue(s []byte) Value { return Value{Kind: KindString, Bytes: s} }

// BoolValue returns a KindBool value.
func BoolValue(b bool) Value {
	v := Value{Kind: KindBool}
	if b {
		v.Int = 1
	}
	return v
}

// IntValue returns a KindInt value.
func IntValue(i int64) Value { return Value{Kind: KindInt, Int: i} }

// DoubleValue returns a KindDouble value.
func DoubleValue(f float64) Value { return Value{Kind: KindDouble, Int: int64(math.Float64bits(f))} }

// BytesValue returns a KindBytes value.
func BytesValue(b []byte) Value { return Value{Kind: KindBytes, Bytes: b} }

// Elements yields the elements of a KindArray value. It ends with an error when the
// bytes are malformed, which cannot happen for values that [DecodeSpan] returned.
func (v *Value) Elements() iter.Seq2[Value, error] {
	return func(yield func(Value, error) bool) {
		if v.Kind != KindArray {
			return
		}
		var f field
		for i := 0; i < len(v.Bytes); {
			next, bad := f.next(v.Bytes, i)
			if bad != nil {
				yield(Value{}, bad)
				return
			}
			i = next
			if f.tag != 1<<3|wireBytes {
				continue
			}
			var e Value
			if _, bad := decodeAny(f.b, &e, 1); bad != nil {
				yield(Value{}, bad.within("values", f.from))
				return
			}
			if !yield(e, nil) {
				return
			}
		}
	}
}

// Entries yields the entries of a KindMap value. It ends with an error when the
// bytes are malformed, which cannot happen for values that [DecodeSpan] returned.
func (v *Value) Entries() iter.Seq2[Attr, error] {
	return func(yield func(Attr, error) bool) {
		if v.Kind != KindMap {
			return
		}
		var f field
		for i := 0; i < len(v.Bytes); {
			next, bad := f.next(v.Bytes, i)
			if bad != nil {
				yield(Attr{}, bad)
				return
			}
			i = next
			if f.tag != 1<<3|wireBytes {
				continue
			}
			var a Attr
			if _, bad := decodeAttr(f.b, &a, 1); bad != nil {
				yield(Attr{}, bad.within("values", f.from))
				return
			}
			if !yield(a, nil) {
				return
			}
		}
	}
}

// readSimple reads a KeyValue message if it has the form of nearly all: a short key, then nothing but a string, a
// number or a boolean. It does not check that text is UTF-8.
func (a *Attr) readSimple(b []byte) bool {
	key := shortField(b, 0, 1<<3|wireBytes)
	if key == 0 || key+3 >= len(b) || b[key] != 2<<3|wireBytes {
		return false
	}
	v := b[key+2:]
	if len(v) >= 0x80 || int(b[key+1]) != len(v) {
		from, to := payloadSlow(b, key+1)
		if to != len(b) || to-from < 2 {
			return false
		}
		v = b[from:]
	}
	n, end := uint64(v[1]), 2
	if n >= 0x80 {
		n, end = varintSlow(v, 1)
	}
	switch {
	case v[0] == 1<<3|wireBytes && end > 0 && n == uint64(len(v)-end):
		a.Value.Kind, a.Value.Bytes, a.Value.Int = KindString, v[end:], 0
	case v[0] == 3<<3 && end == len(v):
		a.Value.Kind, a.Value.Bytes, a.Value.Int = KindInt, nil, int64(n)
	case !a.Value.readFixed(v):
		return false
	}
	a.Key = b[2:key]
	return true
}

// readFixed reads an AnyValue message if it is nothing but a double or a boolean of one byte.
func (v *Value) readFixed(b []byte) bool {
	switch {
	case len(b) == 2 && b[0] == 2<<3 && b[1] <= 1:
		v.Kind, v.Int = KindBool, int64(b[1])
	case len(b) == 9 && b[0] == 4<<3|wireFixed64:
		v.Kind, v.Int = KindDouble, int64(binary.LittleEndian.Uint64(b[1:]))
	default:
		return false
	}
	v.Bytes = nil
	return true
}

// decodeAttr reads a KeyValue message. a must be zero. utf8ok is false when the
// key or a string value (at any depth) is not valid UTF-8.
func decodeAttr(b []byte, a *Attr, depth int) (utf8ok bool, bad *MalformedError) {
	if a.readSimple(b) {
		return valid(a.Key) && valid(a.Value.Bytes), nil
	}
	return decodeAttrSlow(b, a, depth)
}

// readAttr is decodeAttr for callers that accept any text, and for any a.
func readAttr(b []byte, a *Attr, depth int) (bad *MalformedError) {
	if !a.readSimple(b) {
		*a = Attr{}
		_, bad = decodeAttrSlow(b, a, depth)
	}
	return bad
}

func decodeAttrSlow(b []byte, a *Attr, depth int) (utf8ok bool, bad *MalformedError) {
	utf8ok = true
	for i := 0; i < len(b); {
		switch b[i] {
		case 1<<3 | wireBytes:
			from, to := payload(b, i+1)
			if to < 0 {
				return false, malformed(b, i).within("key", 0)
			}
			a.Key = b[from:to]
			utf8ok = utf8ok && valid(a.Key)
			i = to
		case 2<<3 | wireBytes:
			from, to := payload(b, i+1)
			if to < 0 {
				return false, malformed(b, i).within("value", 0)
			}
			ok, bad := decodeAny(b[from:to], &a.Value, depth)
			if bad != nil {
				return false, bad.within("value", from)
			}
			utf8ok = utf8ok && ok
			i = to
		default:
			tag, next := varint(b, i)
			if next < 0 {
				return false, malformed(b, i)
			}
			if next = skip(b, next, tag, 0); next < 0 {
				return false, malformed(b, i)
			}
			i = next
		}
	}
	return utf8ok, nil
}

// plainAttr reports whether b is a well-formed KeyValue with a short key followed by
// a short string, int, bool or double, which needs no further check.
func plainAttr(b []byte) bool {
	if len(b) < 6 || b[0] != 1<<3|wireBytes || b[1] >= 0x80 {
		return false
	}
	k := 2 + int(b[1])
	if k+3 >= len(b) || b[k] != 2<<3|wireBytes || b[k+1] >= 0x80 || k+2+int(b[k+1]) != len(b) {
		return false
	}
	return isScalar(b[k+2:])
}

// isScalar reports whether v is an AnyValue with nothing but a number, a boolean or a short string.
func isScalar(v []byte) bool {
	if len(v) < 2 {
		return false
	}
	switch v[0] {
	case 1<<3 | wireBytes:
		return v[1] < 0x80 && 2+int(v[1]) == len(v)
	case 2 << 3, 3 << 3:
		_, next := varint(v, 1)
		return next == len(v)
	case 4<<3 | wireFixed64:
		return len(v) == 9
	}
	return false
}

// doubleElement is the size of a double in an ArrayValue, with its tags and its length.
const doubleElement = 11

// startsWithDouble reports whether the next element of an ArrayValue is nothing but a double. Embeddings have hundreds.
// A loop that advances by doubleElement need not wait for the length of each.
func startsWithDouble(b []byte) bool {
	const head = 1<<3 | wireBytes | 9<<8 | (4<<3|wireFixed64)<<16
	return len(b) >= doubleElement && binary.LittleEndian.Uint32(b)&0xffffff == head
}

// skipScalars returns the end of the valid scalars with which an ArrayValue begins. Most arrays have nothing else.
func skipScalars(b []byte) (end int) {
	for {
		for startsWithDouble(b[end:]) {
			end += doubleElement
		}
		next := shortField(b, end, 1<<3|wireBytes)
		if next == 0 {
			return end
		}
		v := b[end+2 : next]
		if !isScalar(v) || (v[0] == 1<<3|wireBytes && !valid(v[2:])) {
			return end
		}
		end = next
	}
}

// valid is utf8.Valid with a fast path for short ASCII. That of package utf8 is faster on longer text.
func valid(b []byte) bool { return len(b) < 128 && ascii(b) || utf8.Valid(b) }

func ascii(b []byte) bool {
	const high = 0x8080808080808080
	if len(b) < 8 {
		var all byte
		for _, c := range b {
			all |= c
		}
		return all < utf8.RuneSelf
	}
	all := binary.LittleEndian.Uint64(b[len(b)-8:])
	for i := 0; i+8 < len(b); i += 8 {
		all |= binary.LittleEndian.Uint64(b[i:])
	}
	return all&high == 0
}

// DecodeValue decodes an AnyValue message into v, which aliases it. The error is a [*MalformedError].
func DecodeValue(raw []byte, v *Value) error {
	if len(raw) > 1 && raw[0] == 1<<3|wireBytes { // decodeAny would read all of a string to check it
		if from, to := payload(raw, 1); to == len(raw) {
			*v = StringValue(raw[from:])
			return nil
		}
	}
	*v = Value{}
	if _, bad := decodeAny(raw, v, 1); bad != nil {
		return bad
	}
	return nil
}

// decodeAny merges an AnyValue message into v: the last member wins, a repeated array
// or map is merged. It checks arrays and maps to their full depth.
func decodeAny(b []byte, v *Value, depth int) (utf8ok bool, bad *MalformedError) {
	// Fast path: a single string, number or boolean.
	if v.readFixed(b) {
		return true, nil
	}
	if len(b) > 1 && b[0] == 1<<3|wireBytes {
		if from, to := payload(b, 1); to == len(b) {
			*v = Value{Kind: KindString, Bytes: b[from:to]}
			return valid(v.Bytes), nil
		}
	}
	if len(b) > 1 && b[0] == 3<<3 {
		if n, next := varint(b, 1); next == len(b) {
			*v = Value{Kind: KindInt, Int: int64(n)}
			return true, nil
		}
	}
	return decodeAnySlow(b, v, depth)
}

func decodeAnySlow(b []byte, v *Value, depth int) (utf8ok bool, bad *MalformedError) {
	if depth > MaxDepth {
		return false, &MalformedError{Problem: problemDepth}
	}
	utf8ok = true
	var f field
	for i := 0; i < len(b); {
		next, bad := f.next(b, i)
		if bad != nil {
			return false, bad
		}
		i = next
		ok, bad := v.setMember(&f, b, depth)
		if bad != nil {
			return false, bad
		}
		utf8ok = utf8ok && ok
	}
	return utf8ok, nil
}

// setMember sets v to one field of the AnyValue message whole.
func (v *Value) setMember(f *field, whole []byte, depth int) (utf8ok bool, bad *MalformedError) {
	switch f.tag {
	case 1<<3 | wireBytes:
		*v = Value{Kind: KindString, Bytes: f.b}
		return valid(f.b), nil
	case 2<<3 | wireVarint:
		*v = BoolValue(f.v != 0)
	case 3<<3 | wireVarint:
		*v = Value{Kind: KindInt, Int: int64(f.v)}
	case 4<<3 | wireFixed64:
		*v = Value{Kind: KindDouble, Int: int64(f.v)}
	case 5<<3 | wireBytes:
		v.merge(KindArray, f.b)
		ok, bad := check(f.b, msgArrayValue, depth)
		if bad != nil {
			return false, bad.within("array_value", f.from)
		}
		return ok, nil
	case 6<<3 | wireBytes:
		v.merge(KindMap, f.b)
		ok, bad := check(f.b, msgKeyValueList, depth)
		if bad != nil {
			return false, bad.within("kvlist_value", f.from)
		}
		return ok, nil
	case 7<<3 | wireBytes:
		*v = Value{Kind: KindBytes, Bytes: f.b}
	default:
		if v.Kind == KindEmpty {
			*v = Value{Kind: KindUnknown, Bytes: whole}
		}
	}
	return true, nil
}

// merge sets a message member, or appends to it when v has the same kind.
func (v *Value) merge(k ValueKind, b []byte) {
	if v.Kind == k && len(v.Bytes) > 0 {
		joined := make([]byte, 0, len(v.Bytes)+len(b))
		b = append(append(joined, v.Bytes...), b...)
	}
	*v = Value{Kind: k, Bytes: b}
}

// AppendValue appends the AnyValue message of v, without a length.
func AppendValue(dst []byte, v *Value) []byte {
	switch v.Kind {
	case KindString:
		return appendBytes(dst, 1, v.Bytes)
	case KindBool:
		return binary.AppendUvarint(appendTag(dst, 2, wireVarint), uint64(v.Int))
	case KindInt:
		return binary.AppendUvarint(appendTag(dst, 3, wireVarint), uint64(v.Int))
	case KindDouble:
		return binary.LittleEndian.AppendUint64(appendTag(dst, 4, wireFixed64), uint64(v.Int))
	case KindArray:
		return appendBytes(dst, 5, v.Bytes)
	case KindMap:
		return appendBytes(dst, 6, v.Bytes)
	case KindBytes:
		return appendBytes(dst, 7, v.Bytes)
	case KindUnknown:
		return append(dst, v.Bytes...)
	}
	return dst
}

func sizeValue(v *Value) int {
	switch v.Kind {
	case KindBool:
		return 2
	case KindInt:
		return 1 + sizeVarint(uint64(v.Int))
	case KindDouble:
		return 9
	case KindString, KindArray, KindMap, KindBytes:
		return 1 + sizeVarint(uint64(len(v.Bytes))) + len(v.Bytes)
	case KindUnknown:
		return len(v.Bytes)
	}
	return 0
}

// AppendAttr appends a KeyValue as field num, such as 9 for the attributes of a span.
func AppendAttr(dst []byte, num int, a *Attr) []byte {
	vn := sizeValue(&a.Value)
	n := 1 + sizeVarint(uint64(vn)) + vn
	if len(a.Key) > 0 {
		n += 1 + sizeVarint(uint64(len(a.Key))) + len(a.Key)
	}
	dst = appendTag(dst, num, wireBytes)
	dst = binary.AppendUvarint(dst, uint64(n))
	dst = appendText(dst, 1, a.Key)
	dst = appendTag(dst, 2, wireBytes)
	dst = binary.AppendUvarint(dst, uint64(vn))
	return AppendValue(dst, &a.Value)
}

// AppendElement appends v as one element of an encoded ArrayValue.
func AppendElement(dst []byte, v *Value) []byte {
	dst = appendTag(dst, 1, wireBytes)
	dst = binary.AppendUvarint(dst, uint64(sizeValue(v)))
	return AppendValue(dst, v)
}
