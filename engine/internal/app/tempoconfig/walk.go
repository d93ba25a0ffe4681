package tempoconfig

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// walker visits a file together with the types that it is decoded into. It respells values, and removes the keys that
// only Tempo has. An unknown key in a block of tempod stays, for the decoder to report.
type walker struct {
	warnings []string
	problems []error
}

// walk visits the value at a path. t is nil in a block that only Tempo has.
func (w *walker) walk(n *yaml.Node, t reflect.Type, path string) {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	known := map[string]reflect.Type{}
	var others reflect.Type
	if t != nil {
		switch respell(n, t); {
		case t.Kind() == reflect.Struct && n.Kind == yaml.MappingNode:
			others = yamltree.Fields(t, known)
		case t.Kind() == reflect.Slice && n.Kind == yaml.SequenceNode:
			t = t.Elem()
		default:
			return
		}
	}
	if n.Kind == yaml.SequenceNode {
		for _, item := range n.Content {
			w.walk(item, t, path)
		}
		return
	}
	kept := n.Content[:0:0]
	for pair := range slices.Chunk(n.Content, 2) {
		key := strings.TrimPrefix(path+"."+pair[0].Value, ".")
		if field := cmp.Or(known[pair[0].Value], others); field != nil {
			w.walk(pair[1], field, key)
		} else if w.dispose(key, pair[0], pair[1], t == nil) {
			continue
		}
		kept = append(kept, pair...)
	}
	n.Content = kept
}

// dispose warns about a key that tempod does not have or refuses it, and reports whether it may be removed.
func (w *walker) dispose(key string, name, value *yaml.Node, inTempoBlock bool) bool {
	line := name.Line
	warn := func(text string) {
		w.warnings = append(w.warnings, fmt.Sprintf("line %d: %s has no effect%s", line, key, text))
	}
	switch f := fates()[key]; {
	case f == nil && sections()[key] && (value.Kind != yaml.ScalarNode || isZero(value)):
		w.walk(value, nil, key)
	case f == nil && sections()[key]:
		w.problems = append(w.problems, fmt.Errorf("line %d: %s takes a block of keys", line, key))
	case f == nil && inTempoBlock:
		prefix := strings.TrimSuffix(key, name.Value)
		w.problems = append(w.problems, yamltree.UnknownKey(name, prefix, namesBelow(prefix)))
	case f == nil:
		return false
	case f.kind == refused:
		if !isZero(value) && (f.except == "" || value.Value != f.except) {
			w.problems = append(w.problems, fmt.Errorf("line %d: %s is not supported; %s", line, key, f.reason))
		}
	case f.kind == ignored:
		warn(": " + f.reason)
	case f.kind == differs || !isZero(value):
		warn(unlike + f.reason)
	}
	return true
}

// respell changes a value that Tempo accepts for a type, and yaml.v3 does not.
func respell(n *yaml.Node, t reflect.Type) {
	scalar := n.Kind == yaml.ScalarNode && n.Tag != "!!null"
	switch {
	case scalar && t == reflect.TypeFor[time.Duration]():
		if nanoseconds, err := strconv.ParseInt(n.Value, 10, 64); err == nil && (nanoseconds == 0 || nanoseconds >= 1e6) {
			n.SetString(time.Duration(nanoseconds).String()) // a smaller number has lost its unit
		}
	case scalar && n.Tag == "!!str" && t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.String:
		for item := range strings.SplitSeq(n.Value, ",") {
			if item = strings.TrimSpace(item); item != "" {
				n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: item, Line: n.Line})
			}
		}
		n.Kind, n.Tag, n.Value, n.Style = yaml.SequenceNode, "!!seq", "", yaml.FlowStyle
	case n.Kind == yaml.SequenceNode && t.Kind() == reflect.Map: // the Collector's list of headers
		var pairs []*yaml.Node
		for _, item := range n.Content {
			pairs = append(pairs, yamltree.Get(item, "name"), yamltree.Get(item, "value"))
		}
		if !slices.Contains(pairs, nil) {
			n.Kind, n.Tag, n.Content = yaml.MappingNode, "!!map", pairs
		}
	}
}
