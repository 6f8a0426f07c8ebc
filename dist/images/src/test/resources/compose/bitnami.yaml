# A single member and three members, in the style of Bitnami's image, with TLS and SASL. Mutual TLS replaces the peer key.
x-member: &member
  image: ${QUORATE_IMAGE}
  ports: ["127.0.0.1::3181"]
  healthcheck:
    test: ["CMD", "quorate-health"]
    start_period: 5m

x-single: &single
  ZOO_HEAP_SIZE: 200
  ZOO_MAX_CLIENT_CNXNS: 77
  ZOO_ENABLE_AUTH: "yes"
  ZOO_SERVER_USERS: app,admin
  ZOO_SERVER_PASSWORDS: app-secret,admin-secret
  ZOO_TLS_CLIENT_ENABLE: "true"
  ZOO_TLS_CLIENT_AUTH: none
  ZOO_TLS_CLIENT_KEYSTORE_FILE: /certs/keystore.jks
  ZOO_TLS_CLIENT_KEYSTORE_PASSWORD: store-secret

x-ensemble: &ensemble
  <<: *single
  ZOO_SERVERS: zk1:2888:3888::1,zk2:2888:3888::2,zk3:2888:3888::3
  ZOO_TLS_QUORUM_ENABLE: "true"
  ZOO_TLS_QUORUM_KEYSTORE_FILE: /certs/keystore.jks
  ZOO_TLS_QUORUM_KEYSTORE_PASSWORD: store-secret
  ZOO_TLS_QUORUM_TRUSTSTORE_FILE: /certs/truststore.jks
  ZOO_TLS_QUORUM_TRUSTSTORE_PASSWORD: store-secret

services:
  single:
    <<: *member
    environment: *single
    volumes: ["single-data:/bitnami", "${CERTS}:/certs:ro"]
  zk1:
    <<: *member
    environment:
      <<: *ensemble
      ZOO_SERVER_ID: 1
    volumes: ["zk1-data:/bitnami", "${CERTS}:/certs:ro"]
  zk2:
    <<: *member
    environment:
      <<: *ensemble
      ZOO_SERVER_ID: 2
    volumes: ["zk2-data:/bitnami", "${CERTS}:/certs:ro"]
  zk3:
    <<: *member
    environment:
      <<: *ensemble
      ZOO_SERVER_ID: 3
    volumes: ["zk3-data:/bitnami", "${CERTS}:/certs:ro"]

volumes:
  single-data:
  zk1-data:
  zk2-data:
  zk3-data:
