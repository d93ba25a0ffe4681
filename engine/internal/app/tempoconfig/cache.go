package tempoconfig

import (
	"cmp"
	"fmt"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// readStorageCache turns the cache of Tempo 2 below storage.trace into an entry of cache.caches.
func readStorageCache(root *yaml.Node) (warnings []string) {
	take := func(name string) *yaml.Node {
		return cmp.Or(removeIf(root, "storage.trace."+name, func(*yaml.Node) bool { return true }), new(yaml.Node))
	}
	warn := func(n *yaml.Node, name, text string) {
		warnings = append(warnings, fmt.Sprintf("line %d: storage.trace.%s %s", n.Line, name, text))
	}
	selected, used := take("cache"), false
	for _, name := range []string{"memcached", "redis"} {
		switch client := take(name); {
		case isZero(client):
		case name != selected.Value:
			warn(client, name, "has no effect: storage.trace.cache does not select it")
		default:
			if used = addCache(root, name, client); used {
				warn(client, name, "is read as an entry of cache.caches")
			}
		}
	}
	if !used && !isZero(selected) {
		warn(selected, "cache", "has no effect"+unlike+"only the caches in cache.caches are used")
	}
	return warnings
}

// addCache makes a client the only cache, unless the file names others.
func addCache(root *yaml.Node, name string, client *yaml.Node) bool {
	if removeIf(root, "cache.caches", isZero); yamltree.Get(root, "cache", "caches") != nil {
		return false
	}
	entry := &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Line: client.Line}
	roles := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: "bloom,trace-id-index,parquet-footer", Line: client.Line}
	yamltree.Add(entry, []string{"roles"}, roles) // respell makes it a list
	yamltree.Add(entry, []string{name}, client)
	yamltree.Add(root, []string{"cache", "caches"}, &yaml.Node{Kind: yaml.SequenceNode, Tag: "!!seq", Content: []*yaml.Node{entry}, Line: client.Line})
	return true
}
