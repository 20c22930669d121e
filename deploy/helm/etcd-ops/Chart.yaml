apiVersion: v2
name: etcd-ops
description: Continuous backup, exact restore and maintenance of etcd
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: '>=1.27.0-0'
