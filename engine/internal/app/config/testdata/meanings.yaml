# Sentences for docs/reference/configuration.md, by package.Type and key. A key without an entry is
# described by the comment of its field, so a new key needs none here.
config.Config:
  target: The components that this process runs, separated by commas.
  shutdown_delay: Time between the first failure of /ready and the shutdown, for load balancers.
  http_api_prefix: A prefix for the paths of the query API.
  shutdown_handover_timeout: At shutdown, an ingester or live-store keeps serving for up to this time, until the other replicas no longer need it. With 0, it stops at once. An ingester does not wait if the replication factor is below 3.
config.InstanceConfig:
  id: The name of this process in its rings; by default the host name.
config.ServerConfig:
  http_listen_address: Host of the HTTP API; by default the value of --listen.address, or else all interfaces in a cluster and loopback outside one.
  http_listen_port: Port of the HTTP API; 0 takes a free one.
  grpc_listen_address: Host of the gRPC port; by default all interfaces in a cluster, otherwise loopback.
  grpc_listen_port: Port for other nodes and for streaming queries; 0 takes a free one.
  log_level: The lowest level that is logged, one of debug, info, warn and error.
  log_format: The format of the log, logfmt or json.
security.ListenerConfig:
  cert_file: Certificate of this port, instead of the certificate in the tls block.
  key_file: &key File with the private key of the certificate.
  client_ca_file: Authorities that verify the certificates of clients.
  client_auth_type: Go's name of the policy for client certificates; by default they are required if there is a client_ca_file.
  min_version: &version The oldest accepted version, such as VersionTLS12 or VersionTLS13.
  ca_file: Authorities that verify other nodes; only for the gRPC port.
  server_name: A name in the certificates of other nodes; only for the gRPC port.
  component_names: Comma-separated names. The certificate of each replica and generator must contain one of them, instead of server_name. Other nodes only need a certificate from the same CA. Only for the gRPC port.
  call_cert_file: Certificate for calls to other nodes, instead of cert_file; only for the gRPC port.
  call_key_file: *key
  insecure_skip_verify: Accept any certificate of a node that this one calls; only for the gRPC port.
security.Config:
  cert_path: Certificate of this process, for HTTP, gRPC, receivers and gossip.
  key_path: *key
  min_version: *version
  cipher_suites: &suites The accepted cipher suites, separated by commas.
config.MemoryConfig:
  limit: Soft memory limit of the process, unless GOMEMLIMIT is set; with 0, automemlimit_enabled decides.
  automemlimit_enabled: Derive the soft memory limit from the cgroup's limit.
  automemlimit_ratio: The share of the cgroup's limit that becomes the soft limit.
config.EndpointConfig:
  endpoint: The host:port to listen on; the host auto means the value of --listen.address, or else all interfaces in a cluster and loopback outside one.
receiver.CORS:
  allowed_origins: Origins of the pages that may send spans; an asterisk matches any text.
  allowed_headers: Request headers that pages may send in addition to the usual ones.
  exposed_headers: Response headers that pages may read.
receiver.KafkaConfig:
  brokers: The host:port of brokers to read spans from.
  encoding: Older name of traces.encoding.
  group_id: The consumer group of the distributors.
  client_id: &client The name by which brokers know this client.
  initial_offset: Where a new group starts, latest or earliest.
  aws_region: The AWS region of Amazon MSK; if empty, it is read from the environment.
  group_instance_id: A static ID in the consumer group, with which a distributor keeps its partitions across a restart.
  group_rebalance_strategy: One of cooperative-sticky (the default), sticky, range and roundrobin.
  session_timeout: Time without heartbeats after which the consumer group removes a member; 0 means 45s.
  heartbeat_interval: Time between two heartbeats to the consumer group; 0 means 3s.
receiver.KafkaConfig.Traces:
  topics: The topics to read; one that begins with ^ is a regular expression.
  encoding: One of otlp_proto, otlp_json, jaeger_proto, zipkin_proto, zipkin_json and zipkin_thrift.
