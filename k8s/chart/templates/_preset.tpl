{{- /* Empty for "no". An upgrade with --reuse-values lacks the values that its release did not have. */ -}}
{{- define "holdfast.production" -}}
{{- if eq (toString .Values.preset) "production" -}}
{{- if not .Values.backups }}{{ fail "the value backups is null: remove an empty 'backups:' from your values. If the release predates the preset, upgrade with -f instead of --reuse-values" }}{{ end -}}
{{- if not (include "holdfast.automatic" .) }}{{ fail "preset=production requires membership.automatic=true" }}{{ end -}}
true
{{- else if and .Values.preset (ne (toString .Values.preset) "development") -}}
{{- fail (printf "unknown preset %v: use production or development, or leave it empty" .Values.preset) -}}
{{- end -}}
{{- end -}}

{{- /* The names of the Secrets in use, as YAML, by the directory under /etc/holdfast where each is mounted. */ -}}
{{- define "holdfast.secrets" -}}
{{- range $use, $values := dict "client" .Values.tls.client "peer" .Values.tls.peer "auth" .Values.auth "encryption" .Values.encryption }}
{{- if $values.existingSecret }}
{{ $use }}: {{ quote $values.existingSecret }}
{{- else if or $values.issuerRef (include (ternary "holdfast.production" "holdfast.secured" (eq $use "encryption")) $) }}
{{ $use }}: {{ include "holdfast.name" $ }}-{{ $use }}
{{- end }}
{{- end }}
{{- if and (include "holdfast.production" .) .Values.backups.s3Secret }}
s3: {{ quote .Values.backups.s3Secret }}
{{- end }}
{{- if and (include "holdfast.production" .) .Values.backups.s3CaSecret }}
s3-ca: {{ quote .Values.backups.s3CaSecret }}
{{- end }}
{{- end -}}

{{- /* The DNS names of the two certificates, as YAML. */ -}}
{{- define "holdfast.dnsNames" -}}
{{- $service := printf "%s.%s.svc" (include "holdfast.name" .) .Release.Namespace }}
{{- $pods := printf "*.%s" (include "holdfast.domain" .) }}
{{- $usual := list $service (printf "%s.%s" $service .Values.clusterDomain) $pods "localhost" }}
client: {{ concat $usual (default list .Values.tls.client.extraDnsNames) | toJson }}
peer: [{{ quote $pods }}]
{{- end -}}

{{- /* Empty without the production preset, or if flags.archive names another location. */ -}}
{{- define "holdfast.backupClaim" -}}
{{- if and (include "holdfast.production" .) (not (get (default dict .Values.flags) "archive")) -}}
{{ .Values.backups.existingClaim | default (printf "%s-backups" (include "holdfast.name" .)) }}
{{- end -}}
{{- end -}}

{{- define "holdfast.presetFlags" -}}
initial-encryption: true
password-min-length: 12
auto-compaction-retention: 24h
audit-log: /var/lib/holdfast/audit.log
{{- if include "holdfast.backupClaim" . }}
archive: /var/backups/holdfast/archive
bootstrap-marker-file: /var/backups/holdfast/bootstrapped
{{- else }}
# With this flag, the contents of the archive also prevent a bootstrap.
bootstrap-marker-file: /var/lib/holdfast/bootstrapped
{{- end }}
{{- if .Values.backups.s3Secret }}
archive-s3-credentials-file: /etc/holdfast/s3/credentials
{{- end }}
{{- if .Values.backups.s3CaSecret }}
archive-s3-ca-file: /etc/holdfast/s3-ca/ca.crt
{{- end }}
{{- end -}}

{{- /* The entry of --oidc-issuers for the cluster's service accounts. A member replaces the usual name with the one in its own token. */ -}}
{{- define "holdfast.clusterIssuer" -}}
{{- $usual := printf "https://kubernetes.default.svc.%s" .Values.clusterDomain }}
{{- $issuer := .Values.serviceAccountIssuer | default $usual }}
issuer-url: {{ quote $issuer }}
client-id: holdfast
username-prefix: "k8s:"
{{- /* The pod's token is sent only to the API server. */}}
{{- if has $issuer (list $usual "https://kubernetes.default.svc") }}
ca-file: /etc/holdfast/kubernetes/ca.crt
token-file: /etc/holdfast/kubernetes/token
{{- end }}
{{- end -}}

{{- /* The preset's flags and the user's, which have precedence, as JSON. */ -}}
{{- define "holdfast.flags" -}}
{{- $flags := dict }}
{{- if include "holdfast.production" . }}{{ $flags = include "holdfast.presetFlags" . | fromYaml }}{{ end }}
{{- if include "holdfast.secured" . }}{{ $_ := set $flags "initial-root-password-file" (print "/etc/holdfast/auth/" .Values.auth.key) }}{{ end }}
{{- range $flag, $value := .Values.flags }}
{{- /* Helm passes on a null that has no default to remove. An empty archive selects the claim. */}}
{{- if not (or (kindIs "invalid" $value) (and (eq $flag "archive") (not $value))) }}
{{- $_ := set $flags $flag (include "holdfast.flagValue" (list $value)) }}
{{- end }}
{{- end }}
{{- if include "holdfast.production" . }}
{{- $issuers := get $flags "oidc-issuers" | default "[]" | fromYamlArray }}
{{- $hasOwn := false }}
{{- range $issuers }}
{{- if not (kindIs "map" .) }}{{ fail "flags.oidc-issuers must be a list of mappings; see docs/operate/sso.md" }}{{ end }}
{{- $hasOwn = or $hasOwn (eq (get . "username-prefix") "k8s:") }}
{{- end }}
{{- if not $hasOwn }}{{ $_ := set $flags "oidc-issuers" (include "holdfast.clusterIssuer" . | fromYaml | append $issuers | toJson) }}{{ end }}
{{- end }}
{{- toJson $flags }}
{{- end -}}
