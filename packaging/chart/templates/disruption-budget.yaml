{{- if ne (toString (.Values.podDisruptionBudget).enabled) "false" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "quorate.metadata" (dict "root" .) | nindent 2 }}
spec:
  # This holds for any number of nodes, because any two may be the majority of a group with three replicas.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quorate.nodeLabels" . | nindent 6 }}
{{- end }}
