package eval

import (
	"bytes"
	"encoding/hex"
	"math"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Value is the value of an expression for one span. The zero value is nil: the attribute is missing, or the operands do
// not fit the operator.
type Value struct {
	Type     traceql.Type // TypeNil if the value can only be tested for existence
	Set      bool
	List     bool // several values: an array, or one per event or link
	Int      int64
	Float    float64
	Text     []byte
	Elements []Value // if List
	Raw      []byte  // encoded AnyValue of values that cannot be compared
}

func IntValue(typ traceql.Type, n int64) Value { return Value{Type: typ, Set: true, Int: n} }
func FloatValue(f float64) Value               { return Value{Type: traceql.TypeFloat, Set: true, Float: f} }
func StringValue(s []byte) Value               { return Value{Type: traceql.TypeString, Set: true, Text: s} }
func listValue(elem []Value) Value             { return Value{Set: true, List: true, Elements: elem} }

func boolValue(b bool) Value {
	v := Value{Type: traceql.TypeBool, Set: true}
	if b {
		v.Int = 1
	}
	return v
}

// staticValue returns a literal of the query.
func staticValue(s traceql.Static) Value {
	if s.Type == traceql.TypeNil {
		return Value{}
	}
	return Value{Type: s.Type, Set: true, Int: s.Int, Float: s.Float, Text: []byte(s.Str)}
}

// valueOf returns an attribute value. The empty value counts as missing.
func valueOf(v *trace.Value) Value {
	switch v.Kind {
	case trace.KindString:
		return StringValue(v.Bytes)
	case trace.KindInt:
		return IntValue(traceql.TypeInt, v.Int)
	case trace.KindDouble:
		return FloatValue(v.Float())
	case trace.KindBool:
		return IntValue(traceql.TypeBool, v.Int)
	case trace.KindEmpty:
		return Value{}
	case trace.KindArray:
		if elem, ok := elements(v); ok {
			return listValue(elem)
		}
	}
	return Value{Set: true, Raw: trace.AppendValue(nil, v)}
}

// elements returns the values of an array if all have the same comparable type.
func elements(v *trace.Value) (elem []Value, ok bool) {
	for e, err := range v.Elements() {
		if err != nil {
			return nil, false
		}
		x := valueOf(&e)
		if !x.Set || x.List || x.Raw != nil || len(elem) > 0 && x.Type != elem[0].Type {
			return nil, false
		}
		elem = append(elem, x)
	}
	return elem, len(elem) > 0
}

// Attribute returns the value as results show it: durations, status and kind as text. It may share the memory of v.
func (v Value) Attribute() trace.Value {
	switch {
	case v.List:
		out := trace.Value{Kind: trace.KindArray}
		for _, e := range v.Elements {
			x := e.Attribute()
			out.Bytes = trace.AppendElement(out.Bytes, &x)
		}
		return out
	case v.Raw != nil:
		return trace.Value{Kind: trace.KindUnknown, Bytes: v.Raw}
	}
	switch v.Type {
	case traceql.TypeString:
		return trace.StringValue(v.Text)
	case traceql.TypeInt:
		return trace.IntValue(v.Int)
	case traceql.TypeDuration:
		return trace.StringValue([]byte(time.Duration(v.Int).String()))
	case traceql.TypeFloat:
		return trace.DoubleValue(v.Float)
	case traceql.TypeBool:
		return trace.BoolValue(v.Int != 0)
	case traceql.TypeStatus:
		return trace.StringValue([]byte(traceql.StatusName(v.Int)))
	case traceql.TypeKind:
		return trace.StringValue([]byte(traceql.KindName(v.Int)))
	}
	return trace.Value{}
}

// Number returns a numeric value as a float.
func (v Value) Number() (f float64, ok bool) {
	switch {
	case v.List || !v.Set || !v.Type.Numeric():
		return 0, false
	case v.Type == traceql.TypeFloat:
		return v.Float, true
	}
	return float64(v.Int), true
}

// truth reports whether the value is true, or a list that contains true.
func (v Value) truth() bool {
	if v.List {
		return compareValues(traceql.OpEq, v, boolValue(true))
	}
	return v.Type == traceql.TypeBool && v.Int != 0
}

// compareValues evaluates a comparison. For lists, = < > and so on are true if any element matches, != if all do.
func compareValues(op traceql.Op, a, b Value) bool {
	switch {
	case a.List:
		return overList(op, a.Elements, func(x Value) bool { return compareValues(op, x, b) })
	case b.List:
		return overList(op, b.Elements, func(x Value) bool { return compareValues(op, a, x) })
	case !a.Set || !b.Set:
		return false
	case op != traceql.OpEq && op != traceql.OpNe && !a.Type.Numeric() && a.Type != traceql.TypeString:
		return false // the type has no order
	}
	return holds(op, order(a, b))
}

func overList(op traceql.Op, elem []Value, test func(Value) bool) bool {
	all := op == traceql.OpNe || op == traceql.OpNotMatch
	for _, e := range elem {
		if test(e) != all {
			return !all
		}
	}
	return all
}

// Further results of order.
const (
	unordered    = 2 // NaN
	incomparable = 3
)

// order compares two single values and returns -1, 0, 1 or one of the constants above.
func order(a, b Value) int {
	switch {
	case a.Type.Numeric() && b.Type.Numeric():
		return orderNumbers(a, b)
	case a.Type != b.Type:
		return incomparable
	case a.Type == traceql.TypeString:
		return bytes.Compare(a.Text, b.Text)
	case a.Type == traceql.TypeBool || a.Type == traceql.TypeStatus || a.Type == traceql.TypeKind:
		return orderInts(a.Int, b.Int)
	}
	return incomparable
}

func orderNumbers(a, b Value) int {
	switch {
	case a.Type == traceql.TypeFloat && b.Type == traceql.TypeFloat:
		return orderFloats(a.Float, b.Float)
	case a.Type == traceql.TypeFloat:
		if o := orderIntFloat(b.Int, a.Float); o != unordered {
			return -o
		}
		return unordered
	case b.Type == traceql.TypeFloat:
		return orderIntFloat(a.Int, b.Float)
	}
	return orderInts(a.Int, b.Int)
}

func orderInts(a, b int64) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	}
	return 0
}

func orderFloats(a, b float64) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	case a == b:
		return 0
	}
	return unordered
}

// orderIntFloat compares exactly, even if the float cannot represent all digits of the integer.
func orderIntFloat(n int64, f float64) int {
	switch {
	case math.IsNaN(f):
		return unordered
	case f >= 1<<63:
		return -1
	case f < -1<<63:
		return 1
	}
	whole := math.Trunc(f)
	if o := orderInts(n, int64(whole)); o != 0 {
		return o
	}
	return orderFloats(whole, f)
}

// holds converts the result of order to that of a comparison.
func holds(op traceql.Op, o int) bool {
	switch op {
	case traceql.OpEq:
		return o == 0
	case traceql.OpNe:
		return o != 0 && o != incomparable
	case traceql.OpLt:
		return o == -1
	case traceql.OpLe:
		return o == -1 || o == 0
	case traceql.OpGt:
		return o == 1
	case traceql.OpGe:
		return o == 1 || o == 0
	}
	return false
}

// arithmetic evaluates a op b for numbers. Anything else, including an integer division by zero, is nil.
func arithmetic(op traceql.Op, a, b Value) Value {
	if a.List || b.List || !a.Set || !b.Set || !a.Type.Numeric() || !b.Type.Numeric() {
		return Value{}
	}
	typ := traceql.TypeInt
	if a.Type == traceql.TypeDuration || b.Type == traceql.TypeDuration {
		typ = traceql.TypeDuration
	}
	if a.Type != traceql.TypeFloat && b.Type != traceql.TypeFloat {
		if n, ok := traceql.IntArithmetic(op, a.Int, b.Int); ok {
			return IntValue(typ, n)
		}
		if b.Int == 0 {
			return Value{}
		}
	}
	x, _ := a.Number()
	y, _ := b.Number()
	f := traceql.FloatArithmetic(op, x, y)
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return Value{}
	}
	return FloatValue(f)
}

// hexValue formats a span id; no id is the empty string.
func hexValue(id uint64) Value {
	if id == 0 {
		return StringValue(nil)
	}
	var b [8]byte
	for i := range b {
		b[i] = byte(id >> (56 - 8*i))
	}
	return StringValue(hex.AppendEncode(nil, b[:]))
}

// OwnedAttribute is [Value.Attribute] with memory of its own.
func (v Value) OwnedAttribute() trace.Value {
	a := v.Attribute()
	a.Bytes = bytes.Clone(a.Bytes)
	return a
}

// appendKey appends a key that is equal only for equal values.
func (v Value) appendKey(dst []byte) []byte {
	if v.Type == traceql.TypeDuration {
		v.Type = traceql.TypeInt
	}
	a := v.Attribute()
	return AppendValueKey(dst, &a)
}

// CompareFloats evaluates the comparison a op b.
func CompareFloats(op traceql.Op, a, b float64) bool { return holds(op, orderFloats(a, b)) }