receiver.KafkaConfig.Auth.SASL:
  mechanism: The SASL mechanism, such as PLAIN or SCRAM-SHA-512.
  username: &user The user to log in as.
  password: &password The password of the user.
receiver.KafkaConfig.TLS:
  insecure: Connect without TLS.
  ca_file: &ca File with the authorities that verify the server.
  cert_file: &cert File with the client certificate.
  key_file: *key
  server_name_override: &name The name that the server's certificate must contain.
config.ReceiversConfig:
  max_message_bytes: The largest export, after decompression.
config.DistributorConfig:
  write_path: Where spans are written, one of replicated, partitions and kafka.
  carrier: How spans reach live-stores on the partitions path; only direct exists.
  remote_timeout: Timeout of a push to one replica.
  retry_after_on_resource_exhausted: How long a refused sender is asked to wait.
config.KVStoreConfig:
  store: Where the ring is kept, one of memberlist, consul, etcd and inmemory.
  prefix: A prefix for the key of the ring.
config.ConsulConfig:
  host: The address of the Consul agent.
  acl_token: The token for Consul's access control.
config.EtcdConfig:
  endpoints: The addresses of the etcd servers.
  username: *user
  password: *password
  tls_key_path: *key
  tls_ca_path: File with the CAs that verify the servers; if empty, the system's CAs are used.
  tls_cipher_suites: *suites
  tls_min_version: *version
config.RingConfig:
  heartbeat_period: Time between two heartbeats of an instance.
  heartbeat_timeout: The heartbeat age at which an instance is unhealthy.
  auto_forget_unhealthy_periods: Remove another instance from the ring when its heartbeat is older than this many heartbeat timeouts; 0 means never.
config.LifecyclerConfig.Ring:
  replication_factor: Copies of each span; 0 means 3 copies, or 1 copy while a cluster that has never had three ingesters has only one.
  zone_awareness_enabled: Put the copies of a span into different zones. If it is not written, that happens while the ingesters have at least as many zones as copies.
config.LifecyclerConfig:
  num_tokens: Tokens of each ingester; more spread the load more evenly.
  join_after: Time that a new ingester waits before it takes tokens.
  observe_period: Time that a joining ingester watches its tokens for conflicts.
  min_ready_duration: Time that an ingester must be ACTIVE before it is ready.
  unregister_on_shutdown: Remove the ingester from the ring when it shuts down.
config.RecentConfig:
  flush_all_on_shutdown: Upload all recent data at shutdown. With false, it stays in the write-ahead log or in Kafka.
  max_block_duration: The head block, which collects a tenant's new spans, is cut after this time.
  max_block_spans: The head block is cut when it has this many spans.
  max_bytes_per_tenant: Memory limit for the spans of one tenant that are not in a block yet.
  max_bytes: Memory limit for the spans of all tenants that are not in a block yet.
config.PartitionRingConfig:
  min_partition_owners_count: Owners that a PENDING partition needs to become ACTIVE.
  min_partition_owners_duration: How long a PENDING partition must have had min_partition_owners_count owners before it becomes ACTIVE.
  delete_inactive_partition_after: Time after which an INACTIVE partition without owners is removed.
config.LiveStoreConfig:
  remove_owner_on_shutdown: Remove this live-store from the owners of its partition when it shuts down.
  partition: The partition that this live-store owns; -1 takes the number at the end of instance.id.
config.QuerierConfig:
  max_concurrent_queries: Jobs that a querier runs at once.
  ask_timeout: Time after which a query stops waiting for a replica, if other replicas have the same spans.
  max_bytes_per_tenant: Memory of a tenant's queries in one process; 0 is half of max_bytes with several tenants, otherwise all of it.
config.FrontendConfig:
  api_timeout: The longest duration of a query.
  default_result_limit: Traces in the result of a search without a limit.
  max_result_limit: The largest limit of a search.
  max_duration: The longest time range of a search.
  metrics_max_duration: The longest time range of a metrics query. Unless it is set, queries that summaries answer may be longer.
  max_outstanding_per_tenant: Queries of one tenant that a query-frontend accepts at once.
  default_spans_per_span_set: Spans per span set if a search has no spss parameter; 0 means as many as allowed.
  max_spans_per_span_set: The most spans per span set that a search may request with spss; 0 means no limit.
  max_response_series: The most series in the result of a metrics query; with 0, only the built-in limit applies.
  max_exemplars: The most exemplars in the result of a metrics query, unless a hint in the query sets their number; at most 100.
