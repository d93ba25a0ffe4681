{{- $v := include "tempod.values" . | fromYaml -}}
{{- if .Values.metaMonitoring.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "tempod.fullname" . }}
  labels:
    {{- include "tempod.labels" . | nindent 4 }}
    {{- with .Values.metaMonitoring.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{- end }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "tempod.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: gossip-ring # its service has all pods
  endpoints:
    - port: http-metrics
      path: /metrics
      {{- with pick $v.metaMonitoring.serviceMonitor "interval" "scrapeTimeout" "relabelings" "metricRelabelings" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- if .Values.tls.enabled }}
      scheme: https
      tlsConfig:
        ca: {secret: {name: {{ include "tempod.tlsSecretName" . }}, key: ca.crt}}
        serverName: {{ .Values.tls.serverName }}
      {{- end }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "tempod.fullname" . }}
  labels:
    {{- include "tempod.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{- end }}
spec:
  {{- .Files.Get "files/alerts.yaml" | nindent 2 }}
{{- end }}
{{- if .Values.dashboards.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "tempod.fullname" . }}-dashboards
  labels:
    {{- include "tempod.labels" . | nindent 4 }}
    {{- with .Values.dashboards.labels }}{{ toYaml . | nindent 4 }}{{- end }}
data:
  tempod.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
