package dev.quorate.operator.plan.state;

import dev.quorate.admin.diagnosis.Vitals;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The status that a member reported through its admin API.
 *
 * @param atMs when the report was received, on the operator's clock
 * @param podUid the Pod that was polled; a report from an earlier Pod does not count for its successor
 * @param committed the last committed configuration that the member knows
 * @param connections the number of client connections
 * @param vitals the input of the diagnosis that the operator shares with the command-line tool
 */
public record MemberReport(
        long atMs,
        String podUid,
        Set<Flag> flags,
        Release release,
        Election election,
        Data data,
        Committed committed,
        Loaded loaded,
        int connections,
        Vitals vitals) {
    /**
     * The admin API version that this operator supports. It never voluntarily disrupts a member with another version.
     */
    public static final String API_VERSION = "v1";

    /** What may be true of a member. */
    public enum Flag {
        /** It belongs to an ensemble that has bootstrapped. */
        BOOTSTRAPPED,
        /** It is in sync with a quorum and serves clients. */
        IN_SYNC,
        /** It has resynchronized from a leader while its vote is still tied to its previous disk. */
        AWAITS_READMISSION,
        /** A migration from or to ZooKeeper keeps clients out, although the member is in sync. */
        CLOSED_TO_CLIENTS,
        /** The tree has reached 90% of its size limit; at feature level 1, of the limit of level 2. */
        TREE_FULL,
        /** It knows that the trees of some members differ. */
        TREES_DIFFER,
        /** Its own tree does not agree with a majority's. */
        OWN_TREE_DIFFERS,
        /** Its free disk space is below the reserve. */
        LOW_ON_DISK,
        /** It has handed leadership over because of a slow disk, and the disk has not been fast for long since. */
        SLOW_DISK,
        /** It reaches no quorum without a slow or flapping link. */
        SLOW_LINKS,
        /** It rejects writes that grow the data, because no quorum has space for them. */
        REFUSES_WRITES,
        /** A client has failed its TLS handshake within the last minute. */
        CLIENT_HANDSHAKES_FAIL
    }

    /**
     * The release that the member runs.
     *
     * @param apiVersion the version of the admin API
     * @param supportedLevel the highest feature level that the release supports
     */
    public record Release(String apiVersion, String version, int supportedLevel) {}

    /**
     * What the last election means for the member.
     *
     * @param leader the id of the leader that the member knows, or 0
     * @param exclusionReason why the member is excluded from the quorum, or null
     * @param handedOverEpoch the last epoch in which the member was asked to hand its leadership over, or 0
     */
    public record Election(Role role, int leader, @Nullable String exclusionReason, long handedOverEpoch) {}

    /**
     * The history on the member's volume.
     *
     * @param quarantined data that the member does not use without authorization, or null
     * @param treePercent the size of the tree as a share of its limit, rounded down; 0 if there is no limit
     */
    public record Data(
            String clusterId,
            long epoch,
            long lastLoggedZxid,
            @Nullable QuarantinedData quarantined,
            int treePercent) {}

    /**
     * What the member can load without a restart.
     *
     * @param settings the dynamic settings that it was given
     * @param tls null if it uses no TLS
     * @param peerKeyIds the fingerprints of its peer key and the alternate
     */
    public record Loaded(
            SortedMap<String, String> settings, @Nullable TlsReport tls, List<String> peerKeyIds) {}

    public MemberReport {
        flags = Set.copyOf(flags);
    }

    public boolean is(Flag flag) {
        return flags.contains(flag);
    }

    public boolean bootstrapped() {
        return flags.contains(Flag.BOOTSTRAPPED);
    }

    public boolean inSync() {
        return flags.contains(Flag.IN_SYNC);
    }

    /** Whether the member is in sync, and would not hand leadership over again because of its disk or links. */
    public boolean isFitToLead() {
        return inSync() && !is(Flag.SLOW_DISK) && !is(Flag.SLOW_LINKS) && !is(Flag.LOW_ON_DISK);
    }

    public boolean awaitsReadmission() {
        return flags.contains(Flag.AWAITS_READMISSION);
    }

    public boolean closedToClients() {
        return flags.contains(Flag.CLOSED_TO_CLIENTS);
    }

    /**
     * Quarantined data from a volume that is a copy or was restored from a backup. It is still reported after it has
     * been moved back into place, until the member has recovered from it.
     *
     * @param epoch the epoch of the data's history
     * @param lastZxid the last zxid in the data
     * @param damaged whether the data is unusable for recovery
     */
    public record QuarantinedData(long epoch, long lastZxid, boolean damaged) {}

    /** The role that a member reports. The lowercase names appear in labels and in the status, and must not change. */
    public enum Role {
        LEADER,
        FOLLOWER,
        OBSERVER,
        LOOKING,
        FOUNDING,
        STOPPED,
        UNKNOWN;

        /** Returns the role as it appears in labels and in the status. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A committed configuration.
     *
     * @param version the version on which a reconfiguration must be based
     * @param level the active feature level
     * @param highestId the highest member id ever assigned; ids are never reused
     * @param changing whether a reconfiguration is in progress
     * @param coming the member ids after that reconfiguration, or empty if there is none
     * @param unadvertised the ids of the members whose {@code server.N} line has no client address
     * @param addresses the values of the {@code server.N} lines
     */
    public record Committed(
            long version,
            int level,
            int highestId,
            List<Integer> voters,
            List<Integer> observers,
            boolean changing,
            List<Integer> coming,
            List<Integer> unadvertised,
            List<String> addresses) {
        /** The configuration of a member that has not joined an ensemble yet. */
        public static final Committed NONE = new Committed(0, 0, 0, List.of(), List.of(), false, List.of(), List.of());

        public Committed {
            voters = List.copyOf(voters);
            observers = List.copyOf(observers);
            coming = List.copyOf(coming);
            unadvertised = List.copyOf(unadvertised);
            addresses = List.copyOf(addresses);
        }

        /** Creates a configuration whose addresses are not known. */
        public Committed(
                long version,
                int level,
                int highestId,
                List<Integer> voters,
                List<Integer> observers,
                boolean changing,
                List<Integer> coming,
                List<Integer> unadvertised) {
            this(version, level, highestId, voters, observers, changing, coming, unadvertised, List.of());
        }

        /** Whether the id is a member now or after the reconfiguration in progress. */
        public boolean contains(int id) {
            return voters.contains(id) || observers.contains(id) || coming.contains(id);
        }
    }

    /** Returns a copy without the time and what moves with load, so that comparing two reports shows only relevant changes. */
    public MemberReport withoutProgress() {
        var history = new Data(data.clusterId, data.epoch, 0, data.quarantined, 0);
        return new MemberReport(0, podUid, flags, release, election, history, committed, loaded, 0, vitals);
    }
}
