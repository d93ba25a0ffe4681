package explore

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// number is a number in protobuf's JSON, which quotes those of 64 bits and those that are not finite.
type number float64

// UnmarshalJSON implements json.Unmarshaler.
func (n *number) UnmarshalJSON(text []byte) error {
	f, err := strconv.ParseFloat(strings.Trim(string(text), `"`), 64)
	*n = number(f)
	return err
}

func (n number) finite() bool { return !math.IsNaN(float64(n)) && !math.IsInf(float64(n), 0) }

// KeyValue is a label of a series, or a field of a span in a search result.
type KeyValue struct {
	Key   string
	Value Value
}

// Value is the JSON form of OTLP's AnyValue.
type Value struct {
	StringValue *string
	IntValue    *json.Number
	DoubleValue *number
	BoolValue   *bool
	ArrayValue  *struct{ Values []Value }
}

// static returns the value as a literal. Its type is nil if TraceQL has no literal for it.
func (v Value) static() traceql.Static {
	switch {
	case v.StringValue != nil:
		return traceql.Static{Type: traceql.TypeString, Str: *v.StringValue}
	case v.IntValue != nil:
		if n, err := v.IntValue.Int64(); err == nil {
			return traceql.Static{Type: traceql.TypeInt, Int: n}
		}
	case v.DoubleValue != nil && v.DoubleValue.finite():
		return traceql.Static{Type: traceql.TypeFloat, Float: float64(*v.DoubleValue)}
	case v.BoolValue != nil && *v.BoolValue:
		return traceql.Static{Type: traceql.TypeBool, Int: 1}
	case v.BoolValue != nil:
		return traceql.Static{Type: traceql.TypeBool}
	}
	return traceql.Static{}
}

// String returns the value without quotes or escapes.
func (v Value) String() string {
	switch {
	case v.StringValue != nil:
		return *v.StringValue
	case v.IntValue != nil:
		return v.IntValue.String()
	case v.DoubleValue != nil:
		return tracetree.FormatFloat(float64(*v.DoubleValue))
	case v.ArrayValue != nil:
		elements := make([]string, len(v.ArrayValue.Values))
		for i, e := range v.ArrayValue.Values {
			elements[i] = e.String()
		}
		return "[" + strings.Join(elements, ", ") + "]"
	}
	return v.static().String()
}
