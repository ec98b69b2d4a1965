{{- /* Restores pod 0's volume as a cluster of one member, which the other pods then join. */}}
{{- if dig "restore" "enabled" false .Values.AsMap }}
{{- $name := include "holdfast.name" . }}
{{- if int .Values.replicas }}
{{- fail "restore.enabled requires replicas=0: stop the members for the restore, and set restore.enabled=false to start them" }}
{{- end }}
{{- $spec := include "holdfast.restoreJob" (list . "restore") }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  {{- include "holdfast.metadata" . | nindent 2 }}
    {{- include "holdfast.modeLabel" . | nindent 4 }}
  {{- include "holdfast.kept" . | nindent 2 }}
spec:
  {{- include "holdfast.dataClaim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so each attempt has its own. In "helm template", the revision is always 1.
  name: {{ trunc 46 $name }}-restore-{{ print .Release.Revision $spec | sha256sum | trunc 8 }}
  {{- include "holdfast.metadata" . | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
