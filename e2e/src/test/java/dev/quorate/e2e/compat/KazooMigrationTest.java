package dev.quorate.e2e.compat;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.wire.ImportCodec;
import dev.quorate.testkit.ChildProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that kazoo keeps a migrated session although it first waits at the addresses of ZooKeeper's deleted Pods. */
@Tag("full")
class KazooMigrationTest {
    private static final String PROGRAM = "src/test/resources/dev/quorate/e2e/compat/kazoo_dead_addresses.py";
    private static final String TOKEN = "token-of-the-kazoo-test";
    private static final long SESSION = 1L << 56 | 1;
    private static final int TIMEOUT_MS = 4000;

    @Test
    void sessionOutlastsTheWaitAtTwoDeadAddresses(@TempDir Path folder) throws Exception {
        Path python = Kazoo.python();
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 1).withAdminToken(TOKEN);
        try (var ensemble = EnsembleProcesses.start(options);
                var admin = new AdminClient()) {
            List<ImportChange> copy = List.of(new ImportChange.PutSession(SESSION, TIMEOUT_MS));
            for (MigrationRequest step : List.of(
                    MigrationRequest.begin(1),
                    MigrationRequest.apply(1, 1, 1, ImportCodec.encode(copy)),
                    MigrationRequest.adopt(1, 1, 1))) {
                admin.migrate(ensemble.member(1).adminAddress(), TOKEN, step).join();
            }
            var command = new ProcessBuilder(
                    python.toString(),
                    PROGRAM,
                    ensemble.connectString(),
                    Long.toString(SESSION),
                    HexFormat.of().formatHex(ZooKeeperPassword.of(SESSION).toArray()),
                    Integer.toString(TIMEOUT_MS));
            try (var kazoo = new ChildProcess(command, folder.resolve("kazoo.log"))) {
                kazoo.awaitSuccess("kazoo", Duration.ofMinutes(2));
            }
        }
    }
}
