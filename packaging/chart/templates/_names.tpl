{{/* The name of the StatefulSet and of the clients' Service. The default alerts select jobs by the word quorate. */}}
{{- define "quorate.name" -}}
{{- if contains "quorate" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-quorate{{ end -}}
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
{{ if .Values.tls.peerSecret }}https{{ else }}http{{ end }}
{{- end }}

{{/*
The first three nodes found the cluster, and the others join it. So the flags are the same for three and more
replicas, and scaling restarts no node.
*/}}
{{- define "quorate.initialCluster" -}}
{{- $founders := list }}
{{- range until (min 3 .Values.replicas | int) }}
{{- $pod := printf "%s-%d" (include "quorate.name" $) . }}
{{- $url := printf "%s://%s.%s:2380" (include "quorate.peerScheme" $) $pod (include "quorate.domain" $) }}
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
{{- if .tls }}tls{{ else }}tcp{{ end }}://0.0.0.0:{{ int .port }}/{{ .group }}
{{- with .user }}?user={{ urlquery . | replace "+" "%20" }}{{ end }}
{{- end }}
{{- end }}
