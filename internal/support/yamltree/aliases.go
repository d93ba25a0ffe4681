package yamltree

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// Bounds of a tree with its aliases replaced.
const (
	maxNodes = 1 << 20
	maxDepth = 100
)

// Resolve replaces aliases by copies and applies merge keys (<<), so that each path has a value of its own. It leaves
// a tree unchanged that contains itself or would grow too large.
func Resolve(root *yaml.Node) {
	if nodes := maxNodes; fits(root, &nodes, maxDepth) {
		*root = *resolved(root)
	}
}

func fits(n *yaml.Node, nodes *int, depth int) bool {
	if *nodes--; *nodes < 0 || depth < 0 {
		return false
	}
	if n.Kind == yaml.AliasNode {
		return fits(n.Alias, nodes, depth-1)
	}
	return !slices.ContainsFunc(n.Content, func(child *yaml.Node) bool { return !fits(child, nodes, depth-1) })
}

func resolved(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return resolved(n.Alias)
	}
	out := *n
	out.Anchor, out.Content = "", nil
	for _, child := range n.Content {
		out.Content = append(out.Content, resolved(child))
	}
	if merged := Get(&out, "<<"); merged != nil && merged.Kind != yaml.ScalarNode {
		Remove(&out, "<<")
		merge(&out, merged)
	}
	return &out
}

// merge adds the keys of a mapping, or of a list of mappings, that are missing.
func merge(into, from *yaml.Node) {
	if from.Kind == yaml.SequenceNode {
		for _, item := range from.Content {
			merge(into, item)
		}
		return
	}
	for pair := range slices.Chunk(from.Content, 2) {
		if Get(into, pair[0].Value) == nil {
			into.Content = append(into.Content, pair...)
		}
	}
}
