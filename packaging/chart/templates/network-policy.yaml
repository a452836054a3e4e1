{{- if ne (toString .Values.networkPolicy.enabled) "false" -}}
# With --auto-join and without TLS, anyone who reaches the peer port can become a member.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "quorate.metadata" (dict "root" .) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2380}]
      from:
        - podSelector:
            matchLabels: {{- include "quorate.nodeLabels" . | nindent 14 }}
    - ports: [{port: 2379}{{ range .Values.groupPorts }}, {port: {{ int .port }}}{{ end }}{{ range .Values.zookeeper }}, {port: {{ int .port }}}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from:
        - podSelector:
            matchLabels: {{- include "quorate.instanceLabels" $ | nindent 14 }}
        {{- range . }}
        - {{ toJson . }}
        {{- end }}
      {{- end }}
    - ports: [{port: 2381}]
{{- end }}
