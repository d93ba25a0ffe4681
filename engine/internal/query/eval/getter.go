package eval

import (
	"bytes"
	"encoding/hex"
	"math"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Getter returns the value of an expression for a row.
type Getter func(row uint32) Value

// allElements is a limit of elements that no list reaches.
const allElements = math.MaxUint32

// rowValue returns the value of a row. It cuts an array after the given number of elements.
func rowValue(v *columnar.Vector, row uint32, typ columnar.Type, elements uint32) Value {
	if i, ok := v.Entry(row); ok {
		return entryValue(v, i, typ, elements)
	}
	return Value{}
}

// entryValue returns entry i of the vector; in array columns that is a list.
func entryValue(v *columnar.Vector, i uint32, typ columnar.Type, elements uint32) Value {
	if v.Lists == nil {
		return ValueAt(v, i, typ.Elem())
	}
	elem := make([]Value, min(v.Lists[i+1]-v.Lists[i], elements))
	for k := range elem {
		elem[k] = ValueAt(v, v.Lists[i]+uint32(k), typ.Elem())
	}
	return listValue(elem)
}

// ValueAt returns value i of the vector's encoding.
func ValueAt(v *columnar.Vector, i uint32, typ columnar.Type) Value {
	if v.Dict != nil && v.Codes[i] == 0 {
		return Value{}
	}
	switch typ {
	case columnar.String:
		return StringValue(v.TextAt(i))
	case columnar.Float:
		if v.Dict != nil {
			return FloatValue(v.Dict.Floats[v.Codes[i]-1])
		}
		return FloatValue(v.Floats[i])
	case columnar.Bytes:
		x := trace.BytesValue(v.TextAt(i))
		return Value{Set: true, Raw: trace.AppendValue(nil, &x)}
	case columnar.Other:
		return Value{Set: true, Raw: v.TextAt(i)}
	}
	t := traceql.TypeInt
	if typ == columnar.Bool {
		t = traceql.TypeBool
	}
	switch {
	case v.Ints != nil:
		return IntValue(t, v.Ints[i])
	case v.Dict == nil:
		return IntValue(t, int64(int32(v.Codes[i])))
	}
	return IntValue(t, v.Dict.Ints[v.Codes[i]-1])
}

// getter compiles an expression for the rows of within (nil: all).
func (s *Scan) getter(f traceql.Field, within columnar.Bitmap) (Getter, error) {
	if perEventKey(f) != "" {
		return s.eventGetter(f, within, nil)
	}
	return s.compile(f, within, nil)
}

// compile is getter. Within arithmetic on events or links, their fields come from the current one of a reader.
func (s *Scan) compile(f traceql.Field, within columnar.Bitmap, events *eventReader) (Getter, error) {
	operand := func(x traceql.Field) (Getter, error) {
		if events == nil {
			return s.getter(x, within)
		}
		return s.compile(x, within, events)
	}
	switch f := f.(type) {
	case *traceql.Lit:
		v := staticValue(f.Value)
		return func(uint32) Value { return v }, nil
	case *traceql.Attr:
		if events != nil && perEventKey(f) == events.key {
			return events.operand(f)
		}
		return s.AttributeGetter(f, within)
	case *traceql.Unary:
		x, err := operand(f.Expr)
		if err != nil {
			return nil, err
		}
		if f.Op == traceql.OpNot {
			return func(row uint32) Value { return not(x(row)) }, nil
		}
		return func(row uint32) Value { return arithmetic(traceql.OpSub, IntValue(traceql.TypeInt, 0), x(row)) }, nil
	case *traceql.Binary:
		return s.binaryGetter(f, operand)
	}
	return func(uint32) Value { return Value{} }, nil
}

// not returns !v. For a list it reports whether one element is false.
func not(v Value) Value {
	switch {
	case v.List:
		return boolValue(compareValues(traceql.OpEq, v, boolValue(false)))
	case v.Type == traceql.TypeBool:
		return boolValue(v.Int == 0)
	}
	return Value{}
}

func (s *Scan) binaryGetter(f *traceql.Binary, operand func(traceql.Field) (Getter, error)) (Getter, error) {
	l, err := operand(f.Left)
	if err != nil {
		return nil, err
	}
	r, err := operand(f.Right)
	if err != nil {
		return nil, err
	}
	op := f.Op
	switch {
	case isNil(f.Left):
		return func(row uint32) Value { return boolValue(r(row).Set == (op == traceql.OpNe)) }, nil
	case isNil(f.Right):
		return func(row uint32) Value { return boolValue(l(row).Set == (op == traceql.OpNe)) }, nil
	case op == traceql.OpAnd:
		return func(row uint32) Value { return boolValue(l(row).truth() && r(row).truth()) }, nil
	case op == traceql.OpOr:
		return func(row uint32) Value { return boolValue(l(row).truth() || r(row).truth()) }, nil
	case op.Regex():
		m, err := newMatcher(op, f.Right.(*traceql.Lit).Value)
		if err != nil {
			return nil, err
		}
		m.re.bind(s.Context)
		return func(row uint32) Value { return boolValue(m.value(l(row))) }, nil
	case op.Comparison():
		return func(row uint32) Value { return boolValue(compareValues(op, l(row), r(row))) }, nil
	}
	return func(row uint32) Value { return arithmetic(op, l(row), r(row)) }, nil
}

func isNil(f traceql.Field) bool {
	l, ok := f.(*traceql.Lit)
	return ok && l.Value.Type == traceql.TypeNil
}

// AttributeGetter returns a getter for an attribute or an intrinsic.
func (s *Scan) AttributeGetter(a *traceql.Attr, within columnar.Bitmap) (Getter, error) {
	return s.attributeGetter(a, within, allElements)
}

// attributeGetter is AttributeGetter for a caller that needs only the first elements of an array.
func (s *Scan) attributeGetter(a *traceql.Attr, within columnar.Bitmap, elements uint32) (Getter, error) {
	if a.Parent || a.Intrinsic == traceql.ParentSpan {
		return s.parentGetter(a, within)
	}
	if a.Intrinsic != traceql.NotIntrinsic {
		return s.intrinsicGetter(a, within)
	}
	switch a.Scope {
	case traceql.ScopeSpan:
		return s.spanGetter(a.Name, within, elements)
	case traceql.ScopeResource, traceql.ScopeInstrumentation:
		return s.tableGetter(a, within)
	case traceql.ScopeEvent, traceql.ScopeLink:
		return s.eventGetter(a, within, nil)
	}
	span, err := s.spanGetter(a.Name, within, elements)
	if err != nil {
		return nil, err
	}
	res, err := s.tableGetter(a, within)
	if err != nil {
		return nil, err
	}
	return func(row uint32) Value {
		if v := span(row); v.Set {
			return v
		}
		return res(row)
	}, nil
}

func (s *Scan) spanGetter(key string, within columnar.Bitmap, elements uint32) (Getter, error) {
	c := s.Columns(columnar.ScopeSpan, key)
	for i := range c.Columns {
		if _, err := s.read(c, i, within); err != nil {
			return nil, err
		}
	}
	if len(c.Columns) == 1 {
		v, typ := c.reads[0].vec, c.Columns[0].Type()
		return func(row uint32) Value { return rowValue(v, row, typ, elements) }, nil
	}
	return func(row uint32) Value {
		for i := range c.Columns {
			if v := rowValue(c.reads[i].vec, row, c.Columns[i].Type(), elements); v.Set {
				return v
			}
		}
		return Value{}
	}, nil
}

// maxTableValues is the largest table for whose entries a getter keeps the values.
const maxTableValues = 4096

// tableGetter evaluates the attribute once per entry of the table.
func (s *Scan) tableGetter(a *traceql.Attr, within columnar.Bitmap) (Getter, error) {
	if s.lacksResourceKey(a) {
		return func(uint32) Value { return Value{} }, nil
	}
	scope := s.TableScope(a)
	t, err := s.Table(scope)
	if err != nil {
		return nil, err
	}
	any := t.Len() > maxTableValues // not worth a search
	for i := 0; i < t.Len() && !any; i++ {
		any = TableValue(t, i, a).Set
	}
	if !any {
		return func(uint32) Value { return Value{} }, nil
	}
	v, err := s.Entries(scope, within)
	if err != nil {
		return nil, err
	}
	if (within != nil && within.Count() < t.Len()) || t.Len() > maxTableValues {
		return func(row uint32) Value { return TableValue(t, int(v.Codes[row]), a) }, nil
	}
	values := make([]Value, t.Len())
	for i := range values {
		values[i] = TableValue(t, i, a)
	}
	return func(row uint32) Value { return values[v.Codes[row]] }, nil
}

func (s *Scan) intrinsicGetter(a *traceql.Attr, within columnar.Bitmap) (Getter, error) {
	switch a.Intrinsic {
	case traceql.InstrumentationName, traceql.InstrumentationVersion:
		return s.tableGetter(a, within)
	case traceql.EventName, traceql.EventTimeSinceStart, traceql.LinkTraceID, traceql.LinkSpanID:
		return s.eventGetter(a, within, nil)
	case traceql.TraceDuration, traceql.TraceRootName, traceql.TraceRootService, traceql.TraceID:
		return s.traceRowGetter(a.Intrinsic)
	case traceql.ChildCount, traceql.NestedSetLeft, traceql.NestedSetRight, traceql.NestedSetParent:
		return s.nestedGetter(a.Intrinsic)
	}
	v, err := s.Optional(IntrinsicColumns[a.Intrinsic], within)
	if err != nil {
		return nil, err
	}
	if v == nil {
		v = &columnar.Vector{Rows: []uint32{}}
	}
	switch a.Intrinsic {
	case traceql.Duration:
		return func(row uint32) Value { return IntValue(traceql.TypeDuration, v.Int(row)) }, nil
	case traceql.Status:
		return func(row uint32) Value { return IntValue(traceql.TypeStatus, v.Int(row)) }, nil
	case traceql.Kind:
		return func(row uint32) Value { return IntValue(traceql.TypeKind, v.Int(row)) }, nil
	case traceql.SpanID, traceql.ParentID:
		return func(row uint32) Value { return hexValue(uint64(v.Int(row))) }, nil
	}
	return func(row uint32) Value { return StringValue(v.Text(row)) }, nil
}

// traceRowGetter returns a getter for a property of the row's trace.
func (s *Scan) traceRowGetter(i traceql.Intrinsic) (Getter, error) {
	t, err := s.Traces()
	if err != nil {
		return nil, err
	}
	get, err := s.TraceGetter(i)
	if err != nil {
		return nil, err
	}
	if t.Perm != nil {
		of := s.traceOf(t)
		return func(row uint32) Value { return get(of(row)) }, nil
	}
	at := 0
	return func(row uint32) Value {
		if t.Offsets[at] > row {
			at = 0
		}
		at = advance(t.Offsets, at, row)
		return get(uint32(at))
	}, nil
}

// TraceGetter returns a getter for a property of traces by number.
func (s *Scan) TraceGetter(i traceql.Intrinsic) (func(t uint32) Value, error) {
	if _, err := s.Traces(); err != nil {
		return nil, err
	}
	if i == traceql.TraceID {
		return func(t uint32) Value { return StringValue(trimmedHex(s.traces.IDs[t][:])) }, nil
	}
	sum, err := s.TraceSummaries(nil)
	if err != nil {
		return nil, err
	}
	switch i {
	case traceql.TraceDuration:
		return func(t uint32) Value { return IntValue(traceql.TypeDuration, sum.End(t)-sum.Start(t)) }, nil
	case traceql.TraceRootName:
		return func(t uint32) Value { return rootValue(sum.RootName(t)) }, nil
	}
	return func(t uint32) Value { return rootValue(sum.RootService(t)) }, nil
}

// rootValue returns the empty string for a trace without a root, as Tempo does. So such a trace stays in a breakdown
// by root service, whose query has the condition rootServiceName != nil.
func rootValue(b []byte) Value {
	if b == nil {
		b = []byte{}
	}
	return StringValue(b)
}

// trimmedHex formats a trace id as TraceQL does: without leading zeros.
func trimmedHex(id []byte) []byte {
	return bytes.TrimLeft(hex.AppendEncode(nil, id), "0")
}

// TraceIDGetter returns a getter for the trace id of a row.
func (s *Scan) TraceIDGetter() (func(row uint32) trace.ID, error) {
	t, err := s.Traces()
	if err != nil {
		return nil, err
	}
	if t.Perm != nil {
		of := s.traceOf(t)
		return func(row uint32) trace.ID { return t.IDs[of(row)] }, nil
	}
	return func(row uint32) trace.ID { return t.IDs[advance(t.Offsets, 0, row)] }, nil
}
