{{/*
The values of the release as YAML, with those of tempo-distributed and tempo moved to their place, and with:
  file       the configuration file
  writePath  the default write path
  receivers  their ports: name, port, servicePort, protocol
  exposed    the Ingress and the HTTPRoutes
  notices    what the user should know about the values
They are computed once. Each step takes .root and .v, and changes .v.
*/}}
{{- define "tempod.values" -}}
  {{- if not .Values.resolved -}}
    {{- $v := .Values | toYaml | fromYaml -}}
    {{- $nested := get $v "tempo-distributed" | default dict -}}
    {{- $v = mustMergeOverwrite (omit $v "tempo-distributed") $nested -}}
    {{- $_ := set $v "ignoreValues" ($v.ignoreValues | default list) -}}
    {{- /* As a dependency of another chart, the chart tempo has its values below its name. */ -}}
    {{- if and (kindIs "map" (dig "tempo" "" ($v.tempo | default dict))) (not (has "tempo.tempo" $v.ignoreValues)) -}}
      {{- $nested = $v.tempo -}}
      {{- $v = mustMergeOverwrite (omit $v "tempo") $nested -}}
    {{- end -}}
    {{- $given := deepCopy $v -}}
    {{- $context := dict "Values" $given "Release" .Release "Chart" .Chart "Capabilities" .Capabilities "Template" .Template -}}
    {{- include "tempod.removeNulls" $v -}}
    {{- $_ := set $v "notices" list -}}
    {{- range $key, $name := pick $nested "nameOverride" "fullnameOverride" -}}
      {{- if $name }}{{ include "tempod.notice" (list $v (print $key " has an effect only at the top level")) }}{{ end -}}
    {{- end -}}
    {{- range list "readSingleChart" "checkUnused" "readLayers" "mergeWorker" "shareCredentials" "chooseMode"
        "chooseComponents"
        "podDefaults" "buildConfig" "checkKeys" "chooseRoutes" -}}
      {{- $_ := include (print "tempod." .) (dict "root" $ "v" $v "given" $given "context" $context) -}}
    {{- end -}}
    {{- /* Templates read these from .Values. */ -}}
    {{- range list "image" "tls" "serviceAccount" "rbac" "networkPolicy" "metaMonitoring" "prometheusRule" "dashboards" -}}
      {{- $_ := set $.Values . (get $v . | default dict) -}}
    {{- end -}}
    {{- $_ := set .Values "resolved" (toYaml $v) -}}
  {{- end -}}
  {{- .Values.resolved -}}
{{- end -}}

{{- define "tempod.components" -}}
distributor ingester liveStore querier queryFrontend backendWorker blockBuilder metricsGenerator
{{- end -}}

{{/* Removes keys without a value, except for receivers, which such a key enables. */}}
{{- define "tempod.removeNulls" -}}
  {{- range $key, $value := omit . "receivers" -}}
    {{- if kindIs "invalid" $value -}}
      {{- $_ := unset $ $key -}}
    {{- else if kindIs "map" $value -}}
      {{- include "tempod.removeNulls" $value -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
Makes one component of compactor, backendScheduler and backendWorker. The one that runs in Tempo wins, except
for the retention, which is left to tempod.chooseRetention.
*/}}
{{- define "tempod.mergeWorker" -}}
  {{- $v := .v -}}
  {{- $scheduled := dig "backendScheduler" "enabled" "" $v | toString -}}
  {{- $compaction := dig "backendScheduler" "config" "provider" "compaction" "compaction" dict $v -}}
  {{- $sources := dict "compactor" ($v.compactor | default dict) "backendWorker" (omit $v.backendWorker "resources")
      "backendScheduler" (dict "config" (dict "compaction" $compaction)) -}}
  {{- $order := list "compactor" "backendScheduler" "backendWorker" -}}
  {{- if eq $scheduled "false" }}{{ $order = list "backendScheduler" "backendWorker" "compactor" }}{{ end -}}
  {{- $worker := deepCopy $v.backendWorker -}}
  {{- $_ := set $v "componentRetentions" dict -}}
  {{- range $name := $order -}}
    {{- $worker = mustMergeOverwrite $worker (deepCopy (get $sources $name)) -}}
    {{- include "tempod.noteRetention" (list $v.componentRetentions $name (dig $name "config" "compaction" dict $sources)) -}}
  {{- end -}}
  {{- if eq (toString $v.backendWorker.replicas) "0" -}}
    {{- $_ := set (unset $worker "autoscaling") "replicas" 0 -}}
  {{- end -}}
  {{- $_ := set $v "backendWorker" $worker -}}
{{- end -}}

