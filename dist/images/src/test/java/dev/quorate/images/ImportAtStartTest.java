package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.ChildProcess;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces containers that run Apache ZooKeeper's jar by the drop-in image, while a client keeps its session. */
@Tag("images")
class ImportAtStartTest {
    private static final String IMPORT = "--env=QUORATE_IMPORT_ZOOKEEPER=true";
    private static final String BOUND = "binding to port";
    private static final int SESSION_TIMEOUT_MS = 900_000;
    private static final List<String> ENSEMBLE = List.of("zk1", "zk2", "zk3");
    private static final String CHECKSUMS = "cd / && sha256sum data*/version-2/* && ls -ln --full-time data*/version-2";

    /** The image has ZooKeeper's jar for its shell. */
    private static final String ZOOKEEPER = """
            echo "$ZOO_MY_ID" >/data/myid
            printf '%s\\n' clientPort=2181 dataDir=/data dataLogDir=/datalog initLimit=30 syncLimit=30 \\
              $ZOO_CFG_EXTRA $ZOO_SERVERS >/tmp/zoo.cfg
            exec /opt/java/bin/java @/opt/quorate/tools.options -XX:TieredStopAtLevel=1 -Dzookeeper.preAllocSize=64 \\
              -Dzookeeper.admin.enableServer=false org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg
            """;

    private final Containers containers = new Containers();
    private final Docker docker = new Docker(Map.of());
    private final List<ZooKeeper> clients = new ArrayList<>();

    @BeforeAll
    static void load() throws Exception {
        Containers.loadImage();
    }

    @AfterEach
    void remove() throws Exception {
        for (var client : clients) {
            client.close();
        }
        containers.removeAll();
    }

    @Test
    void singleServerIsConvertedWithItsSessionsAndZooKeeperStillStarts() throws Exception {
        var options = options("zk1", "server.1=0.0.0.0:2888:3888;2181");
        startZooKeeper("zk1", options);
        var client = connect("zk1");
        create(client, "/persistent", CreateMode.PERSISTENT);
        create(client, "/ephemeral", CreateMode.EPHEMERAL);
        var checksums = containers.shell("zk1", CHECKSUMS);

        containers.start("zk1", options);
        containers.awaitLog("zk1", "set QUORATE_IMPORT_ZOOKEEPER=true");
        containers.start("zk1", with(options, IMPORT));
        assertThat(containers.awaitLog("zk1", BOUND)).contains("1 session");
        assertThat(children(client)).containsExactlyInAnyOrder("zookeeper", "persistent", "ephemeral");
        assertThat(client.exists("/ephemeral", false).getEphemeralOwner()).isEqualTo(client.getSessionId());
        create(client, "/later", CreateMode.PERSISTENT);

        containers.start("zk1", with(options, IMPORT));
        assertThat(containers.awaitLog("zk1", BOUND)).doesNotContain("Importing");
        assertThat(children(client)).contains("ephemeral", "later");
        assertThat(containers.shell("zk1", CHECKSUMS)).isEqualTo(checksums);
        client.close();

        startZooKeeper("zk1", options);
        var again = connect("zk1");
        assertThat(children(again)).contains("persistent").doesNotContain("later");
        again.close();
        containers.start("zk1", with(options, IMPORT));
        containers.awaitLog("zk1", "ZooKeeper has written to /data/version-2");
    }

