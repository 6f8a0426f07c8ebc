package dev.quorate.cli.backup.history;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.storage.OfflineDataDir;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.wire.history.HistorySource;
import dev.quorate.ensemble.wire.history.HistoryUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Rebuilds a tree by replaying the snapshot and the log in a member's data directory. */
public final class DirectoryHistory {
    private DirectoryHistory() {}

    /** @param dataLogDir null if the log is in {@code dataDir} */
    public static OfflineDataDir open(Path dataDir, @Nullable Path dataLogDir) throws IOException {
        if (!Files.isDirectory(dataDir)) {
            throw new CliException(ExitCode.NOT_FOUND, dataDir + " is not a directory");
        }
        try {
            boolean separateLog = dataLogDir != null && !Files.isSameFile(dataDir, dataLogDir);
            return new OfflineDataDir(dataDir.toString(), String.valueOf(separateLog ? dataLogDir : dataDir));
        } catch (UnusableDataDirException e) {
            throw new CliException(ExitCode.DAMAGED, String.valueOf(e.getMessage()), e);
        }
    }

    public static DataTree replay(
            OfflineDataDir files, Path dataDir, HistoryRange range, Terminal terminal, Replay.Listener listener) {
        try (HistorySource source = files.export(range);
                var progress = terminal.progress("Reading", Progress.UNKNOWN, Progress.Unit.BYTES)) {
            return Replay.run(source, dataDir.toString(), progress, listener);
        } catch (HistoryUnavailableException e) {
            throw new CliException(ExitCode.CONFLICT, dataDir + " does not cover that point. " + e.getMessage(), e);
        } catch (IOException e) {
            throw new CliException(ExitCode.DAMAGED, "Cannot read " + dataDir + ": " + CliException.describe(e), e);
        }
    }
}
