# Three members on one machine. Clients connect to 127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183.
# See docs/handbook/docker.md.
x-member: &member
  image: ${QUORATE_IMAGE:?set it to REGISTRY/ensemble:VERSION}
  restart: unless-stopped
  read_only: true
  mem_limit: 512m
  healthcheck:
    test: ["CMD", "quorate-health"]
    start_period: 2m

x-environment: &environment
  ZOO_SERVERS: server.1=zk1:2888:3888 server.2=zk2:2888:3888 server.3=zk3:2888:3888
  QUORATE_PEER_KEY: ${QUORATE_PEER_KEY:?set it to a secret of at least 16 bytes}

services:
  zk1:
    <<: *member
    environment:
      <<: *environment
      ZOO_MY_ID: 1
    ports: ["127.0.0.1:${ZK1_PORT:-2181}:2181"]
    volumes: ["zk1:/data"]
  zk2:
    <<: *member
    environment:
      <<: *environment
      ZOO_MY_ID: 2
    ports: ["127.0.0.1:${ZK2_PORT:-2182}:2181"]
    volumes: ["zk2:/data"]
  zk3:
    <<: *member
    environment:
      <<: *environment
      ZOO_MY_ID: 3
    ports: ["127.0.0.1:${ZK3_PORT:-2183}:2181"]
    volumes: ["zk3:/data"]

volumes:
  zk1:
  zk2:
  zk3:
