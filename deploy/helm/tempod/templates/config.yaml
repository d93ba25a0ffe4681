{{- $v := include "tempod.values" . | fromYaml -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "tempod.fullname" . }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
  {{- with $v.notices }}
  annotations:
    tempod/notices: | {{- join "\n" . | nindent 6 }}
  {{- end }}
stringData:
  tempod.yaml: |
    {{- toYaml $v.file | nindent 4 }}
  {{- with $v.per_tenant_overrides }}
  overrides.yaml: |
    overrides:
      {{- toYaml . | nindent 6 }}
  {{- end }}
