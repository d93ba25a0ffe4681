{{/* Steps of tempod.values that make the configuration file, which is the same for all components. */}}

{{/* Merges the values that are parts of the file, config and both structuredConfig, into .v.layers. */}}
{{- define "tempod.readLayers" -}}
  {{- $v := .v -}}
  {{- $text := tpl ($v.config | default "") .context | fromYaml -}}
  {{- with $text.Error }}{{ fail (print "config is no YAML: " .) }}{{ end -}}
  {{- include "tempod.removeNulls" $text -}}
  {{- if $text -}}
    {{- /* These refer to the pods of Tempo's release. */ -}}
    {{- $text = omit $text "memberlist" "cache" -}}
    {{- $_ := unset (dig "server" dict $text) "http_listen_port" -}}
    {{- $_ := unset (unset (dig "storage" "trace" dict $text) "cache") "memcached" -}}
    {{- include "tempod.notice" (list $v "in config, memberlist, caches and the HTTP port have no effect") -}}
  {{- end -}}
  {{- $all := dict -}}
  {{- $_ := set $v "fileRetentions" dict -}}
  {{- range $i, $layer := list $text ($v.singleFile | default dict) (dig "tempod" "structuredConfig" dict $v)
      (dig "tempo" "structuredConfig" dict $v) -}}
    {{- $sections := dict "compactor" (dig "compactor" "compaction" dict .) "backendWorker" (dig "backend_worker" "compaction" dict .)
        "backendScheduler" (dig "backend_scheduler" "provider" "compaction" "compaction" dict .) -}}
    {{- $copies := and (eq $i 0) (contains ".compaction.block_retention }}" (toString $v.config)) -}}
    {{- range $name, $section := $sections -}}
      {{- /* A template that copies the value of one component does not replace that of another. */ -}}
      {{- if not (and $copies (hasKey (dig $name "config" "compaction" dict $v) "block_retention")) -}}
        {{- include "tempod.noteRetention" (list $v.fileRetentions $name $section) -}}
      {{- else if ne (toString $section.block_retention) (dig $name "config" "compaction" "block_retention" "" $v | toString) -}}
        {{- include "tempod.noteRetention" (list $v.fileRetentions (print $name " in config") $section) -}}
      {{- end -}}
    {{- end -}}
    {{- $compaction := mustMergeOverwrite dict $sections.compactor $sections.backendScheduler $sections.backendWorker -}}
    {{- $_ := unset (dig "compactor" dict .) "compaction" -}}
    {{- $_ := unset (dig "backend_scheduler" "provider" "compaction" dict .) "compaction" -}}
    {{- include "tempod.nestRetention" (dict "v" $v "block" (dig "overrides" dict .)) -}}
    {{- $all = mustMergeOverwrite $all (deepCopy .) (dict "backend_worker" (dict "compaction" $compaction)) -}}
  {{- end -}}
  {{- $_ := set $v "layers" $all -}}
  {{- range $key, $value := pick $v.storage.trace "block" "search" "pool" -}}
    {{- if include "tempod.isSet" $value }}{{ include "tempod.notice" (list $v (printf "storage.trace.%s has no effect" $key)) }}{{ end -}}
  {{- end -}}
  {{- $_ := mustMergeOverwrite $v.storage.trace (deepCopy (dig "storage" "trace" dict $all)) -}}
{{- end -}}

