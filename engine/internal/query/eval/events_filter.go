package eval

import (
	"bytes"
	"encoding/hex"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// The events of a span are stored as they were received, and so are its links. Searching their bytes takes a small part
// of the time of decoding them, and rules out most spans for a rare key, text or id.

// readsOwnEvents reports whether a comparison is about the events or links of the span itself.
func (l *comparison) readsOwnEvents() bool { return eventsKey(l.attr) != "" && !l.attr.Parent }

// requiredBytes returns parts that the encoded events or links of every matching span contain.
func (l *comparison) requiredBytes() (parts [][]byte) {
	m, isID := l.matcher, l.attr.Intrinsic == traceql.LinkTraceID || l.attr.Intrinsic == traceql.LinkSpanID
	switch {
	case l.absent:
		return nil
	case m == nil || m.lit.Type != traceql.TypeString:
	case m.op == traceql.OpEq && isID:
		digits := m.lit.Text[len(m.lit.Text)%2:]
		id, _ := hex.AppendDecode(nil, digits)        // other text matches no id anyway
		parts = append(parts, bytes.Trim(id, "\x00")) // a missing or short id is filled with zeros
	case !isID:
		parts = append(parts, m.requiredText())
	}
	if l.attr.Intrinsic == traceql.NotIntrinsic {
		parts = append(parts, []byte(l.attr.Name))
	}
	return parts
}

// evalEvents tests the events or links of each span, up to the first that decides.
func (l *comparison) evalEvents(s *Scan, within, out columnar.Bitmap) error {
	column, err := s.Optional(eventsKey(l.attr), within)
	if err != nil {
		return err
	}
	if column == nil {
		return s.EachRow(within, out, func(uint32) bool { return l.absent })
	}
	field, err := s.eventField(l.attr, within)
	if err != nil {
		return err
	}
	required, m := l.requiredBytes(), l.matcher
	field.hasEarlier = m != nil && !m.negative() // all values must pass != and !~, so a replaced one must not count
	return s.EachRow(within, out, func(row uint32) bool {
		encoded, matches := column.Text(row), l.absent
		if len(encoded) == 0 || slices.ContainsFunc(required, func(p []byte) bool { return !bytes.Contains(encoded, p) }) {
			return matches
		}
		field.each(encoded, row, func(v *Value) bool {
			if m == nil {
				matches = !l.absent
				return false
			}
			matches = m.single(v)
			return matches == m.negative()
		})
		return matches
	})
}
