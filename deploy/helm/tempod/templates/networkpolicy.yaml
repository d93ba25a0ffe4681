{{- $v := include "tempod.values" . | fromYaml -}}
{{- if .Values.networkPolicy.enabled }}
{{- $name := include "tempod.fullname" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "tempod.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: # the pods of the release reach each other on all ports
        - podSelector:
            matchLabels: {{- include "tempod.selectorLabels" . | nindent 14 }}
    {{- with .Values.networkPolicy.metrics }}
    - ports: [{port: http-metrics}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- if eq $v.mode "distributed" }}
    - ports: [{port: http-memberlist}] # the guard in this namespace reads the rings
      from: [{podSelector: {matchLabels: {app.kubernetes.io/name: ringctl}}}]
    {{- end }}
{{- range include "tempod.workloads" . | fromYamlArray }}
{{- if or .receives .serves }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-{{ .name | default "clients" }}
  labels: {{- include "tempod.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tempod.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: {{ .name | default "single" }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        {{- if .serves }}
        - {port: http-metrics}
        {{- end }}
        {{- if .receives }}
        {{- range $v.receivers }}
        - {port: {{ .name }}, protocol: {{ .protocol }}}
        {{- end }}
        {{- end }}
      {{- with $.Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
