# The form of the official 3.4 tags: no client port in the lines, and 0.0.0.0 for the own host.
services:
  zk1:
    image: ${QUORATE_IMAGE}
    hostname: zk1
    tty: true
    environment:
      ZOO_MY_ID: 1
      ZOO_SERVERS: server.1=0.0.0.0:2888:3888 server.2=zk2:2888:3888 server.3=zk3:2888:3888
    volumes: [./data/1:/data, ./log/1:/datalog]
  zk2:
    image: ${QUORATE_IMAGE}
    hostname: zk2
    tty: true
    environment:
      ZOO_MY_ID: 2
      ZOO_SERVERS: server.1=zk1:2888:3888 server.2=0.0.0.0:2888:3888 server.3=zk3:2888:3888
    volumes: [./data/2:/data, ./log/2:/datalog]
  zk3:
    image: ${QUORATE_IMAGE}
    hostname: zk3
    tty: true
    environment:
      ZOO_MY_ID: 3
      ZOO_SERVERS: server.1=zk1:2888:3888 server.2=zk2:2888:3888 server.3=0.0.0.0:2888:3888
    volumes: [./data/3:/data, ./log/3:/datalog]
networks:
  default: {internal: true}
