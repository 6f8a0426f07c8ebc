package dev.quorate.cli.migrate;

import static dev.quorate.cli.migrate.Trees.line;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.cli.backup.restore.MemberMemory;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code quorate import} on generated ZooKeeper data directories: what it imports, which damage it tolerates or
 * refuses, and what {@code --check} reports.
 */
@Tag("integration")
class ImportTest {
    private static final String FIRST_LOG = "log.100000001";
    private static final int SYSTEM_ZNODES = 4;

    /** The file header, then the checksum of the first record. */
    private static final int FIRST_LENGTH_AT = 16 + 8;

    private static final String OPEN = "--allow-open-data";

    @TempDir
    Path folder;

    private WrittenServer server(String name) throws IOException {
        return new WrittenServer(folder.resolve(name));
    }

    private static JsonNode check(WrittenServer server, String... options) {
        var words = new ArrayList<>(List.of(line("import", "--check", "--from", server.dataDir, "-o", "json")));
        words.addAll(List.of(options));
        return new Cli().ok(words.toArray(String[]::new)).json();
    }

    private static int znodes(WrittenServer server, String... options) {
        return check(server, options).get("znodes").asInt() - SYSTEM_ZNODES;
    }

    private String refusal(WrittenServer server, ExitCode code) {
        Path target = folder.resolve("target");
        String error = new Cli().fails(code, line("import", "--from", server.dataDir, "--data-dir", target, OPEN));
        assertThat(target.toFile().list()).containsExactly("lock");
        return error;
    }

    @Test
    void heapAdviceIsGivenOnlyForLargeTrees() throws IOException {
        assertThat(check(server("zk").create("/a").stop()).toString()).doesNotContain("heap");
        assertThat(TreeFit.ofImport(1L << 30, null).orElseThrow().text())
                .contains("a memory limit of " + MemberMemory.forTree(1L << 30), "a heap of");
    }

    @Test
    void importStartsAtTheHighestFeatureLevelUnlessAnotherIsChosen() throws Exception {
        Path from = server("zk").create("/a").stop().dataDir;
        new Cli().ok(line("import", "--from", from, "--data-dir", folder.resolve("new"), OPEN));
        new Cli().ok(line("import", "--from", from, "--data-dir", folder.resolve("old"), "--level=2", OPEN));
        assertThat(level(folder.resolve("new"))).isEqualTo(OfflineTree.highestLevel());
        assertThat(level(folder.resolve("old"))).isEqualTo(2);
        for (String level : List.of("1", "99")) {
            assertThat(new Cli().fails(ExitCode.USAGE, line("import", "--check", "--from", from, "--level", level)))
                    .contains("--level is " + level);
        }
    }

    private static int level(Path dataDir) {
        return new Cli()
                .ok(line("backup", dataDir + ".qbk", "--data-dir", dataDir, "-o", "json"))
                .json()
                .get("level")
                .asInt();
    }

