# After guarded.yaml: one ingester in each zone, on an emptyDir, and no live-stores.
per_tenant_overrides: null
storage: {trace: {s3: {prefix: ephemeral}}}
ingester: {replicas: 3, persistence: {enabled: false}}
liveStore: {replicas: 0, zoneAwareReplication: {enabled: false}}
