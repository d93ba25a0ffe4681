{{- $v := include "tempod.values" . | fromYaml -}}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
{{- $name := include "tempod.fullname" . -}}
{{- $secret := include "tempod.tlsSecretName" . -}}
{{- $data := dig "data" dict (lookup "v1" "Secret" .Release.Namespace $secret | default dict) -}}
{{- if not $data -}}
{{- $names := list .Values.tls.serverName "localhost" -}}
{{- range list $name (printf "%s-distributor" $name) -}}
{{- $names = concat $names (list . (printf "%s.%s" . $.Release.Namespace) (printf "%s.%s.svc" . $.Release.Namespace) (printf "%s.%s.svc.%s" . $.Release.Namespace $.Values.global.clusterDomain)) -}}
{{- end -}}
{{- /* Gossip opens many connections: elliptic curves need a fraction of the CPU time of RSA. */ -}}
{{- $ca := genCAWithKey (printf "%s.%s" $name .Release.Namespace) 3650 (genPrivateKey "ecdsa") -}}
{{- $cert := genSignedCertWithKey .Values.tls.serverName (list "127.0.0.1") (concat $names .Values.tls.extraNames) 3650 $ca (genPrivateKey "ecdsa") -}}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $cert.Cert) "tls.key" (b64enc $cert.Key) -}}
{{- end -}}
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $secret }}
  labels: {{- include "tempod.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep} # nodes with certificates of different authorities refuse each other
data: {{- toYaml $data | nindent 2 }}
{{- end }}
