{{- if include "quorate.usesApi" . }}
{{- $name := include "quorate.name" . }}
{{- $metadata := include "quorate.metadata" (dict "root" . "suffix" "rollout") }}
{{- /* A job cannot change, so each upgrade gets a new one. Tools that only render the chart have no revisions. */}}
{{- $version := list .Release.Revision .Chart.Version .Values | toJson | sha256sum | trunc 8 -}}
# Replaces failed pods that would block the rollout. It is no hook, because Helm runs a hook either before the
# StatefulSet changes, or with --wait only after all pods are ready.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "quorate.metadata" (dict "root" . "suffix" (printf "repair-%s" $version)) | nindent 2 }}
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 0
  template:
    {{- include "quorate.clientPod" (dict "root" . "component" "repair" "usesApi" true "args" (list (printf "statefulsets/%s" $name))) | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- $metadata | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get]}
  - {apiGroups: [apps], resources: [deployments], resourceNames: [{{ $name }}-archive], verbs: [get]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
    resourceNames:
      {{- range until (int .Values.replicas) }}
      - {{ $name }}-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-rollout}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-rollout, namespace: {{ quote .Release.Namespace }}}
{{- end }}
