# Values for the tempod chart: scales each component by its signal in docs/recipes/scale.md, for pods with two cores.
# The metrics come from prometheus-adapter with the values in prometheus-adapter.yaml, and the CPU from metrics-server.
distributor:
  autoscaling:
    enabled: true
    minReplicas: 2
    maxReplicas: 10
    metrics:
      - type: Pods
        pods:
          metric: {name: distributor_received_bytes_per_second}
          target: {type: AverageValue, averageValue: 20M}
# Install the guard with scaleDowns=enforce first, so that an ingester is drained before it stops.
ingester:
  autoscaling:
    enabled: true
    minReplicas: 3
    maxReplicas: 12
    metrics:
      - type: Pods
        pods:
          metric: {name: ingester_received_spans_per_second}
          target: {type: AverageValue, averageValue: 100k}
    behavior:
      scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 300}]}
      scaleDown: {stabilizationWindowSeconds: 1800, policies: [{type: Pods, value: 1, periodSeconds: 600}]}
querier:
  autoscaling:
    enabled: true
    minReplicas: 2
    maxReplicas: 20
    metrics:
      - type: External # the query-frontends measure it, and Kubernetes divides it by the queriers
        external:
          metric: {name: query_jobs_in_progress}
          target: {type: AverageValue, averageValue: "2"}
queryFrontend:
  autoscaling:
    enabled: true
    minReplicas: 2
    maxReplicas: 6
    metrics:
      - type: Resource
        resource: {name: cpu, target: {type: AverageValue, averageValue: "1"}}
backendWorker:
  autoscaling:
    enabled: true
    minReplicas: 1
    maxReplicas: 10
    metrics:
      - type: Pods
        pods:
          metric: {name: worker_outstanding_blocks}
          target: {type: AverageValue, averageValue: "100"}
