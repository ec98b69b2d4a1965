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

{{- /* Takes a list of the root context and a path. Empty unless a persistent volume of extraVolumes has that path. */ -}}
{{- define "holdfast.onOwnVolume" -}}
{{- range $volume := (first .).Values.extraVolumes | default list }}
  {{- range (first $).Values.extraVolumeMounts | default list }}
    {{- if and (eq .name $volume.name) (not (pick $volume "emptyDir" "ephemeral")) }}
      {{- if hasPrefix (printf "%s/" (clean .mountPath)) (printf "%s/" (clean (last $))) }}true{{ end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* Takes a list of the root context and a path. Empty if a persistent volume has it. The image's working directory is on the
member's volume. */ -}}
{{- define "holdfast.isEphemeral" -}}
{{- $path := printf "%s/" (clean (last .)) }}
{{- $backups := and (include "holdfast.backupClaim" (first .)) (hasPrefix "/var/backups/holdfast/" $path) }}
{{- if and (isAbs $path) (not (or (hasPrefix "/var/lib/holdfast/" $path) $backups (include "holdfast.onOwnVolume" .))) }}true{{ end }}
{{- end -}}

{{- /* Refuses values that would lose members, data or backups. _values.tpl checks the names, and has the warnings. */ -}}
{{- define "holdfast.checkValues" -}}
{{- $flags := include "holdfast.flags" . | fromJson }}
{{- $archive := get $flags "archive" }}
{{- if not (regexMatch "^[0-9]+$" (toString .Values.replicas)) }}
  {{- fail "replicas is empty, which Kubernetes takes for 1: set it to the number of members" }}
{{- end }}
{{- if include "holdfast.production" . }}
  {{- range $flag := list "data-dir" "wal-dir" }}
    {{- if include "holdfast.isEphemeral" (list $ (get $flags $flag)) }}
      {{- fail (printf "flags.%s would be lost with the pod: use a directory under /var/lib/holdfast, or remove it" $flag) }}
    {{- end }}
  {{- end }}
  {{- if not (or (hasPrefix "s3:" (lower $archive)) (include "holdfast.backupClaim" .) (include "holdfast.onOwnVolume" (list . $archive))) }}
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
    {{- fail (printf "this upgrade would add or remove the production preset, which applies only to a new cluster. %s preset to confirmChanges" $remedy) }}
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
    {{- fail (printf "Kubernetes cannot change the storage of a StatefulSet: keep storage.size=%s and storage.className=%q, or follow 'Expanding the volumes' in docs/operate/kubernetes.md" $size (get $claim "storageClassName")) }}
  {{- end }}
  {{- if not (has "encryption-key-file" $confirmed) }}{{ include "holdfast.checkKeys" (list $ . (get $before "encryption-key-file")) }}{{ end }}
{{- else }}
  {{- include "holdfast.checkKeptVolumes" . }}
  {{- if and .Release.IsUpgrade (not (has "name" $confirmed)) }}
    {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
      {{- if deepEqual (omit (default dict .spec.selector.matchLabels) (include "holdfast.securedLabel" $)) (include "holdfast.selector" $ | fromYaml) }}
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
{{- if and (has $use (list "auth" "encryption")) (not (hasKey $secret.data (get $root.Values $use).key)) }}
  {{- fail (printf "the Secret %s has no entry for %s.key: set that value to %s" $secret.metadata.name $use (keys $secret.data | sortAlpha | join " or ")) }}
{{- end }}
{{- end -}}
