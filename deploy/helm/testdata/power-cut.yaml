# A small cluster whose ingesters keep their spans at a shutdown, as they would in a power cut.
tempo-distributed:
  ingester: {replicas: 3, config: {replication_factor: 3, flush_all_on_shutdown: false}, persistence: {enabled: true, size: 1Gi}}
  distributor: {replicas: 1}
  querier: {replicas: 1}
  storage: {trace: {backend: s3, s3: {bucket: traces, prefix: power-cut, endpoint: "s3.default.svc.cluster.local:7070", region: us-east-1, insecure: true, forcepathstyle: true, access_key: testkey, secret_key: testsecret}}}
