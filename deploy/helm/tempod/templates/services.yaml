{{- $v := include "tempod.values" . | fromYaml -}}
{{- $name := include "tempod.fullname" . -}}
{{- $single := eq $v.mode "single" -}}
{{ include "tempod.service" (dict "root" . "name" $name "service" (ternary $v.single $v.queryFrontend $single).service) }}
  selector:
    {{- include "tempod.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: {{ ternary "single" "query-frontend" $single }}
  ports:
    - {name: http-metrics, port: 3200, targetPort: http-metrics}
    {{- range without (list (dig "server" "httpListenPort" 3200 $v | int)) 3200 }}
    - {name: http-tempo, port: {{ . }}, targetPort: http-metrics}
    {{- end }}
    {{- if $single }}
    {{- include "tempod.receiverPorts" $v | trim | nindent 4 }}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-gossip-ring
  labels:
    {{- include "tempod.labels" . | nindent 4 }}
    app.kubernetes.io/component: gossip-ring
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "tempod.selectorLabels" . | nindent 4 }}
  ports:
    - {name: gossip-ring, port: 7946}
    - {name: http-metrics, port: 3200, targetPort: http-metrics}
{{- if not $single }}
---
{{ include "tempod.service" (dict "root" . "name" (print $name "-distributor") "service" $v.distributor.service) }}
  selector:
    {{- include "tempod.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: distributor
  ports:
    {{- include "tempod.receiverPorts" $v | trim | nindent 4 }}
{{- end }}
