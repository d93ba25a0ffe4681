package tempoconfig

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// Schema describes the configuration of tempod, into which Tempo's is translated.
type Schema struct {
	Type  reflect.Type // the struct that a file is decoded into
	Rings []string     // the keys of the settings of all rings
}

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
		from, to := strings.Split(n[0], "."), strings.Split(n[1], ".")
		warnings = append(warnings, conflicts(yamltree.Get(root, from...), yamltree.Get(root, to...), n[0], n[1])...)
		if value := yamltree.Move(root, from, to); value != nil && value.Tag != "!!null" {
			warnings = append(warnings, fmt.Sprintf("line %d: %s is read as %s", value.Line, n[0], n[1]))
		}
	}
	return warnings
}

// conflicts warns about the values that a rename loses because its target has other ones.
func conflicts(value, present *yaml.Node, from, to string) (warnings []string) {
	switch {
	case value == nil || present == nil || value.Tag == "!!null" || present.Tag == "!!null":
	case value.Kind == yaml.MappingNode:
		for pair := range slices.Chunk(value.Content, 2) {
			key := pair[0].Value
			warnings = append(warnings, conflicts(pair[1], yamltree.Get(present, key), from+"."+key, to+"."+key)...)
		}
	case !sameValue(value, present):
		warnings = append(warnings, fmt.Sprintf("line %d: %s has no effect%s%s has another value, from line %d", value.Line, from, unlike, to, present.Line))
	}
	return warnings
}

func sameValue(a, b *yaml.Node) bool {
	return a.Value == b.Value && slices.EqualFunc(a.Content, b.Content, sameValue)
}

// keepKafkaTLS keeps the tls block of the Kafka receiver, which enables TLS, when all its keys are renamed.
func keepKafkaTLS(root *yaml.Node) {
	for _, key := range []string{"tls", "auth.tls"} {
		if block := yamltree.Get(root, strings.Split(kafkaReceiver+key, ".")...); block != nil {
			yamltree.Add(block, []string{"insecure"}, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!bool", Value: "false", Line: block.Line})
		}
	}
}

// shareKVStore gives the KV store of one ring to the rings that have none in the file: Tempo has no keys for some of them.
func shareKVStore(root *yaml.Node, rings []string) []string {
	var from string
	for _, ring := range rings {
		store := yamltree.Get(root, strings.Split(ring+".kvstore.store", ".")...)
		if store != nil && (store.Value == "consul" || store.Value == "etcd" || store.Value == "multi") {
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
	for _, z := range [][2]string{
		{"storage.trace.blocklist_poll", "the bucket is polled at the default interval"},
		{"query_frontend.max_result_limit", "a search returns at most 262144 traces"},
		{"query_frontend.api_timeout", "a query ends after the default timeout"},
		{"distributor.retry_after_on_resource_exhausted", "refused senders are told to retry, unless ingestion.retry_info_enabled is false"},
	} {
		if value := removeIf(root, z[0], isZero); value != nil {
			warnings = append(warnings, fmt.Sprintf("line %d: %s cannot be 0%s%s", value.Line, z[0], unlike, z[1]))
		}
	}
	return warnings
}

// outOfRange warns about numbers that tempod replaces by the nearest one in their range.
func outOfRange(root *yaml.Node) (warnings []string) {
	for _, r := range []struct {
		key       string
		low, high int64
	}{{"query_frontend.max_exemplars", 0, 100}, {"storage.trace.s3.part_size", 5 << 20, 5 << 30}} {
		var n int64
		if value := yamltree.Get(root, strings.Split(r.key, ".")...); value != nil && value.Decode(&n) == nil && n != 0 && (n < r.low || n > r.high) {
			warnings = append(warnings, fmt.Sprintf("line %d: %s cannot be %d%s%d is used", value.Line, r.key, n, unlike, min(max(n, r.low), r.high)))
		}
	}
	return warnings
}

// removeDisabledKafka removes an ingest block that Tempo does not use: its address would select the Kafka write path here.
func removeDisabledKafka(root *yaml.Node) []string {
	block := removeIf(root, "ingest", func(n *yaml.Node) bool {
		enabled := yamltree.Get(n, "enabled")
		address, topic := yamltree.Get(n, "kafka", "address"), yamltree.Get(n, "kafka", "topic")
		defaults := address != nil && address.Value == "localhost:9092" && topic != nil && topic.Value == "" // of Tempo 3
		return enabled != nil && isZero(enabled) || defaults
	})
	if block == nil {
		return nil
	}
	return []string{fmt.Sprintf("line %d: ingest has no effect: it is disabled, or has no topic", block.Line)}
}

// Adapt renames Tempo's keys and removes those without a meaning here, with a warning for each. It also removes the
// keys that tempod refuses and the unknown keys in the blocks of Tempo, and returns an error for each of them.
func Adapt(root *yaml.Node, s Schema) ([]string, []error) {
	yamltree.Resolve(root)
	keepKafkaTLS(root)
	keepNoCompression(root)
	removeEmptyNames(root, s.Rings)
	warnings := slices.Concat(readClientTLS(root), readServerTLS(root), keepLongestRetention(root), renameKeys(root))
	warnings = append(warnings, removeZeros(root)...)
	warnings = append(warnings, removeDisabledKafka(root)...)
	warnings = append(warnings, readStorageCache(root)...)
	warnings = append(warnings, outOfRange(root)...)
	w := walker{warnings: warnings}
	w.walk(root, s.Type, "")
	return append(w.warnings, shareKVStore(root, s.Rings)...), w.problems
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
