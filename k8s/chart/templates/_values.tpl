{{- /* The names in each mapping of values.yaml that the chart reads itself. */ -}}
{{- define "holdfast.knownNames" -}}
"": [preset, confirmChanges, image, imagePullSecrets, fullnameOverride, clusterDomain, replicas, clusterState, membership, rbac,
  flags, resources, storage, backups, serviceAccountIssuer, restore, service, tls, auth, encryption, serviceAccount, podLabels,
  podAnnotations, podSecurityContext, securityContext, affinity, nodeSelector, tolerations, topologySpreadConstraints,
  priorityClassName, extraEnv, extraVolumes, extraVolumeMounts, extraContainers, podDisruptionBudget, networkPolicy,
  serviceMonitor, prometheusRule]
image.: [repository, tag, pullPolicy]
membership.: [automatic, stopTimeoutSeconds]
rbac.: [create]
resources.: [requests, limits, claims]
storage.: [size, className]
backups.: [className, size, existingClaim, s3Secret, s3CaSecret]
restore.: [verify, enabled, options]
service.: [type, annotations]
tls.: [client, peer]
tls.client.: [existingSecret, issuerRef, extraDnsNames, requireCertificates]
tls.peer.: [existingSecret, issuerRef]
auth.: [existingSecret, key]
encryption.: [existingSecret, key]
serviceAccount.: [create, name, annotations]
podDisruptionBudget.: [enabled, maxUnavailable]
networkPolicy.: [enabled, clientsFrom, metricsFrom]
serviceMonitor.: [enabled, interval, labels]
prometheusRule.: [enabled, labels]
{{- end -}}

{{- /* Takes a name, and returns as a JSON list its letters in lower case, and each way to leave one out. Two names that share
an entry differ by one typing mistake. */ -}}
{{- define "holdfast.spellings" -}}
{{- $name := regexReplaceAll "[^a-z0-9]" (lower .) "" }}
{{- $all := list $name }}
{{- range until (len $name) }}{{ $all = append $all (print (substr 0 . $name) (substr (add1 . | int) (len $name) $name)) }}{{ end }}
{{- toJson $all }}
{{- end -}}

{{- /* Takes a list of the root context, the path of a mapping, an unknown name in it, and its value. Fails if the cluster
would lack protection that the value asks for. */ -}}
{{- define "holdfast.checkUnknown" -}}
{{- $root := first . }}
{{- $path := index . 1 }}
{{- $name := index . 2 }}
{{- $value := last . }}
{{- $known := include "holdfast.knownNames" . | fromYaml }}
{{- $secrets := include "holdfast.secrets" $root | fromYaml }}
{{- $enabled := dict "tls." (or $secrets.client $secrets.peer) "tls.client." $secrets.client "tls.peer." $secrets.peer "auth." $secrets.auth "encryption." $secrets.encryption "networkPolicy." $root.Values.networkPolicy.enabled }}
{{- $protecting := ternary (get $known $path) list (hasKey $enabled $path) }}
{{- if not $path }}{{ $protecting = list "preset" "clusterState" "tls" "auth" "encryption" "networkPolicy" }}{{ end }}
{{- range $meant := $protecting }}
  {{- /* A name of one's own, such as "path" beside "auth" or "reset" beside "preset", has another kind of value. */}}
  {{- $fits := not (hasKey $known (print $path $meant ".")) }}
  {{- with get (dict "preset" "prod" "clusterState" "exist") $meant }}{{ $fits = toString $value | lower | hasPrefix . }}{{ end }}
  {{- range get $known (print $path $meant ".") | default list }}{{ $fits = or $fits (and (kindIs "map" $value) (hasKey $value .)) }}{{ end }}
  {{- range include "holdfast.spellings" $meant | fromJsonArray }}
    {{- if and $fits (include "holdfast.spellings" $name | fromJsonArray | has .) }}
      {{- fail (printf "unknown value %s%s, so the cluster would lack its protection: did you mean %s%s?" $path $name $path $meant) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if eq $path "restore." }}
  {{- fail (printf "unknown value restore.%s, so the restore would not be the intended one: remove it, or use %s" $name (get $known $path | join ", ")) }}
{{- end }}
{{- if and (hasKey $enabled $path) (not (get $enabled $path)) }}
  {{- fail (printf "unknown value %s%s, so the cluster would lack its protection: remove it, or use %s" $path $name (get $known $path | join ", ")) }}
{{- end }}
{{- end -}}

