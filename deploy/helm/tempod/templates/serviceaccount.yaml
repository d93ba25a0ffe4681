{{- $v := include "tempod.values" . | fromYaml -}}
{{- $name := include "tempod.fullname" . -}}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "tempod.serviceAccountName" . }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
    {{- with .Values.serviceAccount.labels }}{{ toYaml . | nindent 4 }}{{- end }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- if and .Values.rbac.create (eq $v.mode "distributed") }}
{{- /* Replicas read their StatefulSet to tell a scale-down from a restart. */}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ include "tempod.serviceAccountName" . }}, namespace: {{ .Release.Namespace }}}]
{{- end }}
