# One process with its blocks in S3.
mode: single
storage: {trace: {backend: s3, s3: {bucket: traces, prefix: one-process, endpoint: "s3.default.svc.cluster.local:7070", region: us-east-1, insecure: true, forcepathstyle: true, access_key: testkey, secret_key: testsecret}}}
