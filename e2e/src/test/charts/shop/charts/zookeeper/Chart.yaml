apiVersion: v2
name: zookeeper
version: 1.0.0
