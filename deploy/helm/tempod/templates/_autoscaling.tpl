{{/*
Returns the number of pods that the manifest of an autoscaled workload must name, or nothing.

Kubernetes sets spec.replicas to 1 when the field disappears from a manifest. So a workload that ran before its
autoscaler keeps the field, with the number that it has now, and its annotation tempod/keeps-replicas says so to later
upgrades. A workload that was installed with its autoscaler never gets the field, because a rollback would remove it.

helm template knows no installed release, so it always leaves the field out.
*/}}
{{- define "tempod.runningReplicas" -}}
  {{- $namespace := .root.Release.Namespace -}}
  {{- with $workload := lookup "apps/v1" .kind $namespace .name -}}
    {{- $running := $workload.spec.replicas | int -}}
    {{- $isNew := not (lookup "autoscaling/v2" "HorizontalPodAutoscaler" $namespace $.name) -}}
    {{- if and $isNew (gt $running $.max) -}}
      {{- fail (printf "%s has %d replicas, and its new autoscaler would stop %d of them at once. Set autoscaling.maxReplicas to at least %d, or scale down first"
          $.name $running (sub $running $.max) $running) -}}
    {{- end -}}
    {{- if or $isNew (dig "metadata" "annotations" "tempod/keeps-replicas" "" $workload) }}{{ $running }}{{ end -}}
  {{- end -}}
{{- end -}}
