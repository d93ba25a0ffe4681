package frontend

import (
	"encoding/base64"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// withPlainValues returns the attributes of a search result in the form that Grafana's data source can show: each
// value is a string, a number or a boolean. Any other value becomes text, so a map is sent as the string {"a":"b"}.
func withPlainValues(attrs []eval.Attribute) []eval.Attribute {
	needsChange := func(a eval.Attribute) bool { return !isPlain(&a.Value) || len(a.Value.Bytes) > eval.MaxShown }
	if !slices.ContainsFunc(attrs, needsChange) {
		return attrs
	}
	attrs = slices.Clone(attrs)
	for i := range attrs {
		v := attrs[i].Value
		if v.Kind == trace.KindUnknown && trace.DecodeValue(attrs[i].Value.Bytes, &v) != nil { // queries keep it encoded
			v = trace.Value{}
		}
		switch {
		case isPlain(&v):
		case v.Kind == trace.KindBytes:
			v = trace.StringValue(base64.StdEncoding.AppendEncode(nil, v.Bytes))
		case v.Kind == trace.KindArray || v.Kind == trace.KindMap:
			v = trace.StringValue(appendAsJSON(nil, &v))
		default:
			v = trace.StringValue([]byte("nil"))
		}
		// Jobs shorten only strings, because the text of other values is made here.
		v.Bytes = eval.Shorten(v.Bytes)
		attrs[i].Value = v
	}
	return attrs
}

// shortName is [eval.Shorten] for the name of a span or a service. Some libraries name a span after its SQL statement.
func shortName(name string) string {
	if len(name) <= eval.MaxShown {
		return name
	}
	return string(eval.Shorten([]byte(name)))
}

func isPlain(v *trace.Value) bool {
	isNumber := v.Kind == trace.KindInt || v.Kind == trace.KindDouble
	return isNumber || v.Kind == trace.KindString || v.Kind == trace.KindBool
}

// appendAsJSON appends a value as ordinary JSON, without the names of its types. The receivers have checked the
// encoding and the depth of the value.
func appendAsJSON(b []byte, v *trace.Value) []byte {
	separator := ""
	switch v.Kind {
	case trace.KindString:
		return appendString(b, v.Bytes)
	case trace.KindInt:
		return strconv.AppendInt(b, v.Int, 10)
	case trace.KindDouble:
		return appendFloat(b, v.Float())
	case trace.KindBool:
		return strconv.AppendBool(b, v.Bool())
	case trace.KindBytes:
		return appendString(b, base64.StdEncoding.EncodeToString(v.Bytes))
	case trace.KindArray:
		b = append(b, '[')
		for element := range v.Elements() {
			b = appendAsJSON(append(b, separator...), &element)
			separator = ","
		}
		return append(b, ']')
	case trace.KindMap:
		b = append(b, '{')
		for entry := range v.Entries() {
			b = appendString(append(b, separator...), entry.Key)
			b = appendAsJSON(append(b, ':'), &entry.Value)
			separator = ","
		}
		return append(b, '}')
	default:
		return append(b, "null"...)
	}
}
