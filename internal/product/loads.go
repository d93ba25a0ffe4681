package product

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

// traceLoad completes a description with what Tempo and tempod have in common.
func traceLoad(offered string, l Load) Load {
	l.Unit, l.Idle, l.TenantLabel = "spans", 50, "tenant"
	l.Received, l.Discarded = series("tempo_distributor_spans_received_total"), series("tempo_discarded_spans_total")
	l.Rate = RateLimit{Offered: series(offered), Unit: "bytes", Scale: 1, Setting: "ingestion.rate_limit_bytes",
		Burst: "ingestion.burst_size_bytes", Strategy: "ingestion.rate_strategy"}
	l.HotKey = HotKey{Noun: "trace", Cap: "global.max_bytes_per_trace",
		Find: "ringctl traces search --tenant TENANT '{} | count() > 1000'"}
	l.Refusals = map[string]Refusal{
		"rate_limited":         {Setting: l.Rate.Setting, Unreceived: true},
		"live_traces_exceeded": {Setting: tempoLocalTraces},
		"trace_too_large":      {Setting: l.HotKey.Cap},
	}
	for _, reason := range []string{
		"invalid_trace_id", "invalid_span_id", "invalid_parent_span_id", "too_many_attributes", "attribute_too_deep",
	} {
		l.Refusals[reason] = Refusal{Unreceived: true}
	}
	l.Stored, l.Overrides.Page = series("tempodb_backend_bytes_total"), "/status/runtime_config"
	return l
}

var tempodLoad = traceLoad("tempo_distributor_bytes_received_total", Load{
	Rings: map[string]*Intake{
		"ingester":   tempodIntake("ingester", "ingester", "ingester"),
		"live-store": tempodIntake("live-store", "live-store|span-log", "live_store"),
	},
	Source: "engine/recent/usage.go, engine/replica/limits.go, engine/distributor/metrics.go",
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
	Source: "modules/ingester/limiter.go, modules/livestore/instance.go, modules/overrides/runtime_config_overrides.go",
})

// IdleBytes is [Load].Idle for load that is measured in bytes.
const IdleBytes = 10_000

var lokiLoad = Load{
	Unit: "bytes", Idle: IdleBytes, TenantLabel: "tenant",
	Received: series("loki_distributor_bytes_received_total"), Discarded: series("loki_discarded_bytes_total"),
	Refusals: map[string]Refusal{
		"rate_limited":          {Setting: "ingestion_rate_mb"},
		"line_too_long":         {Setting: "max_line_size"},
		"stream_limit":          {Setting: "max_global_streams_per_user", ByReplicas: true},
		"per_stream_rate_limit": {Setting: "per_stream_rate_limit", ByReplicas: true},
	},
	Rate: RateLimit{Offered: series("loki_distributor_bytes_received_total"), Unit: "bytes", Scale: 1 << 20,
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
	Source: "pkg/ingester/limiter.go, pkg/ingester/metrics.go, pkg/validation/validate.go, pkg/distributor/shardstreams",
}

// sampleLoad completes a description with what Cortex and Mimir have in common.
func sampleLoad(strategy string, keys Limit, in Intake) Load {
	instance := func(what, metric, name string) Limit {
		return Limit{What: what, Used: series(metric), Max: series("cortex_ingester_instance_limits", "limit", name),
			Setting: "ingester.instance_limits." + name}
	}
	keys.What, keys.Used = "active series", series("cortex_ingester_active_series")
	keys.OfTenant, keys.Global = true, "max_global_series_per_user"
	in.Limits = []Limit{keys, instance("series", "cortex_ingester_memory_series", "max_series"),
		instance("samples/s", "cortex_ingester_ingestion_rate_samples_per_second", "max_ingestion_rate"), memoryLimit}
	in.Taken, in.Shard, in.Lingers = series("cortex_ingester_ingested_samples_total"), "ingestion_tenant_shard_size", true
	in.Lowering = skipsFormer + "; turn shuffle sharding off on queriers for one TSDB retention period"
	offered := series("cortex_distributor_samples_in_total")
	return Load{
		Unit: "samples", Idle: 100, TenantLabel: "user",
		Received: offered, Discarded: series("cortex_discarded_samples_total"),
		Refusals: map[string]Refusal{
			"rate_limited":            {Setting: "ingestion_rate"},
			"per_user_series_limit":   {Setting: keys.Global, ByReplicas: true},
			"per_metric_series_limit": {Setting: "max_global_series_per_metric", ByReplicas: true},
		},
		Rate: RateLimit{Offered: offered, Unit: "samples", Scale: 1, Setting: "ingestion_rate",
			Burst: "ingestion_burst_size", Strategy: strategy},
		Overrides: Overrides{Page: "/runtime_config", Defaults: "limits", Files: []string{"runtime_config.file"}},
		Rings:     map[string]*Intake{"ingester": &in}, HotKey: HotKey{Noun: "series or metric"},
		Source: "pkg/ingester/metrics.go, pkg/ingester/limiter.go, pkg/distributor/distributor.go, pkg/api/api.go",
	}
}

var (
	mimirLoad = sampleLoad("", Limit{ByZone: true},
		Intake{Tokens: "ingester.ring.num_tokens", PartitionShard: "ingestion_partitions_tenant_shard_size"})
	cortexLoad = sampleLoad("ingestion_rate_strategy", Limit{Setting: "max_series_per_user"},
		Intake{Tokens: numTokens, ShardsIf: Condition{Path: "distributor.sharding_strategy", Is: "shuffle-sharding"}})
)

// pyroscopeLoad has no rates, because no counter is known to mean them.
var pyroscopeLoad = Load{
	Unit: "bytes", Idle: IdleBytes, TenantLabel: "tenant", Discarded: series("pyroscope_discarded_bytes_total"),
	Rings: map[string]*Intake{"ingester": {
		Limits: []Limit{memoryLimit}, Shard: "ingestion_tenant_shard_size", Lowering: skipsFormer,
	}},
	Source: "pkg/validation/validate.go, pkg/ingester/limiter.go",
}
