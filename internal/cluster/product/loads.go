package product

import "maps"

// This file has the [Load] of each product. They stand together because Tempo and tempod, and Cortex and Mimir, share
// most of it.

// series selects a metric by pairs of a label and its pattern.
func series(metric string, pairs ...string) Series {
	s := Series{Metric: metric, Labels: map[string]string{}}
	for i := 0; i < len(pairs); i += 2 {
		s.Labels[pairs[i]] = pairs[i+1]
	}
	return s
}

var memoryLimit = Limit{What: "bytes of memory", Used: series("process_resident_memory_bytes"),
	Max: series("go_gc_gomemlimit_bytes"), Setting: "GOMEMLIMIT", Soft: true}

const (
	tempoShard        = "ingestion.tenant_shard_size"
	tempoLocalTraces  = "ingestion.max_traces_per_user"
	tempoGlobalTraces = "ingestion.max_global_traces_per_user"
	numTokens         = "ingester.lifecycler.num_tokens"
	// skipsFormer is the effect of a smaller shard if queries read only the present one.
	skipsFormer = "queries that read only the shard miss the recent data on its former members"
)

// traceLoad completes a description with what Tempo and tempod have in common. offered counts bytes before the rate
// limit. In Tempo the counters are in modules/distributor/distributor.go, and the reasons in
// modules/overrides/discarded_spans.go.
func traceLoad(offered string, l Load) Load {
	l.Unit, l.Idle, l.TenantLabel = "spans", 50, "tenant"
	l.Received, l.Discarded = series("tempo_distributor_spans_received_total"), series("tempo_discarded_spans_total")
	l.Rate = RateLimit{Offered: []Series{series(offered)}, Unit: "bytes", Scale: 1, Setting: "ingestion.rate_limit_bytes",
		Burst: "ingestion.burst_size_bytes", Strategy: "ingestion.rate_strategy",
		Passed: series("tempo_distributor_bytes_received_total")} // Tempo before 2.9 has only this counter
	l.HotKey = HotKey{Noun: "trace", Cap: "global.max_bytes_per_trace",
		Find: "ringctl traces search --tenant TENANT '{} | count() > 1000'"}
	l.Refusals = map[string]Refusal{
		"rate_limited":         {Setting: l.Rate.Setting, Unreceived: true},
		"live_traces_exceeded": {Setting: tempoLocalTraces},
		"trace_too_large":      {Setting: l.HotKey.Cap},
		"internal_error":       {Fault: true},

		"trace_too_large_to_compact": {Unrelated: true},
	}
	l.Stored, l.Overrides.Page = series("tempodb_backend_bytes_total"), "/status/runtime_config"
	return l
}

var tempodLoad = traceLoad("tempo_distributor_bytes_received_total", Load{
	Unlisted:   Refusal{Unreceived: true}, // unlike Tempo, tempod counts only valid spans as received
	MaxTenants: "tenants.max_tenants",
	Rings: map[string]*Intake{
		"ingester":   tempodIntake("ingester", "ingester", "ingester"),
		"live-store": tempodIntake("live-store", "live-store|span-log", "live_store"),
	},
	Source: "engine/internal/storage/recent/usage.go, engine/internal/replication/replica/limits.go, " +
		"engine/internal/write/distributor/metrics.go",
})

// tempodIntake describes a component, whose stores have the label component, and whose settings are in a section.
func tempodIntake(component, stores, section string) *Intake {
	used := func(name string) Series { return series("tempod_recent_"+name, "component", stores) }
	limit := func(name string) Series {
		return series("tempod_recent_limit_bytes", "component", component, "limit", name)
	}
	return &Intake{
		Taken: used("received_spans_total"), Exports: limit("max_bytes"), Shard: tempoShard, PartitionShard: tempoShard,
		Tokens: numTokens,
		Limits: []Limit{
			{What: "live traces", Used: series("tempod_recent_live_traces", "component", component), OfTenant: true,
				Setting: tempoLocalTraces, Global: tempoGlobalTraces},
			{What: "unsealed bytes", Used: used("tenant_unsealed_bytes"), OfTenant: true,
				Max: limit("max_bytes_per_tenant"), Setting: section + ".max_bytes_per_tenant"},
			{What: "unsealed bytes", Used: used("unsealed_bytes"), Max: limit("max_bytes"), Setting: section + ".max_bytes"},
			memoryLimit,
		},
	}
}