config.WorkerConfig.Compaction:
  compaction_cycle: Time between two checks for blocks to merge or delete.
  compaction_settle: How long a merge of only a few blocks waits for more blocks. If unset, blocks that total less than 1 MiB wait three times max_block_duration.
  block_retention: Traces are deleted after this time; 0 keeps them.
  compacted_block_retention: How long the inputs of a merge are kept for running queries.
  compaction_window: Blocks are merged if they end in the same window of this length.
  max_compaction_spans: The most spans in a merged block.
  max_input_blocks: The most blocks in one merge.
  convert_tempo_blocks: Convert blocks that Tempo wrote into blocks of tempod.
tenant.ServiceGraphs:
  wait: Time after which a request to a named peer without spans is recorded.
  max_wait: The longest time that a span waits for its matching client or server span.
  max_items: The most spans that wait for their matching client or server span.
  workers: &none Accepted for Tempo's files; has no effect.
  histogram_buckets: &buckets Upper bounds of the latency buckets, in seconds.
  dimensions: &dimensions Attributes that become additional labels.
  peer_attributes: Attributes that name a server that sends no spans, by priority.
  database_name_attributes: Attributes that name a database, by priority.
  enable_client_server_prefix: Give each dimension one label for the client and one for the server.
  enable_messaging_system_latency_histogram: Record the time between a producer and its consumer.
  enable_virtual_node_label: Add a label that names the side without spans.
  span_multiplier_key: &multiplier An attribute with the sampling ratio, by which counts are scaled up.
  enable_tracestate_span_multiplier: &tracestate Scale counts up by the sampling threshold in the trace state.
tenant.PolicyMatch:
  match_type: How values are compared, strict or regex.
tenant.PolicyAttribute:
  key: The attribute or intrinsic to compare, as in TraceQL.
  value: The value or regular expression that it must match.
tenant.SpanMetrics:
  histogram_buckets: *buckets
  dimensions: *dimensions
  enable_target_info: Generate traces_target_info with the attributes of each resource.
  target_info_excluded_dimensions: Attributes that traces_target_info leaves out.
  enable_instance_label: Add the label instance when enable_target_info is set.
  span_multiplier_key: *multiplier
  enable_tracestate_span_multiplier: *tracestate
tenant.IntrinsicDimensions:
  service: Label series with the name of the service.
  span_name: Label series with the name of the span.
  span_kind: Label series with the kind of the span.
  status_code: Label series with the status of the span.
  status_message: Label series with the status message of the span.
tenant.DimensionMapping:
  name: The name of a label that is made of attributes.
  source_labels: The attributes that the label is made of.
  join: The text between their values.
tenant.HostInfo:
  host_identifiers: Resource attributes that identify a host, by priority.
  metric_name: The name of the metric that lists hosts.
config.GeneratorConfig:
  metrics_ingestion_time_range_slack: Spans that end further in the past or future are left out; 0 counts every span.
  limiter_type: The value series applies only max_active_series, and the value entity only max_active_entities; by default both limits apply.
  max_queue_bytes: Size limit of the spans that a distributor queues for metrics-generators.
config.GeneratorConfig.Registry:
  collection_interval: Time between two samples of a series.
  stale_duration: A series ends when no span has updated it for this long.
  external_labels: Labels that remote write sets on every sample, replacing any label of the same name.
  max_label_name_length: Longer names of labels from attributes are truncated; 0 keeps them.
  max_label_value_length: Longer label values are truncated; 0 keeps them.
config.GeneratorConfig.Storage:
  path: The directory for counters and for samples that wait to be sent.
  remote_write_flush_deadline: Time for sending waiting samples at shutdown.
  remote_write_add_org_id_header: Send the tenant in the header X-Scope-OrgID.
  remote_write_max_queue_bytes: Size limit of the sample queue per tenant and endpoint; when the queue is full, the oldest samples are dropped.
