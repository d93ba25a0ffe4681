# An S3 store: versitygw with a directory. It is a DaemonSet, so that it outlasts the drain of its node.
apiVersion: v1
kind: Service
metadata: {name: s3}
spec:
  selector: {app: s3}
  ports: [{port: 7070}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: s3}
spec:
  selector: {matchLabels: {app: s3}}
  template:
    metadata: {labels: {app: s3}}
    spec:
      nodeSelector: {kubernetes.io/hostname: node}
      containers:
        - name: s3
          image: ghcr.io/ringctl/versitygw:test
          imagePullPolicy: Never
          args: [--port=:7070, posix, /data]
          env:
            - {name: ROOT_ACCESS_KEY, value: testkey}
            - {name: ROOT_SECRET_KEY, value: testsecret}
          resources: {requests: {cpu: 200m}}
          readinessProbe: {tcpSocket: {port: 7070}, periodSeconds: 1}
          volumeMounts: [{name: data, mountPath: /data/traces}]
      volumes: [{name: data, emptyDir: {}}]
