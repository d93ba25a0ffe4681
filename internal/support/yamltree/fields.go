package yamltree

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
)

// Fields adds the keys of a struct, with their types, to a map. If the struct takes all other keys in an inline map,
// Fields returns the type of their values, and otherwise nil.
func Fields(t reflect.Type, into map[string]reflect.Type) (others reflect.Type) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() == reflect.Map {
		return t.Elem()
	}
	for i := range t.NumField() {
		f := t.Field(i)
		name, opts, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		if slices.Contains(strings.Split(opts, ","), "inline") {
			others = cmp.Or(Fields(f.Type, into), others)
		} else if name != "" && name != "-" {
			into[name] = f.Type
		}
	}
	return others
}
