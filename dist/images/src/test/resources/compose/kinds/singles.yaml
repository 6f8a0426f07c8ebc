# Independent servers, each in a form that is common in public compose files.
x-member: &member
  image: ${QUORATE_IMAGE}
  restart: always
services:
  empty-conf-folder:
    <<: *member
    volumes: [./a/config:/conf, ./a/data:/data, ./a/logs:/datalog]
  data-without-log:
    <<: *member
    environment: {ZOO_MY_ID: 1, TZ: Europe/Oslo}
    volumes: [./b:/data]
  lists-only-itself:
    <<: *member
    environment:
      ZOO_MY_ID: 1
      ZOO_SERVERS: server.1=0.0.0.0:2888:3888;2181
      ZOO_STANDALONE_ENABLED: "true"
    volumes: [./c/data:/data, ./c/log:/datalog]
  confluent-volumes:
    <<: *member
    environment: {ZOOKEEPER_CLIENT_PORT: 2181, ZOOKEEPER_TICK_TIME: 2000}
    volumes: [data:/var/lib/zookeeper/data, log:/var/lib/zookeeper/log]
  confluent-command:
    <<: *member
    environment: {ZOOKEEPER_CLIENT_PORT: 2181}
    command: [zookeeper-server-start, /etc/kafka/zookeeper.properties]
    volumes: [./zookeeper.properties:/etc/kafka/zookeeper.properties, ./d:/var/lib/zookeeper]
volumes:
  data:
  log:
networks:
  default: {internal: true}
