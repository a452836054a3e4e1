{{- /* After --reuse-values, a release of an earlier chart has no value archive. */}}
{{- if (.Values.archive).claim -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "quorate.name" . }}-archive
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  replicas: 1
  # A directory has one writer at a time.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "quorate.instanceLabels" . | nindent 6 }}
      app.kubernetes.io/component: archive
  template:
    metadata:
      labels:
        {{- include "quorate.instanceLabels" . | nindent 8 }}
        app.kubernetes.io/component: archive
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      containers:
        - name: archive
          {{- include "quorate.container" (list . "archive") | nindent 10 }}
          args: [/archives/{{ include "quorate.name" . }}, {{ .Values.archive.retention | default "7d" | quote }}]
          env:
            - name: QUORATE_ENDPOINTS
              value: {{ include "quorate.endpoints" . }}
            {{- include "quorate.jobEnv" . | trim | nindent 12 }}
          ports:
            - {name: metrics, containerPort: 2382}
          resources: {{ toJson .Values.jobResources }}
          volumeMounts:
            - {name: archives, mountPath: /archives}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.serverSecret }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
      volumes:
        - name: archives
          persistentVolumeClaim: {claimName: {{ quote .Values.archive.claim }}}
        - {name: tmp, emptyDir: {}}
        {{- if .Values.tls.serverSecret }}
        {{- include "quorate.jobTlsVolume" . | nindent 8 }}
        {{- end }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "quorate.name" . }}-archive
  labels: {{ merge (include "quorate.labels" . | fromYaml) .Values.monitoring.labels | toJson }}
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
