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
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.znode.AclText;
import dev.quorate.ensemble.InProcessEnsemble;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests what {@code quorate restore --path} refuses beforehand, what it says midway, and the sequence counters. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class SubtreeRestoreTest {
    private final Terminal terminal = Cli.pipedTo(OutputStream.nullOutputStream());
    private InProcessEnsemble ensemble;
    private ZooKeeper client;
    private Cli cli;
    private Path backups;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        backups = folder;
        ensemble = new InProcessEnsemble(folder, 1, "enforceQuota=true");
        cli = ensemble.cli();
        client = new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {});
    }

    @AfterAll
    void stop() throws InterruptedException {
        client.close();
        ensemble.close();
    }

    private void create(String... paths) throws KeeperException, InterruptedException {
        for (String path : paths) {
            client.create(path, "old".getBytes(UTF_8), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private void setAcl(String path, String... entries) throws KeeperException, InterruptedException {
        client.setACL(
                path,
                Stream.of(entries).map(new AclText()::convert).collect(Collectors.toCollection(ArrayList::new)),
                -1);
    }

    private String backUp(String name) {
        String file = backups.resolve(name).toString();
        cli.ok("backup", file);
        return file;
    }

    private int nextId(String parent) throws KeeperException, InterruptedException {
        String path = client.create(parent + "/id-", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        client.delete(path, -1);
        return Integer.parseInt(path.substring(path.length() - 10));
    }

    private void useIds(String parent, int count) throws KeeperException, InterruptedException {
        for (int i = 0; i < count; i++) {
            nextId(parent);
        }
    }

    private SubtreeRestore prepare(String backup, String path, Feedback feedback)
            throws IOException, InterruptedException {
        return prepare(backup, path, false, feedback);
    }

    private SubtreeRestore prepare(String backup, String path, boolean overwrite, Feedback feedback)
            throws IOException, InterruptedException {
        try (Location location = Location.parseBackup(backup, new S3Options())) {
            var tenants = new KnownTenants(() -> {
                throw CliException.usage("There is no admin token");
            });
            var live = new Denials(client, "", "as the superuser", tenants);
            return SubtreeRestore.prepare(
                    StoredBackup.read(location, null, terminal).tree(), client, live, path, path, overwrite, feedback);
        }
    }

    @Test
    void hiddenHashIsNoChangeOfTheAcl() throws Exception {
        create("/v", "/v/c");
        setAcl("/v", "world:anyone:cdrw", "digest:bob:HASH:cdrwa");
        String backup = backUp("masked");
        client.setData("/v", null, -1);
        client.setData("/v/c", null, -1);

        assertThat(cli.ok("restore", backup, "--path", "/v", "--overwrite", "--yes")
                        .out())
                .contains("2 overwritten");
        assertThat(client.getData("/v/c", false, null)).asString(UTF_8).isEqualTo("old");
    }

    @Test
    void restoredAclThatForbidsChildrenIsRefusedBeforeAnyWrite() throws Exception {
        create("/u", "/u/frozen", "/u/frozen/a");
        setAcl("/u/frozen", "world:anyone:drwa");
        String backup = backUp("frozen");
        ZKUtil.deleteRecursive(client, "/u");

        assertThat(cli.fails(ExitCode.DENIED, "restore", backup, "--path", "/u"))
                .contains("Nothing was restored", "/u/frozen would get its earlier ACL");
        assertThat(client.exists("/u", false)).isNull();
    }

    @Test
    void liveAclIsRespectedOnlyWhereAWriteIsNeeded() throws Exception {
        create("/w", "/w/missing", "/w/closed", "/w/closed/intact");
        String backup = backUp("closed");
        client.delete("/w/missing", -1);
        String[] overwrite = {"restore", backup, "--path", "/w", "--overwrite", "--yes"};

        client.setData("/w/closed", null, -1);
        setAcl("/w/closed", "world:anyone:ra");
        assertThat(cli.fails(ExitCode.DENIED, overwrite)).contains("Nothing was restored", "/w/closed");
        setAcl("/w/closed", "world:anyone:rw");
        assertThat(cli.fails(ExitCode.DENIED, overwrite)).contains("Nothing was restored", "/w/closed");
        assertThat(client.exists("/w/missing", false)).isNull();

        assertThat(cli.ok("restore", backup, "--path", "/w").out()).contains("1 znode created", "3 kept");
    }

    @Test
    void tenantAndItsLimitAreRefusedBeforeAnyWrite() throws Exception {
        create("/limited", "/limited/a", "/limited/a/b");
        Path password = Files.writeString(backups.resolve("password"), "the-password-of-small");
        cli.ok("tenant", "small", "--path=/limited", "--adopt", "--yes", "--add-password-file=" + password);
        String[] restore = {"restore", backUp("limited"), "--path", "/limited"};
        Cli tenant = cli.env("QUORATE_DIGEST_USER", "small").env("QUORATE_PASSWORD_FILE", password.toString());
        tenant.ok("delete", "/limited/a", "--recursive", "--yes");
        assertThat(cli.fails(ExitCode.DENIED, restore)).contains("Nothing was restored", "belongs to tenant small");

        cli.ok("tenant", "small", "--max-znodes=2");
        assertThat(tenant.fails(ExitCode.CONFLICT, restore)).contains("Nothing was restored", "would have 3 znodes");
        cli.ok("tenant", "small", "--max-znodes=3");
        assertThat(tenant.ok(restore).out()).contains("2 znodes created");
    }

    @Test
    void exhaustedQuotaIsRefusedBeforeAnyWrite() throws Exception {
        create("/q", "/q/a", "/q/b");
        String backup = backUp("quota");
        client.delete("/q/a", -1);
        client.delete("/q/b", -1);
        create("/zookeeper/quota/q");
        client.create(
                "/zookeeper/quota/q/zookeeper_limits",
                "countHardLimit=1".getBytes(UTF_8),
                OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT);
        client.create(
                "/zookeeper/quota/q/zookeeper_stats",
                "count=0,bytes=0".getBytes(UTF_8),
                OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT);

        assertThat(cli.fails(ExitCode.CONFLICT, "restore", backup, "--path", "/q"))
                .contains("Nothing was restored");
        assertThat(client.getChildren("/q", false)).isEmpty();
    }

    @Test
    void failureMidwaySaysWhatWasDoneAndARepeatFinishes() throws Exception {
        create("/m", "/m/a", "/m/late", "/m/late/b");
        String backup = backUp("midway");
        client.delete("/m/a", -1);
        client.delete("/m/late/b", -1);
        SubtreeRestore restore = prepare(backup, "/m", terminal);
        client.delete("/m/late", -1);

        assertThatThrownBy(restore::run).hasMessageContainingAll("1 of 2 znodes were created", "Repeat");
        cli.ok("restore", backup, "--path", "/m");
        assertThat(client.exists("/m/late/b", false)).isNotNull();
    }

    @Test
    void parentThatIsDeletedAfterThePlanIsNamed() throws Exception {
        create("/orphan", "/orphan/db");
        String backup = backUp("orphan");
        client.delete("/orphan/db", -1);
        try (Location location = Location.parseBackup(backup, new S3Options());
                var progress = terminal.progress("Planning", Progress.UNKNOWN, Progress.Unit.ITEMS)) {
            var tree = StoredBackup.read(location, null, terminal).tree();
            RestorePlan plan = RestorePlanner.plan(tree, client, "/orphan/db", "/orphan/db", false, progress);
            client.delete("/orphan", -1);

            assertThatThrownBy(() -> SubtreeRestore.prepare(plan, client, null, SubtreeRestore.Existing.KEEP, terminal))
                    .hasMessage("Nothing was restored. /orphan does not exist");
        }
    }

    @Test
    void stopSaysWhatWasDone() throws Exception {
        create("/s", "/s/a", "/s/b");
        String backup = backUp("stopped");
        ZKUtil.deleteRecursive(client, "/s");
        var stoppingAfterOneWrite = new Feedback() {
            private int asked;

            @Override
            public Progress progress(String task, long total, Progress.Unit unit) {
                return terminal.progress(task, total, unit);
            }

            @Override
            public void note(String line) {}

            @Override
            public boolean isStopRequested() {
                return asked++ > 0;
            }
        };

        assertThatThrownBy(prepare(backup, "/s", stoppingAfterOneWrite)::run)
                .hasMessageContaining("1 of 3 znodes were created");
        assertThat(client.getChildren("/s", false)).isEmpty();
    }

    @Test
    void recreatedParentsButNoContainersContinueTheirNumbering() throws Exception {
        create("/n", "/n/app", "/n/app/ids");
        client.create("/n/app/lock", null, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        create("/n/app/lock/holder");
        useIds("/n", 2);
        client.create("/n/member-", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        useIds("/n/app/ids", 5);
        useIds("/n/app/lock", 5);
        String backup = backUp("numbered");
        ZKUtil.deleteRecursive(client, "/n");

        assertThat(cli.ok("restore", backup, "--path", "/n/app").err())
                .contains("creates and deletes a child 8 times, most often below /n/app/ids");
        assertThat(nextId("/n")).isEqualTo(4);
        assertThat(nextId("/n/app/ids")).isEqualTo(5);
        assertThat(nextId("/n/app/lock")).isEqualTo(1);
    }

    @Test
    void counterOfAParentWithOnlyNamedChildrenIsLeftAndNamed() throws Exception {
        create("/registry", "/registry/workers", "/registry/hosts", "/registry/hosts/a");
        client.create("/registry/workers/w", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        useIds("/registry/workers", 5);
        useIds("/registry/hosts", 5);
        String backup = backUp("registry");
        ZKUtil.deleteRecursive(client, "/registry");

        Cli.Run run = cli.ok("restore", backup, "--path", "/registry");
        assertThat(run.out()).contains("not advanced for /registry/workers, /registry/hosts");
        assertThat(run.err()).isEmpty();
        assertThat(nextId("/registry/workers")).isZero();
        assertThat(nextId("/registry/hosts")).isEqualTo(1);
    }

    @Test
    void overwriteReplacesAWriteThatFollowsItsComparison() throws Exception {
        create("/forced");
        String backup = backUp("forced");
        client.setData("/forced", null, -1);
        SubtreeRestore restore = prepare(backup, "/forced", true, terminal);
        client.setData("/forced", new byte[1], -1);

        assertThat(restore.run().overwritten()).isEqualTo(1);
        assertThat(client.getData("/forced", false, null)).asString(UTF_8).isEqualTo("old");
    }

    @Test
    void counterBehindAnAclNamesWhoCanAdvanceIt() throws Exception {
        create("/r");
        useIds("/r", 2);
        setAcl("/r", "world:anyone:r");
        String backup = backUp("read-only");
        client.delete("/r", -1);

        assertThat(cli.fails(ExitCode.DENIED, "restore", backup, "--path", "/r"))
                .contains("The data is restored", "as a user that may create children there");
    }

    @Test
    void countersShareOneBudgetAfterTheDataAndARepeatFinishesThem() throws Exception {
        create("/b", "/b/costly", "/b/cheap", "/b/last");
        useIds("/b/costly", 8);
        useIds("/b/cheap", 4);
        String backup = backUp("budget");
        ZKUtil.deleteRecursive(client, "/b");

        assertThatThrownBy(() -> prepare(backup, "/b", terminal).run(10))
                .hasMessageContainingAll("The data is restored", "/b/costly has not reached 8")
                .hasMessageNotContaining("/b/cheap");
        assertThat(client.exists("/b/last", false)).isNotNull();
        prepare(backup, "/b", terminal).run(10);
        assertThat(nextId("/b/costly")).isEqualTo(8);
        assertThat(nextId("/b/cheap")).isEqualTo(4);
    }
}
