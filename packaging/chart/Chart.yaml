apiVersion: v2
name: quorate
description: A strongly consistent, replicated key-value store that speaks the etcd v3 API
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.27.0-0"
