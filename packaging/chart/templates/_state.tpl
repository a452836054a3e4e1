{{/*
What the chart knows about its values and about the installed release. A condition is true if its text is not empty.
Tools that only render the chart, such as Argo CD, find no installed release.
*/}}

{{- define "quorate.usesApi" -}}
{{ if ne (toString (.Values.rbac).create) "false" }}true{{ end }}
{{- end }}

{{- define "quorate.verifies" -}}
{{ if ne (toString (.Values.verify).enabled) "false" }}true{{ end }}
{{- end }}

{{/* The data of the installed ConfigMap of state.yaml, as JSON. */}}
{{- define "quorate.installed" -}}
{{ (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-state" (include "quorate.name" .))).data | default dict | toJson }}
{{- end }}

{{/* safe or legacy. An upgrade keeps it, so that it cuts off no client, and leaves no pod without a host. */}}
{{- define "quorate.defaults" -}}
{{ .Values.defaults | default (include "quorate.installed" . | fromJson).defaults | default "safe" }}
{{- end }}

{{/* The value of tls.peers. */}}
{{- define "quorate.peers" -}}
{{- if .Values.tls.peers }}{{ .Values.tls.peers }}
{{- else if .Values.tls.peerSecret }}required
{{- else }}{{ (include "quorate.installed" . | fromJson).peers | default (eq (include "quorate.defaults" .) "safe" | ternary "required" "none") }}
{{- end }}
{{- end }}

{{/* The number of a value of tls.peers. Pods can talk to each other if their numbers differ by at most one. */}}
{{- define "quorate.peerStep" -}}
{{ get (dict "none" 0 "optional" 1 "preferred" 2 "required" 3) . }}
{{- end }}

{{/* Where the certificate of the peers comes from: given or generated. It is empty without TLS. */}}
{{- define "quorate.peerCertificate" -}}
{{ if ne (include "quorate.peers" .) "none" }}{{ if .Values.tls.peerSecret }}given{{ else }}generated{{ end }}{{ end }}
{{- end }}

{{/* A variable with a key of the ConfigMap, as it is when the container starts. Takes the root, the name and the key. */}}
{{- define "quorate.stateEnv" -}}
- name: {{ index . 1 }}
  valueFrom: {configMapKeyRef: {name: {{ include "quorate.name" (first .) }}-state, key: {{ last . }}, optional: true}}
{{- end }}

{{/* The option with which a job records that the cluster exists. restore.sh compares its text. */}}
{{- define "quorate.record" -}}
--record={{ include "quorate.name" . }}-state={{ with .Values.restore.claim }}{{ . }}/{{ $.Values.restore.backup }}{{ else }}true{{ end }}
{{- end }}

{{- define "quorate.zoneSpread" -}}
{{ (.Values.zones).spread | default "preferred" }}
{{- end }}

{{/*
The pods that have a host but cannot start, so that new settings may repair them. An upgrade may begin while these are
down, because the repair job replaces them, and the next pod delays its stop meanwhile.
*/}}
{{- define "quorate.repairablePods" -}}
{{- if include "quorate.usesApi" . }}
{{- range until (int .Values.replicas) }}
{{- with lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" (include "quorate.name" $) .) }}
{{- $node := dict }}
{{- range (.status).containerStatuses }}{{ if eq .name "quorate" }}{{ $node = . }}{{ end }}{{ end }}
{{- if and $node (not $node.started) }}{{ .metadata.name }} {{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The bytes of a quantity such as 1.5Gi. */}}
{{- define "quorate.bytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
{{- mulf (trimSuffix $unit (toString .) | float64) (get $units $unit | default 1) | int64 }}
{{- end }}
