image:
  repository: holdfast
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Empty: the release's name, with "-holdfast" unless it has that word.
fullnameOverride: ""
clusterDomain: cluster.local

# The members of a new cluster. Later changes need "holdfast member add" or "remove", and clusterState: existing.
replicas: 3
# What a pod without data does: found a cluster (new), or join one that has added it (existing).
clusterState: new

# Flags of "holdfast server" without their dashes, such as auto-compaction-retention: 24h.
# The console and "holdfast history" say who changed a key only with an audit, which takes up to 1.1 GB of the volume:
#   flags:
#     audit-log: /var/lib/holdfast/audit.log
flags: {}

resources:
  requests: {cpu: 250m, memory: 512Mi}
  # The heap takes up to 60 % of this.
  limits: {memory: 1Gi}

storage:
  size: 8Gi
  # Empty: the default class.
  className: ""

service:
  type: ClusterIP
  annotations: {}

# Secrets with tls.crt, tls.key and ca.crt, as cert-manager makes them. The certificates name
# *.NAME-peers.NAMESPACE.svc.cluster.local and are good for servers and clients. Renewals need no restart.
tls:
  client:
    existingSecret: ""
    requireCertificates: false
  # From an authority of its own: whoever has a certificate of it counts as a member.
  peer:
    existingSecret: ""

# A secret with root's password: a job turns users on after the installation.
auth:
  existingSecret: ""
  key: password

# A secret with what "holdfast encryption new-key" prints.
encryption:
  existingSecret: ""
  key: keys

serviceAccount:
  create: true
  name: ""
  annotations: {}

podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# Empty: members prefer different nodes.
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

extraEnv: []
extraVolumes: []
extraVolumeMounts: []
extraContainers: []

# Only for three members or more.
podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

# Closes the peer port to all but members. Empty lists leave the other two ports open to all.
networkPolicy:
  enabled: false
  clientsFrom: []
  metricsFrom: []

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
