{{- /* The name is the same in every release, because tempod's chart lets this account read its cluster secret. */ -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ringctl-guard
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "ringctl.selectorLabels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get, list, watch]}
  {{- if has .Values.rollouts (list "report" "enforce") }}
  - {apiGroups: [apps], resources: [deployments], verbs: [list]} # to find the rollout-operator
  {{- end }}
  {{- if eq (toString .Values.rollouts) "enforce" }}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  {{- end }}
  {{- if has "enforce" (list .Values.scaleDowns .Values.flushes) }}
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  {{- end }}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, update], resourceNames: [ringctl, ringctl-refusal]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]} # cannot be limited to a name
  - {apiGroups: [""], resources: [namespaces], verbs: [get]} # only its own, for the label that switches it off
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "ringctl.name" . }}}
subjects:
  - {kind: ServiceAccount, name: ringctl-guard, namespace: {{ .Release.Namespace | quote }}}
