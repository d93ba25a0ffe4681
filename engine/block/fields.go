package block

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

// FieldSet collects the attribute keys of spans, incrementally for Columns that
// grow. The zero value is empty.
type FieldSet struct {
	fields map[columnar.Field]struct{}
	// overflow holds the span attributes with values in the overflow list whose type could
	// have a column, and how many of these values the column could store.
	overflow  map[Attr]int
	truncated bool // span attributes are missing in fields
	spanKeys  keyCount
	otherKeys keyCount
	// Entries that earlier calls of Update have processed.
	overflowSeen, eventsSeen, linksSeen, resourcesSeen, scopesSeen int
}

type keyCount struct{ fields, bytes int }

func (s *FieldSet) reset() {
	*s = FieldSet{fields: make(map[columnar.Field]struct{}, 128), overflow: map[Attr]int{}}
}

// clone returns a copy, which is empty if s is nil.
func (s *FieldSet) clone() (c FieldSet) {
	if s != nil {
		c = *s
		c.fields, c.overflow = maps.Clone(s.fields), maps.Clone(s.overflow)
	}
	return c
}

// Update adds the fields that c gained since the previous call with the same
// Columns.
func (s *FieldSet) Update(c *Columns) {
	if s.fields == nil {
		s.reset()
	}
	for i := range c.Attrs {
		if c.Attrs[i].Len() > 0 { // columns are limited, so list all of them
			s.addColumnKey(c.Attrs[i].Attr)
		}
	}
	s.addOverflow(&c.Fixed[ColOverflowKey], &c.Fixed[ColOverflowValue])
	s.addRaw(&c.Fixed[ColEvents], &c.Fixed[ColLinks])
	t := newTables(c.Resources[s.resourcesSeen:], c.Scopes[s.scopesSeen:])
	s.resourcesSeen, s.scopesSeen = len(c.Resources), len(c.Scopes)
	s.addTables(t)
}

// OverflowIndex returns the index of the overflow list of the Columns.
func (s *FieldSet) OverflowIndex() *OverflowIndex {
	x := &OverflowIndex{Fields: s.Fields(), Truncated: s.truncated, Split: make(map[Attr]bool, len(s.overflow))}
	for a := range s.overflow {
		x.Split[a] = true
	}
	return x
}

// Fields returns the fields sorted by scope, key and type.
func (s *FieldSet) Fields() []columnar.Field {
	m := Meta{Fields: s.list(nil)}
	return m.fields()
}

func (s *FieldSet) add(scope columnar.Scope, key string, t columnar.Type) {
	f := columnar.Field{Scope: scope, Key: key, Type: t}
	if _, ok := s.fields[f]; ok || t == columnar.Nil {
		return
	}
	n := &s.otherKeys
	if scope == columnar.ScopeSpan {
		n = &s.spanKeys
	}
	if n.fields == columnar.MaxFields || n.bytes+len(key) > columnar.MaxFieldBytes {
		s.truncated = s.truncated || scope == columnar.ScopeSpan
		return
	}
	n.fields, n.bytes = n.fields+1, n.bytes+len(key)
	s.fields[f] = struct{}{}
}

// addColumnKey adds a span attribute whose key has a column, even beyond the limits. A query for such a key then
// need not read the overflow list, however many other keys that has.
func (s *FieldSet) addColumnKey(a Attr) {
	if a.Type != columnar.Nil {
		s.fields[columnar.Field{Scope: columnar.ScopeSpan, Key: a.Key, Type: a.Type}] = struct{}{}
	}
}

// addBytes is add for a key in a reused buffer. It allocates only for new keys.
func (s *FieldSet) addBytes(scope columnar.Scope, key []byte, t columnar.Type) {
	if _, ok := s.fields[columnar.Field{Scope: scope, Key: string(key), Type: t}]; !ok && utf8.Valid(key) {
		s.add(scope, string(key), t)
	}
}

// addAttrs adds the attributes of a list. Of several with the same key only the
// first counts.
func (s *FieldSet) addAttrs(scope columnar.Scope, attrs []trace.Attr) {
	for i := range attrs {
		key, t := attrs[i].Key, TypeOf(&attrs[i].Value)
		if _, known := s.fields[columnar.Field{Scope: scope, Key: string(key), Type: t}]; !known && !hasKey(attrs[:i], key) {
			s.addBytes(scope, key, t)
		}
	}
}

func hasKey(attrs []trace.Attr, key []byte) bool {
	for i := range attrs {
		if bytes.Equal(attrs[i].Key, key) {
			return true
		}
	}
	return false
}

// addTables adds the attributes of resources and scopes.
func (s *FieldSet) addTables(t *tables) {
	for i := range t.groups[0] {
		s.addAttrs(columnar.ScopeResource, t.attrs(i))
	}
	for i := range t.scopes {
		s.addAttrs(columnar.ScopeInstrumentation, t.scopes[i].Attrs)
	}
}

