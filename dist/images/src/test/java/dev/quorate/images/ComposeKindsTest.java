package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the drop-in image with each kind of ZooKeeper service that public compose files have. */
@Tag("images")
class ComposeKindsTest {
    private static final Path FILES = Path.of("src/test/resources/compose/kinds");

    private final Docker docker = new Docker(Map.of("QUORATE_IMAGE", Containers.DROP_IN));
    private final String name = "quorate-test-" + UUID.randomUUID();
    private List<String> compose = List.of();

    @TempDir
    Path project;

    @BeforeAll
    static void load() throws Exception {
        Containers.loadImage();
    }

    @AfterEach
    void remove() throws Exception {
        docker.attempt(compose, "down", "--volumes", "--timeout=0");
        // The host folders belong to the members' user.
        docker.run(
                List.of("run", "--rm", "--network=none", "--volume=" + project + ":/project", Containers.DROP_IN),
                "find",
                "/project",
                "-mindepth",
                "1",
                "-delete");
    }

    @Test
    void singleServersKeepTheirData() throws Exception {
        Files.copy(FILES.resolve("zookeeper.properties"), project.resolve("zookeeper.properties"));
        up("singles");
        var services = docker.run(compose, "config", "--services").lines().toList();
        assertThat(services).hasSize(5);
        for (var service : services) {
            write(service, 2181);
        }
        replaceContainers();
        for (var service : services) {
            assertThat(read(service, 2181)).containsExactlyInAnyOrder("zookeeper", service);
        }
    }

    @ParameterizedTest
    @CsvSource({"own-host-is-wildcard, 0", "official-port-per-member, 1", "confluent-port-per-member, 1"})
    void membersShareOneTreeAndKeepIt(String file, int portStep) throws Exception {
        up(file);
        for (int i = 0; i < 3; i++) {
            write("zk" + (i + 1), 2181 + i * portStep);
        }
        replaceContainers();
        for (int i = 0; i < 3; i++) {
            assertThat(read("zk" + (i + 1), 2181 + i * portStep))
                    .containsExactlyInAnyOrder("zookeeper", "zk1", "zk2", "zk3");
        }
    }

    @Test
    void membersThatOnlyTheOldImageListedDoNotServeSeparateTrees() throws Exception {
        up("members-in-the-image");
        for (var service : List.of("zk2", "zk3")) {
            assertThat(docker.run(List.of("wait", container(service)))).isEqualTo("2");
            assertThat(docker.run(compose, "logs", service)).contains("MY_ID", "ZOO_SERVERS");
        }
    }

    private void up(String file) throws Exception {
        var path = FILES.resolve(file + ".yaml").toString();
        compose = List.of("compose", "-p", name, "--project-directory", project.toString(), "-f", path);
        docker.run(compose, "up", "--detach");
    }

    private void replaceContainers() throws Exception {
        docker.run(compose, "down");
        docker.run(compose, "up", "--detach");
    }

    private String container(String service) {
        return name + "-" + service + "-1";
    }

    private void write(String service, int port) throws Exception {
        call(service, port, client -> {
            if (client.exists("/" + service, false) == null) {
                client.create("/" + service, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            return List.of();
        });
    }

    private List<String> read(String service, int port) throws Exception {
        return call(service, port, client -> {
            client.sync("/");
            return client.getChildren("/", false);
        });
    }

    private interface Requests {
        List<String> send(ZooKeeper client) throws Exception;
    }

    private List<String> call(String service, int port, Requests requests) throws Exception {
        var address = docker.address(container(service)) + ":" + port;
        return await().atMost(Containers.LIMIT)
                .ignoreExceptionsInstanceOf(KeeperException.class)
                .until(
                        () -> {
                            try (var client = new ZooKeeper(address, 30_000, event -> {})) {
                                return requests.send(client);
                            }
                        },
                        result -> true);
    }
}
