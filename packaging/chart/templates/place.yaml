{{- if gt (int .Values.replicas) 9 }}
{{- $name := include "quorate.name" . }}
{{- $tenth := printf "%s-9.%s" $name (include "quorate.domain" .) -}}
# Turns on placement in a large release. An upgrade does so before it adds pods, so that these do not copy all groups.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-place
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .Release.IsInstall | ternary "post-install" "pre-upgrade" }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 900
  backoffLimit: 2
  template:
    {{- $occasion := .Release.IsInstall | ternary "install" "upgrade" }}
    {{- include "quorate.clientPod" (list . "place" $occasion $tenth) | nindent 4 }}
{{- end }}
