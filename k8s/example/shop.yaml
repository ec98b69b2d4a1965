# A Quarkus or Spring Boot application that signs in with its service account; see docs/operate/kubernetes.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      serviceAccountName: shop
      containers:
        - name: shop
          # Replace this with your image.
          image: localhost/shop:1
          env:
            - {name: HOLDFAST_CONFIG_APPLICATION, value: shop}
            - name: HOLDFAST_CONFIG_URL
              value: etcd://holdfast.holdfast.svc:2379?tls=verify-full&rootcert=/var/run/secrets/holdfast/ca.crt&tokenFile=/var/run/secrets/holdfast/token
            - {name: HOLDFAST_CONFIG_INSTANCE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: HOLDFAST_CONFIG_LOCAL_CACHE, value: "true"}
            - {name: XDG_CACHE_HOME, value: /var/cache/shop}
          # Without a request, the pod gets almost no CPU time on a busy node.
          resources: {requests: {cpu: 100m}}
          startupProbe: {tcpSocket: {port: 8080}, periodSeconds: 2, failureThreshold: 150}
          # The pod keeps serving until the Service has stopped routing to it.
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
          volumeMounts: [{name: holdfast, mountPath: /var/run/secrets/holdfast}, {name: cache, mountPath: /var/cache/shop}]
      volumes:
        # A container can restart from it while the store is unreachable. A new pod begins without values.
        - {name: cache, emptyDir: {medium: Memory}}
        - name: holdfast
          projected:
            sources:
              - serviceAccountToken: {path: token, audience: holdfast, expirationSeconds: 600}
              - configMap: {name: holdfast-ca}
