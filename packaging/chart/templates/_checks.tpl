{{/* Refuses values that values.schema.json cannot judge, or cannot explain. */}}
{{- define "quorate.check" -}}
{{- $name := include "quorate.name" . }}
{{- $replicas := int .Values.replicas }}
{{- if or (lt $replicas 1) (eq $replicas 2) (gt $replicas 64) }}
{{- fail (printf "replicas is %d: use 1, or 3 to 64. Two nodes tolerate no failure" $replicas) }}
{{- end }}
{{- if or (gt (len $name) 45) (not (regexMatch "^[a-z][a-z0-9-]*$" $name)) }}
{{- fail (printf "the name %s must begin with a letter, and have at most 45 characters and no dot: choose another release name" $name) }}
{{- end }}
{{- if regexMatch "@|:[^/]*$" .Values.image.repository }}
{{- fail (printf "image.repository is %s: move its version to image.tag" .Values.image.repository) }}
{{- end }}
{{- if not (regexMatch "^([A-Za-z0-9_][A-Za-z0-9_.-]*(@sha256:[0-9a-f]{64})?)?$" (.Values.image.tag | default "")) }}
{{- fail (printf "image.tag is %s: write it as %s, or with a digest as %s@sha256:DIGEST" .Values.image.tag .Chart.AppVersion .Chart.AppVersion) }}
{{- end }}
{{- if regexMatch "^v?0\\.[0-8]\\.[0-9]" (.Values.image.tag | default "") }}
{{- fail (printf "image.tag is %s, but this chart needs an image of 0.9.0 or later: change or clear image.tag" .Values.image.tag) }}
{{- end }}
{{- if and .Values.tls.clientSecret (not .Values.tls.serverSecret) }}
{{- fail "tls.clientSecret needs TLS on the client port: set tls.serverSecret too" }}
{{- end }}
{{- if and .Values.tls.peerSecret (eq (.Values.tls.peers | default "") "none") }}
{{- fail "tls.peerSecret has no effect with tls.peers=none: clear one of them" }}
{{- end }}
{{- if and .Values.restore.claim (ne $replicas 1) }}
{{- fail "restore.claim needs replicas=1: restore one node, then upgrade with more replicas and an empty restore.claim" }}
{{- end }}
{{- if and .Values.topologySpreadConstraints (eq (include "quorate.zoneSpread" .) "required") }}
{{- fail "topologySpreadConstraints takes the place of zones.spread=required: set only one of them" }}
{{- end }}
{{- $ports := list }}
{{- range .Values.zookeeper }}
{{- if has (int .port) $ports }}
{{- fail (printf "zookeeper has the port %d twice: give each group a port of its own" (int .port)) }}
{{- end }}
{{- if and .tls (not $.Values.tls.serverSecret) }}
{{- fail "a port in zookeeper has tls: true, which needs tls.serverSecret" }}
{{- end }}
{{- if and (not .group) (or .user (not .tls) (not $.Values.tls.clientSecret)) }}
{{- fail "a port in zookeeper without a group serves the tenant of each certificate's user: it needs tls: true and tls.clientSecret, and takes no user" }}
{{- end }}
{{- $ports = append $ports (int .port) }}
{{- end }}
{{- range .Values.groupPorts }}
{{- if has (int .port) $ports }}
{{- fail (printf "groupPorts has the port %d, which is in use: give each group a port of its own" (int .port)) }}
{{- end }}
{{- $ports = append $ports (int .port) }}
{{- end }}
{{- $sasl := .Values.zookeeperSasl | default dict }}
{{- if and $sasl.secret (not .Values.zookeeper) }}
{{- fail "zookeeperSasl.secret needs a port for ZooKeeper's clients: set zookeeper too" }}
{{- end }}
{{- if and $sasl.kerberos (not $sasl.secret) }}
{{- fail "zookeeperSasl.kerberos needs the JAAS file, the keytab and krb5.conf: set zookeeperSasl.secret too" }}
{{- end }}
{{- range $flag, $_ := .Values.flags }}
{{- if and $sasl.secret (has $flag (list "zookeeper-jaas-file" "zookeeper-krb5-conf")) }}
{{- fail (printf "zookeeperSasl sets --%s: remove it from flags" $flag) }}
{{- end }}
{{- if eq $flag "stop-wait" }}
{{- fail "the chart derives --stop-wait from terminationGracePeriodSeconds: set that value instead" }}
{{- end }}
{{- if hasPrefix "-" $flag }}
{{- fail (printf "flags has the key %s: leave out the dashes at its beginning" $flag) }}
{{- end }}
{{- if regexMatch "^(name|data-dir|auto-join|initial-.*|(listen|advertise)-.*-urls)$" $flag }}
{{- fail (printf "the chart manages --%s itself: remove it from flags" $flag) }}
{{- end }}
{{- end }}
{{- if and (.Values.archive).claim (regexMatch "^\\.|/" ((.Values.archive).directory | default "")) }}
{{- fail "archive.directory is the name of a directory in the claim: use no slash, and no dot at its beginning" }}
{{- end }}
{{- $upload := (.Values.archive).upload | default dict }}
{{- if or $upload.location $upload.secret }}
{{- if not .Values.archive.claim }}
{{- fail "archive.upload copies the continuous backup: set archive.claim too" }}
{{- else if not (hasPrefix "rclone:" ($upload.location | default "")) }}
{{- fail "archive.upload.location must look like rclone:REMOTE:BUCKET/PATH" }}
{{- else if not $upload.secret }}
{{- fail "archive.upload needs a secret with QUORATE_BACKUP_PASSPHRASE and rclone's settings: set archive.upload.secret" }}
{{- end }}
{{- end }}
{{- include "quorate.checkChange" . }}
{{- end }}