// addRaw adds the attributes of events and links. Malformed messages are skipped.
func (s *FieldSet) addRaw(events, links *Column) {
	if d := events.Dict; d != nil {
		for ; s.eventsSeen < d.Len(); s.eventsSeen++ {
			for e, err := range trace.EachEvent(d.Entry(s.eventsSeen)) {
				if err != nil {
					break
				}
				s.addAttrs(columnar.ScopeEvent, e.Attrs)
			}
		}
	}
	if d := links.Dict; d != nil {
		for ; s.linksSeen < d.Len(); s.linksSeen++ {
			for l, err := range trace.EachLink(d.Entry(s.linksSeen)) {
				if err != nil {
					break
				}
				s.addAttrs(columnar.ScopeLink, l.Attrs)
			}
		}
	}
}

// addOverflow adds the attributes of an overflow list.
func (s *FieldSet) addOverflow(key, value *Column) {
	var dec anyDecoder
	var list List
	type typedKey struct {
		code uint32
		t    columnar.Type
	}
	counts := map[typedKey]int{} // of storable values; spares looking up the text of a key for each value
	for ; s.overflowSeen < len(key.Codes); s.overflowSeen++ {
		e := s.overflowSeen
		var v trace.Value
		if err := dec.decode(value.Dict.Entry(int(value.Codes[e]-1)), &v); err != nil {
			continue
		}
		k := typedKey{key.Codes[e], TypeOf(&v)}
		n, known := counts[k]
		if !known {
			s.addBytes(columnar.ScopeSpan, text(key, e), k.t)
		}
		if list.storable(&v) {
			n++
		}
		counts[k] = n
	}
	for k, n := range counts {
		if k.t != columnar.Nil && k.t.Elem() != columnar.Other {
			s.overflow[Attr{string(key.Dict.Entry(int(k.code - 1))), k.t}] += n
		}
	}
}

// countOverflow records a value in the overflow list.
func (s *FieldSet) countOverflow(a Attr, storable bool) {
	n := s.overflow[a]
	if storable {
		n++
	}
	s.overflow[a] = n
}

// list returns the fields for meta.json, sorted by scope, key and type. columns
// holds the attributes that have a column; nil if that is not decided yet.
func (s *FieldSet) list(columns map[Attr]int) []Field {
	out := make([]Field, 0, len(s.fields))
	for f := range s.fields {
		a := Attr{f.Key, f.Type}
		_, own := columns[a]
		_, over := s.overflow[a]
		out = append(out, Field{f.Scope.String(), f.Key, typeName(f.Type), own && over && f.Scope == columnar.ScopeSpan})
	}
	slices.SortFunc(out, func(a, b Field) int {
		return cmp.Or(cmp.Compare(a.Scope, b.Scope), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Type, b.Type))
	})
	return out
}

// TypeOf returns the query type of an attribute value. A non-empty array whose
// elements share one basic type has an array type. Bytes, maps and other arrays are
// Other. The empty value is Nil, as if the attribute were absent.
func TypeOf(v *trace.Value) columnar.Type {
	switch v.Kind {
	case trace.KindEmpty:
		return columnar.Nil
	case trace.KindString:
		return columnar.String
	case trace.KindBool:
		return columnar.Bool
	case trace.KindInt:
		return columnar.Int
	case trace.KindDouble:
		return columnar.Float
	case trace.KindArray:
		return arrayType(v)
	}
	return columnar.Other
}

func arrayType(v *trace.Value) columnar.Type {
	t := columnar.Nil
	for e, err := range v.Elements() {
		if err != nil || e.Kind == trace.KindArray {
			return columnar.Other
		}
		et := TypeOf(&e)
		if et == columnar.Nil || et == columnar.Other || t != columnar.Nil && t != et {
			return columnar.Other
		}
		t = et
	}
	if t == columnar.Nil {
		return columnar.Other
	}
	return t | columnar.Array
}

// anyDecoder decodes AnyValue messages. It wraps each one in a resource with a
// single attribute, which package trace can decode.
type anyDecoder struct {
	buf []byte
	res trace.Resource
}

// decode sets v, which may alias raw.
func (d *anyDecoder) decode(raw []byte, v *trace.Value) error {
	if len(raw) > 0 {
		if text, rest, ok := cutField1(raw); ok && len(rest) == 0 { // most values are strings
			*v = trace.StringValue(text)
			return nil
		}
	}
	n := 1 + sizeVarint(len(raw)) + len(raw)
	d.buf = appendUvarint(append(d.buf[:0], 1<<3|2), n)
	d.buf = appendUvarint(append(d.buf, 2<<3|2), len(raw))
	d.buf = append(d.buf, raw...)
	if err := trace.DecodeResource(d.buf, &d.res); err != nil {
		return err
	}
	*v = d.res.Attrs[0].Value
	v.Bytes = bytes.Clone(v.Bytes)
	return nil
}

func sizeVarint(n int) int {
	k := 1
	for ; n >= 0x80; n >>= 7 {
		k++
	}
	return k
}

func appendUvarint(dst []byte, n int) []byte {
	for ; n >= 0x80; n >>= 7 {
		dst = append(dst, byte(n)|0x80)
	}
	return append(dst, byte(n))
}
