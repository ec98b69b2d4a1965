apiVersion: v2
name: holdfast
description: A configuration and coordination store that speaks etcd's v3 protocol
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
