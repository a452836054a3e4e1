# Removes surplus members while their pods still run, so that the cluster keeps its quorum.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "quorate.name" . }}-shrink
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: {{ int .Values.shrink.timeoutSeconds }}
  backoffLimit: 2
  template:
    {{- /* The drain gets half of the time, so that the job can say why it has failed. */}}
    {{- $seconds := div .Values.shrink.timeoutSeconds 2 }}
    {{- $arguments := list (include "quorate.name" .) (include "quorate.domain" .) .Values.replicas $seconds }}
    {{- include "quorate.clientPod" (concat (list . "shrink") $arguments) | nindent 4 }}
