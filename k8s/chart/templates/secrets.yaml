{{- /*
The Secrets of a secured cluster. Each is a hook that is rendered only while it is missing, so it is not part of the release:
no upgrade, rollback or uninstall changes it.
*/}}
{{- if include "holdfast.secured" . }}
{{- $name := include "holdfast.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $used := include "holdfast.secrets" . | fromYaml }}
{{- $new := dict }}
{{- $renewed := list }}

{{- range $use, $values := dict "client" .Values.tls.client "peer" .Values.tls.peer "auth" .Values.auth "encryption" .Values.encryption }}
{{- if and (hasKey $used $use) (not (or $values.existingSecret $values.issuerRef)) }}
  {{- $existing := lookup "v1" "Secret" $namespace (printf "%s-%s" $name $use) }}
  {{- if $existing }}
    {{- include "holdfast.checkGenerated" (list $ $use $existing) }}
  {{- else if not (include "holdfast.seesCluster" $) }}
    {{- if not $.Values.preset }}
      {{- fail "without access to the cluster, the chart can neither generate Secrets nor see whether an existing cluster is secured. For a dry run, use --dry-run=server. For 'helm template', set auth.existingSecret, and existingSecret or issuerRef under tls.client and tls.peer. For a cluster without them, whether new or existing, add --set preset=development" }}
    {{- end }}
    {{- /* The dry run of an upgrade can assume that the installation has generated them. */}}
    {{- if not $.Release.IsUpgrade }}
      {{- fail "without access to the cluster, each run would generate different secrets. For a dry run, use --dry-run=server. For 'helm template', set auth.existingSecret, encryption.existingSecret, and existingSecret or issuerRef under tls.client and tls.peer" }}
    {{- end }}
  {{- else if eq $use "auth" }}
    {{- $_ := set $new $use (dict $values.key (randAlphaNum 32)) }}
  {{- else if eq $use "encryption" }}
    {{- $_ := set $new $use (dict $values.key (printf "%s\n" (randBytes 32))) }}
  {{- else }}
    {{- $ca := "" }}
    {{- with lookup "v1" "Secret" $namespace (printf "%s-%s-ca" $name $use) }}
      {{- $ca = buildCustomCert (get .data "tls.crt") (get .data "tls.key") }}
      {{- $renewed = append $renewed $use }}
    {{- else }}
      {{- $ca = genCA (printf "%s %s CA" $name $use) 3650 }}
      {{- $_ := set $new (printf "%s-ca" $use) (dict "tls.crt" $ca.Cert "tls.key" $ca.Key) }}
    {{- end }}
    {{- /* Apple's systems refuse a server certificate that is valid for more than 825 days. */}}
    {{- $issued := genSignedCert (printf "%s-%s" $name $use) nil (get (include "holdfast.dnsNames" $ | fromYaml) $use) 820 $ca }}
    {{- $_ := set $new $use (dict "tls.crt" $issued.Cert "tls.key" $issued.Key "ca.crt" $ca.Cert) }}
  {{- end }}
{{- end }}
{{- end }}

{{- range $use, $data := $new }}
{{- if not (has $use $renewed) }}
  {{- $remedy := printf "the Secret %s-%s is missing, and a new one would not match the existing data: restore it from your copy, or set existingSecret" $name $use }}
  {{- if not (or $.Values.preset (include "holdfast.found" $ | fromJson).secured) }}
    {{- $remedy = print $remedy ". If the data is from a cluster that was not secured, add --set preset=development" }}
  {{- end }}
  {{- if or $.Values.restore.enabled $.Values.restore.verify (eq $.Values.clusterState "existing") (lookup "apps/v1" "StatefulSet" $namespace $name) }}
    {{- fail $remedy }}
  {{- end }}
  {{- range (lookup "v1" "PersistentVolumeClaim" $namespace "").items }}
    {{- if regexMatch (printf "^(data-%s-[0-9]+|%s-backups)$" $name $name) .metadata.name }}
      {{- fail (printf "%s. To start without that data, delete the claim %s" $remedy .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-{{ $use }}
  {{- include "holdfast.metadata" $ | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    # The default policy would delete an existing Secret.
    helm.sh/hook-delete-policy: hook-failed
data:
  {{- range $key, $value := $data }}
  {{ quote $key }}: {{ b64enc $value }}
  {{- end }}
{{- end }}
{{- end }}
