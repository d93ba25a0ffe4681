package tempoconfig

import (
	"cmp"
	"fmt"
	"net"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/tenant"
	"github.com/ringctl/ringctl/internal/yamltree"
)

// Schema describes the configuration of tempod, into which Tempo's is translated.
type Schema struct {
	Type  reflect.Type // the struct that a file is decoded into
	Rings []string     // the keys of the settings of all rings
}

// Unsupported returns what to do instead of setting a key that tempod refuses, or "" for other keys.
func Unsupported(key string) string { return unsupportedKeys.reason(key) }

// renameKeys gives Tempo's keys their names in tempod.
func renameKeys(root *yaml.Node) (warnings []string) {
	names := slices.Clone(renamedKeys)
	if limits := yamltree.Get(root, "overrides"); limits != nil && limits.Kind == yaml.MappingNode {
		for i := 0; i < len(limits.Content); i += 2 {
			if to := tenant.CurrentKey(limits.Content[i].Value); to != nil {
				names = append(names, [2]string{"overrides." + limits.Content[i].Value, "overrides.defaults." + strings.Join(to, ".")})
			}
		}
	}
	for _, n := range names {
		if value := yamltree.Move(root, strings.Split(n[0], "."), strings.Split(n[1], ".")); value != nil && value.Tag != "!!null" {
			warnings = append(warnings, fmt.Sprintf("line %d: %s is read as %s", value.Line, n[0], n[1]))
		}
	}
	return warnings
}

// readHashRing gives the keys of hash_ring blocks their names in tempod.
func readHashRing(root *yaml.Node) (warnings []string) {
	for _, parent := range []string{"distributor.", "ingester."} {
		for _, n := range hashRingKeys {
			from := parent + "hash_ring." + n[0]
			value := yamltree.Get(root, strings.Split(from, ".")...)
			if value == nil {
				continue
			}
			warnings = append(warnings, fmt.Sprintf("line %d: %s is read as %s", value.Line, from, n[1]))
			if host, port, err := net.SplitHostPort(value.Value); err == nil {
				value.Value = host
				if n[0] == "listen_addr" {
					value.Value = cmp.Or(host, "0.0.0.0")
					yamltree.Add(root, []string{"memberlist", "bind_port"}, &yaml.Node{Kind: yaml.ScalarNode, Value: port, Line: value.Line})
				}
			}
			if n[0] == "listen_addr" {
				item := *value
				*value = yaml.Node{Kind: yaml.SequenceNode, Tag: "!!seq", Line: item.Line, Content: []*yaml.Node{&item}}
			}
			yamltree.Move(root, strings.Split(from, "."), strings.Split(n[1], "."))
		}
	}
	return warnings
}

// shareKVStore gives the KV store of one ring to the rings that have none in the file: Tempo has no keys for some of them.
func shareKVStore(root *yaml.Node, rings []string) []string {
	var from string
	for _, ring := range rings {
		store := yamltree.Get(root, strings.Split(ring+".kvstore.store", ".")...)
		if store != nil && (store.Value == "consul" || store.Value == "etcd") {
			from = ring
			break
		}
	}
	if from == "" {
		return nil
	}
	shared := yamltree.Get(root, strings.Split(from+".kvstore", ".")...)
	var others []string
	for _, ring := range rings {
		path := strings.Split(ring+".kvstore", ".")
		if yamltree.Get(root, path...) == nil {
			yamltree.Add(root, path, shared)
			others = append(others, ring)
		}
	}
	if len(others) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("line %d: %s.kvstore is also used for the rings without one: %s", shared.Line, from, strings.Join(others, ", "))}
}

// isZero reports whether a value is empty, false or 0.
func isZero(n *yaml.Node) bool {
	return len(n.Content) == 0 && (n.Tag == "!!null" || slices.Contains([]string{"", "false", "0", "0s", "0m", "0h", "0m0s", "0ms"}, n.Value))
}

// removeIf removes a key if its value meets a condition, and returns the value then.
func removeIf(root *yaml.Node, key string, condition func(*yaml.Node) bool) *yaml.Node {
	path := strings.Split(key, ".")
	value := yamltree.Get(root, path...)
	if value == nil || !condition(value) {
		return nil
	}
	yamltree.Remove(yamltree.Get(root, path[:len(path)-1]...), path[len(path)-1])
	return value
}

