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
