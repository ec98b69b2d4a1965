{{- /*
Whether the cluster is secured: with TLS for clients and peers, and authentication before the first client. Without a preset,
a new cluster is, and an existing one stays as it is.

Unless it has the production preset, a secured cluster has this label in its StatefulSet's selector, from which Kubernetes
copies it to the claims, and on its Service.
*/ -}}
{{- define "holdfast.securedLabel" }}holdfast/secured{{ end -}}

{{- /* Looks at the existing cluster once, and returns as JSON whether it "exists", is "secured" and has the "label". */ -}}
{{- define "holdfast.found" -}}
{{- if not (hasKey . "holdfastFound") }}
  {{- $name := include "holdfast.name" . }}
  {{- $label := include "holdfast.securedLabel" . }}
  {{- $found := dict }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
    {{- $secured := (first .spec.template.spec.containers).args | join " " | contains "--initial-root-password-file=/etc/holdfast/auth/" }}
    {{- $found = dict "exists" true "secured" $secured "label" (hasKey .spec.selector.matchLabels $label) }}
  {{- else }}
    {{- $remains := list (lookup "v1" "Service" .Release.Namespace $name) }}
    {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
      {{- if regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name }}{{ $remains = append $remains . }}{{ end }}
    {{- end }}
    {{- range $remains }}
      {{- $labels := dig "metadata" "labels" dict . }}
      {{- /* A claim that was created by hand says nothing about an earlier cluster. */}}
      {{- if eq (get $labels "app.kubernetes.io/name") "holdfast" }}{{ $_ := set $found "exists" true }}{{ end }}
      {{- if hasKey $labels $label }}{{ $found = dict "exists" true "secured" true "label" true }}{{ end }}
    {{- end }}
  {{- end }}
  {{- $_ := set . "holdfastFound" (toJson $found) }}
{{- end }}
{{- .holdfastFound }}
{{- end -}}

{{- /* Empty for "no". */ -}}
{{- define "holdfast.secured" -}}
{{- if include "holdfast.production" . }}true
{{- else if not .Values.preset }}
  {{- $found := include "holdfast.found" . | fromJson }}
  {{- if or $found.secured (not $found.exists) }}true{{ end }}
{{- end }}
{{- end -}}

{{- /* The label as YAML, or nothing. A selector is immutable, so only a cluster that Helm knows to be new gets it. */ -}}
{{- define "holdfast.modeLabel" -}}
{{- $found := include "holdfast.found" . | fromJson }}
{{- if or $found.label (and (not $found.exists) (not .Values.preset) (include "holdfast.seesCluster" .)) -}}
{{ include "holdfast.securedLabel" . }}: "true"
{{- end }}
{{- end -}}

{{- /* Refuses to start members on kept volumes with less protection than they had. */ -}}
{{- define "holdfast.checkKeptVolumes" -}}
{{- $name := include "holdfast.name" . }}
{{- $found := include "holdfast.found" . | fromJson }}
{{- if and $found.secured (not (include "holdfast.secured" .)) }}
  {{- fail (printf "the volumes of %s belong to a secured cluster: remove preset=development. To start without that data, run 'kubectl -n %s delete pvc -l app.kubernetes.io/name=holdfast,app.kubernetes.io/instance=%s'" $name .Release.Namespace .Release.Name) }}
{{- end }}
{{- if and $found.exists (not $found.secured) (not .Values.preset) }}
  {{- $hasKeys := and (not .Values.encryption.existingSecret) (lookup "v1" "Secret" .Release.Namespace (printf "%s-encryption" $name)) }}
  {{- if or $hasKeys (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "%s-backups" $name)) }}
    {{- fail (printf "the volumes of %s seem to belong to a cluster with preset=production: pass its values with -f. If that cluster was not secured, add --set preset=development" $name) }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* The names by which HTTP clients reach a cluster without authentication, which accepts no others. Empty if the cluster is
secured, or extraEnv has the variable. */ -}}
{{- define "holdfast.hosts" -}}
{{- if not (or (include "holdfast.secured" .) (contains "\"ETCD_HOST_WHITELIST\"" (toJson .Values.extraEnv))) }}
  {{- $name := include "holdfast.name" . }}
  {{- $namespace := .Release.Namespace }}
  {{- /* The image of an earlier release accepts only what is listed. */}}
  {{- $hosts := list "localhost" "127.0.0.1" "$(MEMBER_ADDRESS)" "$(POD_NAME)" }}
  {{- range list $name (printf "%s-peers" $name) (printf "$(POD_NAME).%s-peers" $name) }}
    {{- $hosts = concat $hosts (list . (print . "." $namespace) (print . "." $namespace ".svc") (print . "." $namespace ".svc." $.Values.clusterDomain)) }}
  {{- end }}
  {{- range lookup "v1" "Service" $namespace $name | dig "status" "loadBalancer" "ingress" list }}
    {{- $hosts = append $hosts .hostname }}
  {{- end }}
  {{- $hosts = append $hosts (get (default dict .Values.service.annotations) "external-dns.alpha.kubernetes.io/hostname") }}
  {{- $hosts = concat $hosts (default list .Values.tls.client.extraDnsNames) }}
  {{- append $hosts (get (default dict .Values.flags) "host-whitelist" | join ",") | compact | join "," | nospace }}
{{- end }}
{{- end -}}
