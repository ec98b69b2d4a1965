{{- /* Enables authentication in a cluster that was not secured from the start. */}}
{{- if and .Values.auth.existingSecret (int .Values.replicas) (not (include "holdfast.secured" .)) }}
{{- $secrets := pick (include "holdfast.secrets" . | fromYaml) "client" "auth" }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "holdfast.name" . }}-auth
  {{- include "holdfast.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 6
  template:
    metadata:
      labels: {{ include "holdfast.forJobs" .Values.podLabels }}
      annotations: {{ include "holdfast.forJobs" .Values.podAnnotations }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: auth
          {{- include "holdfast.container" . | nindent 10 }}
          args: [auth, init, --command-timeout=2m, "--new-password-file=/etc/holdfast/auth/{{ .Values.auth.key }}"]
          env:
            {{- include "holdfast.clientVariables" . | nindent 12 }}
          volumeMounts:
            {{- include "holdfast.mounts" $secrets | nindent 12 }}
      volumes:
        {{- include "holdfast.volumes" $secrets | nindent 8 }}
{{- end }}
