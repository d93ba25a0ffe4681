# The values that the templates read; true covers everything below a key. Any other value that is set
# is named at install time, see templates/_unused.tpl. single-chart.yaml has further ones for a single process.
values:
  mode: true
  ignoreValues: true
  nameOverride: true
  fullnameOverride: true
  image: {registry: true, repository: true, tag: true, pullPolicy: true, pullSecrets: true}
  global:
    {clusterDomain: true, storageClass: true, extraArgs: true, extraEnv: true, extraEnvFrom: true,
     podLabels: true, priorityClassName: true, image: {pullSecrets: true}}
  multitenancyEnabled: true
  config: true
  storage: {trace: true}
  ingest: true
  overrides: true
  global_overrides: true
  per_tenant_overrides: true
  server: {logLevel: true, logFormat: true, httpListenPort: true}
  tempod: {structuredConfig: true}
  tempo: {structuredConfig: true, podLabels: true, podAnnotations: true, dnsConfig: true, image: {pullSecrets: true}}
  traces:
    zipkin: &receiver {enabled: true, receiverConfig: true, port: true}
    otlp: {grpc: *receiver, http: *receiver}
    jaeger: {grpc: *receiver, thriftHttp: *receiver, thriftCompact: *receiver, thriftBinary: *receiver}
    kafka: true
  tls: true
  networkPolicy: {enabled: true, clients: true, metrics: true, ingress: true, allowExternal: true}
  ingress: true # templates/_routes.tpl checks the keys of these two
  route: true
  podSecurityContext: true
  containerSecurityContext: true
  serviceAccount: {create: true, name: true, annotations: true, labels: true, imagePullSecrets: true}
  rbac: {create: true}
  metaMonitoring:
    serviceMonitor:
      {enabled: true, interval: true, labels: true, scrapeTimeout: true, relabelings: true, metricRelabelings: true}
  prometheusRule: {enabled: true, labels: true}
  dashboards: {enabled: true, labels: true}

  defaults: &pod
    {extraArgs: true, extraEnv: true, extraEnvFrom: true, extraVolumes: true, extraVolumeMounts: true,
     podLabels: true, podAnnotations: true, nodeSelector: true, tolerations: true, affinity: true,
     priorityClassName: true, dnsConfig: true}
  querier: &component
    <<: *pod
    replicas: true
    config: true
    resources: true
    labels: true
    annotations: true
    hostAliases: true
    initContainers: true
    extraContainers: true
    lifecycle: true
    minReadySeconds: true
    topologySpreadConstraints: true
    terminationGracePeriodSeconds: true
    maxUnavailable: true
    podDisruptionBudget: {enabled: true}
    autoscaling:
      {enabled: true, minReplicas: true, maxReplicas: true, metrics: true, behavior: true,
       targetCPUUtilizationPercentage: true, targetMemoryUtilizationPercentage: true}
  distributor:
    <<: *component
    service: &service
      {type: true, annotations: true, labels: true, loadBalancerIP: true, loadBalancerSourceRanges: true,
       externalTrafficPolicy: true, internalTrafficPolicy: true, trafficDistribution: true}
  queryFrontend: {<<: *component, service: *service, mcp_server: true}
  metricsGenerator: &stateful
    <<: *component
    enabled: true
    persistence: {enabled: true, size: true, storageClass: true}
  single: {<<: *stateful, service: *service, config: false}
  ingester: &replica {<<: *stateful, zoneAwareReplication: {enabled: true, zones: true}}
  liveStore: *replica
  blockBuilder: {<<: *component, enabled: true}
  backendWorker: *component
  compactor: *component
  backendScheduler: {enabled: true, config: {provider: {compaction: {compaction: true}}}}
  gateway: {basicAuth: false} # lists its keys one by one, so that this one is refused

# Values without effect that fail the install, as expressions for their paths, with what to do.
refused:
  '^(tempo\.)?retention$|block_retention$': set backendWorker.config.compaction.block_retention
  '^storage\.(backend|s3|gcs|azure|local)$': move it to storage.trace
  '^(persistence|tempo\.(tempo|storage|receivers|(per_tenant_|global_)?overrides|extraEnv|extraEnvFrom))$':
    it belongs to the chart tempo, and needs a single process and a config that refers to it; use the keys of this chart's values.yaml
  '^persistence\.(selector|existingClaim)$': tempod gets a new volume; choose it by persistence.storageClassName
  '(?i)(multi_?tenancy_?enabled|auth_enabled)$': all tenants would share their traces; set multitenancyEnabled at the top level
  '^(tempo\.)?server\.(http|grpc)_tls_config$': clients would connect without TLS; move it to tempod.structuredConfig.server
  '^networkPolicy\.explicitNamespacesSelector$': list the clients in networkPolicy.clients
  '^networkPolicy\.egress$': this chart limits only who can connect; create a NetworkPolicy for egress separately
  '^traces\.[^.]+$': tempod receives OTLP, Jaeger, Zipkin and Kafka
  '^traces\.otlp\.[^.]+$': OTLP has the receivers grpc and http; move it below one of them
  '^traces\.jaeger\.[^.]+$': Jaeger has the receivers grpc, thriftHttp, thriftCompact and thriftBinary
  '^traces\.(zipkin|[^.]+\.[^.]+)\.': a receiver takes enabled, port and receiverConfig, which holds its other settings
  '^minio$': this chart installs no MinIO, and removing Tempo's release removes that one; run the storage separately
  '^useExternalConfig$': put that configuration into tempod.structuredConfig
  '^extraObjects$': they may hold credentials, and disappear with Tempo's release; create them separately
  '^(enterprise|gateway\.basicAuth)$': clients would need no login; keep a gateway, or set tenants.token_file in tempod.structuredConfig
