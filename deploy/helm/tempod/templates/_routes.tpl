{{/*
A step of tempod.values that lists the enabled Ingress and HTTPRoutes in .v.exposed. Each has its values, a kind, a name,
and backends: path, pathType, service, port. A key that cannot take effect fails the install, because it might have
limited who can connect.
*/}}
{{- define "tempod.chooseRoutes" -}}
  {{- $v := .v -}}
  {{- $name := include "tempod.fullname" .root -}}
  {{- $all := dict -}}
  {{- if kindIs "map" $v.ingress }}{{ $_ := set $all "ingress"
      (merge (dict "kind" "Ingress" "name" $name) $v.ingress) }}{{ end -}}
  {{- range $key, $route := ternary $v.route dict (kindIs "map" $v.route) -}}
    {{- if kindIs "map" $route -}}
      {{- $own := dict "name" (ternary $name (print $name "-" $key) (eq $key "main")) -}}
      {{- $_ := set $all (print "route." $key) (merge $own $route (dict "kind" "HTTPRoute")) -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $v "exposed" list -}}
  {{- range $path, $s := $all -}}
    {{- if and $s.enabled (not (include "tempod.isIgnored" (dict "v" $v "path" $path))) -}}
      {{- $ingress := eq $path "ingress" -}}
      {{- $known := ternary (list "ingressClassName" "hosts" "tls")
          (list "apiVersion" "parentRefs" "hostnames" "filters" "timeouts") $ingress -}}
      {{- range $key, $value := omit $s "enabled" "kind" "name" "labels" "annotations" "paths" -}}
        {{- if and $value (not (has $key $known)) (not (has (print $path "." $key) $v.ignoreValues)) -}}
          {{- fail (printf "%s.%s cannot take effect: this chart has %s, labels, annotations and paths" $path $key
              (join ", " $known)) -}}
        {{- end -}}
      {{- end -}}
      {{- if and $ingress (not (regexMatch "^\\[\"" (toJson $s.hosts))) -}}
        {{- fail "ingress.hosts must list host names, such as [traces.example.com]" -}}
      {{- else if and (not $ingress) (or (ne $s.kind "HTTPRoute") (not $s.parentRefs)) -}}
        {{- fail (printf "%s must be an HTTPRoute whose parentRefs name a Gateway" $path) -}}
      {{- end -}}
      {{- include "tempod.chooseBackends" (dict "v" $v "s" $s "path" $path "name" $name) -}}
      {{- $_ := set $v "exposed" (append $v.exposed $s) -}}
      {{- if $v.tls.enabled -}}
        {{- include "tempod.notice"
            (list $v (print "with tls.enabled, the controller of " $path " must connect to tempod with TLS")) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Gives each path of .s its Service. Those of the distributor lead to a receiver, by default that of OTLP/HTTP. */}}
{{- define "tempod.chooseBackends" -}}
  {{- $v := .v -}}
  {{- $paths := dict "distributor" (list (dict "path" "/v1/traces")) "query-frontend" (list (dict "path" "/api")) -}}
  {{- range $component, $list := .s.paths }}{{ $_ := set $paths $component $list }}{{ end -}}
  {{- $receivers := dict -}}
  {{- range $v.receivers -}}
    {{- if eq .protocol "TCP" }}{{ $_ := set (set $receivers .name .servicePort)
        (toString .servicePort) .servicePort }}{{ end -}}
  {{- end -}}
  {{- $backends := list -}}
  {{- range $component, $list := $paths -}}
    {{- range $list -}}
      {{- $service := $.name }}{{ $port := ternary 3200 "" (eq $component "query-frontend") -}}
      {{- if eq $component "distributor" -}}
        {{- $port = get $receivers (.port | default (ternary "otlp-http" "" (eq .path "/v1/traces")) | toString) -}}
        {{- if eq $v.mode "distributed" }}{{ $service = print $service "-distributor" }}{{ end -}}
      {{- end -}}
      {{- if $port -}}
        {{- $backends = append $backends
            (dict "path" .path "pathType" (.pathType | default "") "service" $service "port" $port) -}}
      {{- else -}}
        {{- include "tempod.notice"
            (list $v (printf "%s leaves out %s: only queries and receivers have a Service" $.path .path)) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- if not $backends }}{{ fail (print .path ".paths leads neither to queries nor to a receiver") }}{{ end -}}
  {{- $_ := set .s "backends" $backends -}}
{{- end -}}
