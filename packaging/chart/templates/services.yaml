{{- $service := .Values.service | default dict -}}
# For clients: the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (dict "root" . "labels" $service.labels "annotations" $service.annotations) | nindent 2 }}
spec:
  {{- range $field, $value := omit $service "labels" "annotations" }}
  {{- if $value }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  selector: {{- include "quorate.nodeLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    {{- range .Values.groupPorts }}
    - {name: group-{{ int .port }}, port: {{ int .port }}, targetPort: {{ int .port }}}
    {{- end }}
    {{- range .Values.zookeeper }}
    - {name: zookeeper-{{ int .port }}, port: {{ int .port }}, targetPort: {{ int .port }}}
    {{- end }}
---
# Gives each node a name. Nodes must find each other before they can be ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" "nodes") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.nodeLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: metrics, port: 2381, targetPort: metrics}
    {{- range .Values.groupPorts }}
    - {name: group-{{ int .port }}, port: {{ int .port }}, targetPort: {{ int .port }}}
    {{- end }}
    {{- range .Values.zookeeper }}
    - {name: zookeeper-{{ int .port }}, port: {{ int .port }}, targetPort: {{ int .port }}}
    {{- end }}
