package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.files;
import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.Relay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Bad backups, keys and directories give a clear error, and leave nothing that looks usable. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class BadBackupTest {
    private static final String KEY = "0123456789abcdef0123456789abcdef+/=";

    private final Cli offline = new Cli();

    @AutoClose
    private InProcessEnsemble ensemble;

    private Path good;

    @BeforeAll
    void takeBackup(@TempDir Path shared) throws Exception {
        ensemble = new InProcessEnsemble(shared, 1);
        try (var client = Clients.connect(ensemble.clientAddress(1))) {
            Clients.createZnode(client, "/app", "the secret of the application ".repeat(100));
            Clients.createZnode(client, "/large", "x".repeat(600_000));
        }
        good = shared.resolve("good.qbk");
        ensemble.cli().ok(line("backup", good));
    }

    private String restoreFails(ExitCode code, Path backup, String... more) throws IOException {
        Path data = backup.resolveSibling("data");
        String error = offline.fails(code, Clients.args(List.of(more), "restore", backup, "--data-dir", data));
        assertThat(files(data)).isSubsetOf("lock");
        assertThat(error.lines()).hasSize(1);
        return error;
    }

    @Test
    void damagedAndForeignFilesAreRefused(@TempDir Path folder) throws IOException {
        byte[] content = Files.readAllBytes(good);
        Path bad = folder.resolve("bad.qbk");

        Files.write(bad, Arrays.copyOf(content, content.length - 8));
        assertThat(restoreFails(ExitCode.DAMAGED, bad)).contains("bad.qbk is truncated");
        Files.write(bad, content);
        Clients.flipBit(bad, content.length / 2);
        assertThat(restoreFails(ExitCode.DAMAGED, bad)).contains("bad.qbk is damaged");
        assertThat(offline.fails(ExitCode.DAMAGED, line("inspect", bad))).contains("bad.qbk is damaged");
        Files.writeString(bad, "ZKSN and more");
        assertThat(restoreFails(ExitCode.DAMAGED, bad)).contains("is not a Quorate backup");
        Files.writeString(bad, "");
        assertThat(restoreFails(ExitCode.DAMAGED, bad)).contains("is empty");
        assertThat(restoreFails(ExitCode.NOT_FOUND, folder.resolve("missing"))).contains("does not exist");
    }

    @Test
    void encryptedBackupNeedsItsKeyInAnyUsualSpelling(@TempDir Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("key"), KEY + "\n");
        Path backup = folder.resolve("secret.qbk");
        ensemble.cli().ok(line("backup", backup, "--key-file", key));

        assertThat(Files.getPosixFilePermissions(backup)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(offline.ok(line("inspect", backup)).out()).contains("checksums only");
        assertThat(restoreFails(ExitCode.USAGE, backup)).contains("is encrypted: add --key-file");
        Files.writeString(key, KEY.replace('0', '1'));
        assertThat(restoreFails(ExitCode.DENIED, backup, "--key-file=" + key)).contains("the key is wrong");
        Files.writeString(key, "short");
        assertThat(restoreFails(ExitCode.USAGE, backup, "--key-file=" + key)).contains("at least 32");
        Files.writeString(key, "\uFEFF" + KEY + " \r\n");
        assertThat(restoreFails(ExitCode.USAGE, Files.copy(good, folder.resolve("plain")), "--key-file=" + key))
                .contains("is not encrypted");
        offline.ok(line("restore", backup, "--key-file", key, "--data-dir", folder.resolve("data")));
    }

    @Test
    void nothingIsOverwritten(@TempDir Path folder) throws IOException {
        byte[] content = Files.readAllBytes(good);
        assertThat(ensemble.cli().fails(ExitCode.CONFLICT, line("backup", good)))
                .contains("already exists");
        assertThat(offline.ok(line("backup", good, "--if-absent")).out()).startsWith("Verified the existing");
        assertThat(good).hasBinaryContent(content);

        assertThat(offline.fails(ExitCode.CONFLICT, line("restore", good, "--data-dir", ensemble.dataDir(1))))
                .contains("already holds data");
        Files.writeString(Files.createDirectory(folder.resolve("version-2")).resolve("log.1"), "");
        assertThat(offline.fails(ExitCode.CONFLICT, line("restore", good, "--data-dir", folder)))
                .contains("already holds data (version-2)");
        assertThat(files(folder)).containsExactly("version-2", "version-2/log.1");
    }

    @Test
    void restoredEnsembleNeedsANewClusterIdThatAllMembersShare(@TempDir Path folder) throws IOException {
        Path backup = Files.copy(good, folder.resolve("copy.qbk"));

        assertThat(restoreFails(
                        ExitCode.USAGE,
                        backup,
                        "--cluster-id=" + ensemble.status(1).clusterId()))
                .contains("Choose a new one");
        assertThat(restoreFails(ExitCode.USAGE, backup, "--id=1", "--member=server.1=a:1:2", "--member=server.2=b:1:2"))
                .contains("the same new cluster id");
        assertThat(restoreFails(ExitCode.USAGE, backup, "--id=2", "--member=server.1=a:1:2"))
                .contains("has no server.N line");
    }

    @Test
    void interruptedRestoreIsRefusedByAMemberAndCanBeRepeated(@TempDir Path folder) throws Exception {
        try (var restored = new InProcessEnsemble(folder, 1)) {
            restored.stop(1);
            Path data = restored.dataDir(1);
            Clients.deleteContent(data);
            Path result = folder.resolve("termination-log");
            String[] restore = line(
                    "restore",
                    good,
                    "--data-dir",
                    data,
                    "--member",
                    restored.serverLine(1),
                    "--cluster-id=job",
                    "--if-absent",
                    "--result-file",
                    result);
            offline.ok(restore);
            // This is the state of a restore that was killed just before its last step.
            Files.createFile(data.resolve("restore-in-progress"));

            assertThatThrownBy(() -> restored.start(1)).hasMessageContaining("was interrupted");
            offline.ok(restore);
            assertThat(result).content().contains("\"restored\":true");
            restored.start(1);
            restored.awaitServing();
            offline.ok(restore);
            assertThat(result).content().contains("\"restored\":false");
            assertThat(restored.status(1).znodes()).isEqualTo(ensemble.status(1).znodes());
        }
    }

    @Test
    void wrongTokenIsReportedInTheResultFile(@TempDir Path folder) throws IOException {
        Path result = folder.resolve("result");
        ensemble.cli()
                .env("QUORATE_TOKEN", "wrong")
                .fails(ExitCode.DENIED, line("backup", folder, "--result-file", result));

        assertThat(result).content().contains("wrong admin token", "\"exitCode\":5");
        assertThat(files(folder)).containsExactly("result");
    }

    @Test
    void onlyMemberThatBreaksOffOrStallsLeavesNoBackup(@TempDir Path folder) throws Exception {
        var released = new CountDownLatch(1);
        try (var broken = Relay.cutting(ensemble.adminAddress(1), 100_000, () -> true);
                var stalled =
                        Relay.cutting(ensemble.adminAddress(1), 100_000, () -> released.await(2, TimeUnit.MINUTES))) {
            assertThat(ensemble.cli().fails(ExitCode.UNREACHABLE, line("backup", folder, "-e", broken.address())))
                    .contains("Cannot read the history of");
            assertThat(ensemble.cli()
                            .fails(
                                    ExitCode.UNREACHABLE,
                                    line("backup", folder, "-e", stalled.address(), "--timeout=2s")))
                    .contains("it sent nothing for 2000 ms");
        } finally {
            released.countDown();
        }
        assertThat(files(folder)).isEmpty();
    }
}
