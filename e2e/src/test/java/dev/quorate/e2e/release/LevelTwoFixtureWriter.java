package dev.quorate.e2e.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.MigrationRequest.Action;
import dev.quorate.admin.RuntimeSettings;
import dev.quorate.e2e.process.DataFolders;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.wire.ImportCodec;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * Writes the fixture of {@link LevelTwoDataTest} with this build. It has run once; the fixture is never written again.
 *
 * <p>The fixture is a single member's data directory after a SIGKILL, and two backups of it. The snapshot is taken
 * during an import and has every record of feature level 2. The log after it has every command of that level.
 */
final class LevelTwoFixtureWriter {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String TOKEN = "token-of-the-fixture";
    private static final long SESSION = 200L << 56 | 1;
    private static final long SOURCE_ZXID = Zxid.of(40, 7);
    private static final long TTL_MS = Duration.ofDays(30 * 365).toMillis();

    private final AdminClient admin;
    private final MemberProcess member;

    /** Also sends ClickHouse Keeper's extensions, whose requests have the layouts of ZooKeeper's. */
    private static final class ImportedClient extends ZooKeeper {
        ImportedClient(String address) throws IOException {
            super(
                    address,
                    SampleData.SESSION_TIMEOUT_MS,
                    event -> {},
                    SESSION,
                    ZooKeeperPassword.of(SESSION).toArray());
        }

        void send(int opCode, Record request) throws InterruptedException {
            assertThat(cnxn.submitRequest(new RequestHeader(0, opCode), request, null, null)
                            .getErr())
                    .isZero();
        }
    }

    private LevelTwoFixtureWriter(AdminClient admin, MemberProcess member) {
        this.admin = admin;
        this.member = member;
    }

    /** @param args the zip file to write */
    public static void main(String[] args) throws Exception {
        Path work = Files.createTempDirectory("fixture");
        Path token = Files.writeString(work.resolve("token"), TOKEN);
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, work, 1)
                .with(Map.of(
                        "quorate.adminTokenFile", token.toString(),
                        "extendedTypesEnabled", "true",
                        "enforceQuota", "true",
                        "snapCount", "1000000000"));
        try (var ensemble = EnsembleProcesses.start(options);
                var admin = new AdminClient();
                var zip = FileSystems.newFileSystem(Path.of(args[0]), Map.of("create", "true"))) {
            new LevelTwoFixtureWriter(admin, ensemble.member(1)).write(zip.getPath("/"), token);
        } finally {
            DataFolders.delete(work);
        }
    }

    private void write(Path fixture, Path token) throws Exception {
        Path data = member.folder().resolve("data");
        // The second transaction announces the capacity.
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(member.assertStatus().appliedZxid()).isGreaterThan(Zxid.of(1, 1)));
        copy(1);
        snapshot(data);
        long snapshotZxid = DataFixtureWriter.newestSnapshotZxid(data);
        restartWithAnotherCapacity();
        copy(2);
        step(MigrationRequest.adopt(2, 1, SOURCE_ZXID));

        var client = new ImportedClient(member.clientAddress());
        SampleData.write(SampleData.authenticated(client), "/in-log");
        writeLevelTwoData(client);
        Files.write(fixture.resolve("tree.txt"), SampleData.dump(client, "/"));
        Files.write(
                fixture.resolve("session.txt"),
                List.of(Long.toString(SESSION), HexFormat.of().formatHex(client.getSessionPasswd())));
        step(MigrationRequest.of(Action.PREPARE_EXPORT));
        SampleData.connect(member.clientAddress()).close();
        step(MigrationRequest.of(Action.FENCE));
        backUp(fixture, token);
        step(MigrationRequest.of(Action.REOPEN));
        await().atMost(LIMIT).ignoreExceptions().until(() -> client.exists("/", false) != null);

        Files.writeString(fixture.resolve("status.json"), member.status().orElseThrow());
        member.kill();
        assertThat(DataFixtureWriter.newestSnapshotZxid(data)).isEqualTo(snapshotZxid);
        DataFolders.copy(data, fixture.resolve("data"));
    }

    private void step(MigrationRequest request) {
        admin.migrate(member.adminAddress(), TOKEN, request).join();
    }

    private static ImportChange znode(String path, long owner, boolean container, long ttlMs) {
        long nowMs = System.currentTimeMillis();
        return new ImportChange.PutZnode(
                path, new ZnodeState(1, 2, 3, 4, nowMs, 5, 6, 7, owner, container, Acl.OPEN, Bytes.utf8(path), ttlMs));
    }

    private void copy(long attempt) {
        List<ImportChange> changes = List.of(
                new ImportChange.PutSession(SESSION, SampleData.SESSION_TIMEOUT_MS),
                new ImportChange.PutSession(9, 4_000),
                new ImportChange.RemoveSession(9),
                znode("/imported", 0, true, 0),
                znode("/imported/ttl", 0, false, TTL_MS),
                znode("/imported/ephemeral", SESSION, false, 0),
                znode("/imported/removed", 0, false, 0),
                new ImportChange.RemoveZnode("/imported/removed"),
                new ImportChange.PutChildCounters("/imported", 8, 9));
        step(MigrationRequest.begin(attempt));
        step(MigrationRequest.apply(attempt, 1, SOURCE_ZXID, ImportCodec.encode(changes)));
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(member.assertStatus().epoch()).isGreaterThan(Zxid.epoch(SOURCE_ZXID));
            assertThat(member.assertStatus().isServing()).isTrue();
        });
    }

    private void snapshot(Path data) {
        admin.setSettings(member.adminAddress(), TOKEN, new RuntimeSettings(Map.of("snapCount", "100")))
                .join();
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(1)).until(() -> {
            step(MigrationRequest.begin(1));
            return DataFixtureWriter.newestSnapshotZxid(data) > SOURCE_ZXID;
        });
    }

    private void restartWithAnotherCapacity() throws IOException {
        member.kill();
        Files.writeString(
                member.folder().resolve("zoo.cfg"),
                "quorate.treeBytesLimit=" + LevelTwoDataTest.TREE_BYTES_LIMIT + "\n",
                StandardOpenOption.APPEND);
        member.start();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(member.assertStatus().treeSize())
                        .hasFieldOrPropertyWithValue("limitBytes", LevelTwoDataTest.TREE_BYTES_LIMIT));
    }

    private static void writeLevelTwoData(ImportedClient client) throws Exception {
        client.create("/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, TTL_MS);
        var acl = new ArrayList<>(OPEN_ACL_UNSAFE);
        acl.add(new ACL(Perms.READ, new Id("sasl", "alice")));
        acl.add(new ACL(Perms.READ, new Id("x509", "CN=bob")));
        client.create("/schemes", null, acl, CreateMode.PERSISTENT);

        SampleData.create(client, "/limited", CreateMode.PERSISTENT);
        SampleData.create(client, "/zookeeper/quota/limited", CreateMode.PERSISTENT);
        byte[] limits = "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2".getBytes(UTF_8);
        client.create("/zookeeper/quota/limited/zookeeper_limits", limits, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/zookeeper/quota/limited/zookeeper_stats", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        SampleData.create(client, "/limited/allowed", CreateMode.PERSISTENT);
        assertThatThrownBy(() -> SampleData.create(client, "/limited/refused", CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.QuotaExceededException.class);

        client.send(501, new CheckVersionRequest("/keeper-ops", -1));
        for (String path : List.of("/keeper-ops", "/keeper-ops", "/keeper-ops/gone", "/keeper-ops/gone/child")) {
            client.send(502, new CreateRequest(path, null, OPEN_ACL_UNSAFE, 0));
        }
        client.send(503, new DeleteRequest("/keeper-ops/gone", 2));
    }

    private void backUp(Path fixture, Path token) throws IOException {
        Path key = Files.writeString(token.resolveSibling("backup.key"), "key-of-the-backup-of-the-fixture");
        Path plain = token.resolveSibling("plain.qbk");
        Path encrypted = token.resolveSibling("encrypted.qbk");
        String endpoint = member.adminAddress().getAuthority();
        LevelTwoDataTest.run("backup", plain, "--endpoints", endpoint, "--token-file", token);
        LevelTwoDataTest.run("backup", encrypted, "--endpoints", endpoint, "--token-file", token, "--key-file", key);
        for (Path file : List.of(key, plain, encrypted)) {
            Files.copy(file, fixture.resolve(file.getFileName().toString()));
        }
    }
}
