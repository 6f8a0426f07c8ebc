package dev.quorate.cli.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.Cli;
import dev.quorate.cli.backup.StoredBackup;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.KnownTenants;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.znode.AclText;
import dev.quorate.cli.znode.Subtrees;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.testkit.EmbeddedZooKeeper;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.Relay;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code quorate restore --path} sends few requests, and has the results of one request for each znode. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@SuppressWarnings("NullAway.Init")
class BatchedRestoreTest {
    private static final byte[] OLD = "old".getBytes(UTF_8);
    private static final byte[] NEW = "new".getBytes(UTF_8);

    private final Terminal terminal = Cli.pipedTo(OutputStream.nullOutputStream());
    private InProcessEnsemble ensemble;
    private ZooKeeper client;
    private Cli cli;
    private Path folder;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        ensemble = new InProcessEnsemble(folder, 1, "enforceQuota=true", "extendedTypesEnabled=true");
        cli = ensemble.cli();
        client = new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {});
    }

    @AfterAll
    void stop() throws InterruptedException {
        client.close();
        ensemble.close();
    }

    private String backUp(String top) {
        String file = folder + top + ".qbk";
        cli.ok("backup", file);
        return file;
    }

    private static void inMultis(ZooKeeper session, Stream<Op> ops) throws Exception {
        for (List<Op> batch : ops.gather(Gatherers.windowFixed(100)).toList()) {
            session.multi(batch);
        }
    }

    private void delete(List<String> paths) throws Exception {
        inMultis(client, paths.reversed().stream().map(path -> Op.delete(path, -1)));
    }

    private static List<ACL> acl(String entry) {
        return new ArrayList<>(List.of(new AclText().convert(entry)));
    }

    private long requests() throws Exception {
        return Long.parseLong(
                RawClient.ask(ensemble.socketAddress(1), "srvr").replaceFirst("(?s).*Received: (\\d+).*", "$1"));
    }

    private void restoresWithin(int maxRequests, String expected, String... args) throws Exception {
        long before = requests();
        assertThat(cli.ok(args).out()).contains(expected);
        assertThat(requests() - before).as(expected).isBetween(1L, (long) maxRequests);
    }

    private SubtreeRestore prepare(String backup, String top, boolean overwrite) throws Exception {
        try (Location location = Location.parseBackup(backup, new S3Options())) {
            var live = new Denials(client, "", "as the superuser", new KnownTenants(() -> {
                throw CliException.usage("There is no admin token");
            }));
            OfflineTree tree = StoredBackup.read(location, null, terminal).tree();
            return SubtreeRestore.prepare(tree, client, live, top, top, overwrite, terminal);
        }
    }

    /** A znode's parent is at its index divided by {@code fanOut}, less {@code stride}. */
    @ParameterizedTest
    @CsvSource({"flat,3000,0,0,50", "bushy,15,0,0,50", "binary,2,0,0,50", "chains,1,29,0,120", "long,3000,0,200,130"})
    void requestsGrowWithTheBatches(String shape, int fanOut, int stride, int padding, int maxRequests)
            throws Exception {
        String top = "/" + shape;
        var paths = new ArrayList<>(List.of(top));
        for (int i = 1; i < 3000; i++) {
            paths.add(paths.get(Math.max(0, (i - 1) / fanOut - stride)) + "/" + "ü".repeat(padding) + i);
        }
        Subtrees.create(client, paths, OLD);
        String backup = backUp(top);
        restoresWithin(maxRequests, "0 overwritten, 3000 kept", "restore", backup, "--path", top);

        inMultis(client, paths.stream().map(path -> Op.setData(path, NEW, -1)));
        restoresWithin(2 * maxRequests, "3000 overwritten", "restore", backup, "--path", top, "--overwrite", "-y");
        assertThat(client.getData(paths.getLast(), false, null)).isEqualTo(OLD);

        delete(paths.subList(1000, 3000));
        restoresWithin(
                2 * maxRequests, "2,000 znodes created, 0 overwritten, 1000 kept", "restore", backup, "--path", top);
        delete(paths);
        restoresWithin(maxRequests, "3,000 znodes created", "restore", backup, "--path", top);
        assertThat(client.getAllChildrenNumber(top)).isEqualTo(2999);
        delete(paths);
    }

    @Test
    void countersOfManyParentsShareRequests() throws Exception {
        List<String> parents = Subtrees.flat("/counters", 1000);
        Subtrees.create(client, parents, OLD);
        List<String> children = parents.stream().map(path -> path + "/gone").toList();
        Subtrees.create(client, children, OLD);
        delete(children);
        String backup = backUp("/counters");
        delete(parents);

        restoresWithin(50, "1,001 znodes created", "restore", backup, "--path", "/counters");
        assertThat(client.create("/counters/999/", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
                .endsWith("/0000000001");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void kindsAclsAndLargeValuesArrive(boolean onApache, @TempDir Path data) throws Exception {
        String top = "/kinds-" + onApache;
        List<String> paths = Subtrees.flat(top, 600);
        Subtrees.create(client, paths, OLD);
        byte[] large = new byte[1_040_000];
        Arrays.fill(large, (byte) 1);
        Subtrees.create(client, List.of(top + "/1/large", top + "/2/large"), large);
        client.setData(top + "/3", null, -1);
        client.setACL(top + "/4", acl("world:anyone:r"), -1);
        client.create(top + "/container", OLD, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        client.create(top + "/container/child", OLD, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        if (!onApache) {
            client.create(top + "/ttl", OLD, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 3_600_000);
        }
        String backup = backUp(top);
        cli.ok("delete", top, "--recursive", "--yes");

        try (var apache = new EmbeddedZooKeeper(data, 3000)) {
            String server = onApache ? apache.connectString() : ensemble.clientAddress(1);
            Cli tool = cli.env("QUORATE_SERVER", server);
            String[] overwrite = {"restore", backup, "--path", top, "--overwrite", "-y"};
            tool.ok(overwrite);
            try (var live = new ZooKeeper(server, 60_000, event -> {})) {
                assertThat(live.getData(top + "/2/large", false, null)).isEqualTo(large);
                assertThat(live.getData(top + "/3", false, null)).isNull();
                assertThat(tool.ok(overwrite).out()).contains("0 znodes created, 0 overwritten");

                live.setData(top + "/1/large", new byte[large.length], -1);
                live.setData(top + "/3", new byte[0], -1);
                live.setData(top + "/5", large, -1);
                live.setData(top + "/6", NEW, -1);
                live.setACL(top + "/6", acl("world:anyone:rwa"), -1);
                live.setACL(top + "/7", acl("world:anyone:ra"), -1);
                assertThat(tool.ok(overwrite).out()).contains("5 overwritten");
                assertThat(tool.ok(overwrite).out()).contains(" 0 overwritten");
                assertThat(live.getACL(top + "/4", new Stat())).isEqualTo(acl("world:anyone:r"));
                assertThat(live.getACL(top + "/6", new Stat())).isEqualTo(OPEN_ACL_UNSAFE);
            }
            if (onApache) {
                assertThat(apache.server().getZKDatabase().getDataTree().getContainers())
                        .containsExactly(top + "/container");
            } else {
                try (Location location = Location.parseBackup(backUp("/kinds-again"), new S3Options())) {
                    var tree = StoredBackup.read(location, null, terminal).tree();
                    assertThat(Objects.requireNonNull(tree.find(top + "/ttl"))
                                    .state()
                                    .ttlMs())
                            .isEqualTo(3_600_000);
                    assertThat(Objects.requireNonNull(tree.find(top + "/container"))
                                    .state()
                                    .container())
                            .isTrue();
                }
                cli.ok("delete", top, "--recursive", "--yes");
            }
        }
    }

    @Test
    void deniedOverwriteAmongManyIsRefusedBeforeAnyWrite() throws Exception {
        List<String> paths = Subtrees.flat("/denied", 600);
        Subtrees.create(client, paths, OLD);
        String backup = backUp("/denied");
        inMultis(client, paths.stream().map(path -> Op.setData(path, NEW, -1)));
        client.setACL("/denied/400", acl("world:anyone:ra"), -1);

        assertThat(cli.fails(ExitCode.DENIED, "restore", backup, "--path", "/denied", "--overwrite", "-y"))
                .contains("Nothing was restored", "/denied/400");
        for (String path : paths) {
            assertThat(client.getData(path, false, null)).isEqualTo(NEW);
        }
    }

    @Test
    void znodeThatAnotherClientCreatesMeanwhileCostsNoOther() throws Exception {
        var paths = new ArrayList<>(Subtrees.flat("/raced", 2));
        paths.addAll(Subtrees.flat("/raced/1/below", 3000));
        Subtrees.create(client, paths, OLD);
        Subtrees.create(client, List.of("/raced/1/below/0/large"), new byte[100_000]);
        String backup = backUp("/raced");
        ZKUtil.deleteRecursive(client, "/raced");
        SubtreeRestore restore = prepare(backup, "/raced", false);
        Subtrees.create(client, Subtrees.flat("/raced", 1), NEW);

        assertThat(restore.run()).isEqualTo(new SubtreeRestore.Result(3003, 0, 2, 0, List.of()));
        assertThat(client.getData("/raced/0", false, null)).isEqualTo(NEW);
    }

    @Test
    void znodeThatIsDeletedBeforeItsOverwriteIsNamed() throws Exception {
        List<String> paths = Subtrees.flat("/vanished", 100);
        Subtrees.create(client, paths, OLD);
        String backup = backUp("/vanished");
        inMultis(client, paths.stream().map(path -> Op.setData(path, NEW, -1)));
        SubtreeRestore restore = prepare(backup, "/vanished", true);
        client.delete("/vanished/50", -1);

        assertThatThrownBy(restore::run)
                .hasMessageContainingAll(
                        "after 100 of 101 znodes were overwritten", "/vanished/50 does not exist", "Repeat");
    }

    /** A multi is checked against the usage before it. */
    @ParameterizedTest
    @ValueSource(strings = {"above", "own", "below", "chroot", "tenant"})
    void hardQuotaIsNotExceeded(String kind) throws Exception {
        String root = "/quota-" + kind;
        List<String> paths = Subtrees.flat(root + "/top/parent", 400);
        Subtrees.create(client, List.of(root, root + "/top"), OLD);
        Subtrees.create(client, paths, OLD);
        String backup = backUp(root);
        delete(paths.subList(1, paths.size()));
        String limited = kind.equals("own") ? root + "/top" : kind.equals("below") ? paths.getFirst() : root;
        cli.ok("quota", limited, "--hard-znodes", "100");
        Cli tool = kind.equals("tenant")
                ? tenant(root)
                : cli.env("QUORATE_SERVER", ensemble.clientAddress(1) + (kind.equals("chroot") ? root : ""));

        String to = kind.equals("chroot") ? "/top" : root + "/top";
        assertThat(tool.fails(ExitCode.CONFLICT, "restore", backup, "--path", root + "/top", "--to", to))
                .contains("Stopped after", "exceeds");
        assertThat(tool.ok("ls", to + "/parent").out().lines().count())
                .isEqualTo(kind.equals("below") ? 99 : kind.equals("own") ? 98 : 97);
    }

    private Cli tenant(String root) throws Exception {
        String name = root.substring(1);
        Path password = Files.writeString(folder.resolve(name), "the-password-of-" + name);
        cli.ok("tenant", name, "--path=" + root, "--adopt", "--yes", "--add-password-file=" + password);
        return cli.env("QUORATE_DIGEST_USER", name).env("QUORATE_PASSWORD_FILE", password.toString());
    }

    @Test
    void tenantsRateOnlyDelaysIt() throws Exception {
        List<String> paths = Subtrees.flat("/slow", 300);
        Subtrees.create(client, paths, OLD);
        String backup = backUp("/slow");
        delete(paths.subList(151, paths.size()));
        inMultis(client, paths.subList(1, 151).stream().map(path -> Op.setData(path, NEW, -1)));
        Cli tenant = tenant("/slow");
        cli.ok("tenant", "slow", "--max-requests-per-second=100");

        assertThat(tenant.ok("restore", backup, "--path", "/slow", "--overwrite", "-y")
                        .out())
                .contains("150 znodes created, 150 overwritten, 1 kept");
    }

    @Test
    void serverWithASmallRequestLimitGetsSingleWrites(@TempDir Path data) throws Exception {
        String top = "/" + "l".repeat(100);
        Subtrees.create(client, Subtrees.flat(top, 300), OLD);
        String backup = backUp(top);

        try (var small = new InProcessEnsemble(data, 1, "jute.maxbuffer=8192")) {
            assertThat(small.cli().ok("restore", backup, "--path", top).out()).contains("301 znodes created");
            assertThat(small.cli().ok("delete", "-ry", top).out()).isEqualTo("Deleted 301 znodes\n");
        }
    }

    @Test
    void lostConnectionSaysSoAndARepeatFinishes() throws Exception {
        List<String> paths = Subtrees.flat("/lost", 5000);
        Subtrees.create(client, paths, OLD);
        String backup = backUp("/lost");
        delete(paths);

        try (var relay = Relay.cutting(ensemble.clientAddress(1), 20_000, () -> true)) {
            assertThat(cli.env("QUORATE_SERVER", relay.address())
                            .fails(ExitCode.UNREACHABLE, "restore", backup, "--path", "/lost"))
                    .contains("Stopped after at least", "of 5,001 znodes were created", "Repeat");
        }
        cli.ok("restore", backup, "--path", "/lost");
        assertThat(client.getChildren("/lost", false)).hasSize(5000);
        delete(paths);
    }
}
