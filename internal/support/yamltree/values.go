package yamltree

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// wrongValues returns an error for each value below n that cannot be decoded into its part of the type t. Unlike those
// of the decoder, the errors name the key and what it takes. Unknown keys are not reported.
func wrongValues(n *yaml.Node, t reflect.Type, path string) (found []error) {
	err := n.Decode(reflect.New(t).Interface())
	if err == nil {
		return nil
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	isBlock := n.Kind == yaml.MappingNode && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map)
	isList := n.Kind == yaml.SequenceNode && t.Kind() == reflect.Slice
	if isBlock {
		known := map[string]reflect.Type{}
		others := Fields(t, known)
		for i := 0; i+1 < len(n.Content); i += 2 {
			key := n.Content[i].Value
			if inner := cmp.Or(known[key], others); inner != nil {
				found = append(found, wrongValues(n.Content[i+1], inner, strings.TrimPrefix(path+"."+key, "."))...)
			}
		}
	}
	for i := 0; isList && i < len(n.Content); i++ {
		found = append(found, wrongValues(n.Content[i], t.Elem(), fmt.Sprintf("%s[%d]", path, i))...)
	}
	if len(found) > 0 {
		return found
	}
	where := cmp.Or(path, "the top level")
	if n.Line > 0 {
		where = fmt.Sprintf("line %d: %s", n.Line, where)
	}
	wrongType, ok := errors.AsType[*yaml.TypeError](err)
	switch {
	case !ok: // the type has described the mistake
		return []error{fmt.Errorf("%s: %w", where, err)}
	case isBlock || isList: // such as a key that is there twice
		return []error{fmt.Errorf("%s: %s", where, strings.Join(wrongType.Errors, "; "))}
	}
	return []error{fmt.Errorf("%s is %s; use %s", where, describe(n), expected(t))}
}

// describe shows only the start of a value, which may be a secret at the wrong key.
func describe(n *yaml.Node) string {
	const shown = 12
	switch text := []rune(n.Value); {
	case n.Kind == yaml.MappingNode:
		return "a block of keys"
	case n.Kind == yaml.SequenceNode:
		return "a list"
	case len(text) > shown:
		return fmt.Sprintf("%q", string(text[:shown])+"…")
	}
	return fmt.Sprintf("%q", n.Value)
}

func expected(t reflect.Type) string {
	// A switch that may also be unset is a number with a decoder of its own.
	takesTrue := yaml.Unmarshal([]byte("true"), reflect.New(t).Interface()) == nil
	switch zero, kind := reflect.Zero(t), t.Kind(); {
	case t == reflect.TypeFor[time.Duration]():
		return "a duration with a unit, such as 30s, 5m or 24h"
	case takesTrue && (kind == reflect.Bool || zero.CanInt() || zero.CanUint()):
		return "true or false"
	case zero.CanInt():
		return fmt.Sprintf("a whole number of at most %d bits, without a unit or quotes", t.Bits())
	case zero.CanUint():
		return fmt.Sprintf("a whole number from 0 to %d, without a unit or quotes", uint64(1)<<t.Bits()-1)
	case zero.CanFloat():
		return "a number, without a unit or quotes"
	case kind == reflect.Slice:
		return "a list, such as [a, b]"
	case kind == reflect.Struct || kind == reflect.Map:
		return "a block of keys"
	}
	return "a text"
}
