package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.health.LinkHealth;
import dev.quorate.ensemble.member.membership.ServerLineMonitor;
import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.SizeLimit;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.MigrationReport;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member at one moment, for probes, the operator, metrics and the four-letter words. It is built on the
 * loop for each request, so it is consistent, and receiving it proves that the loop is responsive.
 *
 * @param peer the state of the protocol
 * @param quarantinedData data that the member will not use without authorization; null if there is none
 * @param readOnly whether the member has no quorum and serves clients in read-only mode
 * @param divergence the members whose trees differ
 * @param standing what this member's digest is worth in a comparison
 * @param serverLines null if the operator writes the config file
 */
public record Status(
        MemberInfo identity,
        PeerView peer,
        MembershipInfo membership,
        Tree tree,
        Work work,
        Disk disk,
        @Nullable QuarantinedData quarantinedData,
        boolean readOnly,
        DigestVerdict divergence,
        Standing standing,
        List<LinkHealth.Link> links,
        List<TwinDetector.Twin> twins,
        ServerLineMonitor.@Nullable Report serverLines) {

    /** Creates the status of a member that has no quarantined data and is not in read-only mode. */
    public Status(MemberInfo identity, PeerView peer, MembershipInfo membership, Tree tree, Work work, Disk disk) {
        this(
                identity,
                peer,
                membership,
                tree,
                work,
                disk,
                null,
                false,
                DigestVerdict.NONE,
                Standing.WITNESS,
                List.of(),
                List.of(),
                null);
    }

    /**
     * The identity of a member.
     *
     * @param clusterId empty before bootstrap, unless it is configured
     * @param incarnation the random number that identifies the member's disk
     * @param boot the number of starts on this disk, from 1
     * @param bootstrapped whether the member has durably saved the initial members
     * @param clientAddress the {@code host:port} for clients
     * @param zone the availability zone, or an empty string
     * @param uptimeMs the time since this process started
     */
    public record MemberInfo(
            int id,
            String clusterId,
            long incarnation,
            long boot,
            boolean bootstrapped,
            String clientAddress,
            String zone,
            long uptimeMs) {}

    /**
     * The members of the ensemble.
     *
     * @param configuration the committed configuration, or the one from the config file before the first commit
     * @param wanted the target members of the reconfig in progress; null if there is none
     */
    public record MembershipInfo(
            Configuration configuration, @Nullable List<ConfigMember> wanted) {
        /** Returns the zxid of the transaction that created the configuration. */
        public long configVersion() {
            return configuration.version();
        }

        /** Returns the feature level. */
        public int level() {
            return configuration.level();
        }

        /** Returns the ids of the voters in ascending order. */
        public List<Integer> voters() {
            return configuration.voters();
        }

        /** Returns the ids of the observers in ascending order. */
        public List<Integer> observers() {
            return configuration.observers();
        }
    }

    /** Returns the committed membership if the tree has one, otherwise the protocol's current configuration. */
    static MembershipInfo membership(PeerView peer, @Nullable Membership replicated) {
        return replicated == null
                ? new MembershipInfo(peer.configuration(), null)
                : new MembershipInfo(replicated.configuration(), replicated.wanted());
    }

    static Tree tree(DataTree tree, TreeSize size) {
        return new Tree(
                tree.lastZxid(),
                tree.digest(),
                tree.znodeCount(),
                tree.ephemeralCount(),
                tree.watchCount(),
                tree.approximateDataSize(),
                tree.sessionCount(),
                size,
                tree.migrationReport());
    }

    /**
     * Statistics of the data tree.
     *
     * @param appliedZxid the zxid of the last applied transaction
     * @param digest the digest of the whole tree at that zxid
     * @param znodes the number of znodes, including {@code /} and {@code /zookeeper}
     * @param dataBytes the approximate size of all paths and data
     * @param sessions the number of open sessions in the whole ensemble
     */
    public record Tree(
            long appliedZxid,
            long digest,
            long znodes,
            long ephemerals,
            long watches,
            long dataBytes,
            long sessions,
            TreeSize size,
            MigrationReport migration) {
        /** Creates the statistics of a tree without a size limit. */
        public Tree(
                long appliedZxid,
                long digest,
                long znodes,
                long ephemerals,
                long watches,
                long dataBytes,
                long sessions) {
            this(
                    appliedZxid,
                    digest,
                    znodes,
                    ephemerals,
                    watches,
                    dataBytes,
                    sessions,
                    new TreeSize(dataBytes, SizeLimit.NONE, 0),
                    MigrationReport.NONE);
        }
    }

    /**
     * The size of the tree and its limit.
     *
     * @param bytes the estimated heap use of the znodes, ACLs and sessions
     * @param limitBytes the limit, or {@link SizeLimit#NONE}; at feature level 1, the limit that level 2 would bring
     * @param refusals the writes of the whole ensemble that the limit has refused since this process started
     */
    public record TreeSize(long bytes, long limitBytes, long refusals) {
        /** A refused write is rolled back, so a full tree stays somewhat below its limit. */
        public static final int FULL_PERCENT = 90;

        /** Whether the limit refuses writes that grow the tree, or soon will. */
        public boolean isFull() {
            return limitBytes != SizeLimit.NONE && bytes * 100 >= limitBytes * FULL_PERCENT;
        }
    }

    /**
     * The state of the member's disk.
     *
     * @param usableBytes the free space; {@link Long#MAX_VALUE} before the first check
     * @param isLow whether the free space is below the reserve
     * @param isSlow whether the member has handed over for a slow disk, and the disk is still suspect
     * @param rejectingWrites whether the ensemble rejects writes that grow the data, because no quorum has free space
     * @param queuedBytes the bytes waiting to be written
     */
    public record Disk(long usableBytes, boolean isLow, boolean isSlow, boolean rejectingWrites, long queuedBytes) {}

    /**
     * Counters since the process started.
     *
     * @param proposals transactions that this member proposed as leader
     * @param commits transactions that it applied
     * @param snapshots snapshots that it took
     * @param sessionsExpired sessions that were closed because they timed out
     * @param applyNs total time spent applying transactions
     * @param snapshotMs the duration of the last snapshot
     * @param reapBacklog containers and TTL znodes that wait for this leader to delete them
     */
    public record Work(
            long proposals,
            long commits,
            long snapshots,
            long sessionsExpired,
            long applyNs,
            long snapshotMs,
            long reapBacklog) {}
}
