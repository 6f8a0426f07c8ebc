apiVersion: v2
name: quorate-ensemble
description: One ensemble of Quorate, a ZooKeeper-compatible coordination service. It needs the chart quorate-operator.
type: application
version: 0.11.0
kubeVersion: ">=1.30.0-0"
keywords: [zookeeper, coordination, consensus]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