    @Test
    void ensembleIsRefusedWithCommandsThatBringTheLongestLogToEveryMember(@TempDir Path folder) throws Exception {
        for (var name : ENSEMBLE) {
            startZooKeeper(name, memberOptions(name));
        }
        var early = connect("zk1");
        create(early, "/early", CreateMode.PERSISTENT);
        early.close();
        docker.run(List.of("kill", containers.id("zk1")));
        var client = connect("zk2");
        create(client, "/ephemeral", CreateMode.EPHEMERAL);
        docker.run(List.of("kill", containers.id("zk2"), containers.id("zk3")));

        var collect = new ArrayList<String>();
        var imports = new ArrayList<String>();
        for (var name : ENSEMBLE) {
            containers.start(name, with(memberOptions(name), IMPORT));
            var log = containers.awaitLog(name, "IMAGE is this image");
            assertThat(log).contains("converts only a single server");
            log.lines()
                    .filter(line -> line.startsWith("  "))
                    .map(line -> line.replace("IMAGE", Containers.DROP_IN).replace("THIS_HOST", name))
                    .forEach(line -> (line.contains("docker run") ? imports : collect).add(line));
        }
        var script = Stream.concat(collect.stream(), imports.stream()).collect(Collectors.joining("\n"));
        var shell = new ProcessBuilder("sh", "-exc", script).directory(folder.toFile());
        new ChildProcess(shell, folder.resolve("log")).awaitSuccess("The import", Duration.ofMinutes(5));

        for (var name : ENSEMBLE) {
            containers.start(name, with(memberOptions(name), IMPORT));
        }
        for (var name : ENSEMBLE) {
            assertThat(children(connect(name))).containsExactlyInAnyOrder("zookeeper", "early", "ephemeral");
        }
        create(client, "/later", CreateMode.PERSISTENT);
        assertThat(client.exists("/ephemeral", false).getEphemeralOwner()).isEqualTo(client.getSessionId());
    }

    private List<String> memberOptions(String name) {
        var lines = "server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2181 server.3=zk3:2888:3888;2181";
        return options(name, lines.replace(name, "0.0.0.0"));
    }

    private List<String> options(String name, String servers) {
        return List.of(
                containers.volume(name + "-data", "/data"),
                containers.volume(name + "-log", "/datalog"),
                "--env=ZOO_MY_ID=" + name.substring(2),
                "--env=ZOO_SERVERS=" + servers,
                "--env=ZOO_CFG_EXTRA=maxSessionTimeout=" + SESSION_TIMEOUT_MS);
    }

    private static List<String> with(List<String> options, String option) {
        return Stream.concat(options.stream(), Stream.of(option)).toList();
    }

    private void startZooKeeper(String name, List<String> options) throws Exception {
        containers.start(name, with(options, "--user=1000:1000"), "sh", "-c", ZOOKEEPER);
    }

    /** A starting ZooKeeper can leave a connection unanswered for the session timeout, so this first waits for it. */
    private ZooKeeper connect(String name) throws Exception {
        containers.shell(name, "cub zk-ready localhost:2181 " + Containers.LIMIT.toSeconds());
        clients.add(new ZooKeeper(name, SESSION_TIMEOUT_MS, event -> {}, false, new CurrentAddress(name)));
        return clients.getLast();
    }

    private static void create(ZooKeeper client, String path, CreateMode mode) {
        await().atMost(Containers.LIMIT)
                .ignoreException(KeeperException.ConnectionLossException.class)
                .until(() -> client.exists(path, false) != null
                        || client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode) != null);
    }

    private static List<String> children(ZooKeeper client) {
        return await().atMost(Containers.LIMIT)
                .ignoreException(KeeperException.ConnectionLossException.class)
                .until(() -> client.getChildren("/", false), children -> true);
    }

    /** Follows a container's name to its current address, as Docker's DNS does. */
    private final class CurrentAddress implements HostProvider {
        private final String name;
        private String address;

        CurrentAddress(String name) throws Exception {
            this.name = name;
            address = docker.address(containers.id(name));
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public InetSocketAddress next(long spinDelayMs) {
            try {
                address = docker.address(containers.id(name));
            } catch (Exception | AssertionError beingReplaced) {
                // The client fails at the old address, and asks again.
            }
            return new InetSocketAddress(address, 2181);
        }

        @Override
        public void onConnected() {}

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> addresses, InetSocketAddress current) {
            return false;
        }
    }
}
