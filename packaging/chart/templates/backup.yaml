{{- if .Values.backup.claim }}
{{- $service := printf "%s://%s:2379" (include "quorate.clientScheme" .) (include "quorate.host" .) }}
{{- $pod := dict "root" . "logsIn" true "endpoints" $service "claim" .Values.backup.claim "claimPath" "/backups" -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" "backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: {{ int .Values.backup.timeoutSeconds }}
      backoffLimit: 3
      template:
        {{- include "quorate.clientPod" (merge (dict "component" "backup" "args" (list "/backups" (int .Values.backup.keep))) $pod) | nindent 8 }}
{{- if include "quorate.verifies" . }}
---
# Finds a wrong claim or login now, and not at the first scheduled backup.
{{ include "quorate.hookJob" (merge (dict "component" "backup-check" "args" (list "/backups")
      "hook" "post-install,post-upgrade,post-rollback,test" "weight" 2 "seconds" 180 "retries" 1) $pod) }}
{{- end }}
{{- end }}
