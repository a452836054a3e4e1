{{- if (.Values.serviceAccount).create }}
{{- $metadata := include "quorate.metadata" (dict "root" . "annotations" .Values.serviceAccount.annotations) | fromYaml }}
{{- $_ := set $metadata "name" (include "quorate.serviceAccount" .) -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $metadata }}
automountServiceAccountToken: false
{{- end }}
