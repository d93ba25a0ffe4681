# Values of the tempod chart. Keys have the names of the tempo-distributed chart, and its values can be used unchanged, also below a
# top-level key `tempo-distributed`. So can those of the single-binary chart tempo, see files/single-chart.yaml.

# single: one process runs everything. distributed: one workload per component.
# Empty: distributed if a component sets `replicas` and the pods can share their storage, else single.
mode: ""

# Paths of values that may be left without effect, such as minio. files/supported.yaml lists all that take effect.
# Also paths of keys in the configuration file that tempod would refuse, which are then left out.
ignoreValues: []

nameOverride: ""
fullnameOverride: ""

image:
  registry: ghcr.io
  repository: ringctl/tempod
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []

# Added to every container.
global:
  clusterDomain: cluster.local
  storageClass: ""
  extraArgs: []
  extraEnv: []
  # Secrets with variables such as AWS_ACCESS_KEY, which the storage settings can refer to as ${AWS_ACCESS_KEY}.
  extraEnvFrom: []

multitenancyEnabled: false

# Object storage. With more than one process, `backend: local` needs a volume that all pods share; use s3, gcs or azure.
storage:
  trace:
    backend: local

# Kafka. With an address, it becomes the write path: live-stores hold recent spans, block-builders write blocks.
ingest:
  kafka:
    address: ""

# Receivers beside OTLP, such as {zipkin: {enabled: true}, jaeger: {grpc: {enabled: true, receiverConfig: {}}}}.
traces: {}

# Limits of all tenants, and of single tenants.
overrides: # such as {defaults: {ingestion: {rate_limit_bytes: 20000000}}}
per_tenant_overrides: {}

# Merged over the generated configuration file.
tempod:
  structuredConfig: {}

# The pods of a cluster authenticate each other with a secret that Kubernetes generates, unless they have certificates.
tls:
  # A Secret with your own cluster secret under the key "token".
  existingClusterSecret: ""
  # Gives a running cluster its secret in three upgrades: accept, dial, and then require, which is the default.
  mode: ""
  # true accepts every host that reaches the pods as a node, without a secret. Use it if a service mesh protects them.
  trustedNetwork: false
  # TLS with certificates on both sides between pods, and for all clients. To enable or disable it, stop all pods first.
  enabled: false
  # A Secret with tls.crt, tls.key and ca.crt, for example from cert-manager. Empty: the chart creates one for ten years.
  existingSecret: ""
  serverName: node.tempod # a name that the certificate contains
  extraNames: [] # further names in a certificate that the chart creates

# Replicas and settings of a component. All accept: replicas, config, resources, extraArgs, extraEnv, extraEnvFrom, podAnnotations, podLabels,
# nodeSelector, affinity, tolerations, topologySpreadConstraints, priorityClassName, terminationGracePeriodSeconds, autoscaling,
# maxUnavailable and podDisruptionBudget.enabled.
# tempod limits the memory of the Go runtime to 80 % of limits.memory by itself, so GOMEMLIMIT is not needed.
single:
  persistence: {enabled: true, size: 10Gi, storageClass: null}
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 2Gi}

distributor:
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 1Gi}

# The replicated write path (default). Runs if distributor.config.write_path is replicated, or if `replicas` or `enabled` is set.
ingester:
  persistence: {enabled: true, size: 10Gi, storageClass: null}
  # By default, the copies of each span go to different zones while the ingesters are in enough zones; `enabled: false` ends that.
  # `enabled: true` also makes the pods spread over the zones; needs three.
  # Without `zones`, pods use the zone of their node (Kubernetes 1.35).
  # With `zones`, each has its own StatefulSet and an equal share of `replicas`:
  #   zones: [{name: zone-a, nodeSelector: {topology.kubernetes.io/zone: eu-1a}}, …]
  zoneAwareReplication: {enabled: null, zones: []}
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 2Gi}
  # Half of it may be spent on waiting until the other replicas can do without this one, the rest on uploading its spans.
  terminationGracePeriodSeconds: 600

# The write paths partitions and kafka. Runs if distributor.config.write_path selects one, or if `replicas` or `enabled` is set.
liveStore:
  persistence: {enabled: true, size: 10Gi, storageClass: null}
  # Without zones, each partition is on one live-store. With zones, each zone has `replicas` live-stores, and a partition is in every zone.
  zoneAwareReplication: {enabled: false, zones: []}
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 2Gi}
  terminationGracePeriodSeconds: 600

# Runs with ingest.kafka.address.
blockBuilder:
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 2Gi}

# Metrics from spans. Runs if `replicas` or `enabled` is set; config.storage.remote_write lists the receivers.
metricsGenerator:
  persistence: {enabled: true, size: 10Gi, storageClass: null}
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 2Gi}

querier:
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 2Gi}

queryFrontend:
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 1Gi}

# Compaction and retention: traces are deleted after config.compaction.block_retention, by default 336h.
# `compactor` is accepted as well.
backendWorker:
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 2Gi}

serviceAccount:
  create: true
  name: ""
  annotations: {}

# Lets ingesters and live-stores read their StatefulSet, so that a live-store that is scaled away moves its partition first.
rbac:
  create: true

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# Only the pods of the release reach each other. The guard reaches the gossip port, clients those for spans and queries.
networkPolicy:
  enabled: false
  # Peers that may send spans and queries. Empty: every pod of the cluster.
  clients: []
  # Peers that may read the metrics of all pods, such as Prometheus. Empty: none.
  metrics: []

# Access from outside the cluster. tempod asks for no login unless tenants.token_file is set.
# Both take `paths`, by default {distributor: [{path: /v1/traces}], query-frontend: [{path: /api}]}. An empty list leaves a
# component out, and `port` selects another receiver than OTLP/HTTP.
ingress:
  enabled: false
  ingressClassName: ""
  hosts: [] # such as [traces.example.com]
  tls: [] # such as [{secretName: traces-tls, hosts: [traces.example.com]}]
  annotations: {}
  labels: {}

# HTTPRoutes of the Gateway API, by name. They also take `filters` and `timeouts` for their rules.
route:
  main:
    enabled: false
    parentRefs: [] # such as [{name: public, namespace: gateways}]
    hostnames: []
    annotations: {}
    labels: {}

metaMonitoring:
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}

prometheusRule:
  enabled: false
  labels: {}

dashboards:
  enabled: false
  labels: {grafana_dashboard: "1"}
