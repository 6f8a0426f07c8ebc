package dev.quorate.sim.member;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.PeerSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings that all members of a run share. Ids start at 1, and voters come first.
 *
 * @param clusterId the configured id; empty if it is derived from the initial members
 * @param peerTimeoutMs silence after which a peer is considered lost
 * @param tickMs the shortest interval between two ticks of a loop
 * @param loopMaxNs upper bound of the random delay before a loop handles an input
 * @param snapCount transactions between two snapshots
 * @param maxCounter the highest zxid counter of an epoch
 * @param tailEntries committed transactions that are kept in memory for learners
 * @param maxDrift maximum rate error of a monotonic clock, as a fraction
 * @param limits the storage limits
 */
public record EnsembleSettings(
        int voters,
        int observers,
        String clusterId,
        int peerTimeoutMs,
        int tickMs,
        long loopMaxNs,
        int snapCount,
        long maxCounter,
        int tailEntries,
        double maxDrift,
        StorageSettings.Limits limits) {

    /** The production value, which no run reaches. */
    public static final long DEFAULT_MAX_COUNTER = PeerSettings.defaults(0, 0).maxCounter();

    public int members() {
        return voters + observers;
    }

    /** The server lines in the config files of the initial members. */
    List<MemberSettings.ServerLine> serverLines() {
        List<MemberSettings.ServerLine> servers = new ArrayList<>();
        for (int id = 1; id <= members(); id++) {
            String role = id <= voters ? "participant" : "observer";
            servers.add(new MemberSettings.ServerLine(
                    id, id <= voters, "m" + id + ":2888:3888:" + role, clientAddress(id)));
        }
        return List.copyOf(servers);
    }

    static String clientAddress(int id) {
        return "m" + id + ":2181";
    }
}
