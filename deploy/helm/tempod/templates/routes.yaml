{{- $v := include "tempod.values" . | fromYaml -}}
{{- range $s := $v.exposed }}
{{- $ingress := eq .kind "Ingress" }}
---
apiVersion: {{ ternary "networking.k8s.io/v1" (.apiVersion | default "gateway.networking.k8s.io/v1") $ingress }}
kind: {{ .kind }}
metadata:
  name: {{ .name }}
  labels: {{- merge (include "tempod.labels" $ | fromYaml) (.labels | default dict) | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- range $key, $value := ternary (pick $s "ingressClassName" "tls") (pick $s "parentRefs" "hostnames") $ingress }}
  {{- if $value }}
  {{ $key }}: {{- tpl (toYaml $value) $ | nindent 4 }}
  {{- end }}
  {{- end }}
  rules:
  {{- if $ingress }}
    {{- range .hosts }}
    - host: {{ tpl . $ | quote }}
      http:
        paths:
          {{- range $s.backends }}
          - path: {{ tpl .path $ | quote }}
            pathType: {{ .pathType | default "Prefix" }}
            backend: {service: {name: {{ .service }}, port: {number: {{ .port }}}}}
          {{- end }}
    {{- end }}
  {{- else }}
    {{- range .backends }}
    - matches: [{path: {type: {{ .pathType | default "PathPrefix" }}, value: {{ tpl .path $ | quote }}}}]
      backendRefs: [{name: {{ .service }}, port: {{ .port }}}]
      {{- range $key, $value := pick $s "filters" "timeouts" }}
      {{- if $value }}
      {{ $key }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
