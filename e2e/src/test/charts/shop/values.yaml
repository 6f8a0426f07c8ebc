global:
  image: ""
zookeeper:
  enabled: true
externalZookeeper: ""
