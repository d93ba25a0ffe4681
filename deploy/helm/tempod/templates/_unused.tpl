{{/* Adds a line for the user to the notices of the values. Takes a list: values, text. */}}
{{- define "tempod.notice" -}}
  {{- $_ := set (first .) "notices" (append (first .).notices (last .) | uniq) -}}
{{- end -}}

{{/* Prints something if a value asks for anything: it is not empty, and no block that is disabled. */}}
{{- define "tempod.isSet" -}}
  {{- if kindIs "map" . -}}
    {{- if dig "enabled" true . -}}
      {{- range . }}{{ include "tempod.isSet" . }}{{ end -}}
    {{- end -}}
  {{- else if . }}x{{ end -}}
{{- end -}}

{{/*
Prints a line with the path of each value of .node that is set and neither in .supported nor in the paths .read.
*/}}
{{- define "tempod.unusedPaths" -}}
  {{- range $key, $value := .node -}}
    {{- $path := print $.path $key -}}
    {{- $supported := get $.supported $key -}}
    {{- if not (include "tempod.isSet" $value) -}}
    {{- else if or (eq (toString $supported) "true") (has $path $.read) -}}
    {{- else if and (kindIs "map" $value) (or $supported (contains (print " " $path ".") (print " " (join " " $.read)))
        (regexMatch "\"(block_retention|(http|grpc)_tls_config)\":|\"(?i:multi_?tenancy_?enabled|auth_enabled)\":true"
            (toJson $value))) -}}
      {{- include "tempod.unusedPaths"
          (dict "node" $value "supported" ($supported | default dict) "path" (print $path ".") "read" $.read) -}}
    {{- else -}}
      {{- println $path -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Names the .given values that have no effect. Fails for those that guard data or access. */}}
{{- define "tempod.checkUnused" -}}
  {{- $table := .root.Files.Get "files/supported.yaml" | fromYaml -}}
  {{- $paths := include "tempod.unusedPaths" (dict "node" .given "supported" $table.values "path" "" "read" .v.read) -}}
  {{- $refused := list -}}
  {{- range $path := splitList "\n" $paths | compact -}}
    {{- if not (has $path $.v.ignoreValues) -}}
      {{- include "tempod.notice" (list $.v (print $path " has no effect")) -}}
      {{- range $pattern, $advice := $table.refused -}}
        {{- if regexMatch $pattern $path -}}
          {{- $refused = append $refused (printf "%s cannot take effect: %s" $path $advice) -}}
        {{- end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $policy := .v.networkPolicy | default dict -}}
  {{- if and $policy.enabled (not (dig "allowExternal" true $policy)) (not $policy.clients)
      (not (has "networkPolicy.allowExternal" .v.ignoreValues)) -}}
    {{- $refused = append $refused
        "networkPolicy.allowExternal cannot take effect: list the clients in networkPolicy.clients" -}}
  {{- end -}}
  {{- with $refused -}}
    {{- fail (printf "\n%s\nTo install without a value, add its path to ignoreValues." (join "\n" .)) -}}
  {{- end -}}
{{- end -}}
