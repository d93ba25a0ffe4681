{{/* A step of tempod.values that reads the values of the single-binary chart tempo. */}}

{{/*
Copies each of them to its place in .v, and lists its path in .v.read. A cluster has no place for them, so there they
stay unread, and tempod.checkUnused names or refuses them.
*/}}
{{- define "tempod.readSingleChart" -}}
  {{- $v := .v -}}
  {{- $_ := set $v "read" list -}}
  {{- $cluster := eq $v.mode "distributed" -}}
  {{- range include "tempod.components" . | splitList " " -}}
    {{- $cluster = or $cluster (and (not $v.mode) (hasKey (get $v .) "replicas")) -}}
  {{- end -}}
  {{- if not $cluster -}}
    {{- $table := .root.Files.Get "files/single-chart.yaml" | fromYaml -}}
    {{- include "tempod.removeDisabledReceivers" (.given.tempo | default dict).receivers -}}
    {{- $from := deepCopy .given -}}
    {{- include "tempod.removeNulls" $from -}}
    {{- $tempo := $from.tempo | default dict -}}
    {{- if kindIs "map" $tempo.extraArgs -}}
      {{- $args := list -}}
      {{- range $flag, $value := $tempo.extraArgs -}}
        {{- $args = append $args (ternary (print "-" $flag) (printf "-%s=%v" $flag $value) (empty $value)) -}}
      {{- end -}}
      {{- $_ := set $tempo "extraArgs" $args -}}
    {{- end -}}
    {{- if has (toString $from.replicas) (list "0" "1") -}}
      {{- $_ := set $table.objects "replicas" "single.replicas" -}}
    {{- end -}}
    {{- range $path, $to := $table.objects -}}
      {{- include "tempod.copyValue" (dict "v" $v "from" $from "path" $path "to" $to) -}}
    {{- end -}}
    {{- if $v.config -}}
      {{- include "tempod.readThroughConfig" . -}}
    {{- else -}}
      {{- include "tempod.readSingleFile" (dict "v" $v "from" $from "table" $table.file) -}}
    {{- end -}}
    {{- if and (regexMatch "tempo\\.(retention|storage|receivers|metricsGenerator)" (join " " $v.read))
        (not (dig "receivers" "jaeger" "" $tempo)) (not (include "tempod.isSet" (dig "traces" "jaeger" dict $v))) -}}
      {{- include "tempod.notice"
          (list $v "Jaeger's receivers are off, unlike in the chart tempo; traces.jaeger enables them") -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* That chart has these receivers by default, so there a null removes one, while in the file it enables one. */}}
{{- define "tempod.removeDisabledReceivers" -}}
  {{- $receivers := . | default dict -}}
  {{- include "tempod.removeNulls" ($receivers.jaeger | default dict) -}}
  {{- if not ($receivers.jaeger | default dict).protocols }}{{ $_ := unset $receivers "jaeger" }}{{ end -}}
  {{- if not $receivers.opencensus }}{{ $_ := unset $receivers "opencensus" }}{{ end -}}
{{- end -}}

{{/* Prints something if ignoreValues covers .path. */}}
{{- define "tempod.isIgnored" -}}
  {{- range .v.ignoreValues }}{{ if hasPrefix (print . ".") (print $.path ".") }}x{{ end }}{{ end -}}
{{- end -}}

