package recent

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

// attributes appends the attributes of a span. The first of several with one key
// counts; the others are stored beside the columns, where no query finds them.
func (h *head) attributes(row uint32, attrs []trace.Attr) {
	prev, overflowing := &h.first, len(h.over.rows)
	for i := range attrs {
		a := &attrs[i]
		t := h.columnType(&a.Value)
		var c *column
		if t != columnar.Nil {
			if c = prev.follower; c == nil || c.Type != t || c.Key != string(a.Key) {
				c = h.column(t, a.Key)
			}
		}
		switch {
		case c != nil && !c.has(row) && len(c.others) == 0 && len(h.over.rows) == overflowing: // saves the call below
		case h.hasKey(row, c, a.Key):
			h.repeated = trace.AppendAttr(h.repeated, fieldAttributes, a)
			continue
		case c == nil:
			h.overflow(row, a)
			continue
		}
		prev.follower, prev = c, c
		c.rows = append(c.rows, row)
		switch {
		case t&columnar.Array != 0:
			c.addList(&h.list)
		case t == columnar.String:
			c.addString(a.Value.Bytes)
		default:
			c.ints = append(c.ints, a.Value.Int)
		}
		h.longest = max(h.longest, len(c.dict.Arena)+8*len(c.ints))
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

// slot numbers the types of columns.
func slot(t columnar.Type) int {
	if t&columnar.Array != 0 {
		return int(t.Elem()) + 4
	}
	return int(t)
}

// hasKey reports whether the row has an attribute with this key. c is the key's
// column, nil if it has none.
func (h *head) hasKey(row uint32, c *column, key []byte) bool {
	if c != nil {
		if c.has(row) || slices.ContainsFunc(c.others, func(o *column) bool { return o.has(row) }) {
			return true
		}
	} else {
		for t := range h.attrs {
			if o := h.attrs[t][string(key)]; o != nil && o.has(row) {
				return true
			}
		}
	}
	o := &h.over
	n := len(o.rows)
	if n == 0 || o.rows[n-1] != row {
		return false
	}
	code := o.key.Find(key)
	return code != 0 && slices.Contains(o.keys[len(o.keys)-int(o.lens[n-1]):], code)
}

func (c *column) has(row uint32) bool { return len(c.rows) > 0 && c.rows[len(c.rows)-1] == row }

func (c *column) addString(v []byte) {
	if c.unique {
		c.codes = append(c.codes, c.dict.Add(v))
		return
	}
	c.codes = append(c.codes, c.dict.Code(v))
	if len(c.codes) == uniqueSample && !c.uniqueKnown {
		c.uniqueKnown = true
		c.unique = c.dict.Len()*5 > uniqueSample*3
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

// column returns the column of a key, or nil if there are too many.
func (h *head) column(t columnar.Type, key []byte) *column {
	c := h.attrs[slot(t)][string(key)]
	if c == nil && (len(h.order) < maxKeys || h.frequent(key)) {
		c = &column{Attr: block.Attr{Key: string(key), Type: t}}
		for o := range h.attrs {
			if other := h.attrs[o][c.Key]; other != nil {
				c.others, other.others = append(c.others, other), append(other.others, c)
			}
		}
		h.attrs[slot(t)][c.Key] = c
		h.order = append(h.order, c)
	}
	return c
}

// frequent reports whether a key has many values in the overflow list.
func (h *head) frequent(key []byte) bool {
	code := h.over.key.Find(key)
	return code != 0 && int(h.over.counts[code-1]) >= max(64, h.rows/columnShare)
}

// overLimit reports whether the head has more attributes than columns.
func (h *head) overLimit() bool { return len(h.order) >= maxKeys }

// overflow appends an attribute without a column: a map, bytes, an unusual array or
// an empty value.
func (h *head) overflow(row uint32, a *trace.Attr) {
	o := &h.over
	if n := len(o.rows); n == 0 || o.rows[n-1] != row {
		o.rows, o.lens = append(o.rows, row), append(o.lens, 0)
	}
	o.lens[len(o.lens)-1]++
	code := o.key.Code(a.Key)
	if int(code) > len(o.counts) {
		o.counts = append(o.counts, 0)
	}
	o.counts[code-1]++
	o.keys = append(o.keys, code)
	o.buf = trace.AppendValue(o.buf[:0], &a.Value)
	o.values = append(o.values, o.value.Code(o.buf))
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
