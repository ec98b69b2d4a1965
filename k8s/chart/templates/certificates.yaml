{{- range $side, $values := pick .Values.tls "client" "peer" }}
{{- with $values.issuerRef }}
{{- if $values.existingSecret }}
{{- fail (printf "tls.%s has both existingSecret and issuerRef: remove one" $side) }}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "holdfast.name" $ }}-{{ $side }}
  {{- include "holdfast.metadata" $ | nindent 2 }}
spec:
  secretName: {{ include "holdfast.name" $ }}-{{ $side }}
  commonName: {{ include "holdfast.name" $ }}-{{ $side }}
  dnsNames: {{ get (include "holdfast.dnsNames" $ | fromYaml) $side | toJson }}
  usages: [digital signature, key encipherment, server auth, client auth]
  issuerRef: {{ toJson . }}
{{- end }}
{{- end }}
