package dev.quorate.operator.act;

import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.ReplyText;
import dev.quorate.admin.TlsStatus;
import dev.quorate.admin.diagnosis.Vitals;
import dev.quorate.operator.plan.state.Flags;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Flag;
import dev.quorate.operator.plan.state.MemberReport.QuarantinedData;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.TlsReport;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a member's status to the report that the planner uses. Reports stay in memory, and are quoted in the
 * Ensemble's status and Events, so their texts and lists are bounded here.
 */
public final class MemberStatusMapper {
    /** An Ensemble has at most 99 members, and some more while it replaces members. */
    private static final int MAX_MEMBERS = 128;

    /** Leaves room for the ids of new members. */
    private static final int MAX_ID = Integer.MAX_VALUE - 1_000_000;

    private static final int MAX_VERSION_CHARS = 64;
    private static final int MAX_CLUSTER_ID_CHARS = 256;
    private static final int MAX_ADDRESS_CHARS = 300;

    /** For the settings, and for each list of fingerprints. A member accepts no larger request to change settings. */
    private static final int MAX_LIST_CHARS = 64 << 10;

    private static final int MAX_LIST_ITEMS = 1000;

    private MemberStatusMapper() {}

    /**
     * Returns the report. A member that awaits readmission has all the data, but cannot replace a restarting voter in
     * the quorum, so it is not reported as in sync.
     *
     * @param podUid the Pod that was polled
     * @param atMs the time of the poll, on the operator's monotonic clock
     * @throws MalformedBodyException if no member of an Ensemble could have this status
     */
    public static MemberReport toReport(MemberStatus status, String podUid, long atMs) {
        checkMembership(status);
        checkSize("settings", status.settings().entrySet());
        checkSize("peerKeyIds", status.peerKeyIds());
        String exclusion = status.stayOutReason();
        Set<Flag> flags = Flags.where(Flag.class, flag -> switch (flag) {
            case BOOTSTRAPPED -> status.founded();
            case IN_SYNC -> status.isServing();
            case AWAITS_READMISSION -> status.awaitsReadmission();
            case CLOSED_TO_CLIENTS -> isClosed(status.migration());
            case TREE_FULL -> status.treeSize().full();
            case TREES_DIFFER -> status.divergence() != null;
            case OWN_TREE_DIFFERS ->
                status.divergence() != null && status.divergence().members().contains(status.id());
            case LOW_ON_DISK -> status.diskShort();
            case SLOW_DISK -> status.diskSlow();
            case SLOW_LINKS -> needsSlowLink(status);
            case REFUSES_WRITES -> status.writesRefused();
            case CLIENT_HANDSHAKES_FAIL -> status.tls().clientHandshakesFail();
        });
        return new MemberReport(
                atMs,
                podUid,
                flags,
                new MemberReport.Release(
                        ReplyText.shorten(status.apiVersion(), MAX_VERSION_CHARS),
                        ReplyText.shorten(status.version(), MAX_VERSION_CHARS),
                        status.supportedLevel()),
                new MemberReport.Election(
                        role(status.role()),
                        status.leader(),
                        exclusion == null ? null : ReplyText.shorten(exclusion),
                        status.handedOverEpoch()),
                new MemberReport.Data(
                        ReplyText.shorten(status.clusterId(), MAX_CLUSTER_ID_CHARS),
                        status.epoch(),
                        status.lastLoggedZxid(),
                        quarantinedData(status.setAside()),
                        treePercent(status.treeSize())),
                committed(status),
                new MemberReport.Loaded(status.settings(), tls(status.tls()), status.peerKeyIds()),
                status.connections(),
                Vitals.of(status));
    }

    /** A slow link to one sick member does not make the member at its other end a bad leader. */
    private static boolean needsSlowLink(MemberStatus status) {
        long slowVoters = status.slowLinks().stream()
                .filter(link -> status.voters().contains(link.member()))
                .count();
        return slowVoters > 0 && 2 * slowVoters >= status.voters().size();
    }