remotewrite.EndpointConfig:
  url: Where samples are sent.
  name: A name for the endpoint.
  remote_timeout: Timeout of one request.
  headers: Headers that every request carries.
  protobuf_message: The protocol, prometheus.WriteRequest (1.0) or io.prometheus.write.v2.Request (2.0).
remotewrite.QueueConfig:
  max_samples_per_send: The most samples in one request.
  min_backoff: The first pause before a failed request is repeated.
  max_backoff: The longest pause before a failed request is repeated.
  min_shards: Raises max_shards to at least this number. tempod uses all shards from the start.
  retry_on_http_429: Retry requests that get status 429. If false, their samples are dropped.
  sample_age_limit: Samples older than this are dropped; 0 means no limit.

# The HTTP client of Prometheus.
config.BasicAuth:
  username: *user
  username_file: File with the name of the user.
  username_ref: &ref Needs the secret manager of Prometheus, which tempod lacks; use a file.
  password: *password
  password_file: File with the password.
  password_ref: *ref
config.Authorization:
  type: The scheme of the Authorization header; by default Bearer.
  credentials: The credentials of the Authorization header.
  credentials_file: File with the credentials of the Authorization header.
  credentials_ref: *ref
config.OAuth2:
  client_id: The ID of the OAuth client.
  client_secret: The secret of the OAuth client.
  client_secret_file: File with the secret of the OAuth client.
  client_secret_ref: *ref
  client_certificate_key_id: The ID of the key that signs a JWT grant.
  client_certificate_key: The key that signs a JWT grant.
  client_certificate_key_file: File with the key that signs a JWT grant.
  client_certificate_key_ref: *ref
  grant_type: The OAuth grant; by default client_credentials.
  signature_algorithm: The algorithm that signs a JWT grant; by default RS256.
  iss: The issuer of a JWT grant.
  audience: The audience of a JWT grant.
  claims: Further claims of a JWT grant.
  scopes: The scopes to request.
  token_url: Where tokens are requested.
  endpoint_params: Further parameters of the request for a token.
config.TLSConfig:
  ca: The authorities that verify the server, as PEM text.
  cert: The client certificate, as PEM text.
  key: The private key of the client certificate, as PEM text.
  ca_file: *ca
  cert_file: *cert
  key_file: *key
  ca_ref: *ref
  cert_ref: *ref
  key_ref: *ref
  server_name: *name
  insecure_skip_verify: &skip Accept any certificate of the other side.
  min_version: The oldest accepted version, such as TLS12.
  max_version: The newest accepted version, such as TLS13.
config.ProxyConfig:
  proxy_url: The HTTP proxy to connect through.
  no_proxy: Hosts that are reached without the proxy, separated by commas.
  proxy_from_environment: Take the proxy from HTTP_PROXY, HTTPS_PROXY and NO_PROXY.
  proxy_connect_header: Headers of CONNECT requests to the proxy.
config.HTTPClientConfig:
  bearer_token: Older form of authorization.credentials.
  bearer_token_file: Older form of authorization.credentials_file.
  follow_redirects: Follow HTTP redirects.
  enable_http2: Use HTTP/2 where the server offers it.
  http_headers: Headers by name, each with values, secrets or files.

