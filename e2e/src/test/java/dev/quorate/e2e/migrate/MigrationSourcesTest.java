package dev.quorate.e2e.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MigrationStatus.Phase;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests {@code quorate migrate} from different ZooKeeper ensembles: older releases, five voters with an observer, and
 * quorum TLS with SASL. The data, ACL and stat of every znode must be the same afterward. For a tree of a million
 * znodes, only the count is checked.
 */
@Tag("full")
class MigrationSourcesTest {
    private static final Path RELEASES =
            Path.of("../cli/target/zookeeper-releases").toAbsolutePath();
    private static final String CURRENT = "3.9";
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
    private static final int SESSION_TIMEOUT_MS = 40_000;

    @TempDir
    Path folder;

    private record Seen(String data, List<ACL> acl, Stat stat) {}

    static Stream<String> releases() {
        return Boolean.getBoolean("quorate.full")
                ? Stream.of("3.4.14", "3.5.10", "3.6.4", "3.7.2", "3.8.4", "3.10.0")
                : Stream.of("3.4.14");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void olderRelease(String release) throws Exception {
        try (var hosts = new HostMigration(folder, prepare(release))) {
            migrateAndCompare(hosts, !release.startsWith("3.4"));
        }
    }

    /** The leader repeats the TLS addresses in the configuration that it sends. */
    @Test
    @Tag("full")
    void serverLinesWithTlsAddresses() throws Exception {
        var servers = prepare("3.10.0");
        for (int id = 1; id <= 3; id++) {
            String line = "(?m)^server\\." + id + "=.*";
            String addresses = ";127.0.0.1:" + servers.member(id).clientPort() + ";127.0.0.1:" + FreePorts.next();
            editConfigs(servers, text -> text.replaceFirst(line, "$0" + addresses));
        }
        editConfigs(
                servers,
                text -> text + "\nserverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory\n"
                        + "autopurge.purgeInterval=30m\n");
        try (var hosts = new HostMigration(folder, servers)) {
            migrateAndCompare(hosts, true);
        }
    }

    static Stream<String> releasesAndCurrent() {
        return Stream.concat(releases(), Stream.of(CURRENT));
    }

    /** The leader's snapshot is fuzzy. The load runs all over a large tree, so that it leaves traces in it. */
    @ParameterizedTest
    @MethodSource("releasesAndCurrent")
    void parentsAreRecreatedAndAclsAreNewDuringTheSnapshot(String release) throws Exception {
        try (var hosts = new HostMigration(folder, prepare(release));
                ZooKeeper client = connect(hosts)) {
            var parents = new ArrayList<String>();
            for (int i = 0; i < 15; i++) {
                String top = client.create("/top" + i, null, OPEN, CreateMode.PERSISTENT);
                client.multi(IntStream.range(0, 1000)
                        .mapToObj(child -> Op.create(top + "/" + child, new byte[800], OPEN, CreateMode.PERSISTENT))
                        .toList());
                parents.add(top + "/parent");
            }
            var before = new TreeMap<String, Seen>();
            try (var churn = new ParentChurn(hosts, parents)) {
                hosts.migrate((line, tool) -> {
                            if (line.startsWith("Step 2")) {
                                churn.close();
                                parents.forEach(parent -> before.putAll(read(client, parent)));
                            }
                        })
                        .assertSucceeded();
            }
            var after = new TreeMap<String, Seen>();
            parents.forEach(parent -> after.putAll(read(client, parent)));
            assertThat(after).hasSize(2 * parents.size()).isEqualTo(before);
            assertThat(client.getChildren("/top0", false)).hasSize(1001);
        }
    }

    private EnsembleProcesses prepare(String release) throws IOException {
        if (release.equals(CURRENT)) {
            return EnsembleProcesses.prepare(HostMigration.zooKeeperOptions(folder, 3));
        }
        Stream<String> own = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !new File(entry).getName().startsWith("zookeeper-"));
        Stream<String> jars = Stream.of("zookeeper-", "zookeeper-jute-")
                .map(name -> RELEASES.resolve(name + release + ".jar").toString());
        var servers = EnsembleProcesses.prepare(HostMigration.zooKeeperOptions(folder, 3)
                .runFrom(Stream.concat(jars, own).collect(Collectors.joining(File.pathSeparator))));
        editConfigs(servers, text -> text.replaceAll(":participant;.*|minSessionTimeout=.*", "")); // for 3.4
        return servers;
    }

