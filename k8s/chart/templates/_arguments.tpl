{{- /* The arguments of a member, as YAML. */ -}}
{{- define "holdfast.serverArguments" -}}
{{- $name := include "holdfast.name" . }}
{{- $host := printf "$(POD_NAME).%s" (include "holdfast.domain" .) }}
{{- $client := include "holdfast.scheme" (list $ "client") }}
{{- $peer := include "holdfast.scheme" (list $ "peer") }}
{{- $secrets := include "holdfast.secrets" . | fromYaml -}}
- server
- --name=$(POD_NAME)
- --data-dir=/var/lib/holdfast/data
- --listen-client-urls={{ $client }}://0.0.0.0:2379
- --advertise-client-urls={{ $client }}://{{ $host }}:2379
- --listen-peer-urls={{ $peer }}://0.0.0.0:2380
- --initial-advertise-peer-urls={{ $peer }}://{{ $host }}:2380
- --initial-cluster={{ include "holdfast.members" . }}
- --initial-cluster-state={{ .Values.clusterState }}
- --initial-cluster-token={{ $name }}
- --listen-metrics-urls=http://0.0.0.0:2381
{{- if $secrets.client }}
- --cert-file=/etc/holdfast/client/tls.crt
- --key-file=/etc/holdfast/client/tls.key
{{- end }}
{{- if .Values.tls.client.requireCertificates }}
- --trusted-ca-file=/etc/holdfast/client/ca.crt
- --client-cert-auth
{{- end }}
{{- if $secrets.peer }}
- --peer-cert-file=/etc/holdfast/peer/tls.crt
- --peer-key-file=/etc/holdfast/peer/tls.key
- --peer-trusted-ca-file=/etc/holdfast/peer/ca.crt
- --peer-client-cert-auth
# A new pod connects to its peers before its DNS record exists.
- --peer-skip-client-san-verification
{{- end }}
{{- if $secrets.encryption }}
- --encryption-key-file=/etc/holdfast/encryption/{{ .Values.encryption.key }}
{{- end }}
{{- $flags := include "holdfast.flags" . | fromJson }}
{{- /* The flag would replace the variable, which has its names too. */}}
{{- if include "holdfast.hosts" . }}{{ $flags = omit $flags "host-whitelist" }}{{ end }}
{{- include "holdfast.arguments" $flags }}
{{- end -}}
