{{- $name := include "quorate.name" . }}
{{- $labels := .Values.monitoring.labels | default dict }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "quorate.metadata" (dict "root" . "labels" $labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "quorate.nodeLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ .Release.Namespace }}/{{ $name }}}
        # Unlike its address, the name of a pod outlives a restart.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.alerts }}
{{- if not .Values.monitoring.podMonitor }}
{{- fail "monitoring.alerts selects the job of the chart's PodMonitor: set monitoring.podMonitor=true too" }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "quorate.metadata" (dict "root" . "labels" $labels) | nindent 2 }}
spec:
  {{- $job := printf `job="%s/%s"` .Release.Namespace $name }}
  {{- $archive := printf `job="%s/%s-archive"` .Release.Namespace $name }}
  {{- $rules := .Files.Get "monitoring/alerts.yaml" | replace `job=~".*quorate.*"` $job | replace `job!=""` $archive }}
  {{- $rules | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" "dashboard" "labels" (merge (dict "grafana_dashboard" "1") $labels)) | nindent 2 }}
data:
  quorate.json: {{ .Files.Get "monitoring/dashboard.json" | quote }}
{{- end }}