// removeEmptyNames removes the empty strings that mean "not set" in Tempo, so that they replace neither a default nor a renamed key.
func removeEmptyNames(root *yaml.Node, rings []string) {
	keys := []string{"http_api_prefix", "storage.trace.backend", "storage.trace.local.path", "metrics_generator.storage.path"}
	if allow := yamltree.Get(root, "memberlist", "allow_unlabelled"); allow == nil {
		keys = append(keys, "memberlist.cluster_label")
	}
	for _, names := range renamedKeys {
		keys = append(keys, names[0])
	}
	for _, ring := range rings {
		keys = append(keys, ring+".kvstore.store")
	}
	for _, key := range append(keys, "compactor.ring.kvstore.store") {
		removeIf(root, key, func(n *yaml.Node) bool { return n.Tag == "!!str" && n.Value == "" })
	}
}

// removeZeros removes the zeros with which Tempo disables something that tempod always has.
func removeZeros(root *yaml.Node) (warnings []string) {
	for _, key := range []string{"storage.trace.blocklist_poll", "query_frontend.max_result_limit", "query_frontend.api_timeout",
		"distributor.retry_after_on_resource_exhausted"} {
		if value := removeIf(root, key, isZero); value != nil {
			warnings = append(warnings, fmt.Sprintf("line %d: %s cannot be 0: using the default", value.Line, key))
		}
	}
	return warnings
}

// removeDisabledKafka removes an ingest block that Tempo does not use: its address would select the Kafka write path here.
func removeDisabledKafka(root *yaml.Node) []string {
	block := removeIf(root, "ingest", func(n *yaml.Node) bool {
		enabled := yamltree.Get(n, "enabled")
		return enabled != nil && isZero(enabled)
	})
	if block == nil {
		return nil
	}
	return []string{fmt.Sprintf("line %d: ingest has no effect: ingest.enabled is false", block.Line)}
}

// Adapt renames Tempo's keys and removes those without a meaning here, with a warning for each.
func Adapt(root *yaml.Node, s Schema) []string {
	removeEmptyNames(root, s.Rings)
	warnings := append(readHashRing(root), renameKeys(root)...)
	warnings = append(warnings, removeZeros(root)...)
	warnings = append(warnings, removeDisabledKafka(root)...)
	warnings = append(warnings, removeIgnored(root, s.Type, "")...)
	return append(warnings, shareKVStore(root, s.Rings)...)
}

// currentTargets are targets of Tempo that have another name here.
var currentTargets = map[string]string{
	"compactor": "backend-worker", "scalable-single-binary": "all", "metrics-generator-no-local-blocks": "metrics-generator",
}

// CurrentTarget returns the names of targets in tempod.
func CurrentTarget(list string) string {
	names := strings.Split(list, ",")
	for i, name := range names {
		name = strings.TrimSpace(name)
		if now, ok := currentTargets[name]; ok {
			name = now
		}
		names[i] = name
	}
	return strings.Join(names, ",")
}

// removeIgnored removes keys that t does not have but Tempo does.
func removeIgnored(n *yaml.Node, t reflect.Type, path string) (warnings []string) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if n.Kind == yaml.SequenceNode && t.Kind() == reflect.Slice {
		for _, item := range n.Content {
			warnings = append(warnings, removeIgnored(item, t.Elem(), path)...)
		}
	}
	if n.Kind != yaml.MappingNode || t.Kind() != reflect.Struct {
		return warnings
	}
	known := map[string]reflect.Type{}
	yamltree.Fields(t, known)
	kept := n.Content[:0:0]
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if field, ok := known[key.Value]; ok {
			warnings = append(warnings, removeIgnored(value, field, path+key.Value+".")...)
		} else if unsupportedKeys.reason(path+key.Value) != "" && (isZero(value) || value.Value == "VersionTLS12") {
			continue
		} else if reason := ignoredKeys.reason(path + key.Value); reason != "" {
			if value.Kind != yaml.MappingNode || len(value.Content) > 0 {
				warnings = append(warnings, fmt.Sprintf("line %d: %s%s has no effect: %s", key.Line, path, key.Value, reason))
			}
			continue
		}
		kept = append(kept, key, value)
	}
	n.Content = kept
	return warnings
}