var tempoLoad = traceLoad("tempo_distributor_ingress_bytes_total", Load{
	Overrides: Overrides{Replaces: true},
	Rings: map[string]*Intake{
		"ingester": {
			Taken: series("tempo_ingester_bytes_received_total"), Unit: "bytes", Shard: tempoShard, Tokens: numTokens,
			Limits: []Limit{{What: "live traces", Used: series("tempo_ingester_live_traces"), OfTenant: true,
				Setting: tempoLocalTraces, Global: tempoGlobalTraces}, memoryLimit},
			Lowering: skipsFormer + "; turn querier.shuffle_sharding_ingesters_enabled off until they have flushed",
		},
		"live-store": {
			Taken: series("tempo_live_store_bytes_received_total"), Unit: "bytes", PartitionShard: tempoShard,
			Limits: []Limit{{What: "live traces", Used: series("tempo_live_store_live_traces"), OfTenant: true,
				Setting: tempoLocalTraces}, memoryLimit},
		},
	},
	Source: "modules/ingester/instance.go, modules/ingester/limiter.go, modules/livestore/instance.go, " +
		"modules/overrides/runtime_config_overrides.go",
})

// IdleBytes is [Load].Idle for load that is measured in bytes.
const IdleBytes = 10_000

// lokiLoad counts bytes as received when it parses them, before any check (pkg/loghttp/push/push.go).
var lokiLoad = Load{
	Unit: "bytes", Idle: IdleBytes, TenantLabel: "tenant",
	Received: series("loki_distributor_bytes_received_total"), Discarded: series("loki_discarded_bytes_total"),
	Refusals: map[string]Refusal{
		// pkg/distributor/distributor.go, validator.go and http.go
		"rate_limited":                   {Setting: "ingestion_rate_mb"},
		"blocked_ingestion":              {Setting: "block_ingestion_until"},
		"blocked_ingestion_policy":       {Setting: "block_ingestion_policy_until"},
		"missing_enforced_labels":        {Setting: "enforced_labels"},
		"greater_than_max_sample_age":    {Setting: "reject_old_samples_max_age"},
		"too_far_in_future":              {Setting: "creation_grace_period"},
		"max_label_names_per_series":     {Setting: "max_label_names_per_series"},
		"label_name_too_long":            {Setting: "max_label_name_length"},
		"label_value_too_long":           {Setting: "max_label_value_length"},
		"disallowed_structured_metadata": {Setting: "allow_structured_metadata"},
		"structured_metadata_too_large":  {Setting: "max_structured_metadata_size"},
		"structured_metadata_too_many":   {Setting: "max_structured_metadata_entries_count"},
		"request_body_too_large":         {Setting: "distributor.max_recv_msg_size", Unreceived: true},
		"line_too_long":                  {Setting: "max_line_size"},
		// pkg/ingester/instance.go and stream.go
		"too_far_behind":        {Setting: "ingester.max_chunk_age", ByReplicas: true},
		"out_of_order":          {Setting: "unordered_writes", ByReplicas: true},
		"stream_limit":          {Setting: "max_global_streams_per_user", ByReplicas: true},
		"per_stream_rate_limit": {Setting: "per_stream_rate_limit", ByReplicas: true},
	},
	Rate: RateLimit{Offered: []Series{series("loki_distributor_bytes_received_total")}, Unit: "bytes", Scale: 1 << 20,
		Setting: "ingestion_rate_mb", Burst: "ingestion_burst_size_mb", Strategy: "ingestion_rate_strategy"},
	Overrides: Overrides{Defaults: "limits_config",
		Files: []string{"runtime_config.file", "limits_config.per_tenant_override_config"}},
	Rings: map[string]*Intake{"ingester": {
		Taken: series("loki_ingester_wal_logged_bytes_total"), PartitionShard: "ingestion_partitions_tenant_shard_size",
		Limits: []Limit{{What: "streams", Used: series("loki_ingester_memory_streams"), OfTenant: true,
			Setting: "max_streams_per_user", Global: "max_global_streams_per_user", ByZone: true}, memoryLimit},
		Lowering: skipsFormer + " until they have flushed", Lingers: true, Tokens: numTokens,
	}},
	HotKey: HotKey{Noun: "stream", Split: "shard_streams.desired_rate", SplitIf: "shard_streams.enabled",
		Find: `logcli volume --org-id TENANT --since 5m '{service_name=~".+"}'`},
	Source: "pkg/ingester/limiter.go, pkg/ingester/wal.go, pkg/validation/validate.go, pkg/distributor/shardstreams",
}