{{- define "tempod.buildConfig" -}}
  {{- $v := .v -}}
  {{- $trace := dict "wal" (dict "path" "/data/wal") "local" (dict "path" "/data/blocks") -}}
  {{- $server := dict "http_listen_address" "0.0.0.0" "http_listen_port" 3200 "grpc_listen_port" 9095
      "log_level" (dig "server" "logLevel" "info" $v) "log_format" (dig "server" "logFormat" "logfmt" $v) -}}
  {{- $file := dict "multitenancy_enabled" $v.multitenancyEnabled "server" $server "shutdown_delay" "5s"
      "storage" (dict "trace" (mustMergeOverwrite $trace (omit $v.storage.trace "block" "search" "pool")))
      "distributor" (dict "write_path" $v.writePath) -}}
  {{- $_ := set $v "file" $file -}}
  {{- if $v.tls.enabled -}}
    {{- $_ := set $file "tls" (dict "cert_path" "/etc/tempod-tls/tls.crt" "key_path" "/etc/tempod-tls/tls.key"
        "ca_path" "/etc/tempod-tls/ca.crt" "server_name" $v.tls.serverName) -}}
  {{- end -}}
  {{- if dig "kafka" "address" "" $v.ingest }}{{ $_ := set $file "ingest" $v.ingest }}{{ end -}}
  {{- if eq $v.mode "distributed" }}{{ include "tempod.clusterConfig" . }}{{ end -}}
  {{- include "tempod.componentConfig" . -}}
  {{- include "tempod.overridesConfig" . -}}
  {{- $_ := mustMergeOverwrite $file $v.layers -}}
  {{- include "tempod.chooseRetention" . -}}
  {{- include "tempod.secretConfig" . -}}
  {{- include "tempod.receiversConfig" . -}}
  {{- include "tempod.overridesFile" . -}}
  {{- include "tempod.checkVolumes" . -}}
  {{- include "tempod.expand" (dict "node" $file "context" .context) -}}
{{- end -}}

{{/* Expands the templates in the strings of .node, as tempo-distributed does. Other braces stay text. */}}
{{- define "tempod.expand" -}}
  {{- range $key, $value := .node -}}
    {{- if kindIs "map" $value -}}
      {{- include "tempod.expand" (dict "node" $value "context" $.context) -}}
    {{- else if regexMatch "\\{\\{-? *(\\$?\\.(Values|Release)|include |template )" (toJson $value) -}}
      {{- $_ := set $.node $key (tpl (dict "value" $value | toYaml) $.context | fromYaml).value -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- define "tempod.clusterConfig" -}}
  {{- $v := .v -}}
  {{- $release := .root.Release -}}
  {{- $seed := printf "dns+%s-gossip-ring.%s.svc.%s:7946" (include "tempod.fullname" .root) $release.Namespace $v.global.clusterDomain -}}
  {{- $ring := dict "replication_factor" (dig "config" "replication_factor" 3 $v.ingester | default 3 | int) -}}
  {{- $zoneAware := dig "zoneAwareReplication" "enabled" "" $v.ingester -}}
  {{- /* Without the key, tempod uses zones while there are enough. */ -}}
  {{- if kindIs "bool" $zoneAware }}{{ $_ := set $ring "zone_awareness_enabled" $zoneAware }}{{ end -}}
  {{- $_ := set $v.file "memberlist" (dict "cluster_label" (print $release.Name "." $release.Namespace) "join_members" (list $seed)) -}}
  {{- $_ := set $v.file "ingester" (dict "flush_all_on_shutdown" true "lifecycler" (dict "unregister_on_shutdown" true "ring" $ring)) -}}
  {{- $_ := set $v.file "live_store" (dict "flush_all_on_shutdown" true "remove_owner_on_shutdown" true
      "partition_ring" (dict "activate_on_startup" true)) -}}
{{- end -}}

{{/* Adds the config of each component, without the keys that only the chart of Tempo knows. */}}
{{- define "tempod.componentConfig" -}}
  {{- $v := .v -}}
  {{- range $component := include "tempod.components" . | splitList " " -}}
    {{- $config := omit (dig $component "config" dict $v) "replication_factor" -}}
    {{- if eq $component "distributor" -}}
      {{- with $config.cost_attribution }}{{ $_ := mustMergeOverwrite $config (dict "usage" (dict "cost_attribution" .)) }}{{ end -}}
      {{- $_ := unset $config "cost_attribution" -}}
    {{- end -}}
    {{- range $key, $value := pick $config "backend_scheduler_client" "service_graphs_max_items" "storage_remote_write" -}}
      {{- $_ := unset $config $key -}}
      {{- if include "tempod.isSet" $value -}}
        {{- include "tempod.notice" (list $v (printf "%s.config.%s has no effect" $component $key)) -}}
      {{- end -}}
    {{- end -}}
    {{- with $config }}{{ $_ := mustMergeOverwrite $v.file (dict (snakecase $component) .) }}{{ end -}}
  {{- end -}}
  {{- with pick $v.queryFrontend "mcp_server" }}{{ $_ := mustMergeOverwrite $v.file (dict "query_frontend" .) }}{{ end -}}
{{- end -}}

