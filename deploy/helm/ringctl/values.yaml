# Install the chart in the namespace of the cluster that it guards. docs/recipes/guard.md explains it.

# You must choose. true refuses unsafe evictions, and false only reports what the guard would refuse or forget.
enforce:
# What Kubernetes does with an eviction or a scale-down while no replica responds: Fail or Ignore. It is Ignore without enforce.
failurePolicy: Fail
# Judge the deletion of a pod, as in a rolling update, like its eviction: ignore, report or enforce.
deletions: ignore
# Replace the outdated pods of StatefulSets with the update strategy OnDelete: ignore, report or enforce.
rollouts: ignore
# Drain the pods that a StatefulSet no longer wants, and then delete them: ignore, report or enforce.
scaleDowns: ignore
# Let a pod without a persistent volume upload its recent data before it stops: ignore, report or enforce.
flushes: ignore
# The port at which the API server calls the pods. The firewall of a private GKE cluster admits only 443 and 10250.
webhookPort: 9443

forget:
  after: "" # such as 1h; empty: never
  max: 3 # nothing is forgotten while more instances are dead

# The certificates for a cluster that requires TLS, such as that of tempod's chart with tls.enabled.
tls:
  secretName: "" # a Secret with ca.crt, tls.crt and tls.key, such as traces-tempod-tls
  serverName: node.tempod # a name that the certificates of the cluster contain

# Further flags of ringctl guard, such as --strict, --kube-selector or --etcd, and the files and variables that they need.
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

certManager:
  # false: the chart creates a certificate for ten years, and keeps it in upgrades.
  enabled: false

# Objects of the Prometheus operator.
serviceMonitor: {enabled: false, labels: {}}
prometheusRule: {enabled: false, labels: {}}

image:
  registry: ghcr.io
  repository: ringctl/ringctl
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: [] # names

replicas: 2
resources:
  requests: {cpu: 100m, memory: 128Mi}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