// sampleLoad completes a description with what Cortex and Mimir have in common.
func sampleLoad(strategy string, keys Limit, in Intake) Load {
	instance := func(what, metric, name string) Limit {
		return Limit{What: what, Used: series(metric), Max: series("cortex_ingester_instance_limits", "limit", name),
			Setting: "ingester.instance_limits." + name}
	}
	// The limit counts all series in the TSDB head, also inactive ones (PreCreation in pkg/ingester/user_tsdb.go of
	// Mimir, and in pkg/ingester/ingester.go of Cortex).
	keys.What, keys.Used = "series", series("cortex_ingester_memory_series_created_total")
	keys.Freed = series("cortex_ingester_memory_series_removed_total")
	keys.OfTenant, keys.Global = true, "max_global_series_per_user"
	in.Limits = []Limit{keys, instance("series", "cortex_ingester_memory_series", "max_series"),
		instance("samples/s", "cortex_ingester_ingestion_rate_samples_per_second", "max_ingestion_rate"), memoryLimit}
	in.Taken, in.Shard, in.Lingers = series("cortex_ingester_ingested_samples_total"), "ingestion_tenant_shard_size", true
	in.Lowering = skipsFormer + "; turn shuffle sharding off on queriers for one TSDB retention period"
	// Samples count as received after HA deduplication, relabelling and validation. The rate limit applies to these
	// samples together with exemplars and metadata. Cortex's type nhcb is a part of its type histogram.
	received := series("cortex_distributor_received_samples_total", "type", "|float|histogram")
	offered := []Series{received, series("cortex_distributor_received_exemplars_total"),
		series("cortex_distributor_received_metadata_total")}
	late := Refusal{Setting: "out_of_order_time_window", ByReplicas: true}
	return Load{
		Unit: "samples", Idle: 100, TenantLabel: "user",
		Received: received, Discarded: series("cortex_discarded_samples_total"), Unlisted: Refusal{Unreceived: true},
		Refusals: map[string]Refusal{
			// pkg/distributor/distributor.go, and validate.go
			"rate_limited":               {Setting: "ingestion_rate"},
			"too_many_ha_clusters":       {Setting: "ha_max_clusters", Unreceived: true},
			"max_label_names_per_series": {Setting: "max_label_names_per_series", Unreceived: true},
			"label_name_too_long":        {Setting: "max_label_name_length", Unreceived: true},
			"label_value_too_long":       {Setting: "max_label_value_length", Unreceived: true},
			"too_far_in_future":          {Setting: "creation_grace_period", Unreceived: true},
			// pkg/ingester/ingester.go
			"sample-out-of-order": late, "sample-out-of-bounds": late, "sample-too-old": late,
			"sample-timestamp-too-old": late,
			"new-value-for-timestamp":  {ByReplicas: true},
			"per_user_series_limit":    {Setting: keys.Global, ByReplicas: true},
			"per_metric_series_limit":  {Setting: "max_global_series_per_metric", ByReplicas: true},
		},
		Rate: RateLimit{Offered: offered, Unit: "samples", Scale: 1, Setting: "ingestion_rate",
			Burst: "ingestion_burst_size", Strategy: strategy},
		Overrides: Overrides{Page: "/runtime_config", Defaults: "limits", Files: []string{"runtime_config.file"}},
		Rings:     map[string]*Intake{"ingester": &in}, HotKey: HotKey{Noun: "series or metric"},
		Source: "pkg/ingester/metrics.go, pkg/ingester/limiter.go, pkg/distributor/distributor.go, pkg/api/api.go",
	}
}