spanlog.Config:
  topic: The topic of the Kafka write path.
  client_id: *client
  dial_timeout: Timeout of connecting to a broker.
  write_timeout: Time after which a write fails and the sender is asked to retry.
  compression: Compression of records, one of none, gzip, snappy, lz4 and zstd.
  sasl_username: *user
  sasl_password: *password
  sasl_oauthbearer_token_file: File with the token for OAUTHBEARER, read again for each connection.
  tls_enabled: Connect to brokers with TLS.
  tls_ca_path: *ca
  tls_cert_path: *cert
  tls_key_path: *key
  tls_server_name: *name
  auto_create_topic_enabled: Create the topic if it is missing.
  auto_create_topic_default_partitions: Partitions of a topic that tempod creates.
  producer_max_record_size_bytes: The largest record that distributors write.
  producer_max_buffered_bytes: Memory for records that Kafka has not confirmed yet.
  sasl_oauthbearer_extensions: SASL extensions that are sent with the token.
  sasl_oauthbearer_http_socket_path: Unix socket that responds to GET / with the same JSON as in sasl_oauthbearer_file_path.
  sasl_oauthbearer_http_socket_timeout: Timeout of a request to sasl_oauthbearer_http_socket_path; 0 means 10s.
  sasl_msk_iam_http_socket_path: Unix socket that responds to GET / with the same JSON as in sasl_msk_iam_file_path.
  sasl_msk_iam_http_socket_timeout: Timeout of a request to sasl_msk_iam_http_socket_path; 0 means 10s.
  sasl_msk_iam_access_key: The AWS access key ID. If no key, file or socket is set, the AWS SDK finds credentials.
  sasl_msk_iam_secret_key: The secret of the AWS access key.
  sasl_msk_iam_session_token: The session token of temporary AWS credentials.
  tls_cipher_suites: The accepted cipher suites, separated by commas; if empty, Go's defaults apply.
config.BucketConfig:
  backend: The kind of storage, one of local, s3, gcs and azure.
config.BucketConfig.Local:
  path: The directory of the local backend.
s3.Config:
  bucket: The name of the bucket.
  region: The region of the bucket; by default the server is asked.
  access_key: The ID of a static key; without one, credentials come from the environment or the machine's role.
  secret_key: The secret of the static key.
  session_token: The token of temporary credentials.
  insecure: Use plain HTTP.
  forcepathstyle: Address the bucket as host/bucket instead of bucket.host.
  tls_ca_path: *ca
  tls_cert_path: *cert
  tls_key_path: *key
  tls_server_name: *name
  tls_insecure_skip_verify: *skip
  signature_v2: Sign requests with Signature Version 2, for stores that do not support version 4.
  storage_class: The storage class of new objects; if empty, the bucket's default applies.
  tags: Tags that are set on new objects.
s3.SSEConfig:
  kms_key_id: The key for SSE-KMS.
  kms_encryption_context: The encryption context for SSE-KMS, a JSON object.
  encryption_key: The key for SSE-C, of 32 bytes.
gcs.Config:
  bucket_name: The name of the bucket.
  insecure: Send no credentials and accept any certificate. Use this only with emulators.
azure.Config:
  container_name: The name of the container.
  storage_account_name: The storage account; by default AZURE_STORAGE_ACCOUNT.
  use_federated_token: Log in with workload identity.
  use_managed_identity: Log in with the managed identity of the machine.
config.StorageConfig.Trace.WAL:
  path: The directory for write-ahead logs, recent blocks and ring tokens.
config.StorageConfig.Trace:
  blocklist_poll: Time between two reads of the block list, at most a minute.
