package dev.quorate.cli.backup.history;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.offline.DamagedDataException;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.offline.OfflineTree;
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
            return new OfflineDataDir(dataDir, dataLogDir);
        } catch (DamagedDataException e) {
            throw new CliException(ExitCode.DAMAGED, String.valueOf(e.getMessage()), e);
        }
    }

    public static OfflineTree replay(
            OfflineDataDir files,
            Path dataDir,
            HistoryRequest request,
            Terminal terminal,
            HistoryReplay.Listener listener) {
        try (var progress = terminal.progress("Reading", Progress.UNKNOWN, Progress.Unit.BYTES)) {
            return files.replay(request, progress::advance, listener);
        } catch (DataConflictException e) {
            throw CliException.conflict(e);
        } catch (IOException e) {
            throw new CliException(ExitCode.DAMAGED, "Cannot read " + dataDir + ": " + CliException.describe(e), e);
        }
    }
}