{{/*
Every component of tempod opens the bucket, but not every one of Tempo. Variables and volumes that both
querier and backend worker have are taken for its credentials, and given to the others.
*/}}
{{- define "tempod.shareCredentials" -}}
  {{- $v := .v -}}
  {{- $storage := toJson $v.storage -}}
  {{- range $key := list "extraEnv" "extraEnvFrom" "extraVolumes" "extraVolumeMounts" -}}
    {{- range $item := dig $key list $v.querier -}}
      {{- $needed := or (ne $key "extraEnv") (regexMatch "^(AWS|AZURE|GOOGLE|MINIO)_" $item.name) (contains (print "${" $item.name) $storage) -}}
      {{- if and $needed (has $item (dig $key list $v.backendWorker)) -}}
        {{- range $component := include "tempod.components" . | splitList " " | concat (list "single") -}}
          {{- $own := dig $component $key list $v -}}
          {{- $has := false -}}
          {{- range $own -}}
            {{- $has = or $has (deepEqual (coalesce .mountPath .name .) (coalesce $item.mountPath $item.name $item)) -}}
          {{- end -}}
          {{- if not $has -}}
            {{- $_ := set (get $v $component) $key (prepend $own $item) -}}
            {{- include "tempod.notice" (list $v (printf "all components open the bucket, so all get the %s that querier and backend worker share" $key)) -}}
          {{- end -}}
        {{- end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Prints something if .path is below one of .mounts. */}}
{{- define "tempod.isMounted" -}}
  {{- range .mounts -}}
    {{- if hasPrefix (print (clean .mountPath) "/") (print (clean $.path) "/") }}x{{ end -}}
  {{- end -}}
{{- end -}}

{{/* A cluster runs if a component sets replicas and the pods can share their blocks. */}}
{{- define "tempod.chooseMode" -}}
  {{- $v := .v -}}
  {{- $path := dig "local" "path" "/var/tempo/traces" $v.storage.trace -}}
  {{- $mounts := concat (dig "defaults" "extraVolumeMounts" list $v) (dig "extraVolumeMounts" list $v.querier) -}}
  {{- $volumes := concat (dig "defaults" "extraVolumes" list $v) (dig "extraVolumes" list $v.querier) -}}
  {{- range $volume := $volumes -}}
    {{- if or (hasKey $volume "emptyDir") (hasKey $volume "ephemeral") -}}
      {{- /* Each pod has such a volume for itself. */ -}}
      {{- range $mounts -}}
        {{- if eq .name $volume.name }}{{ $mounts = without $mounts . }}{{ end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $mounted := and (hasKey $v.storage.trace "local") (include "tempod.isMounted" (dict "path" $path "mounts" $mounts)) -}}
  {{- /* Only the nodes can tell where a relative path or ${TRACES} leads. They check that they have one bucket. */ -}}
  {{- $shared := or (ne $v.storage.trace.backend "local") $mounted (not (hasPrefix "/" $path)) -}}
  {{- $advice := "a cluster needs storage that all pods share: set storage.trace.backend to s3, gcs or azure, or storage.trace.local.path to a shared volume" -}}
  {{- $cluster := false -}}
  {{- range include "tempod.components" . | splitList " " -}}
    {{- $cluster = or $cluster (hasKey (get $v .) "replicas") -}}
  {{- end -}}
  {{- if and (eq $v.mode "distributed") (not $shared) -}}
    {{- fail $advice -}}
  {{- else if and (not $v.mode) $cluster (not $shared) -}}
    {{- include "tempod.notice" (list $v (print "one process runs, because " $advice)) -}}
  {{- end -}}
  {{- $_ := set $v "mode" ($v.mode | default (ternary "distributed" "single" (not (empty (and $cluster $shared))))) -}}
  {{- if eq $v.mode "single" -}}
    {{- range $name := include "tempod.components" . | splitList " " -}}
      {{- $rest := omit (get $v $name) "config" "enabled" "resources" "persistence" "terminationGracePeriodSeconds" -}}
      {{- if include "tempod.isSet" $rest -}}
        {{- include "tempod.notice" (list $v (printf "of %s only config has an effect; pod, volume and service are set below single" $name)) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* A component runs if a value asks for it, or else if the write path uses it. */}}
{{- define "tempod.chooseComponents" -}}
  {{- $v := .v -}}
  {{- $kafka := ne (dig "kafka" "address" "" $v.ingest) "" -}}
  {{- $path := dig "config" "write_path" (ternary "kafka" "replicated" $kafka) $v.distributor -}}
  {{- $_ := set $v "writePath" $path -}}
  {{- if and (eq $path "kafka") (not $kafka) -}}
    {{- fail "distributor.config.write_path: kafka needs the brokers in ingest.kafka.address" -}}
  {{- end -}}
  {{- $uses := dict "ingester" (eq $path "replicated") "liveStore" (ne $path "replicated") "blockBuilder" $kafka "metricsGenerator" false -}}
  {{- range $component, $used := $uses -}}
    {{- $s := get $v $component -}}
    {{- $_ := set $s "enabled" (dig "enabled" (or $used (hasKey $s "replicas")) $s) -}}
    {{- range dig "zoneAwareReplication" "zones" list $s -}}
      {{- if include "tempod.isSet" (omit . "name" "nodeSelector" "storageClass") -}}
        {{- include "tempod.notice" (list $v (printf "of %s's zone %s only nodeSelector and storageClass have an effect" $component .name)) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- if and $v.blockBuilder.enabled (not $kafka) (not (dig "ingest" "kafka" "address" "" $v.layers)) -}}
    {{- $_ := set $v.blockBuilder "enabled" false -}}
    {{- include "tempod.notice" (list $v "blockBuilder has no effect without ingest.kafka.address") -}}
  {{- end -}}
  {{- if and $v.liveStore.enabled (not $v.rbac.create) -}}
    {{- include "tempod.notice" (list $v "without rbac.create, run ringctl partition drain before you remove a live-store") -}}
  {{- end -}}
{{- end -}}

