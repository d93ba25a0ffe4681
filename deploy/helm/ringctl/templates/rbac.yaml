apiVersion: v1
kind: ServiceAccount
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
  {{- if has .Values.rollouts (list "report" "enforce") }}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [list]}
  {{- end }}
  {{- if eq (toString .Values.rollouts) "enforce" }}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  {{- end }}
  {{- if has "enforce" (list .Values.scaleDowns .Values.flushes) }}
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  {{- end }}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, update], resourceNames: [ringctl, ringctl-refusal]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]} # cannot be limited to a name
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "ringctl.name" . }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "ringctl.name" . }}, namespace: {{ .Release.Namespace | quote }}}
