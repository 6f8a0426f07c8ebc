package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.args;
import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for backups against a second implementation of S3. */
@Tag("full")
@Timeout(600)
class SeaweedFsBackupTest {
    private static final String PLACE = "s3://backups/a b/";

    private final Cli offline = new Cli();

    @AfterEach
    void forgetCredentials() {
        S3BackupTest.PROPERTIES.keySet().forEach(System::clearProperty);
    }

    @Test
    void backupsOfOneAndOfSeveralPartsAreRestoredAndPruned(@TempDir Path storage, @TempDir Path folder)
            throws Exception {
        assumeTrue(SeaweedFs.isInstalled() || Boolean.getBoolean("quorate.test.requireTools"), "needs SeaweedFS");
        S3BackupTest.PROPERTIES.forEach(System::setProperty);
        try (var server = new SeaweedFs(storage);
                var ensemble = new InProcessEnsemble(folder.resolve("ensemble"), 1);
                var client = Clients.connect(ensemble.clientAddress(1))) {
            server.createBucket("backups");
            List<String> s3 = List.of("--s3-endpoint=" + server.endpoint(), "--s3-path-style");
            ensemble.cli().ok(args(s3, "backup", PLACE));
            byte[] data = new byte[1_000_000];
            new Random(1).nextBytes(data);
            for (int i = 0; i < 18; i++) {
                client.create("/" + i, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            ensemble.cli().ok(args(s3, "backup", PLACE));

            List<String> backups = list(s3);
            assertThat(backups).hasSize(2);
            assertThat(restoredZnodes(s3, backups.getFirst(), folder.resolve("small")))
                    .isEqualTo(4);
            assertThat(restoredZnodes(s3, backups.getLast(), folder.resolve("large")))
                    .isEqualTo(4 + 18);

            ensemble.cli().fails(ExitCode.CONFLICT, args(s3, "backup", backups.getFirst()));
            offline.ok(args(s3, "prune", PLACE, "--keep=1", "--yes"));
            assertThat(list(s3)).containsExactly(backups.getLast());
            offline.fails(ExitCode.NOT_FOUND, args(s3, "inspect", backups.getFirst()));
            System.setProperty("aws.secretAccessKey", "wrong-secret");
            ensemble.cli().fails(ExitCode.DENIED, args(s3, "backup", PLACE));
        }
    }

    private List<String> list(List<String> s3) throws IOException {
        return offline.ok(args(s3, "backups", PLACE, "-o", "json")).json().findValuesAsText("location");
    }

    private int restoredZnodes(List<String> s3, String backup, Path data) throws IOException {
        offline.ok(args(s3, "restore", backup, "--data-dir", data));
        return offline.ok(line("inspect", data, "-o", "json"))
                .json()
                .get("znodes")
                .asInt();
    }
}
