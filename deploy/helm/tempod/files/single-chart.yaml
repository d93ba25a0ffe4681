# Where the values of the single-binary chart tempo go, if one process runs. See templates/_single.tpl.

# These describe the pod and the objects around it.
objects:
  labels: single.labels
  annotations: single.annotations
  podLabels: single.podLabels
  podAnnotations: single.podAnnotations
  nodeSelector: single.nodeSelector
  tolerations: single.tolerations
  affinity: single.affinity
  topologySpreadConstraints: single.topologySpreadConstraints
  priorityClassName: single.priorityClassName
  hostAliases: single.hostAliases
  initContainers: single.initContainers
  extraContainers: single.extraContainers
  extraVolumes: single.extraVolumes
  securityContext: podSecurityContext
  persistence.enabled: single.persistence.enabled
  persistence.size: single.persistence.size
  persistence.storageClassName: single.persistence.storageClass
  service.type: single.service.type
  service.labels: single.service.labels
  service.annotations: single.service.annotations
  service.loadBalancerIP: single.service.loadBalancerIP
  service.loadBalancerSourceRanges: single.service.loadBalancerSourceRanges
  serviceMonitor.enabled: metaMonitoring.serviceMonitor.enabled
  serviceMonitor.interval: metaMonitoring.serviceMonitor.interval
  serviceMonitor.scrapeTimeout: metaMonitoring.serviceMonitor.scrapeTimeout
  serviceMonitor.relabelings: metaMonitoring.serviceMonitor.relabelings
  serviceMonitor.metricRelabelings: metaMonitoring.serviceMonitor.metricRelabelings
  serviceMonitor.additionalLabels: metaMonitoring.serviceMonitor.labels
  tempo.resources: single.resources
  tempo.securityContext: containerSecurityContext
  tempo.extraArgs: single.extraArgs
  tempo.extraEnv: single.extraEnv
  tempo.extraEnvFrom: single.extraEnvFrom
  tempo.extraVolumeMounts: single.extraVolumeMounts
  tempo.pullSecrets: image.pullSecrets
  tempo.per_tenant_overrides: per_tenant_overrides
  tempo.server.http_listen_port: server.httpListenPort

# These are parts of the configuration file. With a text in config, only those that it refers to take effect, as in
# that chart. singleFile is merged into the file before structuredConfig.
file:
  tempo.multitenancyEnabled: multitenancyEnabled
  tempo.retention: backendWorker.config.compaction.block_retention
  tempo.storage.trace: storage.trace
  tempo.overrides: overrides
  tempo.global_overrides: global_overrides
  tempo.ingester: ingester.config
  tempo.querier: querier.config
  tempo.queryFrontend: queryFrontend.config
  tempo.server: singleFile.server
  tempo.receivers: singleFile.distributor.receivers
  tempo.metricsGenerator.processor: singleFile.metrics_generator.processor
  tempo.metricsGenerator.registry: singleFile.metrics_generator.registry
  tempo.metricsGenerator.storage: singleFile.metrics_generator.storage
