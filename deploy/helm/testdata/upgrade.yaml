# A small cluster with the defaults of the chart.
tempo-distributed:
  ingester: {replicas: 3}
  distributor: {replicas: 1}
  querier: {replicas: 1}
  storage: {trace: {backend: s3, s3: {bucket: traces, prefix: upgrade, endpoint: "s3.default.svc.cluster.local:7070", region: us-east-1, insecure: true, forcepathstyle: true, access_key: testkey, secret_key: testsecret}}}
