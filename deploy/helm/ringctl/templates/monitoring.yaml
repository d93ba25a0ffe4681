{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "ringctl.metadata" . | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{- end }}
spec:
  selector:
    matchLabels: {{- include "ringctl.selectorLabels" . | nindent 6 }}
  endpoints: [{port: metrics}]
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "ringctl.metadata" . | nindent 2 }}
    {{- with .Values.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{- end }}
spec:
  {{- $rings := .Files.Get "files/alerts.yaml" | fromYaml }}
  {{- $guard := .Files.Get "files/guard-alerts.yaml" | replace "NAMESPACE" .Release.Namespace | fromYaml }}
  groups: {{- concat $rings.groups $guard.groups | toYaml | nindent 4 }}
{{- end }}
