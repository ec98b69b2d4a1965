apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  serviceName: holdfast-peers
  replicas: 3
  # Start in parallel: in a new cluster, no member is ready until there is a quorum.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # Without this, a pod that is deleted during an update is recreated from the old template.
    rollingUpdate:
      partition: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      # A selector is immutable, so Kubernetes refuses to turn a development cluster into a secured one, or the reverse.
      holdfast/secured: "true"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: holdfast
        holdfast/secured: "true"
        # Scraping by annotations copies pod labels to the metrics. The alerting rules select this one.
        job: holdfast
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "2381"
        prometheus.io/path: /metrics
    spec:
      # After SIGTERM, a member keeps running while another one is down, for at most this long. Otherwise it exits within seconds.
      # Keep it well below the node's grace period, or Karpenter deletes the pod regardless of the disruption budget.
      terminationGracePeriodSeconds: 600
      serviceAccountName: holdfast
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: holdfast
      containers:
        - name: holdfast
          image: holdfast
          args:
            - server
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/holdfast/data
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://$(POD_NAME).holdfast-peers:2379
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(POD_NAME).holdfast-peers:2380
            # The pods that a new pod asks first. The list stays the same for more than three replicas.
            - --initial-cluster=holdfast-0=https://holdfast-0.holdfast-peers:2380,holdfast-1=https://holdfast-1.holdfast-peers:2380,holdfast-2=https://holdfast-2.holdfast-peers:2380
            - --initial-cluster-state=new
            - --initial-cluster-token=holdfast
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --cert-file=/etc/holdfast/client/tls.crt
            - --key-file=/etc/holdfast/client/tls.key
            - --peer-cert-file=/etc/holdfast/peer/tls.crt
            - --peer-key-file=/etc/holdfast/peer/tls.key
            - --peer-trusted-ca-file=/etc/holdfast/peer/ca.crt
            - --peer-client-cert-auth
            # A new pod connects to its peers before its DNS record exists.
            - --peer-skip-client-san-verification
            - --initial-root-password-file=/etc/holdfast/auth/password
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Variables instead of flags: the image of an earlier release ignores them.
            - name: ETCD_KUBERNETES_MEMBERSHIP
              value: "true"
            - name: ETCD_KUBERNETES_CREDENTIALS_DIR
              value: /etc/holdfast/kubernetes
            # For the command line in the pod.
            - name: HOLDFAST_ENDPOINTS
              value: https://localhost:2379
            - name: HOLDFAST_CACERT
              value: /etc/holdfast/client/ca.crt
            - name: HOLDFAST_USER
              value: root
            - name: HOLDFAST_PASSWORD_FILE
              value: /etc/holdfast/auth/password
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          # Allow five minutes to recover a large store.
          startupProbe:
            httpGet:
              path: /q/health/started
              port: metrics
            periodSeconds: 2
            failureThreshold: 150
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 2
          # Restarts a member that hangs. Quorum loss does not fail this probe.
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
            terminationGracePeriodSeconds: 30
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /var/lib/holdfast
            # "holdfast debug" requests a thread dump through a socket in this directory.
            - name: temporary
              mountPath: /tmp
            - name: kubernetes
              mountPath: /etc/holdfast/kubernetes
              readOnly: true
            - name: client
              mountPath: /etc/holdfast/client
              readOnly: true
            - name: peer
              mountPath: /etc/holdfast/peer
              readOnly: true
            - name: auth
              mountPath: /etc/holdfast/auth
              readOnly: true
      volumes:
        - name: temporary
          emptyDir: {}
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken:
                  path: token
              - configMap:
                  name: kube-root-ca.crt
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef:
                        fieldPath: metadata.namespace
        - name: client
          secret:
            secretName: holdfast-client
            defaultMode: 0440
        - name: peer
          secret:
            secretName: holdfast-peer
            defaultMode: 0440
        - name: auth
          secret:
            secretName: holdfast-auth
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 8Gi
