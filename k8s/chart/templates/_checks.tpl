{{- /* Empty in "helm template" and in a client-side dry run. The second lookup needs wider permissions, and runs only if
Helm has yet to create the namespace. */ -}}
{{- define "holdfast.seesCluster" -}}
{{ if or (lookup "v1" "ServiceAccount" .Release.Namespace "default") (lookup "v1" "Namespace" "" "kube-system") }}true{{ end }}
{{- end -}}

{{- /* A quantity in bytes. The API server stores 1024Mi as 1Gi. */ -}}
{{- define "holdfast.bytes" -}}
{{- $unit := regexFind "[kKMGTPm]i?$" (toString .) }}
{{- $bytes := trimSuffix $unit (toString .) | float64 | mulf (ternary 0.001 1 (eq $unit "m")) }}
{{- range get (dict "k" 1 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5) (trunc 1 $unit) | int | until }}
{{- $bytes = mulf $bytes (ternary 1024 1000 (hasSuffix "i" $unit)) }}
{{- end }}
{{- int64 $bytes }}
{{- end -}}

{{- /* Refuses values that would have no effect, or would put the backups where they are lost. */ -}}
{{- define "holdfast.checkValues" -}}
{{- $flags := include "holdfast.flags" . | fromJson }}
{{- $archive := get $flags "archive" }}
{{- $s3 := hasPrefix "s3:" (lower $archive) }}
{{- $production := include "holdfast.production" . }}
{{- if not (regexMatch "^[0-9]+$" (toString .Values.replicas)) }}
  {{- fail "replicas is empty, which Kubernetes takes for 1: set it to the number of members" }}
{{- end }}
{{- if and (kindIs "float64" .Values.image.tag) (contains "." (toJson .Values.image.tag)) }}
  {{- fail "image.tag is a number, so 1.10 would become 1.1: put it in quotes" }}
{{- end }}
{{- if lt (include "holdfast.bytes" .Values.storage.size | int64) 1000000 }}
  {{- fail "storage.size needs a unit, as in 8Gi" }}
{{- end }}
{{- if eq (dig "membership" "stopTimeoutSeconds" nil .Values.AsMap | toString) "0" }}
  {{- fail "membership.stopTimeoutSeconds must be at least 1; remove it for the default" }}
{{- end }}
{{- if and $production (get $flags "data-dir") }}
  {{- fail "the preset keeps and restores the data on the members' volumes: remove flags.data-dir" }}
{{- end }}
{{- $login := or (get $flags "archive-s3-credentials-file") (get $flags "archive-s3-web-identity-token-file") }}
{{- if and $s3 (not (and $login (get $flags "archive-s3-endpoint"))) (not (contains "ETCD_ARCHIVE_S3_" (toJson .Values.extraEnv))) }}
  {{- fail "a bucket needs flags.archive-s3-endpoint, and backups.s3Secret or the flags for credentials: see 'Backing up to S3' in docs/operations/kubernetes.md" }}
{{- end }}
{{- range $name, $value := omit (default dict .Values.backups) "size" }}
  {{- if and $value (not $production) }}
    {{- fail (printf "backups.%s has no effect without the preset: set preset=production, or remove it" $name) }}
  {{- else if and $value (hasPrefix "s3" $name) (not $s3) }}
    {{- fail (printf "backups.%s needs a bucket: set flags.archive=s3://BUCKET/PREFIX, or remove it" $name) }}
  {{- end }}
{{- end }}
{{- if and .Values.serviceAccountIssuer (not $production) }}
  {{- fail "serviceAccountIssuer has no effect without the preset: set preset=production, or remove it" }}
{{- end }}
{{- if and $production (not $s3) (not (include "holdfast.backupClaim" .)) }}
  {{- $mounted := false }}
  {{- range $volume := .Values.extraVolumes | default list }}
    {{- range $.Values.extraVolumeMounts | default list }}
      {{- if and (eq .name $volume.name) (not (pick $volume "emptyDir" "ephemeral")) }}
        {{- $mounted = or $mounted (hasPrefix (printf "%s/" (clean .mountPath)) (printf "%s/" (clean $archive))) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if not $mounted }}
    {{- fail "flags.archive would be lost with the members' volumes: use s3://BUCKET/PREFIX or a persistent volume in extraVolumes, or remove it and set backups.className" }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* Takes a list of arguments, and returns those that are set as JSON, by flag. */ -}}
{{- define "holdfast.byFlag" -}}
{{- $flags := dict }}
{{- range . }}
  {{- $parts := trimPrefix "--" . | splitn "=" 2 }}
  {{- if not (has $parts._1 (list "" "null")) }}{{ $_ := set $flags $parts._0 (default "true" $parts._1) }}{{ end }}
{{- end }}
{{- toJson $flags }}
{{- end -}}

