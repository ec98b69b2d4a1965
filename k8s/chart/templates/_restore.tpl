{{- /* Takes a list of the root context and "verify" or "restore", and returns the spec of that job. Both replay the same
archive with the same keys, and only the second has the volume of pod 0. */ -}}
{{- define "holdfast.restoreJob" -}}
{{- $task := last . }}
{{- $restores := eq $task "restore" }}
{{- with first . }}
{{- $name := include "holdfast.name" . }}
{{- $secrets := pick (include "holdfast.secrets" . | fromYaml) "encryption" "s3" "s3-ca" }}
{{- $options := default "" .Values.restore.options }}
{{- $flags := dict }}
{{- range $flag, $value := include "holdfast.flags" . | fromJson }}
{{- if or (regexMatch "^(archive|archive-s3-.*|encryption-key-.*)$" $flag) (and $restores (eq $flag "wal-dir")) }}{{ $_ := set $flags $flag $value }}{{ end }}
{{- end }}
{{- if $secrets.encryption }}{{ $_ := set $flags "encryption-key-file" (printf "/etc/holdfast/encryption/%s" .Values.encryption.key) }}{{ end }}
{{- if not $restores }}
{{- $options = regexReplaceAll "--bump-revision[= ]+\\S+" $options "" }}
{{- end }}
{{- if not (and $flags.archive (include "holdfast.automatic" .)) }}
{{- fail "a restore requires a WAL archive and automatic membership: set preset=production or flags.archive" }}
{{- end -}}
backoffLimit: 0
template:
  metadata:
    labels: {{ include "holdfast.forJobs" .Values.podLabels | fromJson | merge (dict $task $name) | toJson }}
    annotations: {{ include "holdfast.forJobs" .Values.podAnnotations }}
  spec:
    {{- include "holdfast.pod" . | nindent 4 }}
    # The volume must be created where the member can run.
    affinity: {{ pick (default dict .Values.affinity) "nodeAffinity" | toJson }}
    restartPolicy: Never
    containers:
      - name: {{ $task }}
        {{- include "holdfast.container" . | nindent 8 }}
        args:
          - snapshot
          {{- if $restores }}
          - restore
          - --name={{ $name }}-0
          - {{ get (include "holdfast.flags" . | fromJson) "data-dir" | default "/var/lib/holdfast/data" | printf "--data-dir=%s" | quote }}
          - --initial-advertise-peer-urls={{ include "holdfast.scheme" (list . "peer") }}://{{ $name }}-0.{{ include "holdfast.domain" . }}:2380
          - --initial-cluster-token=$(POD_UID)
          - --mark-compacted
          {{- else }}
          - extract
          - /var/lib/holdfast/verified.db
          {{- end }}
          {{- include "holdfast.arguments" $flags | indent 10 }}
          {{- range splitList " " $options | compact }}
          - {{ quote . }}
          {{- end }}
        env:
          - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
          {{- with .Values.extraEnv }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
        volumeMounts:
          {{- include "holdfast.storageMounts" . | nindent 10 }}
          {{- include "holdfast.mounts" $secrets | nindent 10 }}
          {{- with .Values.extraVolumeMounts }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
    volumes:
      {{- if $restores }}
      - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
      {{- else }}
      - {name: data, emptyDir: {}}
      {{- end }}
      {{- include "holdfast.volumes" $secrets | nindent 6 }}
      {{- include "holdfast.otherVolumes" . | indent 6 }}
{{- end }}
{{- end -}}
