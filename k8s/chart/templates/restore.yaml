{{- /* Restores pod 0's volume as a cluster of one member, which the other pods then join. */}}
{{- if dig "restore" "enabled" false .Values.AsMap }}
{{- $name := include "holdfast.name" . }}
{{- $secrets := pick (include "holdfast.secrets" . | fromYaml) "encryption" "s3" }}
{{- if int .Values.replicas }}
{{- fail "restore.enabled requires replicas=0: stop the members for the restore, and set restore.enabled=false to start them" }}
{{- end }}
{{- $options := default "" .Values.restore.options }}
{{- $flags := ternary dict (dict "bump-revision" "1000000000") (contains "--bump-revision" $options) }}
{{- range $flag, $value := include "holdfast.flags" . | fromJson }}
{{- if regexMatch "^(archive|archive-s3-.*|encryption-key-.*|wal-dir)$" $flag }}{{ $_ := set $flags $flag $value }}{{ end }}
{{- end }}
{{- if $secrets.encryption }}{{ $_ := set $flags "encryption-key-file" (printf "/etc/holdfast/encryption/%s" .Values.encryption.key) }}{{ end }}
{{- if not (and $flags.archive (include "holdfast.automatic" .)) }}
{{- fail "restore.enabled requires a WAL archive and automatic membership: set preset=production or flags.archive" }}
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  {{- include "holdfast.metadata" . | nindent 2 }}
  {{- include "holdfast.kept" . | nindent 2 }}
spec:
  {{- include "holdfast.dataClaim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so each attempt has its own.
  name: {{ trunc 48 $name }}-restore-{{ .Release.Revision }}
  {{- include "holdfast.metadata" . | nindent 2 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {restore: {{ quote $name }}}
      annotations: {{ pick (default dict .Values.podAnnotations) "sidecar.istio.io/nativeSidecar" | toJson }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      # The volume must be created where the member can run.
      affinity: {{ pick (default dict .Values.affinity) "nodeAffinity" | toJson }}
      restartPolicy: Never
      containers:
        - name: restore
          {{- include "holdfast.container" . | nindent 10 }}
          args:
            - snapshot
            - restore
            - --name={{ $name }}-0
            - --data-dir=/var/lib/holdfast/data
            - --initial-advertise-peer-urls={{ include "holdfast.scheme" (list . "peer") }}://{{ $name }}-0.{{ include "holdfast.domain" . }}:2380
            - --initial-cluster-token=$(POD_UID)
            - --mark-compacted
            {{- include "holdfast.arguments" $flags | indent 12 }}
            {{- range splitList " " $options | compact }}
            - {{ quote . }}
            {{- end }}
          env:
            - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          volumeMounts:
            {{- include "holdfast.storageMounts" . | nindent 12 }}
            {{- include "holdfast.mounts" $secrets | nindent 12 }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
        {{- include "holdfast.volumes" $secrets | nindent 8 }}
        {{- include "holdfast.otherVolumes" . | indent 8 }}
{{- end }}