{{- /* Refuses an upgrade that would stop the members, remove their protection, or change what is immutable. */ -}}
{{- define "holdfast.checkUpgrade" -}}
{{- $name := include "holdfast.name" . }}
{{- $confirmed := default list .Values.confirmChanges }}
{{- $remedy := "Pass all values of the release with -f; 'helm get values' prints them. If you mean this change, add" }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
  {{- $before := include "holdfast.byFlag" (first .spec.template.spec.containers).args | fromJson }}
  {{- $after := include "holdfast.serverArguments" $ | fromYamlArray | include "holdfast.byFlag" | fromJson }}
  {{- $changed := list }}
  {{- range list "cert-file" "client-cert-auth" "encryption-key-file" "encryption-key-command" "archive" }}
    {{- if and (hasKey $before .) (not (hasKey $after .)) (not (has . $confirmed)) }}{{ $changed = append $changed . }}{{ end }}
  {{- end }}
  {{- if $changed }}
    {{- fail (printf "this upgrade would remove --%s from the members. %s %s to confirmChanges" (join ", --" $changed) $remedy (join ", " $changed)) }}
  {{- end }}
  {{- if and (ne (hasKey $before "initial-encryption") (hasKey $after "initial-encryption")) (not (has "preset" $confirmed)) }}
    {{- fail (printf "this upgrade would add or remove the preset, which secures only a new cluster. %s preset to confirmChanges" $remedy) }}
  {{- end }}
  {{- $urls := "initial-advertise-peer-urls" }}
  {{- if and (ne (get $before $urls) (get $after $urls)) (not (has $urls $confirmed)) }}
    {{- fail (printf "this upgrade would change the peer URLs (tls.peer or clusterDomain), which the membership stores. %s %s to confirmChanges" $remedy $urls) }}
  {{- end }}
  {{- if and (not (include "holdfast.automatic" $)) .spec.replicas (ne (int .spec.replicas) (int $.Values.replicas)) (eq $.Values.clusterState "new") }}
    {{- fail "changing replicas alone does not change the cluster membership: run 'holdfast member add' or 'remove' first, then upgrade with clusterState=existing" }}
  {{- end }}
  {{- $claim := (first .spec.volumeClaimTemplates).spec }}
  {{- $size := $claim.resources.requests.storage }}
  {{- if or (ne (include "holdfast.bytes" $size) (include "holdfast.bytes" $.Values.storage.size)) (ne (get $claim "storageClassName") (default "" $.Values.storage.className)) }}
    {{- fail (printf "Kubernetes cannot change the storage of a StatefulSet: keep storage.size=%s and storage.className=%q, or follow 'Expanding the volumes' in docs/operations/kubernetes.md" $size (get $claim "storageClassName")) }}
  {{- end }}
  {{- if not (has "encryption-key-file" $confirmed) }}{{ include "holdfast.checkKeys" (list $ . (get $before "encryption-key-file")) }}{{ end }}
{{- else }}
  {{- if and .Release.IsUpgrade (not (has "name" $confirmed)) }}
    {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
      {{- if deepEqual .spec.selector.matchLabels (include "holdfast.selector" $ | fromYaml) }}
        {{- fail (printf "this upgrade would replace the cluster %s with an empty one named %s. %s name to confirmChanges" .metadata.name $name $remedy) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* Takes a list of the root context, the existing StatefulSet and its key file. Another Secret must have the keys in use. */ -}}
{{- define "holdfast.checkKeys" -}}
{{- $root := first . }}
{{- $next := get (include "holdfast.secrets" $root | fromYaml) "encryption" }}
{{- range (index . 1).spec.template.spec.volumes }}
  {{- if and $next (eq .name "encryption") }}
    {{- $old := lookup "v1" "Secret" $root.Release.Namespace .secret.secretName | dig "data" (base (last $)) "" | b64dec }}
    {{- $new := lookup "v1" "Secret" $root.Release.Namespace $next | dig "data" $root.Values.encryption.key "" | b64dec }}
    {{- range regexFindAll "(?m)^[^#\\s]+" $old -1 }}
      {{- if not (contains . $new) }}
        {{- fail (printf "the entry %s of the Secret %s lacks an encryption key that the members have: copy all their keys into it, or add encryption-key-file to confirmChanges" $root.Values.encryption.key $next) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* Takes a list of the root context, the use of a generated Secret, and that Secret, which no upgrade changes. */ -}}
{{- define "holdfast.checkGenerated" -}}
{{- $root := first . }}
{{- $use := index . 1 }}
{{- $secret := last . }}
{{- if eq $use "client" }}
  {{- $certificate := regexFind "[A-Za-z0-9+/=]{200,}" (get $secret.data "tls.crt" | b64dec | nospace) | b64dec }}
  {{- range $root.Values.tls.client.extraDnsNames }}
    {{- /* In DER, a name follows its length. */}}
    {{- if not (contains (printf "%c%s" (len .) . | trunc (int (sub -1 (len .)))) $certificate) }}
      {{- fail (printf "the certificate lacks the name %s: run 'kubectl -n %s delete secret %s' and repeat this command, which issues a new one" . $root.Release.Namespace $secret.metadata.name) }}
    {{- end }}
  {{- end }}
{{- else if and (ne $use "peer") (not (hasKey $secret.data (get $root.Values $use).key)) }}
  {{- fail (printf "the Secret %s has no entry for %s.key: set that value to %s" $secret.metadata.name $use (keys $secret.data | sortAlpha | join " or ")) }}
{{- end }}
{{- end -}}