    @Test
    void fiveVotersAndAnObserver() throws Exception {
        var servers = EnsembleProcesses.prepare(HostMigration.zooKeeperOptions(folder, 6));
        editConfigs(servers, text -> text.replaceAll("(server\\.6=.*):participant", "$1:observer"));
        try (var hosts = new HostMigration(folder, servers)) {
            migrateAndCompare(hosts, true);
        }
    }

    @Test
    void treeAboveTheSizeLimitIsRefusedBeforeAnythingChanges() throws Exception {
        try (var hosts = new HostMigration(folder, prepare(CURRENT), Map.of("quorate.treeBytesLimit", "100000"))) {
            assertThat(hosts.migrate(HostMigration.Observer.NONE, "--dry-run").output())
                    .contains("The tree fits", "hold 97.7 KiB", "Nothing was changed");
            try (ZooKeeper client = connect(hosts)) {
                client.create("/large", new byte[200_000], OPEN, CreateMode.PERSISTENT);
            }
            assertRefused(hosts, 6, "above the members' size limit", "--dry-run");
            assertRefused(hosts, 6, "above the members' size limit", "--allow-problems");
            assertThat(Objects.requireNonNull(
                                    hosts.quorate.member(1).assertStatus().migration())
                            .phase())
                    .isEqualTo(Phase.NONE);

            try (ZooKeeper client = connect(hosts)) {
                client.delete("/large", -1);
            }
            hosts.migrate(HostMigration.Observer.NONE).assertSucceeded();
        }
    }

    @Test
    void quorumTlsAndSaslWithShellCommands() throws Exception {
        Path jaas = jaas("jaas.conf", "secret");
        var options = HostMigration.zooKeeperOptions(folder, 3);
        var flags = new ArrayList<>(options.jvmFlags());
        flags.addAll(List.of("-Djava.security.auth.login.config=" + jaas, "-Dzookeeper.fips-mode=false"));
        var servers = EnsembleProcesses.prepare(new EnsembleProcesses.Options(
                options.kind(), options.folder(), 3, securitySettings(), flags, options.classPath()));
        try (var hosts = new HostMigration(folder, servers)) {
            assertRefused(hosts, 2, "--quorum-jaas-config");
            assertRefused(hosts, 5, "Cannot authenticate", "--quorum-jaas-config=" + jaas("wrong.conf", "wrong"));
            HostMigration.Run plan =
                    hosts.migrate(HostMigration.Observer.NONE, "--quorum-jaas-config=" + jaas, "--dry-run");
            assertThat(plan.output()).contains("4. Stop server", "Nothing was changed");
            assertThat(Objects.requireNonNull(
                                    hosts.quorate.member(1).assertStatus().migration())
                            .phase())
                    .isEqualTo(Phase.NONE);

            String output = migrateAndCompare(
                    hosts,
                    true,
                    "--quorum-jaas-config=" + jaas,
                    "--stop-command=echo \"ACTION: stop ZooKeeper server $ZK_ID on $ZK_HOST\"",
                    "--start-command=false");

            assertThat(output).contains("server 1 on 127.0.0.1", "To do: move the file myid of ZooKeeper server 2");
            assertThat(servers.member(1).folder().resolve("data/myid")).doesNotExist();
            assertRefused(hosts, 6, "is committed", "--quorum-jaas-config=" + jaas, "--abort");
        }
    }

    @Test
    @Tag("timed")
    void millionZnodes() throws Exception {
        var servers = EnsembleProcesses.prepare(HostMigration.zooKeeperOptions(folder, 3));
        try (var hosts = new HostMigration(folder, servers);
                ZooKeeper client = connect(hosts)) {
            for (int parent = 0; parent < 1000; parent++) {
                String path = client.create("/" + parent, null, OPEN, CreateMode.PERSISTENT);
                client.multi(IntStream.range(0, 999)
                        .mapToObj(i -> Op.create(path + "/" + i, new byte[100], OPEN, CreateMode.PERSISTENT))
                        .toList());
            }
            hosts.migrate(HostMigration.Observer.NONE).assertSucceeded();
            await().atMost(HostMigration.LIMIT)
                    .ignoreExceptions()
                    .until(() -> client.getAllChildrenNumber("/") == 1_000_003);
        }
    }

