ingester: {replicas: 3}
storage: {trace: {backend: s3, s3: {bucket: traces, endpoint: "127.0.0.1:9000"}}}