gossip.Config:
  node_name: The name of this node in the gossip cluster. By default it is instance.id.
  randomize_node_name: Add a random suffix to the name.
  stream_timeout: Timeout of exchanging the whole state with a node.
  retransmit_factor: A change is sent this many times log10 of the cluster size, or more where it would not reach every node.
  pull_push_interval: Time between two exchanges of the whole state.
  gossip_interval: Time between two rounds of gossip.
  gossip_nodes: Nodes that each round is sent to.
  gossip_to_dead_nodes_time: How long a dead node still gets gossip.
  dead_node_reclaim_time: Time after which another address may take the name of a dead node; 0 is never.
  compression_enabled: Compress messages.
  compression_algorithm: Compress with lzw or snappy; both are always understood.
  advertise_addr: The address at which other nodes reach this one.
  advertise_port: The port at which other nodes reach this one; 0 is the bound port.
  cluster_label: The name of the cluster; nodes with another one are refused.
  cluster_label_verification_disabled: Accept messages with any label.
  join_members: Nodes to join through, as host:port, dns+host:port, dnssrv+name or dnssrvnoa+name.
  min_join_backoff: The first pause between attempts to join.
  max_join_backoff: The longest pause between attempts to join.
  max_join_retries: The most attempts to join.
  abort_if_cluster_join_fails: Exit if all attempts to join fail.
  abort_if_cluster_fast_join_fails: Exit if the first attempt reaches too few nodes.
  abort_if_cluster_fast_join_fails_min_nodes: Nodes that the first attempt must reach.
  rejoin_interval: Time between repeated joins through the seeds, which heal a split cluster. Members that were taken for dead are tried every few seconds. 0 turns off both.
  rejoin_seed_nodes: Nodes for repeated joins, instead of join_members.
  left_ingesters_timeout: How long tombstones of ring entries are kept.
  obsolete_entries_timeout: How long deleted keys are kept.
  leave_timeout: Timeout of leaving the cluster at shutdown.
  broadcast_timeout_for_local_updates_on_shutdown: Time for sending this node's last changes at shutdown.
  message_history_buffer_bytes: Memory for the messages that /memberlist shows; 0 keeps none.
  received_messages_queue_size: Received messages that may wait to be decoded.
  processed_messages_queue_size: Decoded messages that may wait to be merged.
  bind_addr: Addresses to listen on, of which the first is advertised.
  bind_port: The gossip port.
  packet_dial_timeout: Timeout of connecting to a node to send a packet.
  packet_write_timeout: Timeout of sending a packet.
  max_concurrent_writes: Packets that are sent at once, apart from those for nodes that have not responded for 100 ms.
  acquire_writer_timeout: Time after which a packet that waits to be sent is dropped.
  tls_enabled: Use the TLS keys of this block for gossip, instead of the tls block.
gossip.TLS:
  tls_cert_path: Certificate of this node.
  tls_key_path: *key
  tls_ca_path: File with the authorities that verify other nodes.
  tls_insecure_skip_verify: *skip
  tls_cipher_suites: *suites
  tls_min_version: *version
gossip.ZoneAwareRouting:
  enabled: Refused if true; tempod gossips with all zones.
  instance_availability_zone: *none
  role: *none
gossip.PropagationDelayTracker:
  enabled: Refused if true; tempod forwards beacons but publishes none.
  beacon_interval: *none
  beacon_lifetime: *none
  log_beacons_latency_longer_than: *none
tenant.Ingestion:
  rate_strategy: Apply the rate limit to each distributor (local) or to all together (global).
  rate_limit_bytes: The most bytes of OTLP protobuf per second.
  burst_size_bytes: The burst that the rate limit allows. A larger export is refused.
  write_path: One of replicated, partitions and kafka; if empty, distributor.write_path applies.
tenant.Read:
  max_bytes_per_tag_values_query: The largest list of tags or tag values.
  max_blocks_per_tag_values_query: The most blocks that are read for tags or tag values; 0 is all.
  max_search_duration: The longest time range of a search; 0 uses the query-frontend's setting.
  max_metrics_duration: The longest time range of a metrics query; 0 uses the query-frontend's setting.
  unsafe_query_hints: *none
tenant.Compaction:
  block_retention: The tenant's traces are deleted after this time; 0s keeps them. If it is not written, the backend worker's setting applies.
  compaction_window: The tenant's compaction window; 0 uses the backend worker's setting.
  compaction_disabled: Do not merge the tenant's blocks, and do not apply the retention to them.
tenant.MetricsGenerator:
  processors: The metrics to make, such as span-metrics, service-graphs and host-info.
  max_active_series: The most series on one generator; 0 is unlimited.
  max_active_entities: The most label sets on one generator; 0 is unlimited.
  max_cardinality_per_label: The most values of one label on one generator; 0 is unlimited.
  native_histogram_bucket_factor: The largest ratio between the bounds of a native bucket.
  native_histogram_max_bucket_number: The most buckets of a native histogram.
  native_histogram_min_reset_duration: A native histogram that has lost resolution restarts from 0, at most once in this time; with 0 it never does.
  span_name_sanitization: With enabled, words with digits that vary among span names become <_>; dry_run has no effect.
  collection_interval: Time between two samples of a series; 0 uses the generator's setting.
  ingestion_time_range_slack: Spans that end further in the past or future are left out; 0 uses the generator's setting.