{{/*
Merges the value at .path of .from into .to of .v, and joins lists. An empty value asks for nothing. Neither does a
switch that is off, except that of the volume, which is on by default here.
*/}}
{{- define "tempod.copyValue" -}}
  {{- $value := .from -}}
  {{- range splitList "." .path -}}
    {{- if kindIs "map" $value }}{{ $value = get $value . }}{{ else }}{{ $value = "" }}{{ end -}}
  {{- end -}}
  {{- $asks := or $value (and (has .path (list "persistence.enabled" "replicas")) (not (kindIs "string" $value))) -}}
  {{- if and $asks (not (include "tempod.isIgnored" .)) -}}
    {{- $parent := .v -}}
    {{- $keys := splitList "." .to -}}
    {{- range initial $keys -}}
      {{- $_ := set $parent . (get $parent . | default dict) -}}
      {{- $parent = get $parent . -}}
    {{- end -}}
    {{- $present := get $parent (last $keys) -}}
    {{- if and (kindIs "map" $value) (kindIs "map" $present) -}}
      {{- $value = mustMergeOverwrite $present $value -}}
    {{- else if and (kindIs "slice" $value) (kindIs "slice" $present) -}}
      {{- $value = concat $value $present -}}
    {{- end -}}
    {{- $_ := set $parent (last $keys) $value -}}
    {{- $_ := set .v "read" (append .v.read .path) -}}
  {{- end -}}
{{- end -}}

{{- define "tempod.readSingleFile" -}}
  {{- $v := .v -}}
  {{- $tempo := .from.tempo | default dict -}}
  {{- $generator := $tempo.metricsGenerator | default dict -}}
  {{- $generates := and $generator.enabled
      (not (include "tempod.isIgnored" (dict "v" $v "path" "tempo.metricsGenerator"))) -}}
  {{- if not $generates -}}
    {{- $_ := unset $tempo "metricsGenerator" -}}
  {{- else -}}
    {{- $storage := $generator.storage | default dict -}}
    {{- $url := $generator.remoteWriteUrl | default "http://prometheus.monitoring:9090/api/v1/write" -}}
    {{- $_ := set $storage "remote_write" ($storage.remote_write | default (list (dict "url" $url))) -}}
    {{- $_ := set $generator "storage" $storage -}}
    {{- $_ := set $v "read"
        (concat $v.read (list "tempo.metricsGenerator.enabled" "tempo.metricsGenerator.remoteWriteUrl")) -}}
  {{- end -}}
  {{- $chosen := dig "config" "compaction" "block_retention" "" $v.backendWorker -}}
  {{- range $path, $to := .table -}}
    {{- include "tempod.copyValue" (dict "v" $v "from" $.from "path" $path "to" $to) -}}
  {{- end -}}
  {{- if and $chosen (ne $chosen $v.backendWorker.config.compaction.block_retention) -}}
    {{- fail "tempo.retention and backendWorker differ in block_retention: remove one" -}}
  {{- end -}}
  {{- $_ := unset (dig "singleFile" "server" dict $v) "http_listen_port" -}}
  {{- if and $generates (not
      (contains "processors\":" (toJson (list $v.overrides $v.global_overrides $v.per_tenant_overrides)))) -}}
    {{- include "tempod.notice"
        (list $v "no metrics are generated until overrides.defaults.metrics_generator.processors names some") -}}
  {{- end -}}
{{- end -}}

{{/* Marks the values that the text in config refers to, and gives it the blocks that it expects from the defaults. */}}
{{- define "tempod.readThroughConfig" -}}
  {{- $v := .v -}}
  {{- range regexFindAll "\\.Values\\.tempo\\.\\w+" (toString $v.config) -1 -}}
    {{- $_ := set $v "read" (append $v.read (trimPrefix ".Values." .)) -}}
  {{- end -}}
  {{- if has "tempo.metricsGenerator" $v.read -}}
    {{- $_ := mustMerge .given (dict "tempo" (dict "metricsGenerator" (dict "storage" dict "traces_storage" dict))) -}}
  {{- end -}}
  {{- /* Older versions of that chart have the limits of tenants here, and put them into a file of their own. */ -}}
  {{- if and (has "tempo.global_overrides" $v.read) (not (has "tempo.overrides" $v.read)) -}}
    {{- include "tempod.copyValue" (dict "v" $v "from" .given "path" "tempo.overrides" "to" "per_tenant_overrides") -}}
  {{- end -}}
{{- end -}}
