{{- $claim := include "holdfast.backupClaim" . }}
{{- if and $claim (not .Values.backups.existingClaim) }}
{{- $volumes := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "holdfast.name" .) | dig "spec" "template" "spec" "volumes" list }}
{{- if and (has (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" $claim)) $volumes) (eq .Values.clusterState "new") }}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) }}
{{- fail (printf "the claim %s is missing, and with it the record that this cluster has formed: set clusterState=existing to create it again, or uninstall the release to start an empty cluster" $claim) }}
{{- end }}
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  # No labels, so that a selector for the members' claims does not match this one.
  namespace: {{ .Release.Namespace | quote }}
  {{- include "holdfast.kept" . | nindent 2 }}
spec:
  accessModes: [ReadWriteMany]
  storageClassName: {{ required "preset=production needs a location for backups: set backups.className to a StorageClass with ReadWriteMany, backups.existingClaim, or flags.archive to an S3 bucket" .Values.backups.className | quote }}
  resources:
    requests:
      storage: {{ .Values.backups.size }}
{{- end }}
