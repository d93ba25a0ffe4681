# A cluster that only the guard protects: it has no disruption budget, and no pod waits for the others at its shutdown.
# Two ingesters are bound to each node. All other pods may start on a cordoned node, because there is no spare one.
multitenancyEnabled: true
per_tenant_overrides:
  partitions: {ingestion: {write_path: partitions}}
global:
  extraArgs: [--shutdown.handover-timeout=0]
storage:
  trace:
    blocklist_poll: 5s # a drain waits for up to 12 polls
    backend: s3
    s3: {bucket: traces, prefix: guarded, endpoint: "s3.default.svc.cluster.local:7070", region: us-east-1,
      insecure: true, forcepathstyle: true, access_key: testkey, secret_key: testsecret}
ingester:
  replicas: 6
  podDisruptionBudget: {enabled: false}
  zoneAwareReplication:
    enabled: true
    zones:
      - {name: zone-0, nodeSelector: {topology.kubernetes.io/zone: zone-0}}
      - {name: zone-1, nodeSelector: {topology.kubernetes.io/zone: zone-1}}
      - {name: zone-2, nodeSelector: {topology.kubernetes.io/zone: zone-2}}
liveStore:
  replicas: 1
  podDisruptionBudget: {enabled: false}
  tolerations: &anywhere [{key: node.kubernetes.io/unschedulable, operator: Exists}]
  zoneAwareReplication: {enabled: true, zones: [{name: zone-0}, {name: zone-1}, {name: zone-2}]}
distributor:
  config: {write_path: replicated}
  extraArgs: [--shutdown-delay=10s] # for the Service to follow on a busy machine
  podDisruptionBudget: {enabled: false}
  tolerations: *anywhere
# A query-frontend is in no ring, so the guard protects it only if it is a querier too.
queryFrontend:
  extraArgs: ["--target=query-frontend,querier", --shutdown-delay=10s]
  podDisruptionBudget: {enabled: false}
  tolerations: *anywhere
querier: {replicas: 0}
backendWorker: {tolerations: *anywhere}
