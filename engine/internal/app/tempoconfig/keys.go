package tempoconfig

import (
	"slices"
	"strings"
)

const (
	kafkaReceiver   = "distributor.receivers.kafka."
	overridesBucket = "overrides.user_configurable_overrides.client."
)

// renamedKeys are keys of Tempo 2 and 3 with a meaning here under another name.
// Mappings are merged; where both names are set, tempod's own wins.
var renamedKeys = [][2]string{
	{"overrides.forwarders", "overrides.defaults.forwarders"},
	{"overrides.cost_attribution", "overrides.defaults.cost_attribution"},
	{"auth_enabled", "multitenancy_enabled"},
	{"backend_scheduler.provider.compaction.compaction", "backend_worker.compaction"},
	{"compactor.compaction", "backend_worker.compaction"},
	{"compactor.disabled", "overrides.defaults.compaction.compaction_disabled"},
	{"compactor.ring", "backend_worker.ring"},
	{"distributor.artificial_delay", "overrides.defaults.ingestion.artificial_delay"},
	{"distributor.max_attribute_bytes", "overrides.defaults.ingestion.max_attribute_bytes"},
	{"distributor.max_span_attr_byte", "overrides.defaults.ingestion.max_attribute_bytes"},
	{kafkaReceiver + "auth.plain_text", kafkaReceiver + "auth.sasl"},
	{kafkaReceiver + "auth.sasl.aws_msk.region", kafkaReceiver + "aws_region"},
	{kafkaReceiver + "auth.tls", kafkaReceiver + "tls"},
	{kafkaReceiver + "tls.insecure_skip_verify", kafkaReceiver + "tls_insecure_skip_verify"},
	{kafkaReceiver + "tls.min_version", kafkaReceiver + "tls_min_version"},
	{kafkaReceiver + "traces.exclude_topics", kafkaReceiver + "exclude_topics"},
	{kafkaReceiver + "traces.topic", kafkaReceiver + "topic"},
	{"ingest.kafka.producer_compression", "ingest.kafka.compression"},
	{"ingester.lifecycler.availability_zone", "instance.zone"},
	{"ingester.lifecycler.interface_names", "instance.interface_names"},
	{"ingester.lifecycler.port", "instance.ports.ingester"},
	{"live_store.ring.instance_port", "instance.ports.live_store"},
	{"metrics_generator.ring.instance_port", "instance.ports.metrics_generator"},
	{"live_store.ring.instance_interface_names", "instance.interface_names"},
	{"metrics_generator.ring.instance_interface_names", "instance.interface_names"},
	{"distributor.ring.instance_interface_names", "instance.interface_names"},
	{"querier.ring.instance_interface_names", "instance.interface_names"},
	{"backend_worker.ring.instance_interface_names", "instance.interface_names"},
	{"block_builder.ring.instance_interface_names", "instance.interface_names"},
	{"ingester.lifecycler.heartbeat_period", "ingester.lifecycler.ring.heartbeat_period"},
	{"live_store.max_trace_idle", "live_store.trace_idle_period"},
	{"live_store.ring.instance_zone", "instance.zone"},
	{"ingester_client.grpc_client_config.tls_ca_path", "server.grpc_tls_config.ca_file"},
	{"ingester_client.grpc_client_config.tls_server_name", "server.grpc_tls_config.server_name"},
	{"live_store_client.grpc_client_config.tls_ca_path", "server.grpc_tls_config.ca_file"},
	{"live_store_client.grpc_client_config.tls_server_name", "server.grpc_tls_config.server_name"},
	{"ingester_client.grpc_client_config.grpc_compression", "server.grpc_compression.ingester"},
	{"live_store_client.grpc_client_config.grpc_compression", "server.grpc_compression.live_store"},
	{"metrics_generator_client.grpc_client_config.grpc_compression", "server.grpc_compression.metrics_generator"},
	{"querier.frontend_worker.grpc_client_config.grpc_compression", "server.grpc_compression.querier"},
	{"metrics_generator.registry.inject_tenant_id_as", "metrics_generator.inject_tenant_id_as"},
	{"query_frontend.metrics.max_duration", "query_frontend.metrics_max_duration"},
	{"query_frontend.metrics.max_exemplars", "query_frontend.max_exemplars"},
	{"query_frontend.metrics.max_response_series", "query_frontend.max_response_series"},
	{"query_frontend.search.default_spans_per_span_set", "query_frontend.default_spans_per_span_set"},
	{"query_frontend.search.max_spans_per_span_set", "query_frontend.max_spans_per_span_set"},
	{"query_frontend.search.default_result_limit", "query_frontend.default_result_limit"},
	{"query_frontend.search.max_duration", "query_frontend.max_duration"},
	{"query_frontend.search.max_result_limit", "query_frontend.max_result_limit"},
	{"server.http_path_prefix", "http_api_prefix"},
	{"server.tls_cipher_suites", "tls.cipher_suites"},
	{"server.tls_min_version", "tls.min_version"},
	{"storage.trace.background_cache", "cache.background"},
	{"storage.trace.s3.insecure_skip_verify", "storage.trace.s3.tls_insecure_skip_verify"},
	{"storage.trace.s3.retry_max_attempts", "storage.trace.s3.max_retries"},
	{overridesBucket + "s3.insecure_skip_verify", overridesBucket + "s3.tls_insecure_skip_verify"},
	{overridesBucket + "s3.retry_max_attempts", overridesBucket + "s3.max_retries"},
}

// hashRingKeys are the keys of the hash_ring block in older guides, under distributor or ingester.
var hashRingKeys = [][2]string{
	{"instance_addr", "instance.addr"},
	{"listen_addr", "memberlist.bind_addr"},
	{"replication_factor", "ingester.lifecycler.ring.replication_factor"},
	{"gossip_interval", "memberlist.gossip_interval"},
	{"heartbeat_timeout", "ingester.lifecycler.ring.heartbeat_timeout"},
}

// lenientBlocks are blocks in which an unknown key is a warning, not an error, because releases of tempod have started
// with it.
var lenientBlocks = strings.Fields("cache keepalive log_received_spans")

// lenientNames are keys of Tempo that are a warning in any block, for the same reason.
var lenientNames = strings.Fields(`block_config buffer_size chunk_buffer_size complete_block_concurrency compression_algorithms
	concurrent_flushes enable_inet6 final_sleep flush_check_period flush_object_storage flush_op_timeout hash_ring
	hedge_requests_at hedge_requests_up_to include_metadata instance_addr instance_id instance_interface_names
	instance_port instance_zone interface_names keepalive list_blocks_concurrency max_block_bytes max_buffers
	max_compaction_objects max_concurrent_streams max_condition_groups_per_tag_query max_live_traces_bytes
	max_packet_size max_recv_msg_size_mib max_request_body_size max_time_per_tenant max_trace_live
	metrics_spanonly_fetch object_cache_control object_metadata override_ring_key parse_string_tags
	query_block_concurrency queue_size read_buffer_size readiness_check_ring_health retention_concurrency
	socket_buffer_size tokens_file_path trace_live_period use_v2_sdk v2_in_buffer_bytes v2_out_buffer_bytes
	v2_prefetch_traces_count workers write_buffer_size reload_interval`)

func isTolerated(key string) bool {
	names := strings.Split(key, ".")
	last := len(names) - 1
	inLenientBlock := slices.ContainsFunc(names[:last], func(name string) bool { return slices.Contains(lenientBlocks, name) })
	return inLenientBlock || slices.Contains(lenientNames, names[last])
}
