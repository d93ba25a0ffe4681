package yamltree

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Decode applies the settings that a user has written to the struct that v points to. The caller has replaced the
// aliases with [Resolve].
//
// Unlike [yaml.Node.Decode], it refuses unknown keys, and reads each [time.Duration] with [humanize.ParseDuration],
// for which it rewrites the value in n. The error lists every unknown key and every wrong value, with its line.
func Decode(n *yaml.Node, v any) error {
	t := reflect.TypeOf(v)
	problems := visit(n, t, "", respellDuration)
	if err := n.Decode(v); err != nil {
		wrong := wrongValues(n, t.Elem(), "")
		if len(wrong) == 0 {
			return err
		}
		problems = append(problems, wrong...)
	}
	return errors.Join(problems...)
}

// UnknownKeys returns an error for each key below n that the type t lacks. It neither checks nor changes the values.
func UnknownKeys(n *yaml.Node, t reflect.Type) []error { return visit(n, t, "", func(*yaml.Node) {}) }

// respellDuration writes a valid duration in the notation of the decoder.
func respellDuration(n *yaml.Node) {
	if d, err := humanize.ParseDuration(n.Value); err == nil {
		n.SetString(d.String())
	}
}

// visit calls onDuration for each duration below n, and reports the keys that the type t lacks. The prefix is the path
// of n, with a dot at its end.
func visit(n *yaml.Node, t reflect.Type, prefix string, onDuration func(*yaml.Node)) (problems []error) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == reflect.TypeFor[yaml.Node](): // the caller decodes it later
	case n.Kind == yaml.AliasNode:
		return []error{fmt.Errorf("line %d: the alias *%s contains itself, or makes the file too large", n.Line, n.Value)}
	case n.Kind == yaml.ScalarNode && t == reflect.TypeFor[time.Duration]():
		onDuration(n)
	case n.Kind == yaml.SequenceNode && t.Kind() == reflect.Slice:
		for _, item := range n.Content {
			problems = append(problems, visit(item, t.Elem(), prefix, onDuration)...)
		}
	case n.Kind == yaml.MappingNode && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map):
		known := map[string]reflect.Type{}
		others := Fields(t, known)
		for pair := range slices.Chunk(n.Content, 2) {
			key := pair[0]
			if inner := cmp.Or(known[key.Value], others); inner != nil {
				problems = append(problems, visit(pair[1], inner, prefix+key.Value+".", onDuration)...)
			} else {
				problems = append(problems, UnknownKey(key, prefix, slices.Sorted(maps.Keys(known))))
			}
		}
	}
	return problems
}

// UnknownKey returns the error for a key that is not among the known keys of its block. The prefix is the path of the
// block, with a dot at its end.
func UnknownKey(key *yaml.Node, prefix string, known []string) error {
	advice := "known here: " + strings.Join(known, ", ")
	if near := humanize.Nearest(key.Value, known); len(near) > 0 {
		advice = "did you mean " + near[0] + "?"
	}
	if key.Line == 0 {
		return fmt.Errorf("unknown key %s%s; %s", prefix, key.Value, advice)
	}
	return fmt.Errorf("line %d: unknown key %s%s; %s", key.Line, prefix, key.Value, advice)
}