{{/* Refuses values that do not fit what is installed. Helm renders the chart before it runs any job. */}}
{{- define "quorate.checkChange" -}}
{{- $name := include "quorate.name" . }}
{{- $namespace := .Release.Namespace }}
{{- with lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- /* If no pod is ready, these values may be what has broken the release. */}}
{{- if (.status).readyReplicas }}
{{- $domain := include "quorate.domain" $ }}
{{- $known := dig "metadata" "annotations" "quorate.io/peers" $domain . | splitList "*." | last }}
{{- if ne $known $domain }}
{{- fail (printf "the nodes know each other in %s, not in %s, and cannot change that one at a time: keep clusterDomain" $known $domain) }}
{{- end }}
{{- $installed := include "quorate.installed" $ | fromJson }}
{{- $peers := include "quorate.peers" $ }}
{{- $before := include "quorate.peerStep" ($installed.peers | default $peers) | int }}
{{- $after := include "quorate.peerStep" $peers | int }}
{{- if gt (sub (max $before $after) (min $before $after)) 1 }}
{{- fail (printf "tls.peers would change from %s to %s, so restarted nodes could not talk to the others: see \"Turn on TLS later\" in docs/operations/kubernetes.md" $installed.peers $peers) }}
{{- end }}
{{- $certificate := include "quorate.peerCertificate" $ }}
{{- if and (gt (max $before $after) 1) (ne ($installed.certificate | default $certificate) $certificate) }}
{{- fail (printf "the nodes trust only the CA of their %s certificate: keep tls.peerSecret as it was, or see \"Turn on TLS later\" in docs/operations/kubernetes.md" $installed.certificate) }}
{{- end }}
{{- end }}

{{- $claim := first .spec.volumeClaimTemplates }}
{{- $size := $claim.spec.resources.requests.storage }}
{{- if ne (include "quorate.bytes" $size) (include "quorate.bytes" $.Values.storage.size) }}
{{- fail (printf "storage.size is %s, but the StatefulSet has %s, and Kubernetes cannot change that: keep the size, or see \"Enlarge the volumes\" in docs/operations/kubernetes.md" $.Values.storage.size $size) }}
{{- end }}
{{- $now := list ($claim.spec.storageClassName | default "") ($claim.metadata.annotations | default dict) }}
{{- if ne (toJson $now) (list ($.Values.storage.className | default "") ($.Values.storage.annotations | default dict) | toJson) }}
{{- fail (printf "Kubernetes cannot change storage.className or storage.annotations in a StatefulSet: keep them, or first run kubectl delete statefulset %s --cascade=orphan. The change then applies only to new claims" $name) }}
{{- end }}

{{- $restores := false }}
{{- range .spec.template.spec.initContainers }}{{ $restores = or $restores (eq .name "restore") }}{{ end }}
{{- $statuses := (lookup "v1" "Pod" $namespace (printf "%s-0" $name) | default dict).status | default dict }}
{{- $hasRestored := false }}
{{- range $statuses.initContainerStatuses }}
{{- if eq .name "restore" }}
{{- /* The second text is that of restore.sh for a volume that has data. */}}
{{- $hasRestored = or .ready (contains "the volume has other data" (toJson .)) }}
{{- end }}
{{- end }}
{{- if and $restores (not $hasRestored) (not $.Values.restore.claim) }}
{{- fail (printf "the restore has not succeeded, so clearing restore.claim would begin an empty cluster: see kubectl logs %s-0 --container restore, and upgrade with the right restore.claim and restore.backup" $name) }}
{{- end }}
{{- end }}

{{- if .Release.IsUpgrade }}
{{- range (lookup "apps/v1" "StatefulSet" $namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (hasKey (.metadata.annotations | default dict) "quorate.io/peers") (ne .metadata.name $name) (eq .spec.serviceName (printf "%s-nodes" .metadata.name)) (not (lookup "apps/v1" "StatefulSet" $namespace $name)) }}
{{- fail (printf "the name %s would begin an empty cluster in place of %s: keep nameOverride and fullnameOverride" $name .metadata.name) }}
{{- end }}
{{- end }}
{{- else if .Values.restore.claim }}
{{- range (lookup "v1" "PersistentVolumeClaim" $namespace "").items }}
{{- if and (regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name) (hasKey (.metadata.labels | default dict) "app.kubernetes.io/instance") }}
{{- fail (printf "the claim %s of an earlier release still exists, and its data would take the place of the backup: choose another release name, or delete all claims data-%s-N" .metadata.name $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
