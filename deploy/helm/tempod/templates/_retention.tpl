{{/* Steps of tempod.values for the retention. Where two readings of the values differ, the longer one applies. */}}

{{/* Prints the seconds of a retention, or nothing if it is no plain duration. Zero is longer than any other. */}}
{{- define "tempod.retentionSeconds" -}}
  {{- $units := dict "ns" 1e-9 "us" 1e-6 "ms" 1e-3 "s" 1 "m" 60 "h" 3600 "d" 86400 "w" 604800 "y" 31536000 -}}
  {{- if regexMatch "^(0|([0-9.]+([num]?s|[mhdwy]))+)$" (toString .) -}}
    {{- $seconds := 0.0 -}}
    {{- range regexFindAll "[0-9.]+[a-z]+" (toString .) -1 -}}
      {{- $unit := regexFind "[a-z]+" . -}}
      {{- $seconds = addf $seconds (mulf (trimSuffix $unit .) (get $units $unit)) -}}
    {{- end -}}
    {{- $seconds | default 1e18 -}}
  {{- end -}}
{{- end -}}

{{/* Sets block_retention in .into to the longest of .places, which maps the name of a place to its retention. */}}
{{- define "tempod.setLongestRetention" -}}
  {{- $differ := gt (values .places | toStrings | uniq | len) 1 -}}
  {{- $longest := -1.0 -}}
  {{- range .places -}}
    {{- $seconds := include "tempod.retentionSeconds" . -}}
    {{- if and $differ (not $seconds) -}}
      {{- fail (printf "cannot tell the longest of block_retention %s: give all the same value" (toJson $.places)) -}}
    {{- end -}}
    {{- if gt (float64 $seconds) $longest -}}
      {{- $longest = float64 $seconds -}}
      {{- $_ := set $.into "block_retention" . -}}
    {{- end -}}
  {{- end -}}
  {{- if $differ -}}
    {{- include "tempod.notice" (list .v (printf "of block_retention %s, %v wins" (toJson .places) .into.block_retention)) -}}
  {{- end -}}
{{- end -}}

{{/* Adds the block_retention of a section to a map of places, if it has one. Takes the map, a name and the section. */}}
{{- define "tempod.noteRetention" -}}
  {{- if hasKey (last . | default dict) "block_retention" -}}
    {{- $_ := set (first .) (index . 1) (last .).block_retention -}}
  {{- end -}}
{{- end -}}

{{/*
Gives the backend worker its retention. Tempo has three names for it, and applies one or another depending on its
version. For each name, the file replaces the value of the component. Of the three names, the longest applies.
*/}}
{{- define "tempod.chooseRetention" -}}
  {{- $places := .v.componentRetentions -}}
  {{- range $name, $retention := .v.fileRetentions }}{{ $_ := set $places $name $retention }}{{ end -}}
  {{- $compaction := dig "backend_worker" "compaction" dict .v.file -}}
  {{- include "tempod.setLongestRetention" (dict "v" .v "places" $places "into" $compaction) -}}
  {{- $_ := mustMergeOverwrite .v.file (dict "backend_worker" (dict "compaction" $compaction)) -}}
{{- end -}}

{{/* Moves the flat block_retention of the overrides in .block to its current place. It competes with .places. */}}
{{- define "tempod.nestRetention" -}}
  {{- $places := .places | default dict -}}
  {{- $compaction := dig "defaults" "compaction" dict .block -}}
  {{- include "tempod.noteRetention" (list $places "overrides" .block) -}}
  {{- include "tempod.noteRetention" (list $places "overrides.defaults" $compaction) -}}
  {{- if $places -}}
    {{- include "tempod.setLongestRetention" (dict "v" .v "places" $places "into" $compaction) -}}
    {{- $_ := mustMergeOverwrite (unset .block "block_retention") (dict "defaults" (dict "compaction" $compaction)) -}}
  {{- end -}}
{{- end -}}

{{/* Gives a tenant that has a retention both in .tenants and in per_tenant_overrides the longer one in both. */}}
{{- define "tempod.alignTenantRetentions" -}}
  {{- range $id, $entry := .tenants -}}
    {{- $sections := dict -}}
    {{- range $name, $limits := dict "overrides" $entry "per_tenant_overrides" (get ($.v.per_tenant_overrides | default dict) $id) -}}
      {{- if kindIs "map" $limits -}}
        {{- $_ := set $sections (print $name "." $id) $limits -}}
        {{- $_ := set $sections (print $name "." $id ".compaction") $limits.compaction -}}
      {{- end -}}
    {{- end -}}
    {{- $places := dict -}}
    {{- range $name, $section := $sections }}{{ include "tempod.noteRetention" (list $places $name $section) }}{{ end -}}
    {{- $longest := dict -}}
    {{- include "tempod.setLongestRetention" (dict "v" $.v "places" $places "into" $longest) -}}
    {{- range keys $places }}{{ $_ := set (get $sections .) "block_retention" $longest.block_retention }}{{ end -}}
  {{- end -}}
{{- end -}}
