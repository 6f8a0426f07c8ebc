# Each member of the official 3.4 tags has its own client port.
services:
  zk1:
    image: ${QUORATE_IMAGE}
    environment:
      - ZOO_MY_ID=1
      - ZOO_PORT=2181
      - ZOO_SERVERS=server.1=zk1:2888:3888 server.2=zk2:2888:3888 server.3=zk3:2888:3888
    volumes: [./1/data:/data, ./1/log:/datalog]
  zk2:
    image: ${QUORATE_IMAGE}
    environment:
      - ZOO_MY_ID=2
      - ZOO_PORT=2182
      - ZOO_SERVERS=server.1=zk1:2888:3888 server.2=zk2:2888:3888 server.3=zk3:2888:3888
    volumes: [./2/data:/data, ./2/log:/datalog]
  zk3:
    image: ${QUORATE_IMAGE}
    environment:
      - ZOO_MY_ID=3
      - ZOO_PORT=2183
      - ZOO_SERVERS=server.1=zk1:2888:3888 server.2=zk2:2888:3888 server.3=zk3:2888:3888
    volumes: [./3/data:/data, ./3/log:/datalog]
networks:
  default: {internal: true}
