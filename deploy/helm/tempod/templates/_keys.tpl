{{/* A step of tempod.values that fails the install for keys of the configuration file that would stop every pod. */}}
{{- define "tempod.checkKeys" -}}
  {{- $table := .root.Files.Get "files/keys.yaml" | fromYaml -}}
  {{- $args := dict "node" .v.file "keys" $table.keys "path" "" "v" .v -}}
  {{- with include "tempod.invalidKeys" $args -}}
    {{- fail (printf "tempod would not start with this configuration:\n%sTo install without a key, add its path to ignoreValues." .) -}}
  {{- end -}}
{{- end -}}

{{/* Prints a line for each key of .node that .keys does not permit, or removes it if ignoreValues has its path. */}}
{{- define "tempod.invalidKeys" -}}
  {{- range $key, $value := .node -}}
    {{- $path := print $.path $key -}}
    {{- $rule := get $.keys $key -}}
    {{- $problem := "" -}}
    {{- if kindIs "map" $rule -}}
      {{- range ternary $value (list $value) (kindIs "slice" $value) -}}
        {{- if kindIs "map" . -}}
          {{- include "tempod.invalidKeys"
              (dict "node" . "keys" $rule "path" (print $path ".") "v" $.v) -}}
        {{- end -}}
      {{- end -}}
    {{- else if $rule -}}
      {{- $problem = include "tempod.invalidValue" (list $rule $value) -}}
    {{- else -}}
      {{- $problem = "is no key of tempod or Tempo" -}}
    {{- end -}}
    {{- if and $problem (has $path $.v.ignoreValues) -}}
      {{- $_ := unset $.node $key -}}
    {{- else if $problem -}}
      {{- println $path $problem -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
Prints why a value breaks a rule of files/keys.yaml. Takes a list: rule, value. Variables are only known in the pod.
*/}}
{{- define "tempod.invalidValue" -}}
  {{- $rule := first . }}{{ $value := last . }}{{ $text := toString $value -}}
  {{- $number := or (kindIs "float64" $value) (kindIs "int" $value) (kindIs "int64" $value) -}}
  {{- if or (eq $rule "any") (kindIs "invalid" $value) (eq $text "") (contains "${" $text) -}}
  {{- else if eq $rule "switch" -}}
    {{- if not (or (kindIs "bool" $value)
        (regexMatch "^(?i)(y|yes|on|n|no|off)$" $text)) }}must be true or false, without quotes{{ end -}}
  {{- else if eq $rule "number" -}}
    {{- if not $number }}must be a number, without quotes or a unit{{ end -}}
  {{- else if eq $rule "duration" -}}
    {{- $nanoseconds := and (or $number (regexMatch "^[0-9]+$" $text)) (or (eq $text "0") (ge (float64 $value) 1e6)) -}}
    {{- if not (or $nanoseconds
        (regexMatch "^[-+]?([0-9.]+([nuµμm]?s|[mhdwy]))+$" $text)) }}must be a duration such as 90s or 48h{{ end -}}
  {{- else if hasPrefix "list of " $rule -}}
    {{- $names := trimPrefix "list of " $rule | splitList " " -}}
    {{- $unknown := ternary $value (list) (kindIs "slice" $value) -}}
    {{- range $names }}{{ $unknown = without $unknown . }}{{ end -}}
    {{- with $unknown }}has {{ join ", " . }}, which is none of {{ join ", " $names }}{{ end -}}
  {{- else if and $value (not (regexMatch "^(false|0(s|m|h|ms|m0s)?)$" $text)) -}}
    {{- $rule -}}
  {{- end -}}
{{- end -}}
