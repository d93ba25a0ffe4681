package tenant

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// Settings are the limits that a tenant changes itself, as a JSON document in the structure of [Limits].
type Settings map[string]any

// settable are the keys that [Settings] may contain, the same as in Tempo. A key covers everything below it.
var settable = []string{
	"forwarders", "cost_attribution.dimensions",
	"metrics_generator.processors", "metrics_generator.collection_interval", "metrics_generator.disable_collection",
	"metrics_generator.trace_id_label_name", "metrics_generator.ingestion_time_range_slack", "metrics_generator.generate_native_histograms",
	"metrics_generator.native_histogram_bucket_factor", "metrics_generator.native_histogram_max_bucket_number",
	"metrics_generator.native_histogram_min_reset_duration", "metrics_generator.span_name_sanitization",
	"metrics_generator.processor.service_graphs.dimensions", "metrics_generator.processor.service_graphs.peer_attributes",
	"metrics_generator.processor.service_graphs.histogram_buckets", "metrics_generator.processor.service_graphs.filter_policies",
	"metrics_generator.processor.service_graphs.enable_client_server_prefix",
	"metrics_generator.processor.service_graphs.enable_messaging_system_latency_histogram",
	"metrics_generator.processor.service_graphs.enable_virtual_node_label",
	"metrics_generator.processor.service_graphs.span_multiplier_key",
	"metrics_generator.processor.service_graphs.enable_tracestate_span_multiplier",
	"metrics_generator.processor.span_metrics", "metrics_generator.processor.host_info",
}

// ParseSettings reads a JSON document. Null values are left out. The error names keys that a tenant cannot set.
func ParseSettings(text []byte) (Settings, error) {
	var s Settings
	if err := json.Unmarshal(text, &s); err != nil {
		return nil, fmt.Errorf("not a JSON object: %w", err)
	}
	if s == nil {
		return nil, errors.New("not a JSON object: null")
	}
	s = s.Patch(nil)
	for _, key := range slices.Sorted(maps.Keys(s.leaves())) {
		if !slices.ContainsFunc(settable, func(k string) bool { return strings.HasPrefix(key+".", k+".") }) {
			return nil, fmt.Errorf("%s cannot be set by a tenant; most settings of metrics_generator can", key)
		}
	}
	return s, nil
}

// Patch returns the settings changed by a JSON merge patch (RFC 7396): null removes a key.
func (s Settings) Patch(patch map[string]any) Settings {
	out := Settings{}
	for key, value := range s {
		if below, ok := value.(map[string]any); ok {
			value = map[string]any(Settings(below).Patch(nil))
		}
		if value != nil {
			out[key] = value
		}
	}
	for key, value := range patch {
		switch change := value.(type) {
		case nil:
			delete(out, key)
		case map[string]any:
			below, _ := out[key].(map[string]any)
			out[key] = map[string]any(Settings(below).Patch(change))
		default:
			out[key] = value
		}
	}
	return out
}

// leaves returns the values by their path. An empty object has none.
func (s Settings) leaves() map[string]any {
	out := map[string]any{}
	for key, value := range s {
		below, ok := value.(map[string]any)
		if !ok {
			out[key] = value
			continue
		}
		for path, v := range Settings(below).leaves() {
			out[key+"."+path] = v
		}
	}
	return out
}

// Over returns the limits l changed by the settings.
func (s Settings) Over(l Limits) (Limits, error) {
	node, err := yamltree.OfJSON(s)
	if err != nil {
		return l, err
	}
	adapt(node)
	return merged(l, node)
}

// SettingsOf returns the limits in l that a tenant can set.
func SettingsOf(l Limits) (Settings, error) {
	text, err := yaml.Marshal(l)
	if err != nil {
		return nil, err
	}
	var all map[string]any
	if err := yaml.Unmarshal(text, &all); err != nil {
		return nil, err
	}
	return Settings(all).only(""), nil
}

// only returns the settings that are settable, without empty objects.
func (s Settings) only(prefix string) Settings {
	out := Settings{}
	for key, value := range s {
		path := prefix + key
		if slices.ContainsFunc(settable, func(k string) bool { return strings.HasPrefix(path+".", k+".") }) {
			out[key] = value
		} else if below, ok := value.(map[string]any); ok {
			if kept := Settings(below).only(path + "."); len(kept) > 0 {
				out[key] = map[string]any(kept)
			}
		}
	}
	return out
}

// Conflicts returns the keys in s that differ between the limits of a tenant and the defaults.
func (s Settings) Conflicts(own, defaults Limits) ([]string, error) {
	a, err := SettingsOf(own)
	if err != nil {
		return nil, err
	}
	b, err := SettingsOf(defaults)
	if err != nil {
		return nil, err
	}
	mine, theirs := a.leaves(), b.leaves()
	var keys []string
	for key := range s.leaves() {
		if !reflect.DeepEqual(mine[key], theirs[key]) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys, nil
}

// WithSettings returns the overrides with the settings of tenants merged over their limits. It leaves out settings that are
// not valid with these limits and returns an error for them.
func (o *Overrides) WithSettings(settings map[string]Settings) (*Overrides, error) {
	out := &Overrides{defaults: o.defaults, ignored: o.ignored, written: o.written, tenants: maps.Clone(o.tenants)}
	if out.tenants == nil {
		out.tenants = map[string]Limits{}
	}
	var errs []error
	for _, id := range sortedKeys(settings) {
		l, err := settings[id].Over(o.For(id))
		if err != nil {
			errs = append(errs, fmt.Errorf("settings of tenant %q: %w", id, err))
			continue
		}
		out.tenants[id] = l
	}
	return out, errors.Join(errs...)
}

// Defaults returns the limits of tenants without an entry of their own.
func (o *Overrides) Defaults() Limits { return o.defaults }