    @Test
    void treeWithoutSystemZnodesGetsThem() throws Exception {
        var server = server("zk")
                .without("/zookeeper/config", "/zookeeper/quota", "/zookeeper")
                .snapshot(0x100000001L)
                .create("/a")
                .stop();
        assertThat(znodes(server)).isEqualTo(1);
        assertThat(new Cli()
                        .ok(line("import", "--check", "--from", server.dataDir))
                        .err())
                .contains("Added /zookeeper");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/zookeeper/config", "/zookeeper/quota"})
    void missingSystemZnodeIsAdded(String path) throws Exception {
        var server = server("zk").without(path).snapshot(0x100000001L).create("/a");
        assertThat(znodes(server.stop())).isEqualTo(1);
    }

    @Test
    void ephemeralSystemZnodeIsRefused() throws Exception {
        var server = server("zk")
                .without("/zookeeper/config", "/zookeeper/quota", "/zookeeper")
                .snapshot(0x100000001L)
                .create("/zookeeper", ZooDefs.Ids.OPEN_ACL_UNSAFE, true)
                .stop();
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("/zookeeper, which is not persistent");
    }

    @Test
    void eachRefusalOfAStreamedSnapshotLeadsToItsName() throws IOException {
        var server = server("zk").create("/a").snapshot(0x100000002L).stop();
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Path file = Files.copy(server.file("snapshot.100000002"), backups.resolve("nightly.out"));
        for (Path from : List.of(file, backups)) {
            assertThat(new Cli().fails(ExitCode.NOT_FOUND, line("import", "--check", "--from", from)))
                    .contains("/commands/snapshot", "snapshot.ZXID", "snapshot.0", "--allow-no-log");
        }

        var check = line("import", "--check", "--from", backups, "--allow-no-log", "-o", "json");
        file = Files.move(file, backups.resolve("snapshot.0"));
        assertThat(new Cli().fails(ExitCode.DAMAGED, check)).contains("rename it to snapshot.100000002.");
        Files.move(file, backups.resolve("snapshot.100000002"));
        assertThat(new Cli().ok(check).json().get("znodes").asInt()).isEqualTo(SYSTEM_ZNODES + 1);
    }

    @Test
    void tornLastRecordIsIgnored() throws IOException {
        var server = server("zk").create("/a", "/b").stop();
        assertThat(znodes(server)).isEqualTo(2);
        server.overwrite(FIRST_LOG, server.endOf(FIRST_LOG), 0);
        Files.createFile(server.file("log.100000004"));
        assertThat(znodes(server)).isEqualTo(1);
    }

    @Test
    void logWithAHalfWrittenHeaderHoldsNoTransaction() throws IOException {
        var server = server("zk").create("/a").stop();
        byte[] complete = Files.readAllBytes(server.file(FIRST_LOG));
        for (int written = 1; written < FIRST_LENGTH_AT; written++) {
            for (int size : List.of(written, 4096)) {
                Files.write(server.file("log.100000003"), Arrays.copyOf(Arrays.copyOf(complete, written), size));
                assertThat(znodes(server)).isEqualTo(1);
            }
        }
        server.overwrite("log.100000003", 7, 0);
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("log.100000003");
    }

    @Test
    void snapshotWhoseEndNeverReachedTheDiskIsSkipped() throws IOException {
        var server = server("zk").create("/a").snapshot(0x100000002L).stop();
        Path snapshot = server.file("snapshot.100000002");
        byte[] complete = Files.readAllBytes(snapshot);
        for (int written : List.of(0, 6, 100, complete.length - 12)) {
            Files.write(snapshot, Arrays.copyOf(Arrays.copyOf(complete, written), complete.length));
            assertThat(znodes(server)).isEqualTo(1);
        }
    }

    @Test
    void tornRecordBeforeTheEndIsRefused() throws IOException {
        var server = server("zk").create("/a").beginEpoch(2).create("/b").stop();
        server.overwrite(FIRST_LOG, server.endOf(FIRST_LOG), 0);
        assertThat(refusal(server, ExitCode.DAMAGED)).contains(FIRST_LOG, "torn record");
    }

    @Test
    void wrongChecksumOfTheLastRecordIsRefused() throws IOException {
        var server = server("zk").create("/a").stop();
        server.overwrite(FIRST_LOG, server.endOf(FIRST_LOG) - 20, 0x55);
        assertThat(refusal(server, ExitCode.DAMAGED)).contains(FIRST_LOG, "wrong checksum");
    }

    @Test
    void damagedLengthIsNotTakenForTheEnd() throws IOException {
        var server = server("zk").create("/a", "/b").stop();
        server.overwrite(FIRST_LOG, FIRST_LENGTH_AT + 2, 8);
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("wrong length");
    }

    @Test
    void gapIsRefused() throws IOException {
        var server = server("zk").rollLog().create("/a").rollLog().create("/b").stop();
        Files.delete(server.file("log.100000002"));
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("gap: 0x100000001 is followed by 0x100000003");
    }

    @Test
    void fuzzySnapshotNeedsItsLog() throws IOException {
        var server = server("zk").rollLog().create("/a").snapshot(0x100000001L).stop();
        Files.delete(server.file("log.100000002"));
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("A log is missing", "0x100000002");
    }

    @Test
    void snapshotWithoutLogsNeedsTheOption() throws IOException {
        var server = server("zk").create("/a").snapshot(0x100000002L).stop();
        Files.delete(server.file(FIRST_LOG));
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("--from-log");
        assertThat(znodes(server, "--allow-no-log")).isEqualTo(1);
    }

    @Test
    void wrongDigestIsRefused() throws IOException {
        var server =
                server("zk").create("/a").withWrongDigests().create("/b", "/c").stop();
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("digest from transaction 0x100000003");
        assertThat(znodes(server, "--allow-wrong-digest")).isEqualTo(3);
    }

    @Test
    void checkNamesTheLimitThatTheLongestChildListNeeds() throws IOException {
        WrittenServer server = server("leak").create("/leak");
        for (int child = 100; child < 700; child++) {
            server.create("/leak/" + child + "é".repeat(30_000));
        }
        assertThat(check(server.stop()).toString())
                .contains("quorate.replyBytesLimit=" + 600 * (4 + 3 + 60_000) + " or more", "600 znodes below /leak");
    }

    @Test
    void childListNeedsASettingOnlyWithinItsRange() {
        assertThat(Compatibility.ofLongestList(new Compatibility.ChildList("/a", 9, 32 << 20)))
                .isEmpty();
        assertThat(Compatibility.ofLongestList(new Compatibility.ChildList("/a", 9, (1 << 30) + 1))
                        .orElseThrow()
                        .toString())
                .startsWith("warning: no client can list the 9 znodes below /a");
    }

    @Test
    void damagedSnapshotIsRefusedAndAnIncompleteOneIsSkipped() throws IOException {
        var server = server("zk").create("/a").snapshot(0x100000002L).stop();
        server.overwrite("snapshot.100000002", 21, 0x55);
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("snapshot.100000002", "wrong checksum");
        Path snapshot = server.file("snapshot.100000002");
        Files.write(snapshot, Arrays.copyOf(Files.readAllBytes(snapshot), 100));
        assertThat(znodes(server)).isEqualTo(1);
    }

    @Test
    void aclsThatTheSnapshotLacksComeFromTheLog() throws IOException {
        var server = server("zk")
                .create("/a", List.of(new ACL(1, new Id("sasl", "x"))), false)
                .create("/b", List.of(new ACL(1, new Id("x509", "CN=b"))), false)
                .create("/c", List.of(new ACL(1, new Id("ip", "10.0.0.1"))), false)
                .withOutdatedAclTable()
                .snapshot(0x100000001L);
        assertThat(check(server).get("findings").toString())
                .contains("sasl ACLs (1 znode, such as /a)", "x509 ACLs (1 znode, such as /b)")
                .doesNotContain("/c");
        server.snapshot(0x100000002L).stop();
        assertThat(refusal(server, ExitCode.DAMAGED)).contains("The ACL of /a");
    }

    @Test
    void closeSessionWithoutPathsDeletesTheEphemerals() throws IOException {
        var server = server("zk")
                .create("/e", ZooDefs.Ids.OPEN_ACL_UNSAFE, true)
                .closeSession()
                .stop();
        assertThat(znodes(server)).isZero();
    }

    @Test
    void laterEpochWinsOverALongerLog() throws IOException {
        var deposed = server("deposed").create("/a", "/uncommitted").stop();
        var current = server("current").create("/a").beginEpoch(2).stop();
        JsonNode result = check(deposed, "--from", current.dataDir.toString());
        assertThat(result.get("source").asText()).contains("current");
        assertThat(result.get("sourceZxid").asText()).isEqualTo("0x100000002");
    }

    @Test
    void checkReportsProblemsAndSettingsAndWritesNothing() throws IOException {
        var server = server("zk")
                .create("/custom", List.of(new ACL(1, new Id("ldap", "x"))), false)
                .create("/kerberos", List.of(new ACL(1, new Id("sasl", "x"))), false)
                .stop();
        Path config = Files.writeString(
                folder.resolve("zoo.cfg"),
                "\uFEFFdataDir=" + server.dataDir + "\r\nclientPort=2181\r\ntickTime=3000\r\ninitLimit=5\r\n"
                        + "oraclePath=/oracle\r\nssl.keyStore.password=hidden\r\n");
        var before = Trees.fingerprint(folder);
        String report = new Cli()
                .start(line("import", "--check", "--zookeeper-config", config))
                .exits(ExitCode.UNHEALTHY)
                .out();
        assertThat(report)
                .contains("problem: ACL entries of the scheme 'ldap'", "/custom", "problem: oraclePath")
                .contains("setting: tickTime=3000", "for sasl ACLs", "no effect here: initLimit")
                .doesNotContain("hidden");
        assertThat(Trees.fingerprint(folder)).isEqualTo(before);
        assertThat(refusal(server, ExitCode.CONFLICT)).contains("--allow-problems");
    }

    @Test
    void checkDoesNotRecommendLinesThatBreakTheMigration() throws IOException {
        var server = server("zk").create("/a").stop();
        Path dynamic = Files.writeString(folder.resolve("zoo.cfg.dynamic"), "server.1=127.0.0.1:2888:3888");
        Path config = Files.writeString(folder.resolve("zoo.cfg"), """
                dataDir=%s
                dynamicConfigFile=%s
                clientPort=2181
                clientPortAddress=127.0.0.1
                admin.enableServer=false
                admin.serverAddress=localhost
                admin.serverPort=8080
                metricsProvider.httpPort=7000
                """.formatted(server.dataDir, dynamic));

        assertThat(new Cli()
                        .ok(line("import", "--check", "--zookeeper-config", config))
                        .out())
                .contains(
                        "warning: leave out admin.enableServer=false",
                        "warning: leave out admin.serverAddress=localhost",
                        "warning: leave out dynamicConfigFile=",
                        "setting: clientPort=2181 (beside a running ZooKeeper",
                        "setting: admin.serverPort=8080 (beside a running ZooKeeper",
                        "setting: metricsProvider.httpPort=7000 (beside a running ZooKeeper",
                        "setting: clientPortAddress=127.0.0.1 (each member needs its own)")
                .doesNotContain("setting: admin.enableServer", "setting: dynamicConfigFile");
    }

    @Test
    void ensembleOnSeveralHostsPassesTheCheckAndIsToldAboutThePeerKey() throws IOException {
        var server = server("zk").create("/a").stop();
        Path config = Files.writeString(folder.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=2181
                server.1=zk1.invalid:2888:3888
                server.2=zk2.invalid:2888:3888
                server.3=zk3.invalid:2888:3888
                """.formatted(server.dataDir));

        assertThat(new Cli()
                        .ok(line("import", "--check", "--zookeeper-config", config))
                        .out())
                .contains("setting: quorate.peerKeyFile")
                .doesNotContain("problem:", "DO NOT AUTHENTICATE");
    }

    @Test
    @NeedsLinux
    void idleServerIsRefusedButChecked() throws Exception {
        Path data = folder.resolve("zk/data");
        String address = "127.0.0.1:" + FreePorts.next();
        try (var server = new ZooKeeperProcess(ZooKeeperProcess.CURRENT, data, data, address, "")) {
            server.connect().close();

            assertThat(new Cli()
                            .fails(
                                    ExitCode.CONFLICT,
                                    line("import", "--from", data, "--data-dir", folder.resolve("new"))))
                    .contains("ZooKeeper is running");
            new Cli().ok(line("import", "--check", "--from", data));
        }
    }

    @Test
    void sourceIsRefusedAsTarget() throws IOException {
        var server = server("zk").stop();
        var before = Trees.fingerprint(folder);
        new Cli()
                .fails(ExitCode.CONFLICT, line("import", "--from", server.dataDir, "--data-dir", server.dataDir, OPEN));
        new Cli().fails(ExitCode.CONFLICT, line("export", folder.resolve("zk.qbk"), "--to", server.dataDir));
        assertThat(Trees.fingerprint(folder)).isEqualTo(before);
    }

    @Test
    void threeMembersFormAnEnsembleOnWhichASessionWithANegativeIdWrites() throws Exception {
        var server =
                server("zk").create("/lock", ZooDefs.Ids.OPEN_ACL_UNSAFE, true).stop();
        Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(32) + "\n");
        var password = new byte[16];
        new Random(WrittenServer.SESSION ^ 0xB3415C00L).nextBytes(password);
        try (var ensemble = new InProcessEnsemble(folder.resolve("new"), 3)) {
            for (int id = 1; id <= 3; id++) {
                ensemble.stop(id);
                Files.move(ensemble.dataDir(id), folder.resolve("unused-" + id));
                Path config = folder.resolve("new/zoo-" + id + ".cfg");
                new Cli()
                        .ok(line(
                                "import",
                                "--from",
                                server.dataDir,
                                "--config",
                                config,
                                "--id",
                                id,
                                "--cluster-id",
                                "moved",
                                OPEN,
                                "--secret-file",
                                secret));
            }
            for (int id = 1; id <= 3; id++) {
                ensemble.start(id);
            }
            ensemble.awaitServing();
            try (var client =
                    new ZooKeeper(ensemble.clientAddress(2), 30_000, event -> {}, WrittenServer.SESSION, password)) {
                assertThat(client.setData("/lock", null, 0).getEphemeralOwner()).isEqualTo(WrittenServer.SESSION);
            }
            assertThat(Trees.read(Trees.connect(ensemble.clientAddress(3)))).doesNotContainKey("/lock");
        }
    }
}
