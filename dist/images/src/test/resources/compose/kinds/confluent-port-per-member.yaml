# Each member of Confluent's image has its own client port.
services:
  zk1:
    image: ${QUORATE_IMAGE}
    environment:
      ZOOKEEPER_SERVER_ID: 1
      ZOOKEEPER_CLIENT_PORT: 2181
      ZOOKEEPER_SERVERS: zk1:2888:3888;zk2:2888:3888;zk3:2888:3888
    volumes: [./1:/var/lib/zookeeper/data]
  zk2:
    image: ${QUORATE_IMAGE}
    environment:
      ZOOKEEPER_SERVER_ID: 2
      ZOOKEEPER_CLIENT_PORT: 2182
      ZOOKEEPER_SERVERS: zk1:2888:3888;zk2:2888:3888;zk3:2888:3888
    volumes: [./2:/var/lib/zookeeper/data]
  zk3:
    image: ${QUORATE_IMAGE}
    environment:
      ZOOKEEPER_SERVER_ID: 3
      ZOOKEEPER_CLIENT_PORT: 2183
      ZOOKEEPER_SERVERS: zk1:2888:3888;zk2:2888:3888;zk3:2888:3888
    volumes: [./3:/var/lib/zookeeper/data]
networks:
  default: {internal: true}