{{/* Depending on the version of tempo-distributed, overrides holds defaults or tenants, as keys or as text. */}}
{{- define "tempod.overridesConfig" -}}
  {{- $v := .v -}}
  {{- $given := $v.overrides | default dict -}}
  {{- if kindIs "string" $given -}}
    {{- $given = tpl $given .context | fromYaml -}}
    {{- with $given.Error }}{{ fail (print "overrides is no YAML: " .) }}{{ end -}}
  {{- end -}}
  {{- $block := $v.global_overrides | default dict -}}
  {{- include "tempod.nestRetention" (dict "v" $v "block" $block) -}}
  {{- $retentions := dict -}}
  {{- include "tempod.noteRetention" (list $retentions "global_overrides" (dig "defaults" "compaction" dict $block)) -}}
  {{- $_ := unset (dig "defaults" "compaction" dict $block) "block_retention" -}}
  {{- $tenants := $given.overrides | default dict -}}
  {{- range $key, $value := omit $given "overrides" -}}
    {{- if has $key (list "ingestion" "read" "compaction" "global" "metrics_generator" "storage" "cost_attribution") -}}
      {{- $_ := mustMergeOverwrite $block (dict "defaults" (dict $key $value)) -}}
    {{- else if or (not (kindIs "map" $value)) (regexMatch "^(defaults|user_configurable_overrides|metrics_generator_.*)$" $key) -}}
      {{- $_ := mustMergeOverwrite $block (dict $key $value) -}}
    {{- else -}}
      {{- $_ := set $tenants $key $value -}}
    {{- end -}}
  {{- end -}}
  {{- include "tempod.nestRetention" (dict "v" $v "block" $block "places" $retentions) -}}
  {{- include "tempod.alignTenantRetentions" (dict "v" $v "tenants" $tenants) -}}
  {{- $_ := set $v.file "overrides" $block -}}
  {{- $_ := set $v "per_tenant_overrides" (mustMergeOverwrite $tenants ($v.per_tenant_overrides | default dict)) -}}
{{- end -}}

{{/* Points to the chart's file of tenants, unless the values mount one of their own. */}}
{{- define "tempod.overridesFile" -}}
  {{- $block := .v.file.overrides -}}
  {{- $path := $block.per_tenant_override_config | default "/etc/tempod/overrides.yaml" -}}
  {{- $reader := ternary .v.single .v.backendWorker (eq .v.mode "single") -}}
  {{- $mounted := include "tempod.isMounted" (dict "path" $path "mounts" $reader.extraVolumeMounts) -}}
  {{- if and (not $mounted) (regexMatch "^/(etc/tempod|conf|runtime-config)/overrides.yaml$" $path) -}}
    {{- $_ := unset $block "per_tenant_override_config" -}}
    {{- if .v.per_tenant_overrides }}{{ $_ := set $block "per_tenant_override_config" "/etc/tempod/overrides.yaml" }}{{ end -}}
  {{- else if .v.per_tenant_overrides -}}
    {{- fail (printf "the limits of tenants are both in the values and in %s: remove one" $path) -}}
  {{- end -}}
{{- end -}}

