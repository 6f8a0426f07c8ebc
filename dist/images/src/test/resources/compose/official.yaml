# A single member and three members, in the style of the official image. Each names itself by the wildcard address.
x-member: &member
  image: ${QUORATE_IMAGE}
  ports: ["127.0.0.1::2181"]
  healthcheck:
    test: ["CMD", "quorate-health"]
    start_period: 5m

x-single: &single
  ZOO_CFG_EXTRA: maxClientCnxns=77 extendedTypesEnabled=true
  JVMFLAGS: -Xmx200m

x-ensemble: &ensemble
  <<: *single
  QUORATE_PEER_KEY: ${QUORATE_PEER_KEY}

services:
  single:
    <<: *member
    environment: *single
    volumes: ["single-data:/data", "single-log:/datalog"]
  zk1:
    <<: *member
    environment:
      <<: *ensemble
      ZOO_MY_ID: 1
      ZOO_SERVERS: server.1=0.0.0.0:2888:3888;2181 server.2=zk2:2888:3888;2181 server.3=zk3:2888:3888;2181
    volumes: ["zk1-data:/data", "zk1-log:/datalog"]
  zk2:
    <<: *member
    environment:
      <<: *ensemble
      ZOO_MY_ID: 2
      ZOO_SERVERS: server.1=zk1:2888:3888;2181 server.2=0.0.0.0:2888:3888;2181 server.3=zk3:2888:3888;2181
    volumes: ["zk2-data:/data", "zk2-log:/datalog"]
  zk3:
    <<: *member
    environment:
      <<: *ensemble
      ZOO_MY_ID: 3
      ZOO_SERVERS: server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2181 server.3=0.0.0.0:2888:3888;2181
    volumes: ["zk3-data:/data", "zk3-log:/datalog"]

volumes:
  single-data:
  single-log:
  zk1-data:
  zk1-log:
  zk2-data:
  zk2-log:
  zk3-data:
  zk3-log:
