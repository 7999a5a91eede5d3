apiVersion: v2
name: etcd-ts
description: An etcd-ts cluster with optional read replicas and continuous backup
type: application
version: 2.0.0
appVersion: 2.0.0
kubeVersion: '>=1.27.0-0'
