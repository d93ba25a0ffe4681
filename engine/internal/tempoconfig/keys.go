package tempoconfig

import "strings"

// renamedKeys are keys of Tempo 2 and 3 with a meaning here under another name.
// Mappings are merged; where both names are set, tempod's own wins.
var renamedKeys = [][2]string{
	{"auth_enabled", "multitenancy_enabled"},
	{"backend_scheduler.provider.compaction.compaction", "backend_worker.compaction"},
	{"compactor.compaction", "backend_worker.compaction"},
	{"compactor.ring", "backend_worker.ring"},
	{"distributor.artificial_delay", "overrides.defaults.ingestion.artificial_delay"},
	{"distributor.max_attribute_bytes", "overrides.defaults.ingestion.max_attribute_bytes"},
	{"ingester.lifecycler.availability_zone", "instance.zone"},
	{"ingester.lifecycler.heartbeat_period", "ingester.lifecycler.ring.heartbeat_period"},
	{"live_store.max_trace_idle", "live_store.trace_idle_period"},
	{"live_store.ring.instance_zone", "instance.zone"},
	{"ingester_client.grpc_client_config.tls_ca_path", "server.grpc_tls_config.ca_file"},
	{"ingester_client.grpc_client_config.tls_server_name", "server.grpc_tls_config.server_name"},
	{"live_store_client.grpc_client_config.tls_ca_path", "server.grpc_tls_config.ca_file"},
	{"live_store_client.grpc_client_config.tls_server_name", "server.grpc_tls_config.server_name"},
	{"query_frontend.metrics.max_duration", "query_frontend.metrics_max_duration"},
	{"query_frontend.search.default_result_limit", "query_frontend.default_result_limit"},
	{"query_frontend.search.max_duration", "query_frontend.max_duration"},
	{"query_frontend.search.max_result_limit", "query_frontend.max_result_limit"},
	{"server.http_path_prefix", "http_api_prefix"},
	{"server.tls_cipher_suites", "tls.cipher_suites"},
	{"server.tls_min_version", "tls.min_version"},
}

// hashRingKeys are the keys of the hash_ring block in older guides, under distributor or ingester.
var hashRingKeys = [][2]string{
	{"instance_addr", "instance.addr"},
	{"listen_addr", "memberlist.bind_addr"},
	{"replication_factor", "ingester.lifecycler.ring.replication_factor"},
	{"gossip_interval", "memberlist.gossip_interval"},
	{"heartbeat_timeout", "ingester.lifecycler.ring.heartbeat_timeout"},
}

// keyGroups lists keys by reason. A key covers everything below it. One that begins with a dot is found in every block.
type keyGroups []struct{ reason, keys string }

// unsupportedKeys are keys of Tempo that are unsafe to ignore. They are accepted only while they are unset.
var unsupportedKeys = keyGroups{
	{"use cert_file, key_file and client_ca_file", `.http_tls_config.cert .http_tls_config.key .http_tls_config.client_ca
		.grpc_tls_config.cert .grpc_tls_config.key .grpc_tls_config.client_ca`},
	{"use https:// endpoints and the tls block", `.etcd.tls_enabled .etcd.tls_cert_path .etcd.tls_key_path .etcd.tls_ca_path
		.etcd.tls_server_name .etcd.tls_insecure_skip_verify .etcd.tls_cipher_suites .etcd.tls_min_version`},
	{"remove it to use TLS 1.2 or later with Go's cipher suites", ".s3.tls_cipher_suites .s3.tls_min_version"},
	{"disable the PROXY protocol in the load balancer", "server.proxy_protocol_enabled"},
	{"block these URLs in a gateway", "query_frontend.url_deny_list"},
	{"send the samples through a Prometheus agent or a Collector", ".remote_write.write_relabel_configs .remote_write.sigv4"},
}

