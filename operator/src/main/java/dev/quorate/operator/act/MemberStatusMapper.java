package dev.quorate.operator.act;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.TlsStatus;
import dev.quorate.operator.plan.state.Flags;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Flag;
import dev.quorate.operator.plan.state.MemberReport.QuarantinedData;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.TlsReport;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reduces a member's status to the report that the planner uses. */
public final class MemberStatusMapper {
    private MemberStatusMapper() {}

    /**
     * Returns the report. A member that awaits readmission has all the data, but cannot replace a restarting voter in
     * the quorum, so it is not reported as in sync.
     *
     * @param podUid the Pod that was polled
     * @param atMs the time of the poll, on the operator's monotonic clock
     */
    public static MemberReport toReport(MemberStatus status, String podUid, long atMs) {
        Set<Flag> flags = Flags.where(Flag.class, flag -> switch (flag) {
            case BOOTSTRAPPED -> status.founded();
            case IN_SYNC -> status.isServing();
            case AWAITS_READMISSION -> status.awaitsReadmission();
            case CLOSED_TO_CLIENTS -> isClosed(status.migration());
            case TREE_FULL -> status.treeSize() != null && status.treeSize().full();
            case LOW_ON_DISK -> status.diskShort();
            case REFUSES_WRITES -> status.writesRefused();
        });
        return new MemberReport(
                atMs,
                podUid,
                flags,
                new MemberReport.Release(status.apiVersion(), status.version(), status.supportedLevel()),
                new MemberReport.Election(role(status.role()), status.leader(), status.stayOutReason()),
                new MemberReport.Data(
                        status.clusterId(),
                        status.epoch(),
                        status.lastLoggedZxid(),
                        quarantinedData(status.setAside())),
                committed(status),
                new MemberReport.Loaded(status.settings(), tls(status.tls()), status.peerKeyIds()));
    }

    private static boolean isClosed(@Nullable MigrationStatus migration) {
        return migration != null
                && (migration.phase() == MigrationStatus.Phase.IMPORTING
                        || migration.phase() == MigrationStatus.Phase.FENCED);
    }

    private static Committed committed(MemberStatus status) {
        var change = status.change();
        List<Integer> nextIds = change == null
                ? List.of()
                : change.stream().map(MemberStatus.Member::id).toList();
        return new Committed(
                status.configVersion(),
                status.level(),
                status.highestId(),
                status.voters(),
                status.observers(),
                change != null,
                nextIds,
                status.members().stream()
                        .filter(member -> !member.address().contains(";"))
                        .map(MemberStatus.Member::id)
                        .toList());
    }

    private static @Nullable QuarantinedData quarantinedData(MemberStatus.@Nullable Quarantine data) {
        return data == null ? null : new QuarantinedData(data.epoch(), data.lastZxid(), data.damage() != null);
    }

    private static @Nullable TlsReport tls(@Nullable TlsStatus status) {
        List<TlsStatus.Loaded> ports = status == null
                ? List.of()
                : Stream.concat(Stream.ofNullable(status.quorum()), Stream.ofNullable(status.client()))
                        .toList();
        if (status == null || ports.isEmpty()) {
            return null;
        }
        var authorities = new TreeSet<>(ports.getFirst().trustedSha256());
        ports.forEach(port -> authorities.retainAll(port.trustedSha256()));
        return new TlsReport(
                ports.stream().map(TlsStatus.Loaded::sha256).collect(Collectors.toSet()),
                authorities,
                ports.stream()
                        .flatMap(port -> Stream.ofNullable(port.reloadError()))
                        .findFirst()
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
