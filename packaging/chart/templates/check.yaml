{{- $arguments := list (include "quorate.name" .) (include "quorate.domain" .) (int .Values.replicas) }}
{{- $job := dict "root" . "component" "check" "weight" -1 "seconds" 240 "retries" 2 -}}
# Stops an upgrade that would restart a pod while another one is down. It runs before members are removed. The pauses
# between its attempts give a starting pod half a minute.
{{ include "quorate.hookJob" (merge (dict "hook" "pre-upgrade" "args" (append $arguments (include "quorate.repairablePods" .))) $job) }}
---
# A rollback uses the job that was rendered for the earlier revision, so that job cannot know which pods fail now.
{{ include "quorate.hookJob" (merge (dict "hook" "pre-rollback" "args" $arguments) $job) }}