// ignoredKeys are keys of Tempo without a meaning here.
var ignoredKeys = keyGroups{
	{"nodes find each other through their rings", `backend_scheduler_client backend_worker.backend_scheduler_addr ingester_client
		live_store_client metrics_generator_client querier.frontend_worker querier.secondary_ingester_ring
		.instance_id .instance_interface_names .instance_port .instance_addr .instance_zone .enable_inet6 .interface_names`},
	{"rings have fixed keys", ".override_ring_key"},
	{"certificates are reloaded when they change", ".tls.reload_interval"},
	{"workers divide the work through their ring", `backend_scheduler backend_worker.backoff backend_worker.finish_on_shutdown_timeout
		backend_worker.ring.wait_stability_min_duration backend_worker.ring.wait_stability_max_duration
		backend_worker.ring.wait_active_instance_timeout`},
	{"compaction is bounded by max_compaction_spans and max_input_blocks", `.max_compaction_objects .retention_concurrency
		.max_time_per_tenant backend_worker.compaction.max_block_bytes compactor`},
	{"streaming is always available on both ports", "stream_over_http_enabled"},
	{"partitions follow the live-stores", ".hash_ring"},
	{"search and metrics generation are always available", "search_enabled metrics_generator_enabled distributor.metrics_generator_enabled"},
	{"tempod sends no usage statistics", "usage_report"},
	{"blocks are cached in memory, see storage.trace.cache_bytes", `cache storage.trace.cache storage.trace.background_cache
		storage.trace.memcached storage.trace.redis storage.trace.cache_min_compaction_level storage.trace.cache_max_block_age`},
	{"versions are made from the content", "overrides.user_configurable_overrides.client.confirm_versioning"},
	{"blocks have a format without these settings", `storage.trace.block storage.trace.search .block_config
		storage.trace.wal.ingestion_time_range_slack storage.trace.wal.version storage.trace.wal.v2_encoding
		storage.trace.wal.search_encoding storage.trace.wal.encoding metrics_generator.processor.local_blocks metrics_generator.traces_storage
		metrics_generator.traces_query_storage overrides.defaults.storage overrides.parquet_dedicated_columns
		.v2_in_buffer_bytes .v2_out_buffer_bytes .v2_prefetch_traces_count`},
	{"the bucket is listed as a whole", `storage.trace.blocklist_poll_concurrency storage.trace.blocklist_poll_tenant_concurrency
		storage.trace.blocklist_poll_fallback storage.trace.blocklist_poll_tenant_index_builders
		storage.trace.blocklist_poll_stale_tenant_index storage.trace.blocklist_poll_jitter_ms
		storage.trace.blocklist_poll_tolerate_consecutive_errors storage.trace.blocklist_poll_tolerate_tenant_failures
		storage.trace.empty_tenant_deletion_enabled storage.trace.empty_tenant_deletion_age .list_blocks_concurrency`},
	{"requests to object storage need no tuning", `storage.trace.pool .hedge_requests_at .hedge_requests_up_to .s3.part_size
		.s3.signature_v2 .s3.enable_dual_stack .s3.bucket_lookup_type .s3.tags
		.s3.storage_class .s3.metadata .s3.native_aws_auth_enabled
		.chunk_buffer_size .object_cache_control .object_metadata .list_blocks_concurrency .max_buffers .buffer_size .use_v2_sdk
		.gcs.max_retries .s3.retry_max_attempts .s3.retry_backoff_initial .s3.retry_backoff_max`},
	{"distributor.write_path selects the write path", `ingest.enabled partition_ring_live_store
		distributor.kafka_write_path_enabled distributor.ingester_write_path_enabled distributor.kafka_config querier.query_live_store
		ingester.partition_ring live_store.readiness_target_lag live_store.readiness_max_wait live_store.fail_on_high_lag
		live_store.commit_interval live_store.shutdown_marker_dir live_store.wal`},
	{"block-builders share partitions through their ring, and sections have a fixed size", `block_builder.instance_id
		block_builder.assigned_partitions block_builder.partitions_per_instance block_builder.consume_cycle_duration
		block_builder.max_consuming_bytes block_builder.block block_builder.wal`},
	{"readers of the topic manage their own offsets", `ingest.kafka.consumer_group_offset_commit_interval
		ingest.kafka.last_produced_offset_retry_timeout ingest.kafka.target_consumer_lag_at_startup
		ingest.kafka.max_consumer_lag_at_startup ingest.kafka.consumer_group_lag_metric_update_interval
		ingest.kafka.disable_kafka_telemetry`},
	{"heads and blocks are bounded by max_block_spans, max_bytes and max_bytes_per_tenant", `.max_block_bytes .trace_live_period
		.max_trace_live .max_live_traces_bytes .concurrent_flushes .flush_check_period .flush_op_timeout .flush_object_storage
		.complete_block_concurrency .query_block_concurrency live_store.metrics`},
	{"queries are divided by the size of their blocks", `query_frontend.search query_frontend.metrics query_frontend.trace_by_id
		query_frontend.max_batch_size query_frontend.max_retries query_frontend.response_consumers query_frontend.weights
		query_frontend.rf1_after query_frontend.max_query_expression_size_bytes
		querier.search querier.trace_by_id querier.metrics querier.partition_ring querier.shuffle_sharding_ingesters_enabled
		querier.shuffle_sharding_ingesters_lookback_period querier.query_relevant_ingesters`},
	{"spans are searchable as soon as they are acknowledged", "query_frontend.query_end_cutoff querier.extra_query_delay"},
	{"queries need no such setting", `query_frontend.max_grpc_streaming_packet_size query_frontend.allowed_headers
		query_frontend.skip_ast_transformations .max_condition_groups_per_tag_query .metrics_spanonly_fetch`},
	{"the flat names of limits are always read", "overrides.enable_legacy_overrides"},
	{"samples wait on disk and are sent in order", `.queue_config.capacity .queue_config.min_shards .queue_config.max_shards
		.queue_config.batch_send_deadline .queue_config.retry_on_http_429 .queue_config.sample_age_limit`},
	{"tempod has no such feature", `distributor.forwarders distributor.usage
		overrides.defaults.cost_attribution overrides.defaults.forwarders overrides.cost_attribution overrides.forwarders .remote_write.metadata_config
		enable_go_runtime_metrics span_profiling`},
	{"set server.log_level", `distributor.log_received_spans distributor.log_discarded_spans distributor.log_received_traces
		query_frontend.log_query_request_headers server.log_source_ips_enabled server.log_source_ips_full server.log_source_ips_header
		server.log_source_ips_regex server.log_request_headers server.log_request_at_info_level_enabled
		server.log_request_exclude_headers_list server.trace_request_headers server.trace_request_exclude_headers_list`},
	{"it is always counted", "distributor.metric_received_spans distributor.extend_writes"},
	{"OpenCensus has ended; its libraries can export OTLP", "distributor.receivers.opencensus"},
	{"the receiver needs no tuning", `.queue_size .max_packet_size .workers .socket_buffer_size .parse_string_tags .include_metadata
		.max_request_body_size .compression_algorithms .max_recv_msg_size_mib .max_concurrent_streams .read_buffer_size .write_buffer_size
		.keepalive distributor.receivers.otlp.protocols.http.traces_url_path distributor.receivers.kafka.protocol_version
		distributor.receivers.kafka.metadata distributor.receivers.kafka.session_timeout distributor.receivers.kafka.heartbeat_interval
		distributor.receivers.kafka.autocommit distributor.receivers.kafka.message_marking distributor.receivers.kafka.header_extraction
		distributor.receivers.kafka.error_backoff distributor.receivers.kafka.min_fetch_size distributor.receivers.kafka.max_fetch_size`},
	{"the limits of connections are fixed", `server.http_listen_network server.http_listen_conn_limit server.grpc_listen_network
		server.grpc_listen_conn_limit server.grpc_collect_max_streams_by_conn server.register_instrumentation
		server.report_grpc_codes_in_instrumentation_label_enabled server.graceful_shutdown_timeout server.http_server_read_timeout
		server.http_server_read_header_timeout server.http_server_write_timeout server.http_server_idle_timeout
		server.http_log_closed_connections_without_response_enabled server.grpc_server_max_recv_msg_size
		server.grpc_server_max_send_msg_size server.grpc_server_max_concurrent_streams server.grpc_server_max_connection_idle
		server.grpc_server_max_connection_age server.grpc_server_max_connection_age_grace server.grpc_server_keepalive_time
		server.grpc_server_keepalive_timeout server.grpc_server_min_time_between_pings server.grpc_server_ping_without_stream_allowed
		server.grpc_server_num_workers server.grpc_server_stats_tracking_enabled server.grpc_server_recv_buffer_pools_enabled
		internal_server`},
	{"generators need no such setting", `metrics_generator.registry.max_label_name_length metrics_generator.storage.wal
		metrics_generator.query_timeout metrics_generator.codec metrics_generator.disable_local_blocks metrics_generator.disable_grpc
		metrics_generator.limiter_type metrics_generator.ingest_concurrency metrics_generator.leave_consumer_group_on_shutdown metrics_generator.processor.span_metrics.subprocessors`},
	{"set memberlist.cluster_label", "server.cluster_validation"},
	{"the instance joins its ring as soon as it is ready", `.final_sleep .tokens_file_path .readiness_check_ring_health
		ingester.lifecycler.address ingester.lifecycler.port ingester.lifecycler.heartbeat_timeout ingester.lifecycler.id
		ingester.lifecycler.ring.excluded_zones`},
	{"the default of tempod is used", `.kvstore.multi .consul.http_client_timeout .consul.consistent_reads .consul.watch_rate_limit
		.consul.watch_burst_size .consul.cas_retry_delay .etcd.dial_timeout .etcd.max_retries`},
}

// reason returns the reason of a key, "" if it is not listed.
func (g keyGroups) reason(path string) string {
	for _, group := range g {
		for key := range strings.FieldsSeq(group.keys) {
			if strings.HasPrefix(path+".", key+".") || key[0] == '.' && strings.HasSuffix(path, key) {
				return group.reason
			}
		}
	}
	return ""
}
