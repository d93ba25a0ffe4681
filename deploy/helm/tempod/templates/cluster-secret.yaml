{{- $v := include "tempod.values" . | fromYaml -}}
{{- $name := include "tempod.clusterSecretName" . -}}
{{- if and $v.hasClusterSecret (not .Values.tls.existingClusterSecret) }}
{{- /*
All pods must have the same secret for as long as the cluster runs. A random value in a template would change with each
run of helm template, so Kubernetes generates the secret: it fills a Secret of this type once, with a token that
cannot be guessed. The account of the token has no permissions, and no pod runs as it.
*/}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: {{ $name }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
  annotations: {kubernetes.io/service-account.name: {{ $name }}}
{{- end }}
{{- if and $v.hasClusterSecret .Values.rbac.create }}
{{- /* The guard of this namespace may read this one Secret. */}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "tempod.fullname" . }}-cluster-secret
  labels: {{- include "tempod.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [{{ $name | quote }}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "tempod.fullname" . }}-cluster-secret
  labels: {{- include "tempod.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "tempod.fullname" . }}-cluster-secret}
subjects: [{kind: ServiceAccount, name: ringctl-guard, namespace: {{ .Release.Namespace }}}]
{{- end }}
