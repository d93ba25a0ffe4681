{{- $v := include "tempod.values" . | fromYaml -}}
{{- $name := include "tempod.fullname" . -}}
{{- $single := eq $v.mode "single" -}}
{{- $secured := ternary ", appProtocol: https" "" .Values.tls.enabled -}}
{{- $ports := dict "receivers" $v.receivers "secured" $secured -}}
{{ include "tempod.service" (dict "root" . "name" $name "service" (ternary $v.single $v.queryFrontend $single).service) }}
  selector:
    {{- include "tempod.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: {{ ternary "single" "query-frontend" $single }}
  ports:
    - {name: http-metrics, port: 3200, targetPort: http-metrics{{ $secured }}}
    {{- range without (list (dig "server" "httpListenPort" 3200 $v | int)) 3200 }}
    - {name: http-tempo, port: {{ . }}, targetPort: http-metrics{{ $secured }}}
    {{- end }}
    {{- if $single }}
    {{- include "tempod.receiverPorts" $ports | trim | nindent 4 }}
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
    {{- /* A service mesh secures a call to the address of a pod only if a headless Service lists its port. Calls
    between pods are tcp, because they may use TLS of their own, which a mesh must not parse as gRPC. */}}
    - {name: gossip-ring, port: 7946, appProtocol: tcp}
    - {name: grpc, port: {{ $v.file.server.grpc_listen_port }}, targetPort: grpc, appProtocol: tcp}
    - {name: http-metrics, port: 3200, targetPort: http-metrics{{ $secured }}}
{{- if not $single }}
---
{{ include "tempod.service" (dict "root" . "name" (print $name "-distributor") "service" $v.distributor.service) }}
  selector:
    {{- include "tempod.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: distributor
  ports:
    {{- include "tempod.receiverPorts" $ports | trim | nindent 4 }}
{{- end }}
