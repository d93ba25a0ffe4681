package tenant

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// flatKeys are the beginnings of Tempo 2's flat names of limits, with what they have become. The first match wins.
var flatKeys = [][2]string{
	{"ingestion_", "ingestion."},
	{"max_traces_per_user", "ingestion.max_traces_per_user"},
	{"max_global_traces_per_user", "ingestion.max_global_traces_per_user"},
	{"max_bytes_per_trace", "global.max_bytes_per_trace"},
	{"max_bytes_per_tag_values_query", "read.max_bytes_per_tag_values_query"},
	{"max_blocks_per_tag_values_query", "read.max_blocks_per_tag_values_query"},
	{"max_search_duration", "read.max_search_duration"},
	{"max_metrics_duration", "read.max_metrics_duration"},
	{"unsafe_query_hints", "read.unsafe_query_hints"},
	{"left_pad_trace_ids", "read.left_pad_trace_ids"},
	{"span_pruning_enabled", "read.span_pruning_enabled"},
	{"block_retention", "compaction.block_retention"},
	{"compaction_window", "compaction.compaction_window"},
	{"compaction_disabled", "compaction.compaction_disabled"},
	{"metrics_generator_processor_service_graphs_", "metrics_generator.processor.service_graphs."},
	{"metrics_generator_processor_span_metrics_", "metrics_generator.processor.span_metrics."},
	{"metrics_generator_processor_host_info_", "metrics_generator.processor.host_info."},
	{"metrics_generator_processor_local_blocks_", "metrics_generator.processor.local_blocks."},
	{"metrics_generator_forwarder_", "metrics_generator.forwarder."},
	{"metrics_generator_", "metrics_generator."},
}

// CurrentKey returns the path of a limit that Tempo 2 had under a flat name, such as ingestion_rate_limit_bytes, or nil.
func CurrentKey(flat string) []string {
	for _, k := range flatKeys {
		if rest, ok := strings.CutPrefix(flat, k[0]); ok && (rest == "" || strings.HasSuffix(k[1], ".")) {
			return strings.Split(k[1]+rest, ".")
		}
	}
	return nil
}

// withoutMeaning are the limits of Tempo that tempod does not have.
var withoutMeaning = []string{"storage", "parquet_dedicated_columns", "metrics_generator.processor.local_blocks",
	"ingestion.creation_grace_period", "forwarder_queue_size", "forwarder_workers",
	"read.query_budget", "query_budget_mode", "query_budget_rate", "query_budget_burst",
	"read.max_search_scanned_bytes", "read.max_metrics_scanned_bytes", "read.metrics_extrapolate",
	"max_search_scanned_bytes", "max_metrics_scanned_bytes", "metrics_extrapolate",
	"read.min_search_duration", "read.min_metrics_duration", "min_search_duration", "min_metrics_duration",
	"read.max_condition_groups_per_tag_query", "read.metrics_spanonly_fetch", "read.engine_bytes_tracking",
	"max_condition_groups_per_tag_query", "metrics_spanonly_fetch", "engine_bytes_tracking",
	"read.span_pruning_awareness", "span_pruning_awareness",
	"max_search_bytes_per_trace", "search_tags_allow_list"}

// adapt gives the keys of an entry of Tempo their current names, and removes and returns those without a meaning here.
func adapt(entry *yaml.Node) (ignored []string) {
	if entry.Kind != yaml.MappingNode {
		return nil
	}
	var names []string
	for i := 0; i < len(entry.Content); i += 2 {
		names = append(names, entry.Content[i].Value)
	}
	for _, name := range names {
		if to := CurrentKey(name); to != nil {
			yamltree.Move(entry, []string{name}, to)
		}
	}
	for _, key := range withoutMeaning {
		path := strings.Split(key, ".")
		if parent := yamltree.Get(entry, path[:len(path)-1]...); yamltree.Get(parent, path[len(path)-1]) != nil {
			yamltree.Remove(parent, path[len(path)-1])
			ignored = append(ignored, key)
		}
	}
	slices.Sort(ignored)
	return ignored
}
