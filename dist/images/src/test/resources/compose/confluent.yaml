# A single member and three members, in the style of Confluent's image, without the admin port.
x-member: &member
  image: ${QUORATE_IMAGE}
  ports: ["127.0.0.1::22181"]
  healthcheck:
    test: ["CMD", "quorate-health"]
    start_period: 5m

x-single: &single
  ZOOKEEPER_CLIENT_PORT: 22181
  ZOOKEEPER_TICK_TIME: 2000
  ZOOKEEPER_MAX_CLIENT_CNXNS: 77
  ZOOKEEPER_ADMIN_ENABLE_SERVER: "false"
  KAFKA_HEAP_OPTS: -Xmx200m

x-ensemble: &ensemble
  <<: *single
  ZOOKEEPER_SERVERS: zk1:22888:23888;zk2:22888:23888;zk3:22888:23888
  QUORATE_PEER_KEY: ${QUORATE_PEER_KEY}

services:
  single:
    <<: *member
    environment: *single
    volumes: ["single-data:/var/lib/zookeeper/data", "single-log:/var/lib/zookeeper/log"]
  zk1:
    <<: *member
    environment:
      <<: *ensemble
      ZOOKEEPER_SERVER_ID: 1
    volumes: ["zk1-data:/var/lib/zookeeper/data", "zk1-log:/var/lib/zookeeper/log"]
  zk2:
    <<: *member
    environment:
      <<: *ensemble
      ZOOKEEPER_SERVER_ID: 2
    volumes: ["zk2-data:/var/lib/zookeeper/data", "zk2-log:/var/lib/zookeeper/log"]
  zk3:
    <<: *member
    environment:
      <<: *ensemble
      ZOOKEEPER_SERVER_ID: 3
    volumes: ["zk3-data:/var/lib/zookeeper/data", "zk3-log:/var/lib/zookeeper/log"]

volumes:
  single-data:
  single-log:
  zk1-data:
  zk1-log:
  zk2-data:
  zk2-log:
  zk3-data:
  zk3-log:
