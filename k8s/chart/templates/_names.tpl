{{- define "holdfast.name" -}}
{{- $usual := ternary .Release.Name (printf "%s-holdfast" .Release.Name) (contains "holdfast" .Release.Name) -}}
{{- /* Kubernetes appends 11 characters to a StatefulSet's name in a label of 63. */ -}}
{{- default $usual .Values.fullnameOverride | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{- define "holdfast.selector" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "holdfast.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "holdfast.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- /* For a claim that outlives the release. */ -}}
{{- define "holdfast.kept" -}}
annotations:
  helm.sh/resource-policy: keep
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end -}}

{{- /* What follows a pod's name in its host name. */ -}}
{{- define "holdfast.domain" -}}
{{ include "holdfast.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- /* Takes a list of the root context and "client" or "peer". */ -}}
{{- define "holdfast.scheme" -}}
{{ if hasKey (include "holdfast.secrets" (first .) | fromYaml) (last .) }}https{{ else }}http{{ end }}
{{- end -}}

{{- /* Both are empty for "no". An upgrade with --reuse-values lacks the values that its release did not have. */ -}}
{{- define "holdfast.automatic" -}}
{{ if dig "membership" "automatic" true .Values.AsMap }}true{{ end }}
{{- end -}}

{{- define "holdfast.createsRole" -}}
{{ if dig "rbac" "create" true .Values.AsMap }}{{ include "holdfast.automatic" . }}{{ end }}
{{- end -}}

{{- /* A sidecar that ignores SIGTERM keeps its pod for the whole grace period. */ -}}
{{- define "holdfast.stopTimeout" -}}
{{ dig "membership" "stopTimeoutSeconds" nil .Values.AsMap | default (ternary 600 300 (empty .Values.extraContainers)) | int }}
{{- end -}}

{{- define "holdfast.endpoints" -}}
{{- range $number := until (int .Values.replicas) -}}
{{ if $number }},{{ end }}{{ include "holdfast.scheme" (list $ "client") }}://{{ include "holdfast.name" $ }}-{{ $number }}.{{ include "holdfast.domain" $ }}:2379
{{- end -}}
{{- end -}}

{{- define "holdfast.members" -}}
{{- range $number := until (int .Values.replicas) -}}
{{- $pod := printf "%s-%d" (include "holdfast.name" $) $number -}}
{{ if $number }},{{ end }}{{ $pod }}={{ include "holdfast.scheme" (list $ "peer") }}://{{ $pod }}.{{ include "holdfast.domain" $ }}:2380
{{- end -}}
{{- end -}}

{{- define "holdfast.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "holdfast.name" .) "default" (not (empty .Values.serviceAccount.create))) }}
{{- end -}}
