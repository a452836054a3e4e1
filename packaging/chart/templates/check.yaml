# Stops an upgrade that would restart a pod while another one is down. It runs before members are removed.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "quorate.name" . }}-check
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 240
  # The pauses between the attempts give a starting pod half a minute.
  backoffLimit: 2
  template:
    metadata:
      labels:
        {{- include "quorate.instanceLabels" . | nindent 8 }}
        app.kubernetes.io/component: check
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "quorate.container" (list . "check") | nindent 10 }}
          args:
            - {{ include "quorate.name" . }}
            - {{ include "quorate.domain" . }}
            - {{ quote .Values.replicas }}
          resources: {{ toJson .Values.jobResources }}
