{{- /* After --reuse-values, a release of an earlier chart has no value archive. */}}
{{- if (.Values.archive).claim }}
{{- $archive := .Values.archive }}
{{- $directory := printf "/archives/%s" ($archive.directory | default (include "quorate.name" .)) }}
{{- $more := dict "ports" (list (dict "name" "metrics" "containerPort" 2382)) }}
{{- if not (include "quorate.hasOldImage" .) }}
{{- $_ := set $more "readinessProbe" (dict "httpGet" (dict "path" "/readyz" "port" "metrics") "periodSeconds" 2 "timeoutSeconds" 5) }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" "archive") | nindent 2 }}
spec:
  replicas: 1
  # A directory has one writer at a time.
  strategy: {type: Recreate}
  # The pod is ready when its first base is complete, which takes long for a large cluster.
  progressDeadlineSeconds: 86400
  selector:
    matchLabels:
      {{- include "quorate.instanceLabels" . | nindent 6 }}
      app.kubernetes.io/component: archive
  template:
    {{- include "quorate.clientPod" (dict "root" . "component" "archive" "logsIn" true "restartPolicy" "Always" "more" $more
          "claim" $archive.claim "claimPath" "/archives" "args" (list $directory ($archive.retention | default "7d"))) | nindent 4 }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" "archive" "labels" .Values.monitoring.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "quorate.instanceLabels" . | nindent 6 }}
      app.kubernetes.io/component: archive
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ .Release.Namespace }}/{{ include "quorate.name" . }}-archive}
{{- end }}
{{- end }}
