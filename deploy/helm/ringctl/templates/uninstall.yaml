{{- if has "enforce" (list .Values.deletions .Values.rollouts .Values.scaleDowns .Values.flushes) }}
# Stops helm uninstall while a rollout or a scale-down needs the guard, and prints the reason.
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-can-uninstall
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ toJson .Values.podLabels }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  restartPolicy: Never
  {{- include "ringctl.podSettings" . | nindent 2 }}
  containers:
    - name: check
      {{- include "ringctl.containerSettings" . | nindent 6 }}
      args: [guard, can-uninstall]
      terminationMessagePolicy: FallbackToLogsOnError
{{- end }}
