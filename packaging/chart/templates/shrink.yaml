{{- /* The drain gets half of the time, so that the job can say why it has failed. */}}
{{- $seconds := int .Values.shrink.timeoutSeconds -}}
# Removes surplus members while their pods still run, so that the cluster keeps its quorum.
{{ include "quorate.hookJob" (dict "root" . "component" "shrink" "logsIn" true "hook" "pre-upgrade,pre-rollback" "seconds" $seconds "retries" 2
      "args" (list (include "quorate.name" .) (include "quorate.domain" .) (int .Values.replicas) (div $seconds 2))) }}
