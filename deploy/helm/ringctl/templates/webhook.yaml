{{- $name := include "ringctl.name" . -}}
{{- $host := printf "%s.%s.svc" $name .Release.Namespace -}}
{{- $secret := dict -}}
{{- if .Values.certManager.enabled -}}
# An authority of its own signs the certificate, so that a renewal does not change what the API server trusts.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: {{ $name }}-root, namespace: {{ .Release.Namespace | quote }}}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: {{ $name }}-root, namespace: {{ .Release.Namespace | quote }}}
spec: {isCA: true, commonName: {{ $name }}, duration: 87600h, secretName: {{ $name }}-root, issuerRef: {name: {{ $name }}-root}}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
spec: {ca: {secretName: {{ $name }}-root}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
spec: {dnsNames: [{{ $host }}], secretName: {{ $name }}, issuerRef: {name: {{ $name }}}}
{{- else -}}
{{- $secret = (lookup "v1" "Secret" .Release.Namespace $name).data -}}
{{- if not $secret -}}
{{- $ca := genCA $name 3650 -}}
{{- $cert := genSignedCert $name nil (list $host) 3650 $ca -}}
{{- $secret = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $cert.Cert) "tls.key" (b64enc $cert.Key) -}}
{{- end -}}
apiVersion: v1
kind: Secret
metadata: {{- include "ringctl.metadata" . | nindent 2 }}
type: kubernetes.io/tls
data: {{ toJson $secret }}
{{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $name }}.{{ .Release.Namespace }}
  labels: {{- include "ringctl.selectorLabels" . | nindent 4 }}
  annotations:
    admissions.enforcer/disabled: "true" # otherwise AKS edits the selector, and the next upgrade stops at the conflict
    {{- if .Values.certManager.enabled }}
    cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/{{ $name }}
    {{- end }}
webhooks:
  {{- /*
  Dry runs have a webhook of their own that never ignores a failure, so that they prove the way to the guard.
  That for deletions always ignores one: a guard that is down must not keep a namespace or a release from being removed.
  Only a StatefulSet's controller has to wait for the guard, so that a drain outlasts an outage of all replicas.
  */}}
  {{- $kinds := dict "eviction" (ternary .Values.failurePolicy "Ignore" .Values.enforce) "dry-run" "Fail" "deletion" "Ignore" "scale-down" .Values.failurePolicy }}
  {{- $deletions := or (has .Values.deletions (list "report" "enforce")) (has .Values.scaleDowns (list "report" "enforce")) }}
  {{- $drains := eq (toString .Values.scaleDowns) "enforce" }}
  {{- $controller := "request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'" }}
  {{- range $kind := list "eviction" "dry-run" (ternary "deletion" "" $deletions) (ternary "scale-down" "" $drains) | compact }}
  {{- $deletes := has $kind (list "deletion" "scale-down") }}
  - name: {{ ne $kind "eviction" | ternary (print $kind ".") "" }}{{ $host }}
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    timeoutSeconds: 25
    failurePolicy: {{ get $kinds $kind }}
    rules:
      {{- if $deletes }}
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: Namespaced}
      {{- else }}
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction], scope: Namespaced}
      {{- end }}
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: [{{ $.Release.Namespace | quote }}]}
        - {key: ringctl/guard, operator: NotIn, values: ["off"]}
    matchConditions:
      {{- if $deletes }}
      - name: one-running-pod # not the kubelet's last deletion, and not that of all pods with their namespace
        expression: has(request.name) && request.name != '' && !has(oldObject.metadata.deletionTimestamp)
      {{- end }}
      {{- if eq $kind "scale-down" }}
      - name: statefulset-controller
        expression: {{ $controller }} && oldObject.status.phase == 'Running'
      {{- else if $deletes }}
      - name: not-kubernetes-itself # of its controllers, only that of StatefulSets replaces a pod under its name
        expression: >-
          {{- if not $drains }}
          {{ $controller }} ||
          {{- end }}
          !request.userInfo.username.matches('^system:(node:|kube-scheduler$|serviceaccount:kube-system:.*-(controller|collector)$)')
      {{- else }}
      - name: dry-run # kubectl drain marks its dry run only in the options
        expression: >-
          ((has(request.dryRun) && request.dryRun) || (has(object.deleteOptions) && has(object.deleteOptions.dryRun)))
          == {{ eq $kind "dry-run" }}
      {{- end }}
      - name: not-the-guard # a guard that is down must not hold up its own pods; an eviction has no labels
        expression: "!request.name.matches('^{{ $name }}-[a-z0-9]+-[a-z0-9]{5}$')"
    clientConfig:
      service:
        name: {{ $name }}
        namespace: {{ $.Release.Namespace | quote }}
        port: {{ ternary 9444 9443 $.Values.enforce }}
        path: /evictions
      {{- with get $secret "ca.crt" }}
      caBundle: {{ . }}
      {{- end }}
  {{- end }}
