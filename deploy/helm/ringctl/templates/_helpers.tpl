{{/* Every template begins with the name, so this is the place for the one value that has no default. */}}
{{- define "ringctl.name" -}}
{{- if not (kindIs "bool" .Values.enforce) -}}
{{- fail "choose what the guard does: --set enforce=true refuses unsafe evictions, and --set enforce=false only reports them" -}}
{{- end -}}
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

{{- define "ringctl.podSettings" -}}
serviceAccountName: ringctl-guard
priorityClassName: {{ .Values.priorityClassName | quote }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
{{- end }}

{{- define "ringctl.containerSettings" -}}
image: "{{ .Values.image.registry }}/{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{ toJson .Values.resources }}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}
