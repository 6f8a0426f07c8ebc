package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.EPHEMERAL;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.CreateMode.PERSISTENT_SEQUENTIAL;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.TestS3;
import dev.quorate.testkit.ZooKeeperClients;
import dev.quorate.testkit.ZooKeeperClients.Seen;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Turns the files of three Apache ZooKeeper servers into an Ensemble with the manual's commands, and prints the time. */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class ImportIntoKubernetesTest extends ClusterTestBase {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final int SESSION_TIMEOUT_MS = 40_000;
    private static final int ZNODES = 10_000;
    private static final int ZNODES_PER_MULTI = 1_000;

    private final Path folder;

    ImportIntoKubernetesTest(@TempDir Path folder) {
        super(folder);
        this.folder = folder;
    }

    @Test
    void filesBecomeAReadyEnsembleWithAnEqualTree() throws Exception {
        Optional<String> gateway = KubernetesNodes.running().gateway();
        assumeTrue(gateway.isPresent(), "skipped: the Pods cannot reach this machine");
        cluster.startOperator();
        Map<String, Seen> original = fillAndStopZooKeeper();

        try (var s3 = new TestS3(folder, gateway.orElseThrow(), null)) {
            var shell = new NamespaceShell(namespace, folder);
            for (String block : ManualPage.blocks("get-started/import-from-files.md", "Into Kubernetes", "sh")) {
                long startNs = System.nanoTime();
                String output = shell.run(forThisMachine(block, s3));
                System.out.printf("%s%nThis step took %.1f s%n", output, (System.nanoTime() - startNs) / 1e9);
            }
        }

        List<String> members = List.of("zk-1", "zk-2", "zk-3");
        assertThat(members.stream()
                        .map(pod -> cluster.memberStatus(pod).digest())
                        .distinct())
                .hasSize(1);
        try (var quorate = connect(cluster.connectString(members))) {
            assertThat(ZooKeeperClients.read(quorate, "/app")).isEqualTo(original);
            assertThat(quorate.getChildren("/", false)).containsExactlyInAnyOrder("app", "locks", "zookeeper");
            assertThat(quorate.getChildren("/locks", false)).isEmpty();
            assertThat(quorate.create("/app/items/", null, OPEN_ACL_UNSAFE, PERSISTENT_SEQUENTIAL))
                    .isEqualTo("/app/items/%010d".formatted(ZNODES));
        }
    }

    /** Leaves copies of the servers' folders, in which a session is open. Returns the subtree that must come along. */
    private Map<String, Seen> fillAndStopZooKeeper() throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.ZOOKEEPER, folder.resolve("zookeeper"), 3);
        try (var servers = EnsembleProcesses.start(options);
                var zookeeper = connect(servers.connectString())) {
            for (String path : List.of("/app", "/app/items", "/app/deleted", "/locks")) {
                zookeeper.create(path, null, OPEN_ACL_UNSAFE, PERSISTENT);
            }
            zookeeper.delete("/app/deleted", 0);
            zookeeper.create("/app/secret", "old".getBytes(UTF_8), CREATOR_ALL_ACL, PERSISTENT);
            zookeeper.setData("/app/secret", "new".getBytes(UTF_8), 0);
            zookeeper.create("/locks/held", null, OPEN_ACL_UNSAFE, EPHEMERAL);
            Op create = Op.create("/app/items/", new byte[100], OPEN_ACL_UNSAFE, PERSISTENT_SEQUENTIAL);
            for (int created = 0; created < ZNODES; created += ZNODES_PER_MULTI) {
                zookeeper.multi(Collections.nCopies(ZNODES_PER_MULTI, create));
            }
            Map<String, Seen> tree = ZooKeeperClients.read(zookeeper, "/app");
            servers.members().forEach(MemberProcess::kill);
            for (MemberProcess server : servers.members()) {
                Folders.copy(server.folder().resolve("data"), folder.resolve("zk" + server.id()));
            }
            return tree;
        }
    }

    private static ZooKeeper connect(String address) throws IOException {
        ZooKeeper session = ZooKeeperClients.connect(address, SESSION_TIMEOUT_MS, LIMIT);
        session.addAuthInfo("digest", "app:password".getBytes(UTF_8));
        return session;
    }

    /** Removes the list's indentation, and replaces Amazon's S3 with the test's. */
    private static String forThisMachine(String block, TestS3 s3) {
        String commands = block.replaceAll("(?m)^ {3}", "")
                .replace("--s3-region", "--s3-endpoint " + s3.endpoint() + " --s3-path-style --s3-region")
                .replace("region:", "endpoint: '" + s3.endpoint() + "', pathStyle: true, region:");
        return "export AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s PATH='%s':$PATH\n%s"
                .formatted(
                        TestS3.ACCESS_KEY, TestS3.SECRET_KEY, Path.of("../bin").toAbsolutePath(), commands);
    }
}
