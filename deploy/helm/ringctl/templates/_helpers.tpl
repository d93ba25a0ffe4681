{{- define "ringctl.name" -}}
{{ .Release.Name }}-guard
{{- end }}

{{- define "ringctl.selectorLabels" -}}
app.kubernetes.io/name: ringctl
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "ringctl.metadata" -}}
name: {{ include "ringctl.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "ringctl.selectorLabels" . | nindent 2 }}
{{- end }}