{{/* Gives each component the settings for all pods. Extra lists are joined; otherwise its own value wins. */}}
{{- define "tempod.podDefaults" -}}
  {{- $v := .v -}}
  {{- $common := list (omit ($v.defaults | default dict) "resources")
      (pick ($v.tempo | default dict) "podLabels" "podAnnotations" "dnsConfig")
      (pick $v.global "podLabels" "priorityClassName" "extraArgs" "extraEnv" "extraEnvFrom") -}}
  {{- range include "tempod.components" . | splitList " " | concat (list "single") -}}
    {{- $s := get $v . -}}
    {{- range $common -}}
      {{- range $key, $value := . -}}
        {{- if hasPrefix "extra" $key -}}
          {{- $_ := set $s $key (concat $value (dig $key list $s)) -}}
        {{- else if hasPrefix "pod" $key -}}
          {{- $_ := set $s $key (merge (dig $key dict $s) $value) -}}
        {{- else -}}
          {{- $_ := set $s $key (get $s $key | default $value) -}}
        {{- end -}}
      {{- end -}}
    {{- end -}}
    {{- include "tempod.fitMemory" (dict "v" $v "name" . "resources" ($s.resources | default dict)) -}}
  {{- end -}}
  {{- $secrets := list -}}
  {{- range concat (dig "image" "pullSecrets" list $v) (dig "global" "image" "pullSecrets" list $v)
      (dig "tempo" "image" "pullSecrets" list $v) (dig "serviceAccount" "imagePullSecrets" list $v) -}}
    {{- $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) -}}
  {{- end -}}
  {{- $_ := set $v.image "pullSecrets" (uniq $secrets) -}}
{{- end -}}

{{/* Kubernetes refuses a request above the limit, which happens when values set only one of them. */}}
{{- define "tempod.fitMemory" -}}
  {{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 -}}
  {{- $bytes := dict -}}
  {{- range list "requests" "limits" -}}
    {{- $text := dig . "memory" "0" $.resources | toString -}}
    {{- $unit := regexFind "[A-Za-z]*$" $text -}}
    {{- $_ := set $bytes . (mulf (trimSuffix $unit $text) (get $units $unit | default 0)) -}}
  {{- end -}}
  {{- if and $bytes.limits (gt $bytes.requests $bytes.limits) -}}
    {{- $_ := set .resources.limits "memory" .resources.requests.memory -}}
    {{- include "tempod.notice" (list .v (print .name ".resources.limits.memory is raised to the request")) -}}
  {{- end -}}
{{- end -}}
