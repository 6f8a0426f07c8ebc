package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Kafka, in an image that is built from its jars, behind the drop-in image. */
@Tag("images")
@Tag("full")
class KafkaComposeTest {
    private static final Path FILES = Path.of("src/test/resources/kafka");

    /** Names the project and Kafka's image. */
    private final String name = "quorate-test-" + UUID.randomUUID();

    private final List<String> compose = List.of("compose", "-p", name, "-f", FILES + "/compose.yaml");
    private final Docker docker = new Docker(
            Map.of("QUORATE_IMAGE", Containers.DROP_IN, "KAFKA_IMAGE", name, "JDK", System.getProperty("java.home")));

    @AfterEach
    void remove() throws Exception {
        docker.attempt(compose, "down", "--volumes", "--timeout=0");
        docker.attempt(List.of("rmi", name));
    }

    @Test
    void topicsSurviveDownAndUp(@TempDir Path context) throws Exception {
        Containers.loadImage();
        buildKafka(context);
        up();
        assertThat(topics("orders")).endsWith("topics=[orders]");
        docker.run(compose, "down");
        up();
        assertThat(topics()).endsWith("topics=[orders]");
        assertThat(docker.run(
                        compose, "exec", "-T", "zookeeper", "zookeeper-shell", "localhost", "ls", "/brokers/topics"))
                .endsWith("[orders]");
    }

    private void buildKafka(Path context) throws Exception {
        var maven = new ProcessBuilder(
                "mvn",
                "-B",
                "-q",
                "--file=../../e2e/src/test/applications/kafka/pom.xml",
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
                "-DoutputDirectory=" + context.resolve("lib"));
        new ChildProcess(maven, context.resolve("maven.log")).awaitSuccess("Maven", Duration.ofMinutes(5));
        for (var file : List.of("Dockerfile", "server.properties", "Topics.java")) {
            Files.copy(FILES.resolve(file), context.resolve(file));
        }
        docker.run(List.of("build", "--tag", name, "--build-arg", "BASE=" + Containers.DROP_IN, context.toString()));
    }

    private void up() throws Exception {
        var result = docker.attempt(compose, "up", "--wait");
        assertThat(result.exitCode())
                .as("%s%n%s", result.output(), docker.attempt(compose, "logs").output())
                .isZero();
    }

    private String topics(String... created) throws Exception {
        var java = List.of(
                "exec",
                name + "-kafka-1",
                "/jdk/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                "/kafka/lib/*",
                "/kafka/Topics.java");
        return docker.run(java, created);
    }
}
