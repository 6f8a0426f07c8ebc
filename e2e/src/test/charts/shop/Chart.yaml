apiVersion: v2
name: shop
description: An application with one ZooKeeper server as a sub-chart, for the migration tests.
version: 1.0.0
dependencies:
  - {name: zookeeper, version: 1.0.0, condition: zookeeper.enabled}
