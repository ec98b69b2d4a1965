# The base without TLS and authentication, which needs no Secrets:  kubectl apply -k k8s/development
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
components:
  - component
