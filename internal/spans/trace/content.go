package trace

import (
	"encoding/binary"
	"math/bits"
)

// Content is a hash of what a span says apart from its trace ID, span ID and kind. Two spans are copies if these four
// are equal. It is never 0, which stands for unknown.
//
// It depends neither on the encoding nor on the order of attributes. It leaves out flags, schema URLs and unknown
// fields, which Tempo's blocks and some collectors drop. Blocks store it, so the function must never change.
type Content = uint32

// Origin is a hash of the resource and the scope of spans. The zero Origin stands for empty ones.
type Origin struct{ resource, scope uint64 }

// SetResource sets the encoded Resource message.
func (o *Origin) SetResource(raw []byte) { o.resource = hashMessage(raw, msgResource, 1) }

// SetScope sets the encoded InstrumentationScope message.
func (o *Origin) SetScope(raw []byte) { o.scope = hashMessage(raw, msgScope, 1) }

// Content returns the hash of a span from this origin, as blocks store it.
func (o *Origin) Content(s *Span) Content { return ContentOf(o.Hash(s)) }

// ContentOf shortens a result of [Origin.Hash].
func ContentOf(hash uint64) Content { return max(1, Content(hash^hash>>32)) }

// Hash is [Origin.Content] with 64 bits, for comparing many spans that have one ID.
func (o *Origin) Hash(s *Span) uint64 {
	var attrs uint64
	for i := range s.Attrs {
		attrs += hashAttr(&s.Attrs[i])
	}
	h := combine(combine(o.resource, o.scope), attrs)
	h = combine(h, combine(s.Start, s.End))
	h = combine(h, combine(binary.BigEndian.Uint64(s.ParentID[:]), hashBytes(s.Name, uint64(s.StatusCode))))
	if dropped := uint64(s.DroppedEvents)<<32 | uint64(s.DroppedLinks); dropped != 0 || s.DroppedAttributes != 0 {
		h = combine(h, combine(dropped, uint64(s.DroppedAttributes)))
	}
	if len(s.StatusMessage)+len(s.TraceState) > 0 {
		h = hashBytes(s.StatusMessage, hashBytes(s.TraceState, h))
	}
	if len(s.Events)+len(s.Links) > 0 {
		h = combine(h, hashMessage(s.Events, msgSpan, 1)+hashMessage(s.Links, msgSpan, 1))
	}
	return h
}

// combine hashes two numbers by folding their 128-bit product.
func combine(a, b uint64) uint64 {
	high, low := bits.Mul64(a^0x9E3779B97F4A7C15, b^0xBF58476D1CE4E5B9)
	return high ^ low
}

// hashBytes continues the hash h with a string. Most strings of spans take one or two multiplications.
func hashBytes(b []byte, h uint64) uint64 {
	le, n := binary.LittleEndian, len(b)
	h += uint64(n) * 0x94D049BB133111EB
	switch {
	case n > 16:
		for rest := b; len(rest) > 16; rest = rest[16:] {
			h = combine(le.Uint64(rest), le.Uint64(rest[8:])^h)
		}
		return combine(le.Uint64(b[n-16:]), le.Uint64(b[n-8:])^h)
	case n >= 8:
		return combine(le.Uint64(b), le.Uint64(b[n-8:])^h)
	case n >= 4:
		return combine(uint64(le.Uint32(b))<<32|uint64(le.Uint32(b[n-4:])), h)
	case n > 0:
		return combine(uint64(b[0])<<16|uint64(b[n/2])<<8|uint64(b[n-1]), h)
	}
	return combine(0, h)
}

// hashAttr hashes an attribute. Sums of the results are hashes too: the last step keeps two attributes from
// cancelling each other when they swap their values.
func hashAttr(a *Attr) uint64 {
	h := hashBytes(a.Key, 0)
	if a.Value.Kind == KindString {
		h = hashBytes(a.Value.Bytes, h)
	} else {
		h = hashValue(&a.Value, h)
	}
	return combine(h, 0)
}

// hashValue continues the hash h with a decoded value.
func hashValue(v *Value, h uint64) uint64 {
	h = combine(uint64(v.Kind), h)
	switch v.Kind {
	case KindEmpty:
		return h
	case KindBool, KindInt, KindDouble:
		return combine(uint64(v.Int), h)
	case KindMap:
		return combine(hashMessage(v.Bytes, msgKeyValueList, checked), h)
	case KindArray:
		return hashArray(v.Bytes, h)
	}
	return hashBytes(v.Bytes, h)
}

// hashArray continues the hash h with the elements of an encoded ArrayValue, in their order.
func hashArray(b []byte, h uint64) uint64 {
	var f field
	var element Value
	for i := 0; i < len(b); i = f.end {
		if startsWithDouble(b[i:]) { // as hashValue
			h, f.end = combine(binary.LittleEndian.Uint64(b[i+3:]), combine(uint64(KindDouble), h)), i+doubleElement
			continue
		}
		if _, bad := f.next(b, i); bad != nil {
			return hashBytes(b, h)
		}
		element = Value{}
		if _, bad := decodeAny(f.b, &element, checked); bad == nil && f.tag == 1<<3|wireBytes {
			h = hashValue(&element, h)
		}
	}
	return h
}

// hashMessage hashes the known fields of a message in any order. Zero values count as absent.
func hashMessage(b []byte, m msgID, depth int) (sum uint64) {
	var f field
	var attr Attr
	for i := 0; i < len(b); i = f.end {
		form, end := formAt(b, i, m)
		f.end = end
		switch {
		case form == formAttr && attr.readSimple(b[i+2:end]):
			sum += hashAttr(&attr)
			continue
		case form == formText || form == formID:
			sum += hashField(uint64(b[i]), 0, b[i+2:end])
			continue
		case form == formTime:
			sum += hashField(uint64(b[i]), binary.LittleEndian.Uint64(b[i+1:]), nil)
			continue
		}
		if _, bad := f.next(b, i); bad != nil {
			return hashBytes(b, sum)
		}
		switch info := lookup(m, f.num()); {
		case info == nil || info.typ == typeFixed32 || info.sub == msgEntityRef: // fixed32: the flags of a link
		case info.sub == msgKeyValue:
			if readAttr(f.b, &attr, depth) == nil {
				sum += hashAttr(&attr)
			}
		case info.typ == typeMessage:
			sum += combine(hashMessage(f.b, info.sub, depth), f.tag)
		default:
			sum += hashField(f.tag, f.v, f.b)
		}
	}
	return sum
}

// hashField hashes a field that is a number or a string, or returns 0 if it has the zero value.
func hashField(tag, number uint64, text []byte) uint64 {
	if number == 0 && len(text) == 0 {
		return 0
	}
	return combine(hashBytes(text, combine(number, tag)), 0)
}
