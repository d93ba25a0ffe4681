package trace

import (
	"encoding/hex"
	"math"
	"strconv"
)

// PlainAttrs converts attributes to values that encoding/json accepts. A repeated key has the value that
// queries show: its last one, or the first one of service.name.
func PlainAttrs(attrs []Attr) map[string]any { return PlainAttrsWith(attrs, hex.EncodeToString) }

// PlainAttrsWith is [PlainAttrs] with another text for byte strings than hexadecimal digits.
func PlainAttrsWith(attrs []Attr, encode func([]byte) string) map[string]any {
	m := make(map[string]any, len(attrs))
	for i := range attrs {
		key := string(attrs[i].Key)
		if key != "service.name" || m[key] == nil {
			m[key] = plainValue(&attrs[i].Value, encode)
		}
	}
	return m
}

func plainValue(v *Value, encode func([]byte) string) any {
	switch v.Kind {
	case KindString:
		return string(v.Bytes)
	case KindBool:
		return v.Bool()
	case KindInt:
		return v.Int
	case KindDouble:
		if f := v.Float(); !math.IsNaN(f) && !math.IsInf(f, 0) {
			return f
		}
		return strconv.FormatFloat(v.Float(), 'g', -1, 64)
	case KindArray:
		list := []any{}
		for e, err := range v.Elements() {
			if err != nil {
				return nil
			}
			list = append(list, plainValue(&e, encode))
		}
		return list
	case KindMap:
		m := map[string]any{}
		for e, err := range v.Entries() {
			if err != nil {
				return nil
			}
			m[string(e.Key)] = plainValue(&e.Value, encode)
		}
		return m
	case KindBytes:
		return encode(v.Bytes)
	}
	return nil
}
