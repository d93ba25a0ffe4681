package yamltree

import (
	"reflect"
	"strings"
)

// Fields adds the keys of a struct, with their types, to a map.
func Fields(t reflect.Type, into map[string]reflect.Type) {
	for i := range t.NumField() {
		f := t.Field(i)
		name, opts, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		if opts == "inline" {
			Fields(f.Type, into)
		} else if name != "" && name != "-" {
			into[name] = f.Type
		}
	}
}
