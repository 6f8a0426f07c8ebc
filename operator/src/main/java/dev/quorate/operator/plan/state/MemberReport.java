package dev.quorate.operator.plan.state;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The status that a member reported through its admin API.
 *
 * @param atMs when the report was received, on the operator's clock
 * @param podUid the Pod that was polled; a report from an earlier Pod does not count for its successor
 * @param apiVersion the version of the admin API
 * @param version the release that the member runs
 * @param leader the id of the leader that the member knows, or 0
 * @param epoch the epoch of the member's history
 * @param lastLoggedZxid the last zxid in the member's log
 * @param committed the last committed configuration that the member knows
 * @param bootstrapped whether the member belongs to an ensemble that has bootstrapped
 * @param inSync whether the member is in sync with a quorum and serves clients
 * @param exclusionReason why the member is excluded from the quorum, or null
 * @param supportedLevel the highest feature level that its release supports, or 0 if not reported
 * @param settings the dynamic settings that it was given, or null if its release has none
 * @param quarantined data on its volume that the member does not use without authorization, or null
 * @param disk the state of its free disk space
 * @param awaitsReadmission whether it has resynchronized from a leader while its vote is still tied to its previous
 *     disk
 * @param treeFull whether the tree has reached 90% of its size limit; at feature level 1, of the limit of level 2
 * @param tls what it reports about TLS, or null if it uses none
 * @param peerKeyIds the fingerprints of its peer key and the alternate, or null if its release cannot rotate keys
 * @param closedToClients whether a migration from or to ZooKeeper keeps clients out, although the member is in sync
 */
public record MemberReport(
        long atMs,
        String podUid,
        String apiVersion,
        String version,
        String clusterId,
        Role role,
        int leader,
        long epoch,
        long lastLoggedZxid,
        Committed committed,
        boolean bootstrapped,
        boolean inSync,
        @Nullable String exclusionReason,
        int supportedLevel,
        @Nullable SortedMap<String, String> settings,
        @Nullable QuarantinedData quarantined,
        Disk disk,
        boolean awaitsReadmission,
        boolean treeFull,
        @Nullable TlsReport tls,
        @Nullable List<String> peerKeyIds,
        boolean closedToClients) {
    /**
     * The admin API version that this operator supports. It never voluntarily disrupts a member with another version.
     */
    public static final String API_VERSION = "v1";

    /** Creates the report of a member without TLS. */
    public MemberReport(
            long atMs,
            String podUid,
            String apiVersion,
            String version,
            String clusterId,
            Role role,
            int leader,
            long epoch,
            long lastLoggedZxid,
            Committed committed,
            boolean bootstrapped,
            boolean inSync,
            @Nullable String exclusionReason,
            int supportedLevel,
            @Nullable SortedMap<String, String> settings,
            @Nullable QuarantinedData quarantined,
            Disk disk,
            boolean awaitsReadmission,
            boolean treeFull) {
        this(
                atMs,
                podUid,
                apiVersion,
                version,
                clusterId,
                role,
                leader,
                epoch,
                lastLoggedZxid,
                committed,
                bootstrapped,
                inSync,
                exclusionReason,
                supportedLevel,
                settings,
                quarantined,
                disk,
                awaitsReadmission,
                treeFull,
                null,
                null,
                false);
    }

    /** Creates the report of a member with no quarantined data and enough disk space. */
    public MemberReport(
            long atMs,
            String podUid,
            String apiVersion,
            String version,
            String clusterId,
            Role role,
            int leader,
            long epoch,
            long lastLoggedZxid,
            Committed committed,
            boolean bootstrapped,
            boolean inSync,
            @Nullable String exclusionReason,
            int supportedLevel,
            @Nullable SortedMap<String, String> settings) {
        this(
                atMs,
                podUid,
                apiVersion,
                version,
                clusterId,
                role,
                leader,
                epoch,
                lastLoggedZxid,
                committed,
                bootstrapped,
                inSync,
                exclusionReason,
                supportedLevel,
                settings,
                null,
                Disk.SUFFICIENT,
                false,
                false);
    }

    /**
     * The state of a member's free disk space.
     *
     * @param isLow whether free space is below the reserve
     * @param refusesWrites whether the member rejects writes that grow the data, because no quorum has space for them
     */
    public record Disk(boolean isLow, boolean refusesWrites) {
        /** A disk with enough free space. */
        public static final Disk SUFFICIENT = new Disk(false, false);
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
     */
    public record Committed(
            long version,
            int level,
            int highestId,
            List<Integer> voters,
            List<Integer> observers,
            boolean changing,
            List<Integer> coming,
            List<Integer> unadvertised) {
        /** The configuration of a member that has not joined an ensemble yet. */
        public static final Committed NONE = new Committed(0, 0, 0, List.of(), List.of(), false, List.of());

        public Committed {
            voters = List.copyOf(voters);
            observers = List.copyOf(observers);
            coming = List.copyOf(coming);
            unadvertised = List.copyOf(unadvertised);
        }

        /** Creates a configuration that lists the client address of every member. */
        public Committed(
                long version,
                int level,
                int highestId,
                List<Integer> voters,
                List<Integer> observers,
                boolean changing,
                List<Integer> coming) {
            this(version, level, highestId, voters, observers, changing, coming, List.of());
        }

        /** Whether the id is a member now or after the reconfiguration in progress. */
        public boolean contains(int id) {
            return voters.contains(id) || observers.contains(id) || coming.contains(id);
        }
    }

    /** Returns a copy without the time and the zxid, so that comparing two reports shows only relevant changes. */
    public MemberReport withoutProgress() {
        return new MemberReport(
                0,
                podUid,
                apiVersion,
                version,
                clusterId,
                role,
                leader,
                epoch,
                0,
                committed,
                bootstrapped,
                inSync,
                exclusionReason,
                supportedLevel,
                settings,
                quarantined,
                disk,
                awaitsReadmission,
                treeFull,
                tls,
                peerKeyIds,
                closedToClients);
    }
}
