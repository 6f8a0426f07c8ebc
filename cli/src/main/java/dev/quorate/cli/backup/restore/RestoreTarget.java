package dev.quorate.cli.backup.restore;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.storage.OfflineDataDir;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.system.SystemRandom;
import dev.quorate.ensemble.zab.ConfigMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The member whose data directory is written, and the ensemble that it belongs to.
 *
 * @param dataLogDir may equal {@code dataDir}
 * @param members without incarnations, ascending by id
 */
public record RestoreTarget(Path dataDir, Path dataLogDir, int memberId, String clusterId, List<ConfigMember> members) {
    /** Locks the empty directories. */
    public DataDirImport begin() throws IOException {
        var settings = new StorageSettings(
                dataDir.toString(),
                dataLogDir.toString(),
                memberId,
                clusterId,
                "",
                false,
                StorageSettings.Limits.DEFAULT,
                new SystemRandom()::nextLong);
        try {
            return DataDirImport.begin(new NioDisk(), settings);
        } catch (UnusableDataDirException e) {
            throw new CliException(ExitCode.CONFLICT, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns whether the directory holds this member's part of this ensemble's history. */
    public boolean isWritten() throws IOException {
        DiskState state = OfflineDataDir.readState(dataDir.toString());
        return state != null
                && state.owner().clusterId().equals(clusterId)
                && state.owner().memberId() == memberId
                && (state.currentEpoch() > 0 || state.owner().lossReason() != null);
    }
}
