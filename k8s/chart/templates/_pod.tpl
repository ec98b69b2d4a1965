{{- /* What the pods of members and of the jobs have in common. */ -}}
{{- define "holdfast.pod" -}}
serviceAccountName: {{ include "holdfast.serviceAccount" . }}
automountServiceAccountToken: false
# A Service called holdfast or etcd would set variables that read as flags.
enableServiceLinks: false
{{- /* OpenShift assigns the IDs from the namespace's range, and rejects the defaults. */}}
{{- $security := deepCopy (default dict .Values.podSecurityContext) }}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- range $field := list "runAsUser" "runAsGroup" "fsGroup" }}
{{- if eq (int (get $security $field)) 10001 }}
{{- $_ := unset $security $field }}
{{- end }}
{{- end }}
{{- end }}
securityContext: {{ toJson $security }}
{{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* Takes podLabels or podAnnotations, and returns as JSON those that disable a sidecar or make it native. Any other
sidecar would keep a job from completing. */ -}}
{{- define "holdfast.forJobs" -}}
{{- $kept := dict }}
{{- range $name, $value := . }}
{{- if regexMatch "(?i)native-?sidecar=|(inject|sidecar|dataplane-mode|dapr.io/enabled).*=(false|disabled|none)$" (printf "%s=%v" $name $value) }}
{{- $_ := set $kept $name (toString $value) }}
{{- end }}
{{- end }}
{{- toJson $kept }}
{{- end -}}

{{- define "holdfast.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion | list | include "holdfast.flagValue" }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{ toJson .Values.securityContext }}
resources: {{ toJson .Values.resources }}
{{- end -}}

{{- /* How the command line inside a pod reaches the cluster. */ -}}
{{- define "holdfast.clientVariables" -}}
- {name: HOLDFAST_ENDPOINTS, value: {{ include "holdfast.endpoints" . | quote }}}
{{- if (include "holdfast.secrets" . | fromYaml).client }}
- {name: HOLDFAST_CACERT, value: /etc/holdfast/client/ca.crt}
- {name: HOLDFAST_CERT, value: /etc/holdfast/client/tls.crt}
- {name: HOLDFAST_KEY, value: /etc/holdfast/client/tls.key}
{{- end }}
{{- if include "holdfast.secured" . }}
- {name: HOLDFAST_USER, value: root}
- {name: HOLDFAST_PASSWORD_FILE, value: /etc/holdfast/auth/{{ .Values.auth.key }}}
{{- end }}
{{- end -}}

{{- /* Takes a list of one value. Uses toJson, because Helm prints large numbers with an exponent. */ -}}
{{- define "holdfast.flagValue" -}}
{{ ternary (first .) (toJson (first .)) (kindIs "string" (first .)) }}
{{- end -}}

{{- define "holdfast.arguments" -}}
{{- range $flag, $value := . }}
- {{ printf "--%s=%s" $flag (include "holdfast.flagValue" (list $value)) | quote }}
{{- end }}
{{- end -}}

{{- /* Both take a selection of holdfast.secrets. */ -}}
{{- define "holdfast.volumes" -}}
- {name: temporary, emptyDir: {}}
{{- range $folder, $secret := . }}
- {name: {{ $folder }}, secret: {secretName: {{ quote $secret }}, defaultMode: 0440}}
{{- end }}
{{- end -}}

{{- define "holdfast.mounts" -}}
- {name: temporary, mountPath: /tmp}
{{- range $folder, $secret := . }}
- {name: {{ $folder }}, mountPath: /etc/holdfast/{{ $folder }}, readOnly: true}
{{- end }}
{{- end -}}

{{- define "holdfast.storageMounts" -}}
- {name: data, mountPath: /var/lib/holdfast}
{{- if include "holdfast.backupClaim" . }}
- {name: backups, mountPath: /var/backups/holdfast}
{{- end }}
{{- end -}}

{{- define "holdfast.otherVolumes" -}}
{{- with include "holdfast.backupClaim" . }}
- {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "holdfast.dataClaim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.storage.size }}
{{- end -}}
