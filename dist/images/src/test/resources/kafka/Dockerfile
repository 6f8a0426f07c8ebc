# Any base with a C library would do. The compose file mounts the JDK.
ARG BASE
FROM $BASE
COPY lib /kafka/lib
COPY server.properties Topics.java /kafka/
ENTRYPOINT ["/jdk/bin/java", "-Xmx300m", "-XX:TieredStopAtLevel=1", "-cp", "/kafka/lib/*"]
CMD ["kafka.Kafka", "/kafka/server.properties"]
