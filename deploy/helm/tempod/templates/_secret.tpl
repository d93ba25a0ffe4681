{{- define "tempod.clusterSecretName" -}}
{{- .Values.tls.existingClusterSecret | default (printf "%s-cluster-secret" (include "tempod.fullname" .)) -}}
{{- end -}}

{{/* Gives a cluster the chart's secret, unless the values have another way for the nodes to know each other. */}}
{{- define "tempod.secretConfig" -}}
  {{- $v := .v -}}
  {{- $tls := $v.file.tls | default dict -}}
  {{- if $v.tls.trustedNetwork }}{{ $_ := set $tls "trusted_network" true }}{{ end -}}
  {{- $hasOther := or $tls.cert_path $tls.cluster_secret_file $tls.trusted_network -}}
  {{- $_ := set $v "hasClusterSecret" (and (eq $v.mode "distributed") (not $hasOther)) -}}
  {{- if $v.hasClusterSecret -}}
    {{- $_ := set $tls "cluster_secret_file" "/etc/tempod-cluster-secret/token" -}}
  {{- else if $v.tls.existingClusterSecret -}}
    {{- fail "tls.existingClusterSecret has no effect: only a cluster without certificates, another secret or tls.trustedNetwork uses it" -}}
  {{- end -}}
  {{- with $v.tls.mode -}}
    {{- if not (or $tls.cert_path $tls.cluster_secret_file) -}}
      {{- fail "tls.mode has no effect without a cluster secret or certificates; remove it" -}}
    {{- end -}}
    {{- $_ := set $tls "mode" . -}}
  {{- end -}}
  {{- if $tls }}{{ $_ := set $v.file "tls" $tls }}{{ end -}}
  {{- if eq $v.mode "distributed" }}{{ include "tempod.checkSecretStep" . }}{{ end -}}
{{- end -}}

{{/* Returns how far a configuration is on the way from plain connections to a secret, from 0 to 3. */}}
{{- define "tempod.secretStep" -}}
  {{- $tls := .tls | default dict -}}
  {{- if not $tls.cluster_secret_file }}0{{ else }}{{ get (dict "accept" 1 "dial" 2) ($tls.mode | default "") | default 3 }}{{ end -}}
{{- end -}}

{{/*
Refuses an upgrade that skips a step towards the secret, because old and new pods could not talk to each other. helm
template knows no installed release, so it checks nothing.
*/}}
{{- define "tempod.checkSecretStep" -}}
  {{- $installed := lookup "v1" "Secret" .root.Release.Namespace (include "tempod.fullname" .root) | default dict -}}
  {{- $running := dig "data" "tempod.yaml" "" $installed | b64dec | fromYaml -}}
  {{- $from := include "tempod.secretStep" $running | int -}}
  {{- $to := include "tempod.secretStep" .v.file | int -}}
  {{- if and $running.memberlist (not (dig "tls" "cert_path" "" $running)) (gt $to (add1 $from)) -}}
    {{- fail (printf "%s %s %s" "the running pods do not require a cluster secret yet, and this upgrade would split the cluster."
        (printf "Upgrade with --set tls.mode=%s now;" (index (list "accept" "dial") $from))
        "the steps are accept, dial and require, each in an upgrade of its own") -}}
  {{- end -}}
{{- end -}}
