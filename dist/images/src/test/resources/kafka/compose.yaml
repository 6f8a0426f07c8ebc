# Kafka behind ZooKeeper, in the style of Confluent's examples.
services:
  zookeeper:
    image: ${QUORATE_IMAGE}
    environment:
      ZOOKEEPER_CLIENT_PORT: 2181
      ZOOKEEPER_TICK_TIME: 2000
    volumes: ["zookeeper-data:/var/lib/zookeeper/data", "zookeeper-log:/var/lib/zookeeper/log"]
    healthcheck:
      test: echo srvr | nc localhost 2181 | grep Mode
      interval: 2s
      retries: 150
  kafka:
    image: ${KAFKA_IMAGE}
    depends_on:
      zookeeper: {condition: service_healthy}
    stop_grace_period: 2m
    volumes: ["kafka:/data", "${JDK}:/jdk:ro"]
    healthcheck:
      test: nc -z kafka 9092
      interval: 2s
      retries: 150

networks:
  default: {internal: true}

volumes:
  zookeeper-data:
  zookeeper-log:
  kafka:
