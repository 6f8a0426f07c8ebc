package dev.quorate.cli.migrate;

import static dev.quorate.cli.migrate.Trees.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.cli.Cli;
import dev.quorate.cli.backup.format.BackupWriter;
import dev.quorate.cli.backup.history.PointInTime;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.wire.ImportCodec;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code POST /v1/migration}, through which real members receive a copy of ZooKeeper's tree and sessions, and
 * {@code quorate migrate --dry-run}. With {@code -Dquorate.full=true} it copies 1,000,000 znodes.
 */
@Tag("integration")
class MigrationApiTest {
    private static final int ZNODES = Boolean.getBoolean("quorate.full") ? 1_000_000 : 6_000;
    private static final int ZNODES_PER_BATCH = 3_000;
    private static final long ATTEMPT = -5;
    private static final long SESSION = WrittenServer.SESSION;
    private static final long SOURCE_ZXID = Zxid.of(40, 7);

    @AutoClose
    private final AdminClient admin = new AdminClient();

    @TempDir
    Path folder;

    private MigrationStatus send(InProcessEnsemble ensemble, int member, MigrationRequest request) {
        return admin.migrate(URI.create("http://" + ensemble.adminAddress(member)), InProcessEnsemble.TOKEN, request)
                .join();
    }

    private RequestRefusedException refusal(InProcessEnsemble ensemble, MigrationRequest request) {
        return (RequestRefusedException) Objects.requireNonNull(
                catchThrowable(() -> send(ensemble, 1, request)).getCause());
    }

    private static ImportChange znode(String path, long owner, int bytes) {
        return new ImportChange.PutZnode(
                path, new ZnodeState(1, 1, 1, 1, 1, 0, 0, 0, owner, false, Acl.OPEN, new Bytes(new byte[bytes]), 0));
    }

    private static MigrationRequest batch(long number, List<ImportChange> changes) {
        return MigrationRequest.apply(ATTEMPT, number, SOURCE_ZXID, ImportCodec.encode(changes));
    }

    @Test
    void backupOfAStateBeforeTheCommitIsRefused() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();
            String backup = folder.resolve("b.qbk").toString();
            String files = "--data-dir=" + ensemble.dataDir(1);
            cli.ok("ls", "/");
            String empty = at(ensemble);
            await().atMost(Trees.LIMIT).until(() -> ensemble.status(1).sessions() == 0);
            send(ensemble, 1, MigrationRequest.begin(ATTEMPT));
            String importing = at(ensemble);
            assertThat(cli.fails(ExitCode.CONFLICT, "backup", backup)).contains("has not committed");
            send(ensemble, 1, batch(1, List.of(znode("/app", 0, 1))));
            await().atMost(Trees.LIMIT).until(() -> ensemble.status(1).epoch() > Zxid.epoch(SOURCE_ZXID));
            ensemble.awaitServing();
            send(ensemble, 1, MigrationRequest.adopt(ATTEMPT, 1, SOURCE_ZXID));
            String committed = at(ensemble);

            for (String at : List.of(empty, importing)) {
                assertThat(cli.fails(ExitCode.CONFLICT, "backup", backup, at)).contains("history starts at zxid");
                assertThat(cli.fails(ExitCode.CONFLICT, "backup", backup, at, files))
                        .contains("history starts at zxid");
            }
            cli.ok("backup", backup, committed);
        }
    }

    private static String at(InProcessEnsemble ensemble) {
        return "--at=0x" + Long.toHexString(ensemble.status(1).appliedZxid());
    }

    @Test
    void waitingClientResumesItsSessionOnceTheCopyIsAdopted() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3)) {
            send(ensemble, 1, MigrationRequest.begin(ATTEMPT));
            var states = new CopyOnWriteArrayList<KeeperState>();
            byte[] password = ZooKeeperPassword.of(SESSION).toArray();
            try (var client = new ZooKeeper(
                    ensemble.clientAddress(2),
                    Trees.SESSION_TIMEOUT_MS,
                    event -> states.add(event.getState()),
                    SESSION,
                    password)) {
                long batches = copy(ensemble);
                assertThat(ensemble.cli().start("status").exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
                await().atMost(Trees.LIMIT).until(() -> ensemble.status(1).epoch() > Zxid.epoch(SOURCE_ZXID));
                ensemble.awaitServing();
                assertThat(states).isEmpty();

                MigrationStatus adopted = send(ensemble, 3, MigrationRequest.adopt(ATTEMPT, batches, SOURCE_ZXID));

                assertThat(adopted.phase()).isEqualTo(MigrationStatus.Phase.IMPORTED);
                await().atMost(Trees.LIMIT).until(() -> !states.isEmpty());
                assertThat(states).containsExactly(KeeperState.SyncConnected);
                assertThat(client.exists("/lock", false).getEphemeralOwner()).isEqualTo(SESSION);
                assertThat(client.exists("/many", false).getNumChildren()).isGreaterThanOrEqualTo(ZNODES);
                assertThat(client.exists("/zookeeper/config", false).getMzxid()).isGreaterThan(SOURCE_ZXID);
                assertThat(refusal(ensemble, MigrationRequest.begin(1))
                                .response()
                                .code())
                        .isEqualTo("AlreadyImported");
            }
        }
    }

    private long copy(InProcessEnsemble ensemble) {
        long startNs = System.nanoTime();
        long number = 1;
        var session = new ImportChange.PutSession(SESSION, Trees.SESSION_TIMEOUT_MS);
        send(ensemble, 2, batch(number, List.of(session, znode("/lock", SESSION, 0), znode("/many", 0, 1 << 20))));
        await().atMost(Trees.LIMIT).until(() -> ensemble.status(2).epoch() > Zxid.epoch(SOURCE_ZXID));
        ensemble.awaitServing();
        for (int first = 0; first < ZNODES; first += ZNODES_PER_BATCH) {
            var changes = new ArrayList<ImportChange>();
            for (int i = first; i < first + ZNODES_PER_BATCH; i++) {
                changes.add(znode("/many/n" + i, 0, 64));
            }
            send(ensemble, 2, batch(++number, changes));
        }
        System.out.println("Copied " + ZNODES + " znodes in " + (System.nanoTime() - startNs) / 1_000_000 + " ms");
        return number;
    }

    @Test
    void dryRunReportsAWrongTokenAndAMissingMember() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("ensemble"), 3)) {
            var servers = new StringBuilder();
            for (int id = 1; id <= 3; id++) {
                servers.append("server.%d=127.0.0.1:%d:%d\n".formatted(id, FreePorts.next(), FreePorts.next()));
            }
            Path config = Files.writeString(folder.resolve("zoo.cfg"), servers);
            String[] dryRun = line("migrate", "--dry-run", "--zookeeper-config", config);

            ensemble.cli().env("QUORATE_TOKEN", "wrong").fails(ExitCode.DENIED, dryRun);
            assertThat(ensemble.cli()
                            .env("QUORATE_ENDPOINTS", ensemble.adminAddress(1))
                            .fails(ExitCode.UNHEALTHY, dryRun))
                    .contains("name it in --endpoints");
            assertThat(Objects.requireNonNull(ensemble.status(1).migration()).phase())
                    .isEqualTo(MigrationStatus.Phase.NONE);
        }
    }

    @Test
    void badRequestsAreRefusedAndAnUnfinishedCopyIsNotRestored() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("ensemble"), 1)) {
            for (var malformed : List.of(
                    MigrationRequest.begin(0),
                    MigrationRequest.of(MigrationRequest.Action.ADOPT),
                    batch(0, List.of()),
                    MigrationRequest.apply(ATTEMPT, 1, 1, new byte[3]),
                    new MigrationRequest(MigrationRequest.Action.APPLY, ATTEMPT, 1L, 1L, "not Base64"))) {
                assertThat(refusal(ensemble, malformed).status()).isEqualTo(400);
            }
            assertThat(refusal(ensemble, batch(1, List.of())).response().code()).isEqualTo("Superseded");

            send(ensemble, 1, MigrationRequest.begin(ATTEMPT));
            Path backup = folder.resolve("importing.qbk");
            // The command refuses to write this backup, but that of release 0.2.0 does not.
            var copy = new OfflineDataDir(ensemble.dataDir(1), null)
                    .replay(PointInTime.NOW.request(), bytes -> {}, HistoryReplay.Listener.NONE);
            try (var file = Files.newOutputStream(backup)) {
                BackupWriter.write(copy, null, Instant.now(), file, () -> {});
            }

            assertThat(new Cli().fails(ExitCode.CONFLICT, line("restore", backup, "--data-dir", folder.resolve("new"))))
                    .contains("during an import");
            assertThat(new Cli().fails(ExitCode.CONFLICT, line("export", backup, "--to", folder.resolve("zk"))))
                    .contains("during an import");
        }
    }
}
