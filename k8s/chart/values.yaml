# Choose this when you install. The chart generates each Secret that the cluster needs and that you do not name below.
#   ""           A new cluster has TLS and authentication. An existing cluster stays as it is.
#   production   Adds encryption at rest, compaction, backups, the audit log, scrape annotations and sign-in by service accounts.
#   development  No TLS and no authentication, unless you name their Secrets.
preset: ""

# An upgrade is refused if it would remove TLS, the encryption keys or the backups, or change the cluster's name or peer URLs.
# The message says what to list here if you mean the change. Empty the list afterwards.
confirmChanges: []

image:
  repository: holdfast
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Defaults to the release name, with "-holdfast" appended unless the name already contains "holdfast".
fullnameOverride: ""
clusterDomain: cluster.local

# The number of members. Change it to scale; 0 stops the cluster and keeps its members.
replicas: 3
# Whether pods bootstrap a cluster when none of them has data (new), or wait for a restore (existing).
clusterState: new

membership:
  # Pods join, leave and replace a lost volume by themselves, and do not stop while another member is down. If false, or
  # with the image of a release that cannot do this, run "holdfast member add" or "remove" and set clusterState: existing.
  automatic: true
  # How long a terminating pod waits for a member that is down (terminationGracePeriodSeconds). The default is 600,
  # or 300 with extraContainers, because a sidecar that ignores SIGTERM keeps its pod for this long.
  # Keep it well below the node's grace period, or Karpenter deletes the pod regardless of the disruption budget.
  stopTimeoutSeconds: null

# A Role that lets the service account get this StatefulSet's scale subresource. Scaling down needs that permission.
rbac:
  create: true

# Flags for "holdfast server" without the leading dashes, such as auto-compaction-retention: 24h. A null is the same as no entry.
# The console and "holdfast history" show who changed a key only if the audit log is enabled. It uses up to 1.1 GB of the volume:
#   flags:
#     audit-log: /var/lib/holdfast/audit.log
# Without authentication, HTTP accepts addresses and the names of the Services and pods. host-whitelist adds others, such as an Ingress's.
flags: {}

resources:
  requests: {cpu: 250m, memory: 512Mi}
  # The maximum JVM heap is 60% of this limit. See docs/operate/capacity.md for sizing.
  limits: {memory: 1Gi}

# To change these later, see "Expanding the volumes" in docs/operate/kubernetes.md.
storage:
  size: 8Gi
  # Defaults to the cluster's default StorageClass.
  className: ""

# Where the production preset keeps its WAL archive. Set className or existingClaim, or for S3:
#   flags: {archive: s3://BUCKET/PREFIX, archive-s3-endpoint: https://HOST, archive-s3-region: REGION}
backups:
  # A StorageClass with ReadWriteMany, on other disks than the members' volumes. The claim outlives the release.
  className: ""
  # Each member archives a snapshot per day and per restart, and all writes, for seven days.
  size: 32Gi
  existingClaim: ""
  # A Secret whose key "credentials" has aws_access_key_id and aws_secret_access_key.
  s3Secret: ""
  # A Secret whose key "ca.crt" has the private CA of the S3 server.
  s3CaSecret: ""

# With the production preset, pods sign in with a service account token for the audience "holdfast". Members take the issuer from
# their own token, and its keys from the API server. Set this only if they cannot reach the API server, or run an image that cannot do so.
# The issuer is added to flags.oidc-issuers, unless an entry there has the username-prefix "k8s:".
serviceAccountIssuer: ""

# See docs/operate/kubernetes.md.
restore:
  # A job that replays the WAL archive with the encryption keys before the upgrade, which fails if the job does.
  verify: false
  # A job that restores the WAL archive while replicas is 0.
  enabled: false
  # Options for "holdfast snapshot restore", separated by spaces: --to-time, --to-revision, --chain or --bump-revision.
  options: ""

service:
  type: ClusterIP
  annotations: {}

# Secrets with tls.crt, tls.key and ca.crt, as created by cert-manager. The certificates must allow both server and client
# authentication. They are reloaded without a restart.
tls:
  # Applications connect to the Service, the command line in a pod to the members, and a forwarded port to localhost.
  # DNS names: NAME.NAMESPACE.svc, NAME.NAMESPACE.svc.cluster.local, *.NAME-peers.NAMESPACE.svc.cluster.local, localhost
  client:
    existingSecret: ""
    # Instead of existingSecret, a cert-manager issuer that supplies ca.crt, such as {name: clients, kind: Issuer}.
    issuerRef: {}
    # Further names for a generated certificate, or one from issuerRef.
    extraDnsNames: []
    # Require client certificates (mutual TLS).
    requireCertificates: false
  # Use a dedicated CA: any certificate that it signs is trusted as a member.
  # DNS names: *.NAME-peers.NAMESPACE.svc.cluster.local
  peer:
    existingSecret: ""
    issuerRef: {}

# A Secret with root's password. In a development cluster, a job enables authentication if this is set.
auth:
  existingSecret: ""
  key: password

# Encryption at rest: a Secret with the output of "holdfast encryption new-key".
encryption:
  existingSecret: ""
  key: keys

serviceAccount:
  create: true
  name: ""
  annotations: {}

podLabels: {}
# With Istio 1.24 to 1.26, set sidecar.istio.io/nativeSidecar: "true", so that the proxy outlives the member.
podAnnotations: {}
# On OpenShift, the IDs that are left at 10001 are omitted, so that it can assign its own.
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

# Defaults to a preferred anti-affinity that spreads members across nodes.
affinity: {}
nodeSelector: {}
tolerations: []
# With the production preset, defaults to a preferred spread across zones.
topologySpreadConstraints: []
priorityClassName: ""

extraEnv: []
extraVolumes: []
extraVolumeMounts: []
extraContainers: []

# Created only for three or more replicas.
podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

# Restricts the peer port to members. The client and metrics ports stay open to all while their lists are empty.
networkPolicy:
  enabled: false
  clientsFrom: []
  metricsFrom: []

# These require the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
