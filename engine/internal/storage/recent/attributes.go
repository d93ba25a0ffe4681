package recent

import (
	"bytes"
	"encoding/binary"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// attributes appends the attributes of a span. The first of several with one key
// goes into its column, and the others into [columnar.KeyExtra].
func (h *head) attributes(row uint32, attrs []trace.Attr) {
	code := uint32(0)
	for i := range attrs {
		a := &attrs[i]
		code = h.keyAfter(code, a.Key)
		k := &h.keys[code]
		if k.nextRow > row {
			h.repeated = trace.AppendAttr(h.repeated, fieldAttributes, a)
			continue
		}
		k.nextRow = row + 1
		c := h.column(k, h.columnType(&a.Value), a.Key)
		if c == nil {
			k.overflowed++
			h.overflow(row, code, &a.Value)
			continue
		}
		c.rows = append(c.rows, row)
		switch {
		case c.Type&columnar.Array != 0:
			c.addList(&h.list)
		case c.Type == columnar.String:
			c.addString(a.Value.Bytes)
		default:
			c.ints = append(c.ints, a.Value.Int)
		}
	}
}

// columnType returns the type of the column for a value, Nil for none, and reads an
// array into h.list.
func (h *head) columnType(v *trace.Value) columnar.Type {
	switch v.Kind {
	case trace.KindArray:
		return h.list.Read(v)
	case trace.KindString:
		return columnar.String
	case trace.KindInt:
		return columnar.Int
	case trace.KindDouble:
		return columnar.Float
	case trace.KindBool:
		return columnar.Bool
	}
	return columnar.Nil
}

// addString appends a value. A column whose first values mostly differ stops looking for equal ones.
func (c *column) addString(v []byte) {
	if c.unique {
		c.codes = append(c.codes, c.dict.Add(v))
		return
	}
	c.codes = append(c.codes, c.dict.Code(v))
	if len(c.codes) == uniqueSample && !c.uniqueKnown {
		c.uniqueKnown, c.unique = true, c.dict.Len()*5 > uniqueSample*3
	}
}

func (c *column) addList(l *block.List) {
	c.lens = append(c.lens, uint32(len(l.Ints)+len(l.Texts)))
	if len(l.Ints) > cap(c.ints)-len(c.ints) { // doubling copies a large column less often than append does
		c.ints = append(make([]int64, 0, 2*len(c.ints)+len(l.Ints)), c.ints...)
	}
	c.ints = append(c.ints, l.Ints...)
	for _, v := range l.Texts {
		c.addString(v)
	}
}

// column returns the column of a key for a type, or nil if the type has none or there are too many.
func (h *head) column(k *attrKey, t columnar.Type, key []byte) *column {
	for c := k.column; c != nil; c = c.other {
		if c.Type == t {
			return c
		}
	}
	if t == columnar.Nil || len(key) > columnar.LongKey || !h.mayAddColumn(k) {
		return nil
	}
	k.column = &column{Attr: block.Attr{Key: string(key), Type: t}, other: k.column}
	h.order = append(h.order, k.column)
	return k.column
}

// overflow appends an attribute without a column: a rare key, a map, bytes, an unusual array or
// an empty value.
func (h *head) overflow(row, key uint32, v *trace.Value) {
	o := &h.over
	if n := len(o.rows); n == 0 || o.rows[n-1] != row {
		o.rows, o.lens = append(o.rows, row), append(o.lens, 0)
	}
	o.lens[len(o.lens)-1]++
	o.keys = append(o.keys, key)
	h.encoded = trace.AppendValue(h.encoded[:0], v)
	o.value.addString(h.encoded)
}

// repair replaces text that is not UTF-8, so that it fits into columns of text. The
// original bytes are kept and win when the span is encoded: fields among the
// unknown ones, values in the overflow list.
func (h *head) repair(s *trace.Span) {
	extra := append([]byte{}, s.Unknown...)
	fix := func(field int, v *[]byte) {
		if utf8.Valid(*v) {
			return
		}
		if field == fieldStatus {
			body := appendField(nil, 2, *v)
			extra = appendField(extra, fieldStatus, body)
		} else {
			extra = appendField(extra, field, *v)
		}
		*v = bytes.ToValidUTF8(*v, []byte("\uFFFD"))
	}
	fix(fieldTraceState, &s.TraceState)
	fix(fieldName, &s.Name)
	fix(fieldStatus, &s.StatusMessage)
	kept := s.Attrs[:0]
	for _, a := range s.Attrs {
		if !utf8.Valid(a.Key) {
			extra = trace.AppendAttr(extra, fieldAttributes, &a)
			continue
		}
		if a.Value.Kind == trace.KindString && !utf8.Valid(a.Value.Bytes) {
			a.Value = trace.Value{Kind: trace.KindUnknown, Bytes: trace.AppendValue(nil, &a.Value)}
		}
		kept = append(kept, a)
	}
	s.Attrs, s.Unknown = kept, extra
}

// Fields of a Span message.
const (
	fieldTraceState = 3
	fieldName       = 5
	fieldAttributes = 9
	fieldStatus     = 15
)

func appendField(dst []byte, field int, v []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(field)<<3|2)
	dst = binary.AppendUvarint(dst, uint64(len(v)))
	return append(dst, v...)
}
