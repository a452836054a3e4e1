# For clients: the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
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
  name: {{ include "quorate.name" . }}-nodes
  labels: {{- include "quorate.labels" . | nindent 4 }}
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
