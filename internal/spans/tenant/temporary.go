package tenant

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// adjustable are the limits that may change for a while, with their values. The retention is not among them, because
// deleted data would not return. Neither are shard sizes and write paths, which all processes must change in steps.
var adjustable = map[string]func(*Limits) any{
	"ingestion.rate_limit_bytes":           func(l *Limits) any { return l.Ingestion.RateLimitBytes },
	"ingestion.burst_size_bytes":           func(l *Limits) any { return l.Ingestion.BurstSizeBytes },
	"ingestion.rate_strategy":              func(l *Limits) any { return l.Ingestion.RateStrategy },
	"ingestion.max_traces_per_user":        func(l *Limits) any { return l.Ingestion.MaxTracesPerUser },
	"ingestion.max_global_traces_per_user": func(l *Limits) any { return l.Ingestion.MaxGlobalTracesPerUser },
	"ingestion.max_attribute_bytes":        func(l *Limits) any { return l.Ingestion.MaxAttributeBytes },
	"global.max_bytes_per_trace":           func(l *Limits) any { return l.Global.MaxBytesPerTrace },
	"read.max_bytes_per_tag_values_query":  func(l *Limits) any { return l.Read.MaxBytesPerTagValuesQuery },
	"read.max_blocks_per_tag_values_query": func(l *Limits) any { return l.Read.MaxBlocksPerTagValuesQuery },
	"read.max_search_duration":             func(l *Limits) any { return l.Read.MaxSearchDuration },
	"read.max_metrics_duration":            func(l *Limits) any { return l.Read.MaxMetricsDuration },
	"read.max_query_bytes":                 func(l *Limits) any { return l.Read.MaxQueryBytes },
	"metrics_generator.max_active_series":  func(l *Limits) any { return l.MetricsGenerator.MaxActiveSeries },
}

// AdjustableKeys returns the limits that a temporary override can set, sorted.
func AdjustableKeys() []string { return sortedKeys(adjustable) }

// AdjustableKey returns the whole key of a limit, which may be given without its section.
func AdjustableKey(name string) (string, error) {
	for _, key := range AdjustableKeys() {
		if key == name || strings.HasSuffix(key, "."+name) {
			return key, nil
		}
	}
	return "", fmt.Errorf("%.60q is not a limit that can change for a while; use the overrides file, or one of %s",
		name, strings.Join(AdjustableKeys(), ", "))
}

// Value returns one of the [AdjustableKeys] as it is written in a file.
func (l *Limits) Value(key string) string { return fmt.Sprint(adjustable[key](l)) }

// Adjusted returns the limits with other values for some of the [AdjustableKeys].
func (l *Limits) Adjusted(values map[string]string) (Limits, error) {
	entry := &yaml.Node{Kind: yaml.MappingNode}
	for _, key := range sortedKeys(values) {
		value := &yaml.Node{Kind: yaml.ScalarNode, Value: values[key]}
		if adjustable[key] == nil {
			return *l, fmt.Errorf("%.60q is not a limit that can change for a while", key)
		}
		if value.ShortTag() == "!!null" {
			return *l, fmt.Errorf("%s: the value is missing", key)
		}
		if number, err := strconv.ParseFloat(value.Value, 64); err == nil && number != math.Trunc(number) {
			return *l, fmt.Errorf("%s: %.30s is not a whole number", key, value.Value)
		}
		yamltree.Add(entry, strings.Split(key, "."), value)
	}
	return merged(*l, entry)
}

// Sets reports whether the entry of a tenant, or the wildcard, has one of the [AdjustableKeys].
func (o *Overrides) Sets(id, key string) bool { return slices.Contains(o.keys[id], key) }

// adjustableIn returns the [AdjustableKeys] that an entry of the file has.
func adjustableIn(entry *yaml.Node) (keys []string) {
	for key := range adjustable {
		if value := yamltree.Get(entry, strings.Split(key, ".")...); value != nil && value.ShortTag() != "!!null" {
			keys = append(keys, key)
		}
	}
	return keys
}

// WithTemporary returns the overrides with the temporary ones of an operator merged over them. It leaves out the limits
// of a tenant that are not valid together with its other limits, and returns an error for them.
func (o *Overrides) WithTemporary(temporary []traceapi.Override) (*Overrides, error) {
	out := *o
	out.tenants = map[string]Limits{}
	maps.Copy(out.tenants, o.tenants)
	values := map[string]map[string]string{}
	for _, t := range temporary {
		if t.IsBlock() {
			out.block(&t)
			continue
		}
		if values[t.Tenant] == nil {
			values[t.Tenant] = map[string]string{}
		}
		values[t.Tenant][t.Key] = t.Value
	}
	var errs []error
	for _, id := range sortedKeys(values) {
		before := out.For(id)
		after, err := before.Adjusted(values[id])
		if err != nil {
			errs = append(errs, fmt.Errorf("tenant %q: %w", id, err))
			continue
		}
		out.tenants[id] = after
	}
	return &out, errors.Join(errs...)
}

// block adds the rule of a temporary block to each of its tenants.
func (o *Overrides) block(t *traceapi.Override) {
	rule := BlockedQuery{Form: t.Form, Reason: t.Reason + " (until " + t.Until.UTC().Format(time.RFC3339) + ")"}
	if t.Form == "" {
		rule.Pattern = `^\s*$` // a rule with neither would match every query, and not only the empty one
	}
	for id := range strings.SplitSeq(t.Tenant, "|") {
		l := o.For(id)
		l.Read.BlockedQueries = append(slices.Clip(l.Read.BlockedQueries), rule)
		o.tenants[id] = l
	}
}
