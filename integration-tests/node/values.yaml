# Nearly every value of the chart.
preset: development
image: {repository: localhost/holdfast}
imagePullSecrets: [{name: pull}]
flags: {quota-backend-bytes: 4000000000, auto-compaction-retention: 24h}
storage: {size: 1Gi, className: local}
tls:
  client: {existingSecret: client, requireCertificates: true}
  peer: {existingSecret: peer}
auth: {existingSecret: root}
encryption: {existingSecret: keys}
podLabels: {team: shop}
podAnnotations: {note: trial}
nodeSelector: {disk: fast}
tolerations: [{key: stores, operator: Exists}]
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {team: shop}}
priorityClassName: high
extraEnv: [{name: ETCD_AUDIT_LOG, value: /audit/audit.log}]
extraVolumes: [{name: audit, emptyDir: {}}]
extraVolumeMounts: [{name: audit, mountPath: /audit}]
extraContainers:
  - name: audit
    image: localhost/shop:1
    imagePullPolicy: Never
    command: [sh, -c, "trap exit TERM; tail -F /audit/audit.log & wait"]
    volumeMounts: [{name: audit, mountPath: /audit}]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
networkPolicy:
  enabled: true
  clientsFrom: [{podSelector: {matchLabels: {team: shop}}}]