    private Map<String, String> securitySettings() {
        var ca = new TestCa("ca");
        Path keys = ca.issue("CN=server", "127.0.0.1").writeKeyStore(folder.resolve("keys.p12"), "PKCS12", "password");
        Path trust = ca.writeTrustStore(folder.resolve("trust.p12"), "PKCS12", "password");
        return Map.of(
                "sslQuorum", "true",
                "ssl.quorum.keyStore.location", keys.toString(),
                "ssl.quorum.keyStore.password", "password",
                "ssl.quorum.trustStore.location", trust.toString(),
                "ssl.quorum.trustStore.password", "password",
                "quorum.auth.enableSasl", "true",
                "quorum.auth.learnerRequireSasl", "true",
                "quorum.auth.serverRequireSasl", "true");
    }

    private Path jaas(String name, String password) throws IOException {
        return Files.writeString(folder.resolve(name), """
                QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="secret"; };
                QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="%s"; };
                """.formatted(password));
    }

    private static void assertRefused(HostMigration hosts, int exitCode, String message, String... arguments)
            throws Exception {
        HostMigration.Run run = hosts.migrate(HostMigration.Observer.NONE, arguments);
        assertThat(run.output()).contains(message);
        assertThat(run.exitCode()).isEqualTo(exitCode);
    }

    private static void editConfigs(EnsembleProcesses servers, UnaryOperator<String> edit) throws IOException {
        for (MemberProcess server : servers.members()) {
            Path config = server.folder().resolve("zoo.cfg");
            Files.writeString(config, edit.apply(Files.readString(config)));
        }
    }

    private static ZooKeeper connect(HostMigration hosts) throws IOException {
        ZooKeeper client = hosts.newClient(SESSION_TIMEOUT_MS, event -> {});
        await().atMost(HostMigration.LIMIT).until(() -> client.getState().isConnected());
        return client;
    }

    /** One client reads the tree just before writes pause, and again afterwards. Returns the tool's output. */
    private static String migrateAndCompare(HostMigration hosts, boolean hasContainersAndTtls, String... arguments)
            throws Exception {
        try (ZooKeeper client = connect(hosts)) {
            client.create("/random", null, OPEN, CreateMode.PERSISTENT);
            client.create("/own", new byte[900_000], OPEN, CreateMode.EPHEMERAL);
            client.create(Quotas.quotaPath("/random"), null, OPEN, CreateMode.PERSISTENT);
            client.create(Quotas.limitPath("/random"), bytes("count=100000,bytes=-1"), OPEN, CreateMode.PERSISTENT);
            client.create(Quotas.statPath("/random"), bytes("count=0,bytes=0"), OPEN, CreateMode.PERSISTENT);
            var before = new TreeMap<String, Seen>();
            HostMigration.Run run;
            try (var writer = new RandomWriter(hosts, hasContainersAndTtls)) {
                writer.awaitWrites(100);
                run = hosts.migrate(
                        (line, tool) -> {
                            if (line.startsWith("Step 2")) {
                                writer.awaitWrites(200);
                                writer.close();
                            } else if (line.startsWith("Step 4")) {
                                before.putAll(read(client, "/"));
                            }
                        },
                        arguments);
            }
            run.assertSucceeded();
            assertThat(before).hasSizeGreaterThan(20).containsKey("/own");
            assertThat(read(client, "/")).isEqualTo(before);
            return run.output();
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a subtree without the configuration and its parent. It waits for the client to reconnect. */
    private static Map<String, Seen> read(ZooKeeper client, String top) {
        var znodes = new TreeMap<String, Seen>();
        await().atMost(HostMigration.LIMIT)
                .ignoreException(KeeperException.ConnectionLossException.class)
                .untilAsserted(() -> read(client, top, znodes));
        znodes.keySet().removeAll(List.of("/zookeeper", "/zookeeper/config"));
        return znodes;
    }

    private static void read(ZooKeeper client, String path, Map<String, Seen> into) throws Exception {
        var stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        String text = data == null || data.length < 100 ? Arrays.toString(data) : "hash " + Arrays.hashCode(data);
        into.put(path, new Seen(text, client.getACL(path, new Stat()), stat));
        for (String child : client.getChildren(path, false)) {
            read(client, (path.equals("/") ? "" : path) + "/" + child, into);
        }
    }
}
