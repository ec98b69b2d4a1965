{{- $claim := include "holdfast.backupClaim" . }}
{{- if and $claim (not .Values.backups.existingClaim) }}
{{- $existing := lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim }}
{{- $volumes := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "holdfast.name" .) | dig "spec" "template" "spec" "volumes" list }}
{{- if and (has (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" $claim)) $volumes) (eq .Values.clusterState "new") }}
{{- if not $existing }}
{{- fail (printf "the claim %s is missing, and with it the record that this cluster has formed: set clusterState=existing to create it again, or uninstall the release to start an empty cluster" $claim) }}
{{- end }}
{{- end }}
{{- if and $existing (ne (get $existing.spec "storageClassName") (default "" .Values.backups.className)) }}
{{- fail (printf "Kubernetes cannot change the class of the claim %s: keep backups.className=%s, or create another claim and set backups.existingClaim" $claim $existing.spec.storageClassName) }}
{{- end }}
{{- /* A new claim is a hook, as the Secrets are, because "helm upgrade --force" cannot replace a claim that is bound. */}}
{{- if dig "metadata" "annotations" "helm.sh/hook" "" $existing }}
{{- $size := $existing.spec.resources.requests.storage }}
{{- if gt (include "holdfast.bytes" .Values.backups.size | int64) (include "holdfast.bytes" $size | int64) }}
{{- fail (printf "the claim %s has %s, and Helm does not change it: follow 'Expanding the volumes' in docs/operate/kubernetes.md" $claim $size) }}
{{- end }}
{{- else }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  # Without the usual labels, so that a selector for the members' claims does not match this one.
  namespace: {{ .Release.Namespace | quote }}
  {{- include "holdfast.kept" . | nindent 2 }}
    {{- if and (not $existing) (include "holdfast.seesCluster" .) }}
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: hook-failed
    # A client-side dry run takes the claim for a part of the release, and checks its owner.
    meta.helm.sh/release-name: {{ quote .Release.Name }}
    meta.helm.sh/release-namespace: {{ quote .Release.Namespace }}
  labels: {app.kubernetes.io/managed-by: Helm}
    {{- end }}
spec:
  accessModes: [ReadWriteMany]
  storageClassName: {{ required "preset=production needs a location for backups: set backups.className to a StorageClass with ReadWriteMany, backups.existingClaim, or flags.archive to an S3 bucket" .Values.backups.className | quote }}
  resources:
    requests:
      storage: {{ .Values.backups.size }}
{{- end }}
{{- end }}
