{{- define "tempod.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "tempod.selectorLabels" -}}
app.kubernetes.io/name: {{ default .Chart.Name .Values.nameOverride }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{/* Values of tempo-distributed are templates that use these names. */}}
{{- define "tempo.fullname" }}{{ include "tempod.fullname" . }}{{ end -}}
{{- define "tempo.resourceName" }}{{ include "tempod.fullname" .ctx }}-{{ .component }}{{ end -}}
{{- define "tempo.serverHttpListenPort" }}3200{{ end -}}
{{- define "tempo.cacheConfig" }}{{ end -}}
{{- define "tempo.selectorLabels" -}}
{{ include "tempod.selectorLabels" .ctx }}
app.kubernetes.io/component: {{ .component | default "" | replace "compactor" "backend-worker" }}
{{- end -}}

{{/* A value that may be a template, as in tempo-distributed. */}}
{{- define "tempod.tpl" -}}
{{- if kindIs "string" .value -}}{{- tpl .value .root -}}{{- else -}}{{- toYaml .value -}}{{- end -}}
{{- end -}}

{{- define "tempod.labels" -}}
{{ include "tempod.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end -}}

{{- define "tempod.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "tempod.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "tempod.image" -}}
{{- printf "%s/%s:%s" .Values.image.registry .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end -}}

{{- define "tempod.tlsSecretName" -}}
{{- .Values.tls.existingSecret | default (printf "%s-tls" (include "tempod.fullname" .)) -}}
{{- end -}}

{{/*
The workloads of the release as a YAML list: name, target, component (a key of the values), kind, default number of replicas, and:
  receives, serves  receives spans, serves queries
  holds             holds spans that are nowhere else: it hands them over before it stops
  zone              the zone of its pods; without it, that of their node
*/}}
{{- define "tempod.workloads" -}}
{{- $v := include "tempod.values" . | fromYaml -}}
{{- if eq $v.mode "single" }}
- {name: "", target: all, component: single, kind: StatefulSet, replicas: 1, receives: true, serves: true}
{{- else }}
- {name: distributor, target: distributor, component: distributor, kind: Deployment, replicas: 2, receives: true}
{{- range $target, $component := dict "ingester" "ingester" "live-store" "liveStore" }}
{{- $s := index $v $component }}
{{- $replicas := dig "replicas" 3 $s | int }}
{{- $zones := dig "zoneAwareReplication" "zones" list $s }}
{{- if not $s.enabled }}
{{- else if and (dig "zoneAwareReplication" "enabled" false $s) $zones }}
{{- if eq $target "ingester" }}{{ $replicas = div (add $replicas (len $zones) -1) (len $zones) }}{{ end }}
{{- range $zones }}
- {{ dict "name" (printf "%s-%s" $target .name) "target" $target "component" $component "kind" "StatefulSet" "replicas" $replicas "holds" true "zone" .name
    "nodeSelector" (.nodeSelector | default dict) "storageClass" (.storageClass | default "") | toJson }}
{{- end }}
{{- else }}
- {name: {{ $target }}, target: {{ $target }}, component: {{ $component }}, kind: StatefulSet, replicas: {{ $replicas }}, holds: true}
{{- end }}
{{- end }}
{{- if $v.blockBuilder.enabled }}
- {name: block-builder, target: block-builder, component: blockBuilder, kind: Deployment, replicas: 2}
{{- end }}
{{- if $v.metricsGenerator.enabled }}
- {name: metrics-generator, target: metrics-generator, component: metricsGenerator, kind: StatefulSet, replicas: 1}
{{- end }}
- {name: querier, target: querier, component: querier, kind: Deployment, replicas: 2}
- {name: query-frontend, target: query-frontend, component: queryFrontend, kind: Deployment, replicas: 2, serves: true}
- {name: backend-worker, target: backend-worker, component: backendWorker, kind: Deployment, replicas: 1}
{{- end }}
{{- end -}}

{{/* The metadata and the start of the spec of a Service, from the settings in .service. */}}
{{- define "tempod.service" -}}
{{- $service := .service | default dict -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .name }}
  labels: {{- merge (include "tempod.labels" .root | fromYaml) (dig "labels" dict $service) | toYaml | nindent 4 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- range $key, $value := pick $service "type" "loadBalancerIP" "loadBalancerSourceRanges" "externalTrafficPolicy" "internalTrafficPolicy" "trafficDistribution" }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
{{- end -}}

{{- define "tempod.receiverPorts" -}}
{{- range .receivers }}
- {name: {{ .name }}, port: {{ .servicePort }}, targetPort: {{ .name }}, protocol: {{ .protocol }}
  {{- if and $.secured (eq .protocol "TCP") }}{{ $.secured }}{{ else if hasSuffix "grpc" .name }}, appProtocol: grpc{{ end }}}
{{- end }}
{{- end -}}
