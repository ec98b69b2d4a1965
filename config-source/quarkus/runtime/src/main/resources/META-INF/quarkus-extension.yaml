name: "Holdfast"
metadata:
  short-name: "holdfast"
  keywords:
    - "configuration"
    - "etcd"
    - "live"
  categories:
    - "core"
  status: "preview"
  config:
    - "quarkus.holdfast."
    - "holdfast.config."
