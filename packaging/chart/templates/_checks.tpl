{{/* Refuses values that values.schema.json cannot judge, or cannot explain. */}}
{{- define "quorate.check" -}}
{{- $name := include "quorate.name" . }}
{{- $replicas := int .Values.replicas }}
{{- if or (lt $replicas 1) (eq $replicas 2) (gt $replicas 64) }}
{{- fail (printf "replicas is %d: use 1, or 3 to 64. Two nodes tolerate no failure" $replicas) }}
{{- end }}
{{- if or (gt (len $name) 45) (not (regexMatch "^[a-z][a-z0-9-]*$" $name)) }}
{{- fail (printf "the name %s must begin with a letter, and have at most 45 characters and no dot: choose another release name" $name) }}
{{- end }}
{{- if regexMatch "@|:[^/]*$" .Values.image.repository }}
{{- fail (printf "image.repository is %s: move its version to image.tag" .Values.image.repository) }}
{{- end }}
{{- if not (regexMatch "^([A-Za-z0-9_][A-Za-z0-9_.-]*(@sha256:[0-9a-f]{64})?)?$" (.Values.image.tag | default "")) }}
{{- fail (printf "image.tag is %s: write it as %s, or with a digest as %s@sha256:DIGEST" .Values.image.tag .Chart.AppVersion .Chart.AppVersion) }}
{{- end }}
{{- if and .Values.tls.clientSecret (not .Values.tls.serverSecret) }}
{{- fail "tls.clientSecret needs TLS on the client port: set tls.serverSecret too" }}
{{- end }}
{{- if and .Values.restore.claim (ne $replicas 1) }}
{{- fail "restore.claim needs replicas=1: restore one node, then upgrade with more replicas and an empty restore.claim" }}
{{- end }}
{{- if and .Values.topologySpreadConstraints (eq (include "quorate.zoneSpread" .) "required") }}
{{- fail "topologySpreadConstraints takes the place of zones.spread=required: set only one of them" }}
{{- end }}
{{- $ports := list }}
{{- range .Values.zookeeper }}
{{- if has (int .port) $ports }}
{{- fail (printf "zookeeper has the port %d twice: give each group a port of its own" (int .port)) }}
{{- end }}
{{- if and .tls (not $.Values.tls.serverSecret) }}
{{- fail "a port in zookeeper has tls: true, which needs tls.serverSecret" }}
{{- end }}
{{- $ports = append $ports (int .port) }}
{{- end }}
{{- range .Values.groupPorts }}
{{- if has (int .port) $ports }}
{{- fail (printf "groupPorts has the port %d, which is in use: give each group a port of its own" (int .port)) }}
{{- end }}
{{- $ports = append $ports (int .port) }}
{{- end }}
{{- $sasl := .Values.zookeeperSasl | default dict }}
{{- if and $sasl.secret (not .Values.zookeeper) }}
{{- fail "zookeeperSasl.secret needs a port for ZooKeeper's clients: set zookeeper too" }}
{{- end }}
{{- if and $sasl.kerberos (not $sasl.secret) }}
{{- fail "zookeeperSasl.kerberos needs the JAAS file, the keytab and krb5.conf: set zookeeperSasl.secret too" }}
{{- end }}
{{- range $flag, $_ := .Values.flags }}
{{- if and $sasl.secret (has $flag (list "zookeeper-jaas-file" "zookeeper-krb5-conf")) }}
{{- fail (printf "zookeeperSasl sets --%s: remove it from flags" $flag) }}
{{- end }}
{{- if hasPrefix "-" $flag }}
{{- fail (printf "flags has the key %s: leave out the dashes at its beginning" $flag) }}
{{- end }}
{{- if regexMatch "^(name|data-dir|auto-join|initial-.*|(listen|advertise)-.*-urls)$" $flag }}
{{- fail (printf "the chart manages --%s itself: remove it from flags" $flag) }}
{{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $peers := printf "%s://*.%s" (include "quorate.peerScheme" $) (include "quorate.domain" $) }}
{{- $installed := dig "metadata" "annotations" "quorate.io/peers" $peers . }}
{{- if ne $installed $peers }}
{{- fail (printf "the nodes know each other as %s, not as %s: keep tls.peerSecret and clusterDomain, or restore a backup into a new release" $installed $peers) }}
{{- end }}
{{- end }}
{{- end }}