    private static int treePercent(MemberStatus.TreeSize size) {
        return size.limitBytes() <= 0 ? 0 : (int) Math.max(0, 100.0 * size.bytes() / size.limitBytes());
    }

    private static void checkMembership(MemberStatus status) {
        checkIds(Stream.concat(status.voters().stream(), status.observers().stream())
                .toList());
        checkIds(ids(status.members()));
        checkIds(ids(status.change()));
        if (status.highestId() < 0 || status.highestId() > MAX_ID) {
            throw new MalformedBodyException("The status has the invalid highestId " + status.highestId());
        }
    }

    private static void checkIds(List<Integer> ids) {
        if (ids.size() > MAX_MEMBERS
                || Set.copyOf(ids).size() < ids.size()
                || ids.stream().anyMatch(id -> id < 1 || id > MAX_ID)) {
            throw new MalformedBodyException("The status lists too many, repeated or invalid member ids");
        }
    }

    private static void checkSize(String field, Collection<?> items) {
        if (items.size() > MAX_LIST_ITEMS
                || items.stream().mapToInt(item -> item.toString().length()).sum() > MAX_LIST_CHARS) {
            throw new MalformedBodyException("The field " + field + " of the status is too large");
        }
    }

    private static List<Integer> ids(@Nullable List<MemberStatus.Member> members) {
        return members == null
                ? List.of()
                : members.stream().map(MemberStatus.Member::id).toList();
    }

    private static boolean isClosed(MigrationStatus migration) {
        return migration.phase() == MigrationStatus.Phase.IMPORTING
                || migration.phase() == MigrationStatus.Phase.FENCED;
    }

    private static Committed committed(MemberStatus status) {
        return new Committed(
                status.configVersion(),
                status.level(),
                status.highestId(),
                status.voters(),
                status.observers(),
                status.change() != null,
                ids(status.change()),
                status.members().stream()
                        .filter(member -> !member.address().contains(";"))
                        .map(MemberStatus.Member::id)
                        .toList(),
                status.members().stream()
                        .map(member -> ReplyText.shorten(member.address(), MAX_ADDRESS_CHARS))
                        .toList());
    }

    private static @Nullable QuarantinedData quarantinedData(MemberStatus.@Nullable Quarantine data) {
        return data == null ? null : new QuarantinedData(data.epoch(), data.lastZxid(), data.damage() != null);
    }

    private static @Nullable TlsReport tls(TlsStatus status) {
        List<TlsStatus.Loaded> ports = Stream.concat(
                        Stream.ofNullable(status.quorum()), Stream.ofNullable(status.client()))
                .toList();
        if (ports.isEmpty()) {
            return null;
        }
        for (TlsStatus.Loaded port : ports) {
            checkSize("sha256", List.of(port.sha256()));
            checkSize("trustedSha256", port.trustedSha256());
        }
        var authorities = new TreeSet<>(ports.getFirst().trustedSha256());
        ports.forEach(port -> authorities.retainAll(port.trustedSha256()));
        return new TlsReport(
                ports.stream().map(TlsStatus.Loaded::sha256).collect(Collectors.toSet()),
                authorities,
                ports.stream()
                        .flatMap(port -> Stream.ofNullable(port.reloadError()))
                        .findFirst()
                        .map(ReplyText::shorten)
                        .orElse(null),
                status.plainSessions() > 0,
                status.tlsSessions() > 0);
    }

    private static Role role(MemberStatus.Role role) {
        return switch (role) {
            case LEADER -> Role.LEADER;
            case FOLLOWER -> Role.FOLLOWER;
            case OBSERVER -> Role.OBSERVER;
            case LOOKING -> Role.LOOKING;
            case BOOTSTRAPPING -> Role.FOUNDING;
            case STOPPED -> Role.STOPPED;
            case UNKNOWN -> Role.UNKNOWN;
        };
    }
}
