package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.files;
import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.backup.format.BackupWriter;
import dev.quorate.cli.backup.history.PointInTime;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Restores a backup of feature level 2 for members with different memory limits. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestoreFitTest {
    private static final long MIB = 1 << 20;
    private static final long TREE_BYTES = 70 * MIB;

    private Path backup;

    @BeforeAll
    void writeBackup(@TempDir Path shared) throws Exception {
        var tree = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
        apply(tree, new Command.Bootstrap(2, "old", Bytes.utf8("key"), List.of(new ConfigMember(1, 7, true, ""))));
        var data = new Bytes(new byte[530_000]); // counts as 1 MiB
        while (tree.sizeBytes() < TREE_BYTES) {
            apply(tree, new Command.Create("/n" + tree.znodeCount(), data, Acl.OPEN, CreateMode.PERSISTENT));
        }
        var content = new SnapshotCodec.Writer();
        tree.startSnapshot(content);
        tree.continueSnapshot(Integer.MAX_VALUE);
        backup = shared.resolve("large.qbk");
        try (OutputStream file = Files.newOutputStream(backup)) {
            BackupWriter.write(
                    OfflineTree.read(new ByteArrayInputStream(content.take()), "tree"),
                    null,
                    Instant.now(),
                    file,
                    () -> {});
        }
    }

    private static void apply(DataTree tree, Command command) {
        tree.apply(
                Math.max(tree.lastZxid(), 1L << 32) + 1,
                1000,
                new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, command));
    }

    private Cli.Run restore(Path dataDir, String option) {
        return new Cli().ok(line("restore", backup, "--data-dir", dataDir, "--cluster-id=new", option, "-o", "json"));
    }

    private static int level(Path dataDir) throws Exception {
        return new OfflineDataDir(dataDir, null)
                .replay(PointInTime.NOW.request(), bytes -> {}, HistoryReplay.Listener.NONE)
                .level();
    }

    @Test
    void refusalNamesALimitWithWhichTheRestoreSucceeds(@TempDir Path dataDir) throws Exception {
        String error = new Cli()
                .fails(ExitCode.CONFLICT, line("restore", backup, "--data-dir", dataDir, "--member-memory=128Mi"));
        assertThat(error).contains("counts as 70.0 MiB", "memory limit of 128Mi");
        assertThat(files(dataDir)).isSubsetOf("lock");

        String advised = error.strip().substring(error.strip().lastIndexOf(' ') + 1);
        assertThat(restore(dataDir, "--member-memory=" + advised).err()).isEmpty();
        assertThat(level(dataDir)).as("the backup's").isEqualTo(2);
    }

    @Test
    void membersThatAreGivenDifferentFeatureLevelsDoNotMatch(@TempDir Path folder) throws Exception {
        Cli.Run two = restore(folder.resolve("2"), "--level=2");
        Cli.Run three = restore(folder.resolve("3"), "--level=3");
        assertThat(two.err()).contains("counts as 70.0 MiB", "a memory limit of", "a heap of");
        assertThat(two.json().get("zxid")).isNotEqualTo(three.json().get("zxid"));
        assertThat(new OfflineDataDir(folder.resolve("2"), null).owner().incarnation())
                .isNotEqualTo(
                        new OfflineDataDir(folder.resolve("3"), null).owner().incarnation());
    }

    @Test
    void wrongOptionsAreRefused(@TempDir Path dataDir) {
        for (String option : List.of("--member-memory=512m", "--member-memory=512", "--level=1", "--level=99")) {
            new Cli().fails(ExitCode.USAGE, line("restore", backup, "--data-dir", dataDir, option));
        }
    }
}
