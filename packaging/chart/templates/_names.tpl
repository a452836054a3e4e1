{{/* The name of the StatefulSet and of the clients' Service. */}}
{{- define "quorate.name" -}}
{{- $chart := .Values.nameOverride | default "quorate" }}
{{- .Values.fullnameOverride | default (contains $chart .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $chart)) }}
{{- end }}

{{/* The host of the clients' Service. */}}
{{- define "quorate.host" -}}
{{ include "quorate.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The domain in which each node has its name. */}}
{{- define "quorate.domain" -}}
{{ include "quorate.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "quorate.clientScheme" -}}
{{ if .Values.tls.serverSecret }}https{{ else }}http{{ end }}
{{- end }}

{{- define "quorate.peerScheme" -}}
{{ if has (include "quorate.peers" .) (list "preferred" "required") }}https{{ else }}http{{ end }}
{{- end }}

{{/*
The first three nodes found the cluster, and the others join it. So the flags are the same for three and more
replicas, and scaling restarts no node.
*/}}
{{- define "quorate.initialCluster" -}}
{{- $founders := list }}
{{- $scheme := include "quorate.peerScheme" . }}
{{- range until (min 3 .Values.replicas | int) }}
{{- $pod := printf "%s-%d" (include "quorate.name" $) . }}
{{- $url := printf "%s://%s.%s:2380" $scheme $pod (include "quorate.domain" $) }}
{{- $founders = append $founders (printf "%s=%s" $pod $url) }}
{{- end }}
{{- join "," $founders }}
{{- end }}

{{/* The client URLs of the first three nodes. */}}
{{- define "quorate.endpoints" -}}
{{- $urls := list }}
{{- range until (min 3 .Values.replicas | int) }}
{{- $host := printf "%s-%d.%s" (include "quorate.name" $) . (include "quorate.domain" $) }}
{{- $urls = append $urls (printf "%s://%s:2379" (include "quorate.clientScheme" $) $host) }}
{{- end }}
{{- join "," $urls }}
{{- end }}

{{- define "quorate.instanceLabels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "quorate.labels" -}}
{{ include "quorate.instanceLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* Selects the nodes, and not the pods of jobs. */}}
{{- define "quorate.nodeLabels" -}}
{{ include "quorate.instanceLabels" . }}
app.kubernetes.io/component: node
{{- end }}

{{/* The value of --listen-zookeeper-urls. In a user's name, the node takes "+" literally. */}}
{{- define "quorate.zookeeperUrls" -}}
{{- range $index, $each := .Values.zookeeper }}
{{- if $index }},{{ end }}
{{- if .tls }}tls{{ else }}tcp{{ end }}://0.0.0.0:{{ int .port }}{{ with .group }}/{{ . }}{{ end }}
{{- with .user }}?user={{ urlquery . | replace "+" "%20" }}{{ end }}
{{- end }}
{{- end }}

{{/* The metadata of an object. Takes a dict with "root", and optionally "suffix", "labels" and "annotations". */}}
{{- define "quorate.metadata" -}}
{{- $values := .root.Values -}}
name: {{ include "quorate.name" .root }}{{ with .suffix }}-{{ . }}{{ end }}
namespace: {{ quote .root.Release.Namespace }}
labels: {{ merge (include "quorate.labels" .root | fromYaml) (.labels | default dict) ($values.commonLabels | default dict) | toJson }}
{{- with merge (dict) (.annotations | default dict) ($values.commonAnnotations | default dict) }}
annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* The service account of the pods that do not call the Kubernetes API; empty for the namespace's default. */}}
{{- define "quorate.serviceAccount" -}}
{{- with .Values.serviceAccount }}{{ .name | default (.create | default false | ternary (include "quorate.name" $) "") }}{{ end }}
{{- end }}
