# Written for a custom image, whose own zoo.cfg lists the members.
services:
  zk1:
    image: ${QUORATE_IMAGE}
    environment: {MY_ID: 1}
    volumes: [./1:/data]
  zk2:
    image: ${QUORATE_IMAGE}
    environment: {MY_ID: 2}
    volumes: [./2:/data]
  zk3:
    image: ${QUORATE_IMAGE}
    environment: {MY_ID: 3}
    volumes: [./3:/data]
networks:
  default: {internal: true}