{{/* Adds the receivers of traces to those in the file, and lists the ports of all in .v.receivers. */}}
{{- define "tempod.receiversConfig" -}}
  {{- $v := .v -}}
  {{- $all := $v.file.distributor.receivers | default dict -}}
  {{- $_ := set $v.file.distributor "receivers" $all -}}
  {{- with dig "traces" "kafka" dict $v }}{{ $_ := set $all "kafka" (mustMergeOverwrite . ($all.kafka | default dict)) }}{{ end -}}
  {{- $ports := list -}}
  {{- range list "otlp grpc 4317 TCP" "otlp http 4318 TCP" "jaeger grpc 14250 TCP" "jaeger thriftHttp 14268 TCP"
      "jaeger thriftCompact 6831 UDP" "jaeger thriftBinary 6832 UDP" "zipkin - 9411 TCP" -}}
    {{- $r := split " " . -}}
    {{- $family := $r._0 }}{{ $key := snakecase $r._1 }}{{ $protocol := $r._3 -}}
    {{- $name := print $family "-" (trimPrefix "thrift_" $key) -}}
    {{- $value := dig "traces" $family $r._1 dict $v -}}
    {{- $parent := (get $all $family | default dict).protocols | default dict -}}
    {{- if eq $family "zipkin" -}}
      {{- $name = $family }}{{ $key = $family }}{{ $parent = $all }}{{ $value = dig "traces" $family dict $v -}}
    {{- end -}}
    {{- if and (eq $family "otlp") (not (dig "enabled" true $value)) -}}
      {{- include "tempod.notice" (list $v (printf "traces.otlp.%s is always enabled" $key)) -}}
    {{- end -}}
    {{- if or (eq $family "otlp") $value.enabled (hasKey $parent $key) -}}
      {{- if and $value.enabled (eq $protocol "UDP") $v.file.multitenancy_enabled -}}
        {{- fail (printf "traces.jaeger.%s cannot name a tenant: disable it or multitenancyEnabled" $r._1) -}}
      {{- end -}}
      {{- $config := mustMergeOverwrite (dict "endpoint" (print "0.0.0.0:" $r._2)) (dig "receiverConfig" dict $value) (get $parent $key | default dict) -}}
      {{- $_ := set $parent $key $config -}}
      {{- if ne $family "zipkin" }}{{ $_ := set $all $family (dict "protocols" $parent) }}{{ end -}}
      {{- $port := regexFind "[0-9]+$" ($config.endpoint | default "") | default $r._2 | int -}}
      {{- $ports = append $ports (dict "name" $name "port" $port "servicePort" ($value.port | default $port) "protocol" $protocol) -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $v "receivers" $ports -}}
{{- end -}}

{{/* Makes sure that what tempod writes is on a volume, and outlives a pod without a persistent one. */}}
{{- define "tempod.checkVolumes" -}}
  {{- $v := .v -}}
  {{- $trace := $v.file.storage.trace -}}
  {{- $generator := dig "metrics_generator" "storage" dict $v.file -}}
  {{- if eq (toString $generator.path) "/var/tempo/wal" -}}
    {{- /* Tempo's default; in a single process it is also the write-ahead log. */ -}}
    {{- $_ := set $generator "path" "/var/tempo/generator" -}}
  {{- end -}}
  {{- $replica := ternary "ingester" "liveStore" $v.ingester.enabled -}}
  {{- range list (list "storage.trace.wal.path" $trace.wal.path $replica)
      (list "storage.trace.local.path" (and (eq $trace.backend "local") $trace.local.path) "querier")
      (list "metrics_generator.storage.path" $generator.path "metricsGenerator")
      (list "overrides.user_configurable_overrides.client.local.path"
        (dig "user_configurable_overrides" "client" "local" "path" "" $v.file.overrides) "queryFrontend") -}}
    {{- $path := index . 1 -}}
    {{- $writer := ternary "single" (last .) (eq $v.mode "single") -}}
    {{- $mounts := concat (list (dict "mountPath" "/data") (dict "mountPath" "/var/tempo")) ((get $v $writer).extraVolumeMounts | default list) -}}
    {{- if hasPrefix "metrics_generator" (first .) -}}
      {{- /* The default of the chart tempo. Samples that were not sent yet are lost with the pod, there as here. */ -}}
      {{- $mounts = append $mounts (dict "mountPath" "/tmp") -}}
    {{- end -}}
    {{- if and $path (isAbs $path) (not (include "tempod.isMounted" (dict "path" $path "mounts" $mounts))) -}}
      {{- fail (printf "%s is on no volume: move %s below /var/tempo, or add it to %s.extraVolumeMounts" (first .) $path $writer) -}}
    {{- end -}}
  {{- end -}}
  {{- range list "ingester" "liveStore" -}}
    {{- $config := dig (snakecase .) dict $v.file -}}
    {{- if and (eq $v.mode "distributed") (not $config.flush_all_on_shutdown) (not (dig . "persistence" "enabled" false $v)) -}}
      {{- $_ := set $config "flush_all_on_shutdown" true -}}
      {{- include "tempod.notice" (list $v (print . ".config.flush_all_on_shutdown is true, because persistence is disabled")) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
