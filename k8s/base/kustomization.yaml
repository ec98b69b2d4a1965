# A cluster of three members with TLS and authentication:  kubectl apply -k k8s/base
# Its pods wait for the Secrets holdfast-client, holdfast-peer and holdfast-auth: see "Kustomize" in docs/operate/kubernetes.md.
# For a cluster without them, whether new or existing, use k8s/development.
# Use an overlay to set the namespace, image and storage.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rbac.yaml
  - service-headless.yaml
  - service-client.yaml
  - statefulset.yaml
  - pod-disruption-budget.yaml
images:
  - name: holdfast
    newTag: latest
