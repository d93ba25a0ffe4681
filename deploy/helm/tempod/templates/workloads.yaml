{{- $root := . -}}
{{- $v := include "tempod.values" . | fromYaml -}}
{{- $name := include "tempod.fullname" . -}}
{{- range include "tempod.workloads" . | fromYamlArray }}
{{- $workload := . -}}
{{- $s := index $v .component -}}
{{- $fullname := $name -}}
{{- if .name -}}{{- $fullname = printf "%s-%s" $name .name -}}{{- end -}}
{{- $stateful := eq .kind "StatefulSet" -}}
{{- $persistent := and $stateful (dig "persistence" "enabled" false $s) -}}
{{- $replicas := .replicas | int -}}
{{- if and (not .holds) (hasKey $s "replicas") -}}{{- $replicas = $s.replicas | int -}}{{- end -}}
{{- $component := .target -}}
{{- if eq .target "all" -}}{{- $component = "single" -}}{{- end -}}
{{- $grace := $s.terminationGracePeriodSeconds | default 60 | int -}}
{{- $annotations := deepCopy ($s.annotations | default dict) -}}
{{- $isAutoscaled := dig "autoscaling" "enabled" false $s -}}
{{- $max := dig "autoscaling" "maxReplicas" 0 $s | default 10 | int -}}
{{- $running := "" -}}
{{- if $isAutoscaled -}}
  {{- $running = include "tempod.runningReplicas" (dict "root" $root "kind" .kind "name" $fullname "max" $max) -}}
  {{- if $running }}{{ $_ := set $annotations "tempod/keeps-replicas" "true" }}{{ end -}}
{{- end -}}
{{- $zoneAware := dig "zoneAwareReplication" "enabled" false $s }}
---
apiVersion: apps/v1
kind: {{ .kind }}
metadata:
  name: {{ $fullname }}
  labels:
    {{- include "tempod.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ $component }}
    {{- with $s.labels }}{{ toYaml . | nindent 4 }}{{- end }}
  {{- with $annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $s.minReadySeconds }}
  minReadySeconds: {{ . }}
  {{- end }}
  {{- if not $isAutoscaled }}
  replicas: {{ $replicas }}
  {{- else if $running }}
  replicas: {{ $running }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "tempod.selectorLabels" $root | nindent 6 }}
      app.kubernetes.io/component: {{ $component }}
      {{- with .zone }}
      zone: {{ . }}
      {{- end }}
  {{- if $stateful }}
  serviceName: {{ $name }}-gossip-ring
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  {{- else }}
  strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "tempod.labels" $root | nindent 8 }}
        app.kubernetes.io/component: {{ $component }}
        {{- if eq $v.mode "distributed" }}
        app.kubernetes.io/part-of: memberlist
        {{- end }}
        {{- with .zone }}
        zone: {{ . }}
        {{- end }}
        {{- with $s.podLabels }}{{ toYaml . | nindent 8 }}{{- end }}
      annotations:
        checksum/config: {{ toYaml $v.file | sha256sum }}
        {{- with $s.podAnnotations }}{{ toYaml . | nindent 8 }}{{- end }}
    spec:
      serviceAccountName: {{ include "tempod.serviceAccountName" $root }}
      automountServiceAccountToken: {{ and (default false .holds) $root.Values.rbac.create }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ $grace }}
      securityContext: {{- toYaml $v.podSecurityContext | nindent 8 }}
      {{- with $v.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- range $key := list "affinity" "tolerations" "priorityClassName" "hostAliases" "dnsConfig" "initContainers" }}
      {{- with index $s $key }}
      {{ $key }}: {{- include "tempod.tpl" (dict "value" . "root" $root) | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- with mustMergeOverwrite (deepCopy ($s.nodeSelector | default dict)) (.nodeSelector | default dict) }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- if $s.topologySpreadConstraints }}
        {{- include "tempod.tpl" (dict "value" $s.topologySpreadConstraints "root" $root) | nindent 8 }}
        {{- else }}
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - maxSkew: 1
          topologyKey: {{ . }}
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (and $zoneAware (hasSuffix "zone" .) (not $workload.zone)) }}
          labelSelector:
            matchLabels:
              {{- include "tempod.selectorLabels" $root | nindent 14 }}
              app.kubernetes.io/component: {{ $component }}
        {{- end }}
        {{- end }}
      containers:
        - name: tempod
          image: {{ include "tempod.image" $root }}
          imagePullPolicy: {{ $v.image.pullPolicy }}
          args:
            - --target={{ .target }}
            - --config.file=/etc/tempod/tempod.yaml
            - --config.expand-env
            - --data.dir=/data
            {{- if .holds }}
            - --shutdown.handover-timeout={{ div $grace 2 }}s
            {{- end }}
            {{- with $s.extraArgs }}{{ toYaml . | nindent 12 }}{{- end }}
          env:
            - {name: TEMPOD_INSTANCE_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- if eq $v.mode "distributed" }}
            {{- if .zone }}
            - {name: TEMPOD_INSTANCE_ZONE, value: {{ .zone }}}
            {{- else }}
            - {name: TEMPOD_INSTANCE_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            {{- end }}
            - {name: TEMPOD_INSTANCE_ADDR, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: TEMPOD_MEMBERLIST_BIND_ADDR, value: 0.0.0.0}
            - {name: TEMPOD_MEMBERLIST_ADVERTISE_ADDR, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            {{- end }}
            {{- with $s.extraEnv }}{{ toYaml . | nindent 12 }}{{- end }}
          {{- with $s.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: http-metrics, containerPort: {{ $v.file.server.http_listen_port }}}
            - {name: grpc, containerPort: {{ $v.file.server.grpc_listen_port }}}
            {{- if eq $v.mode "distributed" }}
            - {name: http-memberlist, containerPort: 7946}
            {{- end }}
            {{- if .receives }}
            {{- range $v.receivers }}
            - {name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol }}}
            {{- end }}
            {{- end }}
          {{- $ready := dict "path" "/ready" "port" "http-metrics" "scheme" (ternary "HTTPS" "HTTP" $root.Values.tls.enabled) | toJson }}
          {{- /* No probe restarts the container: a pod is also unready while the bucket, Kafka or other pods are down. */}}
          readinessProbe: {httpGet: {{ $ready }}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 7}
          securityContext: {{- toYaml $v.containerSecurityContext | nindent 12 }}
          resources: {{- toYaml $s.resources | nindent 12 }}
          {{- with $s.lifecycle }}
          lifecycle: {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - {name: config, mountPath: /etc/tempod, readOnly: true}
            {{- if $root.Values.tls.enabled }}
            - {name: tls, mountPath: /etc/tempod-tls, readOnly: true}
            {{- end }}
            - {name: data, mountPath: /data}
            {{- range $path, $volume := dict "/var/tempo" "data" "/tmp" "tempod-tmp" }}
            {{- if not (include "tempod.isMounted" (dict "path" $path "mounts" $s.extraVolumeMounts)) }}
            - {name: {{ $volume }}, mountPath: {{ $path }}}
            {{- end }}
            {{- end }}
            {{- if $v.hasClusterSecret }}
            - {name: cluster-secret, mountPath: /etc/tempod-cluster-secret, readOnly: true}
            {{- end }}
            {{- with $s.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{- end }}
        {{- with $s.extraContainers }}{{ toYaml . | nindent 8 }}{{- end }}
      volumes:
        - {name: tempod-tmp, emptyDir: {}}
        - name: config
          secret: {secretName: {{ $name }}, defaultMode: 288}
        {{- if $root.Values.tls.enabled }}
        - name: tls
          secret: {secretName: {{ include "tempod.tlsSecretName" $root }}, defaultMode: 288}
        {{- end }}
        {{- if $v.hasClusterSecret }}
        - name: cluster-secret # ringctl finds the secret by this name
          secret: {secretName: {{ include "tempod.clusterSecretName" $root }}, defaultMode: 288, items: [{key: token, path: token}]}
        {{- end }}
        {{- if not $persistent }}
        - {name: data, emptyDir: {}}
        {{- end }}
        {{- with $s.extraVolumes }}{{ toYaml . | nindent 8 }}{{- end }}
  {{- if $persistent }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .storageClass | default $s.persistence.storageClass | default $v.global.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources: {requests: {storage: {{ $s.persistence.size }}}}
  {{- end }}
{{- if $isAutoscaled }}
{{- $min := $s.autoscaling.minReplicas | default $replicas | int }}
{{- /* Each step moves recent spans to other pods. */}}
{{- $behavior := dict }}
{{- if $s.autoscaling.behavior }}
{{- $behavior = pick $s.autoscaling "behavior" }}
{{- else if .holds }}
{{- $behavior = dict "behavior" (dict "scaleDown" (dict "stabilizationWindowSeconds" 1800 "policies" (list (dict "type" "Pods" "value" 1 "periodSeconds" 600)))) }}
{{- end }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $fullname }}
  labels: {{- include "tempod.labels" $root | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: {{ .kind }}, name: {{ $fullname }}}
  minReplicas: {{ $min }}
  maxReplicas: {{ $max }}
  metrics:
  {{- with $s.autoscaling.metrics }}
  {{- toYaml . | nindent 4 }}
  {{- else }}
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: {{ $s.autoscaling.targetCPUUtilizationPercentage | default 70 }}}}
    {{- with $s.autoscaling.targetMemoryUtilizationPercentage }}
    - type: Resource
      resource: {name: memory, target: {type: Utilization, averageUtilization: {{ . }}}}
    {{- end }}
  {{- end }}
  {{- with $behavior }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
{{- if eq $v.mode "distributed" }}
{{- $budgets := dict }}
{{- range include "tempod.workloads" . | fromYamlArray }}
{{- $replicas := dig "replicas" .replicas (index $v .component) | int }}
{{- if and (gt (add $replicas (ternary 1 0 (hasKey . "zone"))) 1) (dig .component "podDisruptionBudget" "enabled" true $v) }}
{{- $_ := set $budgets .target (dig .component "maxUnavailable" 1 $v) }}
{{- end }}
{{- end }}
{{- range $component, $unavailable := $budgets }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-{{ $component }}
  labels: {{- include "tempod.labels" $root | nindent 4 }}
spec:
  maxUnavailable: {{ $unavailable }}
  selector:
    matchLabels:
      {{- include "tempod.selectorLabels" $root | nindent 6 }}
      app.kubernetes.io/component: {{ $component }}
{{- end }}
{{- end }}
