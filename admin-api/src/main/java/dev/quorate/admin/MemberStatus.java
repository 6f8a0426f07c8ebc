package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jilt.Builder;
import org.jilt.BuilderStyle;
import org.jilt.Opt;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code GET /v1/status}: the state of one member at one moment. Its generated builder compiles only
 * if it is given the plain components, in this order. The nullable ones and those with {@code Opt} follow in any order.
 *
 * @param apiVersion {@link #API_VERSION} in this release
 * @param version the release that the member runs
 * @param commit the Git commit of the member's build; null if it is unknown
 * @param clusterId empty if the member is not bootstrapped and has no configured cluster id
 * @param incarnation the random id of the member's data directory, in hexadecimal
 * @param boot the number of starts with this data directory
 * @param level the feature level in force
 * @param supportedLevel the highest feature level that the member's release supports
 * @param leader the id of the leader, or 0 if the member knows none
 * @param configVersion the version of the committed configuration
 * @param highestId the highest member id ever assigned
 * @param members the committed configuration
 * @param change the members after the reconfiguration in progress, or null if there is none
 * @param learners the leader's learners, including non-members; empty on other members
 * @param founded whether the member has durably joined a bootstrapped ensemble
 * @param inSync whether the member is in sync with a quorum; see also {@link #isServing}
 * @param stayOutReason why the member is excluded from the quorum, as a sentence; null if it is not excluded
 * @param stayOutCode a stable code for {@code stayOutReason}; null if the member is not excluded
 * @param awaitsReadmission whether a leader has resynchronized the member while its vote still belongs to its previous
 *     data directory
 * @param setAside the member's quarantined data, or null if it has none
 * @param digest the digest of the tree at {@code appliedZxid}, in hexadecimal
 * @param diskShort whether the free space is below the reserve
 * @param writesRefused whether writes that grow the data are refused because no quorum has free space
 * @param treeSize the tree's size and its limit
 * @param tls the TLS modes and the loaded certificates
 * @param peerKeyIds the {@link PeerKeyId} of the peer key and then of its alternate
 * @param heap the use of the JVM's heap
 * @param migration the state of a live migration at {@code appliedZxid}
 * @param zone the member's availability zone; empty if it has none
 * @param diskSlow whether the member should not lead, because it has handed over for a slow disk and the disk has not
 *     been fast for long since
 * @param handedOverEpoch the last epoch in which this process accepted a hand-over request, or 0
 * @param limits the limits that are nearly used up or have recently refused a client
 * @param divergence the members whose trees differ; null if none is known to
 * @param slowLinks the member's links that are slow or flapping
 * @param twins the twins that the member has refused in the last 30 s
 * @param dialFailures why the member gets no link to some peers
 * @param serverLines how the config file compares with the ensemble; null under the operator
 * @param shuttingDown true after SIGTERM, while the member still serves; otherwise absent
 * @param unusableFiles the secret and TLS files that the member cannot reload; absent if there is none
 * @param settings the runtime settings that are set, by zoo.cfg key
 */
@Builder(style = BuilderStyle.STAGED)
public record MemberStatus(
        String apiVersion,
        String version,
        @MayBeNull @Nullable String commit,
        int id,
        String clusterId,
        String incarnation,
        long boot,
        int level,
        int supportedLevel,
        Role role,
        long epoch,
        int leader,
        @HexNumber long lastLoggedZxid,
        @HexNumber long committedZxid,
        @HexNumber long appliedZxid,
        @HexNumber long configVersion,
        int highestId,
        List<Integer> voters,
        List<Integer> observers,
        List<Member> members,
        @MayBeNull @Nullable List<Member> change,
        List<Learner> learners,
        boolean founded,
        boolean inSync,
        @MayBeNull @Nullable String stayOutReason,
        @MayBeNull @Nullable String stayOutCode,
        boolean awaitsReadmission,
        @MayBeNull @Nullable Quarantine setAside,
        String clientAddress,
        long sessions,
        int connections,
        long znodes,
        long watches,
        String digest,
        long diskUsableBytes,
        boolean diskShort,
        boolean writesRefused,
        @Opt TreeSize treeSize,
        @Opt TlsStatus tls,
        @Opt List<String> peerKeyIds,
        @Opt Heap heap,
        @Opt MemoryBudget memoryBudget,
        @Opt MigrationStatus migration,
        @Opt String zone,
        @Opt Boolean diskSlow,
        @Opt Long handedOverEpoch,
        @Opt List<LimitStatus> limits,
        @MayBeNull @Nullable Divergence divergence,
        @Opt List<SlowLink> slowLinks,
        @Opt List<Twin> twins,

        @Opt List<DialFailure> dialFailures,

        @MayBeNull @Nullable ServerLines serverLines,

        @MayBeAbsent @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Boolean shuttingDown,

        @MayBeAbsent @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        List<UnusableFile> unusableFiles,

        SortedMap<String, String> settings) {

    /** The version of the admin API. */
    public static final String API_VERSION = "v1";

    /** Returns whether the member counts toward the quorum. An excluded member can be in sync, but does not count. */
    public boolean isServing() {
        return inSync && stayOutReason == null;
    }

    /**
     * A link whose round trips stay long, or that is interrupted again and again.
     *
     * @param member the member at its other end
     * @param flapping false if the link is slow now, whether or not it was interrupted too
     */
    public record SlowLink(int member, boolean flapping) {}

    /**
     * A second process that claims a member's id, such as a cloned host.
     *
     * @param host the IP address that its connections come from
     */
    public record Twin(int member, String host) {}

    /**
     * A secret or TLS file that the member cannot reload.
     *
     * @param message the file, the cause and what is in force, without a final period
     * @param preventsStart whether the member would refuse to start with this file
     */
    public record UnusableFile(String message, boolean preventsStart) {}

    /**
     * Why the last attempts to connect to a peer have failed.
     *
     * @param message the cause and the address, without a final period
     */
    public record DialFailure(int member, Kind kind, String message) {
        public static final Comparator<DialFailure> MOST_TELLING_FIRST =
                Comparator.comparing(DialFailure::kind).thenComparing(DialFailure::message);

        /** The step that has failed, the most telling first. */
        public enum Kind {
            /** One of the two members has refused the handshake. */
            @JsonProperty("refused")
            REFUSED,
            @JsonProperty("unresolved")
            UNRESOLVED,
            @JsonProperty("unreachable")
            UNREACHABLE,
            /** A kind that a later release added. No member sends this value. */
            @JsonEnumDefaultValue
            @JsonProperty("unknown")
            UNKNOWN
        }
    }

    /**
     * The {@code server.N} lines with which a member has started.
     *
     * @param unapplied the ids of the lines that were added, changed or deleted without effect
     * @param separateTrees the ids of the listed servers that have another tree, so that this one refuses clients
     * @param refused the ids of the unlisted servers that get no data from this member, or none on a new link
     * @param refusedBy the ids of the members that send no data to this unlisted server
     */
    public record ServerLines(
            List<Line> listed,
            List<Integer> unapplied,
            List<Integer> separateTrees,
            List<Integer> refused,
            List<Integer> refusedBy) {
        /** @param address the text after {@code server.N=} */
        public record Line(int id, String address) {}
    }

    /**
     * A difference between the members' trees. All members report the same one, except for {@code quarantined}.
     *
     * @param zxid where the difference was first seen
     * @param members the members that disagree with a majority, or with each other if there is no majority
     * @param outvoted those of them that a majority of their own release contradicts. They still vote, but serve no
     *     clients unless {@code quorate.onDivergence} is {@code alarm}
     * @param quarantined whether this member has replaced its disputed history, and keeps it until an administrator
     *     removes it
     */
    public record Divergence(
            @HexNumber long zxid, List<Integer> members, List<Integer> outvoted, boolean quarantined) {}

    /** The JVM's heap. {@code usedBytes} includes garbage that is not collected yet. */
    public record Heap(long usedBytes, long maxBytes) {}

    /**
     * This member's limits on memory.
     *
     * @param containerBytes the memory limit from which the member derived its heap, or 0 if it did not
     * @param treeBytes the largest tree that it holds at its highest feature level, or 0 for no limit
     */
    public record MemoryBudget(
            long containerBytes, long treeBytes, long watchBytes, long outstandingBytes, long unreadBytes) {}

    /** A member's current role in the protocol. */
    public enum Role {
        @JsonProperty("leader")
        LEADER,
        @JsonProperty("follower")
        FOLLOWER,
        @JsonProperty("observer")
        OBSERVER,
        @JsonProperty("looking")
        LOOKING,
        @JsonProperty("founding")
        BOOTSTRAPPING,
        @JsonProperty("stopped")
        STOPPED,
        /** A role that a later release added. No member sends this value. */
        @JsonEnumDefaultValue
        @JsonProperty("unknown")
        UNKNOWN
    }

    /**
     * A member of a configuration.
     *
     * @param role {@link #VOTER} or {@link #OBSERVER}
     * @param address the text after {@code server.N=}
     * @param incarnation the id of the data directory that the configuration records, in hexadecimal
     */
    public record Member(int id, String role, String address, String incarnation) {
        public static final String VOTER = "voter";
        public static final String OBSERVER = "observer";
    }

    /**
     * A learner as its leader sees it.
     *
     * @param lag the number of transactions that the learner has not acknowledged
     */
    public record Learner(int id, String incarnation, boolean inSync, long lag) {}

    /**
     * Data that a member quarantined because its volume is a copy or was restored from a backup.
     *
     * @param damage why the data cannot be used for a recovery, or null if it is intact
     */
    public record Quarantine(
            String reason,
            long epoch,
            @HexNumber long lastZxid,
            @MayBeNull @Nullable String damage) {}

    /**
     * The size of the tree. From feature level 2, writes that would grow it beyond the limit are refused.
     *
     * @param bytes the estimated heap use of the znodes, ACLs and sessions
     * @param limitBytes the limit, or 0 for none; at feature level 1, the limit that level 2 would bring
     * @param full whether the tree has reached 90% of the limit
     */
    public record TreeSize(long bytes, long limitBytes, boolean full) {}
}