{{- /* A line for each unknown name, and for each switch that is a string. */ -}}
{{- define "holdfast.warningsOfNames" -}}
{{- range $path, $names := include "holdfast.knownNames" . | fromYaml }}
  {{- $mapping := $.Values.AsMap }}
  {{- range splitList "." $path | compact }}
    {{- $mapping = ternary (get $mapping .) dict (kindIs "map" (get $mapping .)) }}
  {{- end }}
  {{- range $name, $value := $mapping }}
    {{- if has $name $names }}
      {{- if and (has $name (list "enabled" "create" "automatic" "verify" "requireCertificates")) (kindIs "string" $value) (not (has $value (list "" "true"))) }}
{{ $path }}{{ $name }} is the string {{ quote $value }}, which counts as true: use true or false without quotes
      {{- end }}
    {{- /* Anchors, and what a parent chart passes. */}}
    {{- else if or $path (not (regexMatch "^(x-|[._]|(global|enabled|install|deploy|tags|exports)$)" $name)) }}
      {{- if $value }}{{ $_ := include "holdfast.checkUnknown" (list $ $path $name $value) }}{{ end }}
{{ $path }}{{ $name }} has no effect, because the chart has no such value: {{ ternary "correct the name, or begin it with x- if it is your own" "correct or remove it" (empty $path) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* A line for each known value that has no effect, or another than it seems to. */ -}}
{{- define "holdfast.warningsOfValues" -}}
{{- $flags := include "holdfast.flags" . | fromJson }}
{{- $s3 := hasPrefix "s3:" (lower (get $flags "archive")) }}
{{- $production := include "holdfast.production" . }}
{{- if and (not .Values.networkPolicy.enabled) (or .Values.networkPolicy.clientsFrom .Values.networkPolicy.metricsFrom) }}
all ports are open to every pod, because networkPolicy.enabled is false
{{- end }}
{{- if and (kindIs "float64" .Values.image.tag) (contains "." (toJson .Values.image.tag)) }}
image.tag is the number {{ .Values.image.tag }}, which loses any trailing zero: put it in quotes
{{- end }}
{{- if lt (include "holdfast.bytes" .Values.storage.size | int64) 1000000 }}
storage.size is less than a megabyte: it needs a unit, as in 8Gi
{{- end }}
{{- if eq (dig "membership" "stopTimeoutSeconds" nil .Values.AsMap | toString) "0" }}
membership.stopTimeoutSeconds must be at least 1 to have an effect
{{- end }}
{{- if not (has (toString .Values.clusterState | lower) (list "new" "existing")) }}
clusterState must be new or existing, or the members will not start
{{- end }}
{{- range $flag, $_ := $flags }}
  {{- if not (regexMatch "^[a-z][a-z0-9-]*$" $flag) }}
flags.{{ $flag }} will keep the members from starting: write the name in lower case, without leading dashes
  {{- end }}
{{- end }}
{{- range $flag := list "data-dir" "wal-dir" "backup-dir" "archive" }}
  {{- if include "holdfast.isEphemeral" (list $ (get $flags $flag)) }}
flags.{{ $flag }} is not on a persistent volume, so its files are lost with the pod
  {{- end }}
{{- end }}
{{- $login := or (get $flags "archive-s3-credentials-file") (get $flags "archive-s3-web-identity-token-file") }}
{{- if and $s3 (not (and $login (get $flags "archive-s3-endpoint"))) (not (contains "ETCD_ARCHIVE_S3_" (toJson .Values.extraEnv))) }}
a bucket needs flags.archive-s3-endpoint, and backups.s3Secret or the flags for credentials: see 'Backing up to S3' in docs/operate/kubernetes.md
{{- end }}
{{- range $name, $value := pick (ternary .Values.backups dict (kindIs "map" .Values.backups)) "className" "existingClaim" "s3Secret" "s3CaSecret" }}
  {{- if and $value (not $production) }}
backups.{{ $name }} has no effect without the production preset, so it makes no backups: remove it, or install with preset=production
  {{- else if and $value (hasPrefix "s3" $name) (not $s3) }}
backups.{{ $name }} has no effect without a bucket: set flags.archive=s3://BUCKET/PREFIX, or remove it
  {{- else if and $value (not (hasPrefix "s3" $name)) (not (include "holdfast.backupClaim" $)) }}
backups.{{ $name }} has no effect, because the backups go to flags.archive
  {{- end }}
{{- end }}
{{- if and .Values.serviceAccountIssuer (not $production) }}
serviceAccountIssuer has no effect without the production preset: remove it, or install with preset=production
{{- end }}
{{- if and (include "holdfast.secured" .) (not (or .Values.tls.client.existingSecret .Values.tls.client.issuerRef)) }}
  {{- with lookup "v1" "Secret" .Release.Namespace (printf "%s-client" (include "holdfast.name" .)) }}
    {{- $certificate := regexFind "[A-Za-z0-9+/=]{200,}" (get .data "tls.crt" | b64dec | nospace) | b64dec }}
    {{- range $.Values.tls.client.extraDnsNames }}
      {{- /* In DER, a name follows its length. */}}
      {{- if not (contains (printf "%c%s" (len .) . | trunc (int (sub -1 (len .)))) $certificate) }}
the certificate lacks the name {{ . }}: run 'kubectl -n {{ $.Release.Namespace }} delete secret {{ include "holdfast.name" $ }}-client' and repeat this command, which issues a new one
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* Takes a list of the root context and what each line begins with. */ -}}
{{- define "holdfast.warnings" -}}
{{- range print (include "holdfast.warningsOfNames" (first .)) (include "holdfast.warningsOfValues" (first .)) | splitList "\n" | compact }}
{{ last $ }}{{ . }}
{{- end }}
{{- end -}}