tenant.MetricsGenerator.Forwarder:
  queue_size: *none
  workers: *none
config.OverridesConfig:
  per_tenant_override_config: File with the limits of single tenants.
  per_tenant_override_period: Time between two reads of the overrides file.
config.UserOverridesConfig:
  enabled: Let tenants change some of their limits at /api/overrides.
  poll_interval: Time between two reads of the limits that tenants have set.
config.UserOverridesConfig.API:
  check_for_conflicting_runtime_overrides: Refuse a tenant's first overrides if they would replace limits that you have set for that tenant, unless the request has skip-conflicting-overrides-check=true. As in Tempo, later changes are not checked.
config.RingAdminConfig:
  token_file: File with the token that permits changes of rings over HTTP.
  downscale_without_credential: Accept the downscale requests of rollout tools without a credential.
  audit_file: The file in which changes of rings are recorded.
config.TenantsConfig:
  token_file: File with the tokens of clients; without it, clients need none.
  max_tenants: The most tenants with recent spans per distributor; 0 is unlimited.
relabel.Config:
  source_labels: The labels whose values are joined and matched.
  separator: Joins the values of source_labels; by default a semicolon.
  regex: Must match the whole joined value; by default (.*).
  modulus: The divisor of the action hashmod.
  target_label: The label that the action writes.
  replacement: The value that the action writes, with groups of regex; by default $1.
  action: One of the relabel actions of Prometheus; by default replace.
receiver.Options:
  max_recv_msg_size_mib: For gRPC receivers, the largest export in MiB, instead of max_message_bytes; at most 63.
  max_concurrent_streams: For gRPC receivers, the most exports in progress on one connection; 0 means 256.
  workers: For UDP receivers, the packets that are processed at once; 0 means 32.
receiver.Keepalive.Server:
  max_connection_idle: Time after which a connection without calls is closed; 0 means never.
  max_connection_age: Connection age at which a sender must reconnect, which balances the load; 0 means never.
  max_connection_age_grace: Time that calls in progress get to finish after max_connection_age; 0 means no limit.
  time: Time without activity after which a sender is pinged; 0 means 2h.
  timeout: How long to wait for the response to a ping; 0 means 20s.
receiver.HTTPOptions:
  read_timeout: Timeout of reading a whole request; 0 means 30s.
  read_header_timeout: Timeout of reading the headers of a request; 0 means 10s.
  write_timeout: Timeout of writing a response; 0 means 30s.
  idle_timeout: Time after which an unused connection is closed; 0 means 2m.
  keep_alives_enabled: If false, each connection is closed after one request.
  traces_url_path: For the OTLP receiver, a path that accepts spans in addition to /v1/traces.
config.MultiConfig:
  secondary: The store to which mirror_enabled copies changes.
config.FrontendConfig.Page:
  enabled: Show the web UI at /. If false, / shows the status page of the process.
remotewrite.SigV4Config:
  region: The AWS region of the workspace; if empty, it is read from the environment.
  access_key: The AWS access key ID; if empty, the AWS SDK finds credentials.
  secret_key: The secret of the AWS access key.
  profile: The profile to use from the shared AWS configuration files.
  external_id: The external ID for assuming role_arn.
  service_name: The AWS service name in the signature; by default aps.
remotewrite.AzureADConfig:
  scope: The scope of the requested tokens; by default Azure Monitor.
remotewrite.ManagedIdentity:
  client_id: The client ID of the managed identity; if empty, the system-assigned identity is used.
remotewrite.AzureWorkloadIdentity:
  client_id: The client ID of the workload identity; by default AZURE_CLIENT_ID.
  tenant_id: The Azure tenant ID; by default AZURE_TENANT_ID.
  token_file_path: File with the federated token; by default AZURE_FEDERATED_TOKEN_FILE.
remotewrite.AzureApplication:
  client_id: The client ID of the Azure application.
  client_secret: The client secret of the Azure application.
  tenant_id: The Azure tenant ID of the application.
remotewrite.AzureDefaultIdentity:
  tenant_id: The Azure tenant ID; by default the tenant of the identity.
