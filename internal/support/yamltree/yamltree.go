// Package yamltree reads and changes parsed YAML by paths of keys.
package yamltree

import "go.yaml.in/yaml/v3"

// Get returns the value at a path of keys, or nil.
func Get(n *yaml.Node, keys ...string) *yaml.Node {
	for _, key := range keys {
		if n == nil || n.Kind != yaml.MappingNode {
			return nil
		}
		pairs := n.Content
		n = nil
		for i := 0; i+1 < len(pairs) && n == nil; i += 2 {
			if pairs[i].Value == key {
				n = pairs[i+1]
			}
		}
	}
	return n
}

// Remove removes a key of a mapping.
func Remove(mapping *yaml.Node, key string) {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			mapping.Content = append(mapping.Content[:i:i], mapping.Content[i+2:]...)
			return
		}
	}
}

// Move removes the value at a path of keys, with the mappings that are empty then, and adds it at another path. It does
// not replace a value there; mappings are merged. It returns the value, or nil if there was none.
func Move(root *yaml.Node, from, to []string) *yaml.Node {
	value := Get(root, from...)
	if value == nil {
		return nil
	}
	for i := len(from) - 1; i >= 0; i-- {
		parent := Get(root, from[:i]...)
		if Remove(parent, from[i]); len(parent.Content) > 0 {
			break
		}
	}
	if value.Tag != "!!null" {
		Add(root, to, value)
	}
	return value
}

// Add sets the value at a path of keys unless there is one. Mappings are merged.
func Add(mapping *yaml.Node, keys []string, value *yaml.Node) {
	if mapping.Kind != yaml.MappingNode {
		return // the file has something else here
	}
	present := Get(mapping, keys[0])
	if present != nil && present.Tag == "!!null" {
		Remove(mapping, keys[0])
		present = nil
	}
	switch {
	case present == nil && len(keys) > 1:
		present = &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Line: value.Line}
		mapping.Content = append(mapping.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: keys[0], Line: value.Line}, present)
		Add(present, keys[1:], value)
	case present == nil:
		mapping.Content = append(mapping.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: keys[0], Line: value.Line}, value)
	case len(keys) > 1:
		Add(present, keys[1:], value)
	case value.Kind == yaml.MappingNode:
		for i := 0; i+1 < len(value.Content); i += 2 {
			Add(present, []string{value.Content[i].Value}, value.Content[i+1])
		}
	}
}

// Prune removes the keys of a mapping, and of those below it, that have no value. It leaves the mapping except unchanged.
func Prune(mapping, except *yaml.Node) {
	kept := mapping.Content[:0:0]
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		value := mapping.Content[i+1]
		if value.Kind == yaml.MappingNode && value != except {
			Prune(value, except)
		}
		if value.Tag != "!!null" && (value.Kind != yaml.MappingNode || len(value.Content) > 0) {
			kept = append(kept, mapping.Content[i], value)
		}
	}
	mapping.Content = kept
}
