{{- /* After --reuse-values, a release that began with an earlier chart has no value archive. */}}
{{- if (.Values.archive).claim }}
{{- $archive := .Values.archive }}
{{- $directory := printf "/archives/%s" ($archive.directory | default (include "quorate.name" .)) }}
{{- $upload := $archive.upload | default dict }}
{{- $arguments := list $directory ($archive.retention | default "7d") }}
{{- with $upload.location }}
{{- $arguments = concat $arguments (list "--upload" . "--upload-retention" ($upload.retention | default (last $arguments))) }}
{{- end }}
{{- $more := dict "ports" (list (dict "name" "metrics" "containerPort" 2382)) }}
{{- $_ := set $more "readinessProbe" (dict "httpGet" (dict "path" "/readyz" "port" "metrics") "periodSeconds" 2 "timeoutSeconds" 5) -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" "archive") | nindent 2 }}
spec:
  replicas: 1
  # A directory has one writer at a time.
  strategy: {type: Recreate}
  # The pod is ready when its first base is complete and uploaded, which takes long for a large cluster.
  progressDeadlineSeconds: 86400
  selector:
    matchLabels:
      {{- include "quorate.instanceLabels" . | nindent 6 }}
      app.kubernetes.io/component: archive
  template:
    {{- include "quorate.clientPod" (dict "root" . "component" "archive" "logsIn" true "restartPolicy" "Always" "more" $more
          "claim" $archive.claim "claimPath" "/archives" "envSecret" $upload.secret "args" $arguments) | nindent 4 }}
{{- $verify := $archive.verify | default dict }}
{{- if ne (toString $verify.enabled) "false" }}
{{- /* A claim with ReadWriteOnce can be shared only on one host. */}}
{{- $labels := set (include "quorate.instanceLabels" . | fromYaml) "app.kubernetes.io/component" "archive" }}
{{- $beside := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" "replay") | nindent 2 }}
spec:
  schedule: {{ $verify.schedule | default "47 4 * * *" | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: {{ $verify.timeoutSeconds | default 72000 | int }}
      backoffLimit: 1
      template:
        {{- include "quorate.clientPod" (dict "root" . "component" "archive-verify" "claim" $archive.claim "claimPath" "/archives"
              "envSecret" $upload.secret "podAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $beside))
              "args" (list ($upload.location | default $directory) $directory
                "--newest" ($verify.newest | default 2 | int) "--max-age" ($verify.maxAge | default "10m"))) | nindent 8 }}
{{- end }}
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
