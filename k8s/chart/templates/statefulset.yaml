{{- $name := include "holdfast.name" . }}
{{- $host := printf "$(POD_NAME).%s" (include "holdfast.domain" .) }}
{{- $client := include "holdfast.scheme" (list $ "client") }}
{{- $peer := include "holdfast.scheme" (list $ "peer") }}
{{- $secrets := include "holdfast.secrets" . | fromYaml }}
{{- $annotations := .Values.podAnnotations }}
{{- if not (include "holdfast.production" .) }}
{{- $secrets = omit $secrets "auth" }}
{{- else if not .Values.serviceMonitor.enabled }}
{{- $annotations = merge (deepCopy (default dict $annotations)) (dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381") }}
{{- end }}
{{- if and .Values.tls.client.requireCertificates (not $secrets.client) }}
{{- fail "tls.client.requireCertificates requires tls.client.existingSecret to be set" }}
{{- end }}
{{- $automatic := include "holdfast.automatic" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and (not $automatic) .spec.replicas (ne (int .spec.replicas) (int $.Values.replicas)) (eq $.Values.clusterState "new") }}
{{- fail "changing replicas alone does not change the cluster membership: run 'holdfast member add' or 'remove' first, then upgrade with clusterState=existing" }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "holdfast.name" . }}
  {{- include "holdfast.metadata" . | nindent 2 }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicas }}
  # Start in parallel: in a new cluster, no member is ready until there is a quorum.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "holdfast.selector" . | nindent 8 }}
        {{- /* Scraping by annotations copies pod labels to the metrics. The alerting rules select this one. */}}
        {{- $job := ternary $name (printf "holdfast-%s" $name) (contains "holdfast" $name) }}
        {{- merge (deepCopy (default dict .Values.podLabels)) (dict "job" $job) | toYaml | nindent 8 }}
      annotations: {{ toJson $annotations }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- if $automatic }}
      terminationGracePeriodSeconds: {{ include "holdfast.stopTimeout" . }}
      {{- end }}
      topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
      {{- if .Values.affinity }}
      affinity: {{ toJson .Values.affinity }}
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "holdfast.selector" . | nindent 20 }}
      {{- end }}
      containers:
        - name: holdfast
          {{- include "holdfast.container" . | nindent 10 }}
          args:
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
            {{- include "holdfast.arguments" (include "holdfast.flags" . | fromJson) | indent 12 }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- include "holdfast.clientVariables" . | nindent 12 }}
            {{- if $automatic }}
            # Variables instead of flags: the image of an earlier release ignores them.
            - {name: ETCD_KUBERNETES_MEMBERSHIP, value: "true"}
            - {name: ETCD_KUBERNETES_CREDENTIALS_DIR, value: /etc/holdfast/kubernetes}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # Allow five minutes to recover a large store.
          startupProbe:
            httpGet: {path: /q/health/started, port: metrics}
            periodSeconds: 2
            failureThreshold: 150
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /q/health/ready, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /q/health/live, port: metrics}
            timeoutSeconds: 5
            terminationGracePeriodSeconds: 30
          volumeMounts:
            {{- include "holdfast.storageMounts" . | nindent 12 }}
            {{- include "holdfast.mounts" $secrets | nindent 12 }}
            {{- if $automatic }}
            - {name: kubernetes, mountPath: /etc/holdfast/kubernetes, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        {{- include "holdfast.volumes" $secrets | nindent 8 }}
        {{- if $automatic }}
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
        {{- end }}
        {{- include "holdfast.otherVolumes" . | indent 8 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "holdfast.dataClaim" . | nindent 8 }}
