package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.MemberIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A member whose data directory is to be written, and the new ensemble that it belongs to.
 *
 * @param dataLogDir may equal {@code dataDir}
 * @param number the N of its {@code server.N} line
 * @param servers the lines of all members, ascending by id; empty for a standalone server
 * @param requiredSchemes a client needs an identity in one of these; empty if it needs none, or if that is unknown
 */
public record NewMember(
        Path dataDir,
        Path dataLogDir,
        int number,
        String clusterId,
        List<ServerLine> servers,
        List<String> requiredSchemes) {
    /** Reads a zoo.cfg in the member's environment, so that each line means here what it means to the member. */
    public static NewMember ofConfig(Path file, Map<String, String> environment, String clusterId)
            throws ConfigException {
        Config config = Config.load(file, environment, null);
        int number = MemberIds.number(config.identity().id());
        return new NewMember(
                config.get(Settings.DATA_DIR),
                config.get(Settings.DATA_LOG_DIR),
                number,
                clusterId,
                config.servers(),
                config.requiredSchemes());
    }

    /** Returns whether the directory holds this member's part of this ensemble's history. */
    public boolean isWritten() throws IOException {
        DiskState state = OfflineDataDir.readState(dataDir.toString());
        return state != null
                && state.owner().clusterId().equals(clusterId)
                && state.owner().memberId() == id()
                && (state.currentEpoch() > 0 || state.owner().lossReason() != null);
    }

    int id() {
        return MemberIds.fromNumber(number);
    }

    /** Returns the members without incarnations. */
    List<ConfigMember> members() {
        return servers.isEmpty()
                ? List.of(new ConfigMember(id(), 0, true, ""))
                : servers.stream()
                        .map(line -> new ConfigMember(line.id(), 0, !line.observer(), line.text()))
                        .toList();
    }
}
