{{/* The parts of a node's containers, as YAML. */}}

{{- define "quorate.nodeArgs" -}}
{{- $domain := include "quorate.domain" . }}
{{- $client := include "quorate.clientScheme" . }}
{{- $peer := include "quorate.peerScheme" . }}
- --name=$(POD_NAME)
- --listen-client-urls={{ $client }}://0.0.0.0:2379{{ range .Values.groupPorts }},{{ $client }}://0.0.0.0:{{ int .port }}/{{ .group }}{{ end }}
- --listen-peer-urls={{ $peer }}://0.0.0.0:2380{{ get (dict "optional" ",https://0.0.0.0:2380" "preferred" ",http://0.0.0.0:2380") (include "quorate.peers" .) }}
- --listen-metrics-urls=http://0.0.0.0:2381
- --advertise-client-urls={{ $client }}://$(POD_NAME).{{ $domain }}:2379{{ range .Values.groupPorts }},{{ $client }}://$(POD_NAME).{{ $domain }}:{{ int .port }}/{{ .group }}{{ end }}
- --initial-advertise-peer-urls={{ $peer }}://$(POD_NAME).{{ $domain }}:2380
- --initial-cluster={{ include "quorate.initialCluster" . }}
- --auto-join
{{- if .Values.zookeeper }}
- {{ printf "--listen-zookeeper-urls=%s" (include "quorate.zookeeperUrls" .) | quote }}
{{- end }}
{{- if (.Values.zookeeperSasl).secret }}
- --zookeeper-jaas-file=/sasl/jaas.conf
{{- end }}
{{- if (.Values.zookeeperSasl).kerberos }}
- --zookeeper-krb5-conf=/sasl/krb5.conf
{{- end }}
{{- if .Values.tls.serverSecret }}
- --cert-file=/tls/server/tls.crt
- --key-file=/tls/server/tls.key
{{- end }}
{{- if .Values.tls.clientSecret }}
- --trusted-ca-file=/tls/server/ca.crt
- --client-cert-auth
{{- end }}
{{- if include "quorate.peerCertificate" . }}
- --peer-cert-file=/tls/peer/tls.crt
- --peer-key-file=/tls/peer/tls.key
- --peer-trusted-ca-file=/tls/peer/ca.crt
{{- end }}
{{- range $flag, $value := .Values.flags }}
{{- if not (kindIs "invalid" $value) }}
{{- /* Helm would print a large number as 8e+09. */}}
- {{ printf "--%s=%s" $flag (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.nodeEnv" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- {name: QUORATE_DATA_DIR, value: /data/node}
- {name: REJOIN_SECONDS, value: {{ mul 2 .Values.shrink.timeoutSeconds | quote }}}
{{ include "quorate.stateEnv" (list . "FOUNDED" "founded") }}
{{ include "quorate.stateEnv" (list . "WAS_READY" "wasReady") }}
# Kubernetes copies this label from the machine. A zone in flags or env overrides it.
- name: QUORATE_DEFAULT_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
{{- if eq (.Values.compiler | default "") "quick" }}
- {name: QUORATE_COMPILER, value: quick}
{{- end }}
{{- if (.Values.zones).configMap }}
- {name: ZONES, value: /zones}
- name: MACHINE
  valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
{{- end }}
{{- if .Values.restore.claim }}
- {name: RESTORES, value: "true"}
{{- end }}
# The rest of the grace period is for the stop itself.
- {name: QUORATE_DEFAULT_STOP_WAIT, value: {{ sub (.Values.terminationGracePeriodSeconds | default 120) 20 }}s}
- name: QUORATE_DEFAULT_ENDPOINTS
  value: {{ include "quorate.clientScheme" . }}://$(POD_NAME).{{ include "quorate.domain" . }}:2379
{{- end }}

{{- define "quorate.nodeMounts" -}}
- {name: data, mountPath: /data}
{{- if .Values.tls.serverSecret }}
- {name: server-tls, mountPath: /tls/server, readOnly: true}
{{- end }}
{{- if include "quorate.peerCertificate" . }}
- {name: peer-tls, mountPath: /tls/peer, readOnly: true}
{{- end }}
{{- if (.Values.zookeeperSasl).secret }}
{{- /* With a subPath, Kubernetes would not update the files. */}}
- {name: sasl, mountPath: /sasl, readOnly: true}
{{- end }}
{{- if (.Values.zones).configMap }}
- {name: zones, mountPath: /zones, readOnly: true}
{{- end }}
{{- end }}

{{/*
Only a node that hangs is restarted, because a restart repairs neither a lost quorum nor a damaged file. Such a node
cannot wait for its turn to stop, so it gets a short grace period.
*/}}
{{- define "quorate.probes" -}}
startupProbe:
  httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 300
  terminationGracePeriodSeconds: 30
livenessProbe:
  httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  terminationGracePeriodSeconds: 30
readinessProbe:
  httpGet: {path: "/readyz?rollout", port: metrics}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 3
{{- end }}

{{- define "quorate.restoreArgs" -}}
{{- $pod := printf "%s-0" (include "quorate.name" .) }}
- {{ printf "/backups/%s" .Values.restore.backup | quote }}
- {{ printf "%s/%s" .Values.restore.claim .Values.restore.backup | quote }}
- --name={{ $pod }}
- --initial-advertise-peer-urls={{ include "quorate.peerScheme" . }}://{{ $pod }}.{{ include "quorate.domain" . }}:2380
- --initial-cluster={{ include "quorate.initialCluster" . }}
- --initial-cluster-token=$(POD_UID)
{{- if not (kindIs "invalid" .Values.restore.bumpRevision) }}
- --bump-revision={{ int64 .Values.restore.bumpRevision }}
{{- if int64 .Values.restore.bumpRevision }}
- --mark-compacted
{{- end }}
{{- end }}
{{- with .Values.restore.accept }}
- --accept={{ . }}
{{- end }}
{{- with .Values.flags.protocol }}
- {{ printf "--protocol=%s" . | quote }}
{{- end }}
{{- end }}

{{- define "quorate.restoreEnv" -}}
- name: POD_UID
  valueFrom: {fieldRef: {fieldPath: metadata.uid}}
{{ include "quorate.stateEnv" (list . "FOUNDED" "founded") }}
- {name: QUORATE_DATA_DIR, value: /data/node}
{{- end }}
