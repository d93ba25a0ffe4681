package eval

import (
	"encoding/hex"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// eventField decodes one field of events or links. A span may have thousands, such as one for each token of a
// response, so the values are passed on one by one.
type eventField struct {
	attr    *traceql.Attr
	start   *columnar.Vector // of spans, if the field needs it
	current Value
	// hasEarlier includes the values that come before the last one, if an event repeats the key.
	hasEarlier bool
}

func (s *Scan) eventField(a *traceql.Attr, within columnar.Bitmap) (f *eventField, err error) {
	f = &eventField{attr: a}
	if a.Intrinsic == traceql.EventTimeSinceStart {
		f.start, err = s.Intrinsic(columnar.KeyStart, within)
	}
	return f, err
}

// each yields the values in some encoded events or links of a row, up to a malformed one. It reuses the Value.
func (f *eventField) each(encoded []byte, row uint32, yield func(*Value) bool) {
	if eventsKey(f.attr) == columnar.KeyLinks {
		for l, err := range trace.EachLink(encoded) {
			if err != nil || !f.yieldLink(l, yield) {
				return
			}
		}
		return
	}
	var start int64
	if f.start != nil {
		start = f.start.Int(row)
	}
	for e, err := range trace.EachEvent(encoded) {
		if err != nil || !f.yieldEvent(e, start, yield) {
			return
		}
	}
}

func (f *eventField) yieldEvent(e *trace.Event, start int64, yield func(*Value) bool) bool {
	switch f.attr.Intrinsic {
	case traceql.EventName:
		f.current = StringValue(e.Name)
	case traceql.EventTimeSinceStart:
		f.current = IntValue(traceql.TypeDuration, int64(e.Time)-start)
	default:
		return f.yieldAttr(e.Attrs, yield)
	}
	return yield(&f.current)
}

func (f *eventField) yieldLink(l *trace.Link, yield func(*Value) bool) bool {
	switch f.attr.Intrinsic {
	case traceql.LinkTraceID:
		f.current = StringValue(trimmedHex(l.TraceID[:]))
	case traceql.LinkSpanID:
		f.current = StringValue(hex.AppendEncode(nil, l.SpanID[:]))
	default:
		return f.yieldAttr(l.Attrs, yield)
	}
	return yield(&f.current)
}

// yieldAttr yields the last attribute with the key, or each element if it is an array.
func (f *eventField) yieldAttr(attrs []trace.Attr, yield func(*Value) bool) bool {
	for i := len(attrs) - 1; i >= 0; i-- {
		if string(attrs[i].Key) != f.attr.Name {
			continue
		}
		if goesOn := f.yieldValue(&attrs[i].Value, yield); !goesOn || !f.hasEarlier {
			return goesOn
		}
	}
	return true
}

func (f *eventField) yieldValue(v *trace.Value, yield func(*Value) bool) bool {
	f.current = valueOf(v)
	for k := range f.current.Elements {
		if !yield(&f.current.Elements[k]) {
			return false
		}
	}
	return !f.current.Set || f.current.List || yield(&f.current)
}

// EachValue calls visit with the values of an attribute in some rows, until done returns true after a row. Unlike a
// [Getter], it makes no list of those in events or links.
func (s *Scan) EachValue(a *traceql.Attr, rows columnar.Bitmap, visit func(Value), done func() bool) error {
	of, err := s.rowVisitor(a, rows, visit)
	for row, ok := rows.Next(0); ok && err == nil && !done(); row, ok = rows.Next(row + 1) {
		of(row)
		err = s.Step()
	}
	return err
}

func (s *Scan) rowVisitor(a *traceql.Attr, rows columnar.Bitmap, visit func(Value)) (func(row uint32), error) {
	if perEventKey(a) == "" {
		get, err := s.AttributeGetter(a, rows)
		return func(row uint32) { visit(get(row)) }, err
	}
	column, err := s.Optional(eventsKey(a), rows)
	if column == nil || err != nil {
		return func(uint32) {}, err
	}
	field, err := s.eventField(a, rows)
	return func(row uint32) { field.each(column.Text(row), row, func(v *Value) bool { visit(*v); return true }) }, err
}
