{{/* What the pods of nodes and jobs have in common. */}}
{{- define "quorate.pod" -}}
automountServiceAccountToken: false
# The variables of a Service called quorate would be taken for flags.
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* A container that runs a script. Takes the root context and the name of the script. */}}
{{- define "quorate.container" -}}
{{- $ := index . 0 }}
{{- $script := index . 1 -}}
image: {{ printf "%s:%s" $.Values.image.repository ($.Values.image.tag | default $.Chart.AppVersion) | quote }}
imagePullPolicy: {{ $.Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
terminationMessagePolicy: FallbackToLogsOnError
command:
  - sh
  - -c
  - |
    {{- $.Files.Get (printf "scripts/%s.sh" $script) | trim | nindent 4 }}
  - {{ $script }}
{{- end }}

{{/* The variables with which a job connects and logs in. */}}
{{- define "quorate.jobEnv" -}}
{{- if .Values.tls.serverSecret }}
- {name: ETCDCTL_CACERT, value: /tls/ca.crt}
{{- end }}
{{- if .Values.tls.clientSecret }}
- {name: ETCDCTL_CERT, value: /tls/tls.crt}
- {name: ETCDCTL_KEY, value: /tls/tls.key}
{{- end }}
{{- with .Values.auth.rootPasswordSecret }}
- {name: ETCDCTL_USER, value: root}
- name: ETCDCTL_PASSWORD
  valueFrom:
    secretKeyRef: {name: {{ quote . }}, key: password}
{{- end }}
{{- end }}

{{/* The files for these variables. A job does not get the key of the nodes. */}}
{{- define "quorate.jobTlsVolume" -}}
- name: tls
  projected:
    defaultMode: 0440
    sources:
      - secret:
          name: {{ quote .Values.tls.serverSecret }}
          items: [{key: ca.crt, path: ca.crt}]
      {{- with .Values.tls.clientSecret }}
      - secret:
          name: {{ quote . }}
          items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]
      {{- end }}
{{- end }}

{{/* After --reuse-values, a release of an earlier chart has no value zones. */}}
{{- define "quorate.zoneSpread" -}}
{{ (.Values.zones).spread | default "preferred" }}
{{- end }}

{{/* The pod of a job that calls the nodes. Takes the root context, the name of the script, and its arguments. */}}
{{- define "quorate.clientPod" -}}
{{- $ := index . 0 }}
{{- $script := index . 1 -}}
metadata:
  labels:
    {{- include "quorate.instanceLabels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $script }}
spec:
  {{- include "quorate.pod" $ | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: {{ $script }}
      {{- include "quorate.container" (list $ $script) | nindent 6 }}
      args: {{ slice . 2 | toStrings | toJson }}
      env:
        - name: QUORATE_ENDPOINTS
          value: {{ include "quorate.endpoints" $ }}
        {{- include "quorate.jobEnv" $ | trim | nindent 8 }}
      resources: {{ toJson $.Values.jobResources }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $.Values.tls.serverSecret }}
        - {name: tls, mountPath: /tls, readOnly: true}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if $.Values.tls.serverSecret }}
    {{- include "quorate.jobTlsVolume" $ | nindent 4 }}
    {{- end }}
{{- end }}
