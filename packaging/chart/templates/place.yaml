{{- if gt (int .Values.replicas) 9 }}
{{- $tenth := printf "%s-9.%s" (include "quorate.name" .) (include "quorate.domain" .) -}}
# Turns on placement in a large release. An upgrade does so before it adds pods, so that these do not copy all groups.
{{ include "quorate.hookJob" (dict "root" . "component" "place" "logsIn" true "seconds" 900 "retries" 2
      "hook" (.Release.IsInstall | ternary "post-install" "pre-upgrade")
      "args" (list (.Release.IsInstall | ternary "install" "upgrade") $tenth)) }}
{{- end }}
