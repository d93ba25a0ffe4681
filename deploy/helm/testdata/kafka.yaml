# A Kafka broker.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  selector: {app: kafka}
  ports: [{port: 9092}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: kafka}
spec:
  selector: {matchLabels: {app: kafka}}
  template:
    metadata: {labels: {app: kafka}}
    spec:
      nodeSelector: {kubernetes.io/hostname: node}
      containers:
        - name: kafka
          image: ghcr.io/ringctl/kafka:test
          imagePullPolicy: Never
          env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
          resources: {requests: {cpu: 200m}}
          readinessProbe: {tcpSocket: {port: 9092}, periodSeconds: 1}
