apiVersion: v2
name: quorate-operator
description: The operator that runs Quorate, a ZooKeeper-compatible coordination service
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.30.0-0"
keywords: [zookeeper, coordination, consensus, operator]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/prerelease: "true"
