package dev.quorate.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the images that were just built as a user first does: with {@code docker run} and no configuration. */
@Tag("images")
@Tag("smoke")
class ContainerTest {
    private static final String IMAGE =
            System.getProperty("quorate.registry") + "/ensemble:" + System.getProperty("quorate.version");

    private final Docker docker = new Docker(Map.of());
    private final String name = "quorate-test-" + UUID.randomUUID();

    @AfterEach
    void remove() throws Exception {
        System.out.println(docker.attempt(List.of("logs", name)).output());
        docker.attempt(List.of("rm", "--force", "--volumes", name));
    }

    @Test
    void containerServesAClient() throws Exception {
        docker.run(List.of("load", "-i", "target/ensemble.tar"));
        docker.run(List.of("run", "-d", "--name", name, "-p", "127.0.0.1::2181", IMAGE));
        await().atMost(Duration.ofMinutes(3))
                .failFast("the container has exited", () -> !isRunning())
                .until(() ->
                        docker.attempt(List.of("exec", name, "quorate-health")).exitCode() == 0);

        var client = new ZooKeeper(docker.run(List.of("port", name, "2181")), 30_000, event -> {});
        try {
            client.create("/greeting", "hello".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(client.getData("/greeting", false, null)).asString(UTF_8).isEqualTo("hello");
        } finally {
            client.close();
        }
    }

    @Test
    void toolTakesArgumentsThatAreNotAscii() throws Exception {
        String tools = IMAGE.replace("/ensemble:", "/tools:");
        docker.run(List.of("load", "-i", "target/tools.tar"));
        assertThat(docker.run(List.of("inspect", "--format={{.Config.WorkingDir}}", tools)))
                .isEqualTo("/");
        var result = docker.attempt(List.of(
                "run",
                "--name",
                name,
                "--network=none",
                "--entrypoint=/opt/java/bin/java",
                tools,
                "-XshowSettings:properties",
                "-version"));
        assertThat(result.output()).contains("sun.jnu.encoding = UTF-8");
    }

    private boolean isRunning() throws Exception {
        return Boolean.parseBoolean(docker.run(List.of("inspect", "--format={{.State.Running}}", name)));
    }
}
