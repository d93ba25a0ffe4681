apiVersion: apps/v1
kind: Deployment
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {{- include "ringctl.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "ringctl.selectorLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations: # the API server is outside a service mesh, and calls the webhook with TLS of its own
        traffic.sidecar.istio.io/excludeInboundPorts: {{ .Values.webhookPort | default 9443 | quote }}
    spec:
      {{- include "ringctl.podSettings" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "ringctl.selectorLabels" . | nindent 14 }}
      containers:
        - name: guard
          {{- include "ringctl.containerSettings" . | nindent 10 }}
          args:
            - guard
            - --name={{ include "ringctl.name" . }}
            - --listen=:{{ .Values.webhookPort | default 9443 }}
            - --webhook-cert=/etc/webhook/tls.crt
            - --webhook-key=/etc/webhook/tls.key
            {{- if .Values.enforce }}
            - --enforce
            {{- end }}
            {{- range $power := list "deletions" "rollouts" "scaleDowns" "flushes" }}
            {{- $mode := get $.Values $power | default "ignore" }}
            {{- if and (eq $mode "enforce") (not $.Values.enforce) }}
            {{- fail (printf "%s: enforce needs enforce: true, because only then the guard takes leases" $power) }}
            {{- else if ne $mode "ignore" }}
            - --{{ kebabcase $power }}={{ $mode }}
            {{- end }}
            {{- end }}
            {{- if .Values.forget.after }}
            - --forget-after={{ .Values.forget.after }}
            - --forget-max={{ .Values.forget.max }}
            {{- end }}
            {{- if .Values.tls.secretName }}
            - --tls-ca=/etc/cluster/ca.crt
            - --tls-cert=/etc/cluster/tls.crt
            - --tls-key=/etc/cluster/tls.key
            - --tls-server-name={{ .Values.tls.serverName }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env: {{ toJson .Values.extraEnv }}
          ports:
            - {name: {{ ternary "enforcing" "webhook" .Values.enforce }}, containerPort: {{ .Values.webhookPort | default 9443 }}}
            - {name: metrics, containerPort: 9946}
          readinessProbe: {httpGet: {path: /ready, port: metrics}, periodSeconds: 2}
          lifecycle:
            preStop: {sleep: {seconds: 5}} # until the API server no longer calls this pod
          volumeMounts:
            - {name: webhook, mountPath: /etc/webhook, readOnly: true}
            {{- if .Values.tls.secretName }}
            - {name: cluster, mountPath: /etc/cluster, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: webhook, secret: {secretName: {{ include "ringctl.name" . }}}}
        {{- with .Values.tls.secretName }}
        - {name: cluster, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
spec:
  selector: {{- include "ringctl.selectorLabels" . | nindent 4 }}
  ports:
    - {name: webhook, port: 9443, targetPort: {{ .Values.webhookPort | default 9443 }}}
    {{- /* Only pods that enforce have a port of this name, so no older pod lets an eviction pass after the switch. */}}
    - {name: enforcing, port: 9444, targetPort: enforcing}
    - {name: metrics, port: 9946}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "ringctl.selectorLabels" . | nindent 6 }}
