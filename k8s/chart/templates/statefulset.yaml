{{- include "holdfast.checkValues" . }}
{{- include "holdfast.checkUpgrade" . }}
{{- $name := include "holdfast.name" . }}
{{- $secrets := include "holdfast.secrets" . | fromYaml }}
{{- $annotations := .Values.podAnnotations }}
{{- if not (include "holdfast.secured" .) }}
{{- $secrets = omit $secrets "auth" }}
{{- end }}
{{- if and (include "holdfast.production" .) (not .Values.serviceMonitor.enabled) }}
{{- $annotations = merge (deepCopy (default dict $annotations)) (dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381") }}
{{- end }}
{{- if and .Values.tls.client.requireCertificates (not $secrets.client) }}
{{- fail "tls.client.requireCertificates requires tls.client.existingSecret to be set" }}
{{- end }}
{{- $automatic := include "holdfast.automatic" . }}
{{- /* "helm template" prints no notes. */}}
{{- include "holdfast.warnings" (list . "# WARNING: ") }}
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
      {{- include "holdfast.modeLabel" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "holdfast.selector" . | nindent 8 }}
        {{- include "holdfast.modeLabel" . | nindent 8 }}
        {{- /* Scraping by annotations copies pod labels to the metrics. The alerting rules select this one. */}}
        {{- $job := ternary $name (printf "holdfast-%s" $name) (contains "holdfast" $name) }}
        {{- merge (deepCopy (default dict .Values.podLabels)) (dict "job" $job) | toYaml | nindent 8 }}
      annotations: {{ toJson $annotations }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- if $automatic }}
      terminationGracePeriodSeconds: {{ include "holdfast.stopTimeout" . }}
      {{- end }}
      {{- if or .Values.topologySpreadConstraints (not (include "holdfast.production" .)) }}
      topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
      {{- else }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "holdfast.selector" . | nindent 14 }}
      {{- end }}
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
            {{- include "holdfast.serverArguments" . | nindent 12 }}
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
            {{- with include "holdfast.hosts" . }}
            - {name: MEMBER_ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: ETCD_HOST_WHITELIST, value: {{ quote . }}}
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
