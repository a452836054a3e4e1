{{- include "quorate.check" . }}
{{- $name := include "quorate.name" . }}
{{- $domain := include "quorate.domain" . }}
{{- $client := include "quorate.clientScheme" . }}
{{- $peer := include "quorate.peerScheme" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    quorate.io/peers: {{ $peer }}://*.{{ $domain }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No node is ready without a quorum, so none may wait for another. Updates still restart one pod at a time.
  podManagementPolicy: Parallel
  # With Delete, kubectl scale --replicas=0 would destroy the data.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {{- include "quorate.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.nodeLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      affinity:
        podAntiAffinity:
          {{- $labels := include "quorate.nodeLabels" . | fromYaml }}
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $term }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{ toJson $term }}
          {{- end }}
      {{- $spread := include "quorate.zoneSpread" . }}
      {{- if .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
      {{- else if ne $spread "none" }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq $spread "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{- include "quorate.nodeLabels" . | nindent 14 }}
      {{- end }}
      {{- if .Values.restore.claim }}
      initContainers:
        - name: restore
          {{- include "quorate.container" (list . "restore") | nindent 10 }}
          args:
            - {{ printf "/backups/%s" .Values.restore.backup | quote }}
            - --name={{ $name }}-0
            - --initial-advertise-peer-urls={{ $peer }}://{{ $name }}-0.{{ $domain }}:2380
            - --initial-cluster={{ include "quorate.initialCluster" . }}
            - --initial-cluster-token=$(POD_UID)
            {{- with .Values.flags.protocol }}
            - {{ printf "--protocol=%s" . | quote }}
            {{- end }}
          env:
            - name: POD_UID
              valueFrom: {fieldRef: {fieldPath: metadata.uid}}
            - {name: QUORATE_DATA_DIR, value: /data/node}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: backups, mountPath: /backups, readOnly: true}
      {{- end }}
      containers:
        - name: quorate
          {{- include "quorate.container" (list . "start") | nindent 10 }}
          args:
            - --name=$(POD_NAME)
            - --listen-client-urls={{ $client }}://0.0.0.0:2379{{ range .Values.groupPorts }},{{ $client }}://0.0.0.0:{{ int .port }}/{{ .group }}{{ end }}
            - --listen-peer-urls={{ $peer }}://0.0.0.0:2380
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
            {{- if .Values.tls.peerSecret }}
            - --peer-cert-file=/tls/peer/tls.crt
            - --peer-key-file=/tls/peer/tls.key
            - --peer-trusted-ca-file=/tls/peer/ca.crt
            {{- end }}
            {{- range $flag, $value := .Values.flags }}
            {{- /* Helm would print a large number as 8e+09. */}}
            - {{ printf "--%s=%s" $flag (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: QUORATE_DATA_DIR, value: /data/node}
            - {name: REJOIN_SECONDS, value: {{ mul 2 .Values.shrink.timeoutSeconds | quote }}}
            # Kubernetes copies this label from the machine. A zone in flags or env overrides it.
            - name: QUORATE_DEFAULT_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- if (.Values.zones).configMap }}
            - {name: ZONES, value: /zones}
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
            {{- range .Values.groupPorts }}
            - {name: group-{{ int .port }}, containerPort: {{ int .port }}}
            {{- end }}
            {{- range .Values.zookeeper }}
            - {name: zookeeper-{{ int .port }}, containerPort: {{ int .port }}}
            {{- end }}
          # Only a node that hangs is restarted. A restart repairs neither a lost quorum nor a damaged file.
          startupProbe:
            httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.serverSecret }}
            - {name: server-tls, mountPath: /tls/server, readOnly: true}
            {{- end }}
            {{- if .Values.tls.peerSecret }}
            - {name: peer-tls, mountPath: /tls/peer, readOnly: true}
            {{- end }}
            {{- if (.Values.zookeeperSasl).secret }}
            {{- /* With a subPath, Kubernetes would not update the files. */}}
            - {name: sasl, mountPath: /sasl, readOnly: true}
            {{- end }}
            {{- if (.Values.zones).configMap }}
            - {name: zones, mountPath: /zones, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with .Values.tls.serverSecret }}
        - name: server-tls
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- with .Values.tls.peerSecret }}
        - name: peer-tls
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- with (.Values.zookeeperSasl).secret }}
        - name: sasl
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- with (.Values.zones).configMap }}
        - name: zones
          configMap: {name: {{ quote . }}}
        {{- end }}
        {{- with .Values.restore.claim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}, readOnly: true}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
