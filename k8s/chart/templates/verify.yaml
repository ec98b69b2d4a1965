{{- /* Replays the backups into a temporary volume. As a hook, it fails an upgrade before anything has changed. */}}
{{- if dig "restore" "verify" false .Values.AsMap }}
{{- $spec := include "holdfast.restoreJob" (list . "verify") }}
apiVersion: batch/v1
kind: Job
metadata:
  # Helm replaces the job of the last attempt, which "kubectl apply" cannot do.
  name: {{ include "holdfast.name" . | trunc 46 }}-verify{{ if not (include "holdfast.seesCluster" .) }}-{{ sha256sum $spec | trunc 8 }}{{ end }}
  {{- include "holdfast.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  ttlSecondsAfterFinished: 3600
  {{- $spec | nindent 2 }}
{{- end }}