var mimirLoad, cortexLoad = describeMimirLoad(), describeCortexLoad()

func describeMimirLoad() Load {
	l := sampleLoad("", Limit{ByZone: true, Instead: series("cortex_ingester_owned_series"),
		InsteadIf: Condition{Path: "ingester.use_ingester_owned_series_for_limits", Is: true}},
		Intake{Tokens: "ingester.ring.num_tokens", PartitionShard: "ingestion_partitions_tenant_shard_size"})
	// Mimir applies its rate limit before it counts data as received, and Cortex afterwards.
	l.Refusals["rate_limited"] = Refusal{Setting: l.Rate.Setting, Unreceived: true}
	for _, kind := range []string{"samples", "exemplars", "metadata"} {
		l.Rate.Offered = append(l.Rate.Offered, series("cortex_discarded_"+kind+"_total", "reason", "rate_limited"))
	}
	l.Rate.BurstFactor = "ingestion_burst_factor" // pkg/distributor/rate_strategy.go
	l.Requests = RequestLimit{Setting: "request_rate", Passed: series("cortex_distributor_requests_in_total"),
		Refused: series("cortex_discarded_requests_total", "reason", "rate_limited")}
	l.Refusals["sample-too-far-in-future"] = Refusal{Setting: "creation_grace_period", ByReplicas: true}
	l.Refusals["invalid-native-histogram"] = Refusal{ByReplicas: true}
	l.Refusals["labels-not-sorted"] = Refusal{ByReplicas: true}
	return l
}

func describeCortexLoad() Load {
	l := sampleLoad("ingestion_rate_strategy", Limit{Setting: "max_series_per_user"},
		Intake{Tokens: numTokens, ShardsIf: Condition{Path: "distributor.sharding_strategy", Is: "shuffle-sharding"}})
	maps.Copy(l.Refusals, map[string]Refusal{
		"relabel_configuration":            {Unrelated: true},
		"user_label_removal_configuration": {Unrelated: true},
		"greater_than_max_sample_age":      {Setting: "reject_old_samples_max_age", Unreceived: true},
		"native_histogram_rate_limited":    {Setting: "native_histogram_ingestion_rate"},
		"per_labelset_series_limit":        {Setting: "limits_per_label_set", ByReplicas: true},
		"native-histogram-sample":          {Setting: "enable_native_histograms", ByReplicas: true},

		"per_user_native_histogram_series_limit": {Setting: "max_global_native_histogram_series_per_user", ByReplicas: true},
	})
	return l
}

// pyroscopeLoad has no rates, because no counter is known to mean them.
var pyroscopeLoad = Load{
	Unit: "bytes", Idle: IdleBytes, TenantLabel: "tenant", Discarded: series("pyroscope_discarded_bytes_total"),
	Refusals: map[string]Refusal{
		"rate_limited":              {Setting: "ingestion_rate_mb"},
		"series_limit":              {Setting: "max_global_series_per_tenant", ByReplicas: true},
		"dropped_by_relabel_rules":  {Unrelated: true},
		"dropped_by_sampling_rules": {Unrelated: true},
	},
	Rings: map[string]*Intake{"ingester": {
		Limits: []Limit{memoryLimit}, Shard: "ingestion_tenant_shard_size", Lowering: skipsFormer,
	}},
	Source: "pkg/validation/validate.go, pkg/ingester/limiter.go",
}
