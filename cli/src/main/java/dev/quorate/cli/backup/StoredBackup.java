package dev.quorate.cli.backup;

import dev.quorate.cli.backup.format.BackupHeader;
import dev.quorate.cli.backup.format.BackupKey;
import dev.quorate.cli.backup.format.BackupReader;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.SizedInput;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Migration;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A backup that was read whole into memory and verified, with its header and its tree. */
public record StoredBackup(BackupSummary summary, BackupHeader header, OfflineTree tree) {
    public static StoredBackup read(Location location, @Nullable BackupKey key, Terminal terminal) throws IOException {
        return read(location, terminal, reader -> reader.readTree(key));
    }

    static StoredBackup read(Location location, Terminal terminal, Function<BackupReader, OfflineTree> treeOf)
            throws IOException {
        try (InputStream in = location.open()) {
            return read(in, location, terminal, treeOf);
        }
    }

    static StoredBackup read(
            InputStream in, Location location, Terminal terminal, Function<BackupReader, OfflineTree> treeOf) {
        try (var progress = terminal.progress("Verifying", SizedInput.totalBytes(in), Progress.Unit.BYTES)) {
            var reader = new BackupReader(in, location.toString(), progress::advance);
            OfflineTree tree = treeOf.apply(reader);
            return new StoredBackup(
                    BackupSummary.of(location.toString(), reader.finish(), reader.header()), reader.header(), tree);
        } catch (IOException | UncheckedIOException e) {
            throw new CliException(ExitCode.FAILED, "Cannot read " + location + ": " + CliException.describe(e), e);
        }
    }

    /** Returns the tree, unless it is only a part of ZooKeeper's tree, or an outdated one. */
    public OfflineTree completeTree() {
        if (tree.migrationPhase() == Migration.Phase.IMPORTING) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The backup was taken during an import from ZooKeeper, so its copy may be incomplete: use a"
                            + " backup from after the cut-over, or import again");
        }
        return tree;
    }

    public static CliException heapTooSmall() {
        return new CliException(
                ExitCode.FAILED,
                "The tree does not fit into the heap of "
                        + Units.bytes(Runtime.getRuntime().maxMemory())
                        + ": give this command as much as a member, as with QUORATE_CLI_JVM_FLAGS=-Xmx4g. For a Job of the"
                        + " operator, raise spec.resources.limits.memory");
    }
}
