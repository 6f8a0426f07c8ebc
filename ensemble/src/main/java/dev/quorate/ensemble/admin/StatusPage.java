package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.BuildInfo;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MemberStatusBuilder;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.TlsStatus;
import dev.quorate.ensemble.member.ExclusionReason;
import dev.quorate.ensemble.member.membership.ServerLineMonitor;
import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Renders the response to {@code GET /v1/status}. */
final class StatusPage {
    private final BuildInfo build;
    private final int supportedLevel;
    private final Supplier<SortedMap<String, String>> settings;
    private final Supplier<TlsStatus> tls;
    private final Supplier<List<String>> peerKeyIds;
    private final Supplier<List<MemberStatus.DialFailure>> dialFailures;
    private final Supplier<List<MemberStatus.UnusableFile>> unusableFiles;
    private final MigrationStatus.Support support;
    private final MemberStatus.MemoryBudget memoryBudget;

    StatusPage(
            BuildInfo build,
            int supportedLevel,
            Supplier<SortedMap<String, String>> settings,
            Supplier<TlsStatus> tls,
            Supplier<List<String>> peerKeyIds,
            Supplier<List<MemberStatus.DialFailure>> dialFailures,
            Supplier<List<MemberStatus.UnusableFile>> unusableFiles,
            MigrationStatus.Support support,
            MemberStatus.MemoryBudget memoryBudget) {
        this.memoryBudget = memoryBudget;
        this.support = support;
        this.peerKeyIds = peerKeyIds;
        this.dialFailures = dialFailures;
        this.unusableFiles = unusableFiles;
        this.tls = tls;
        this.build = build;
        this.supportedLevel = supportedLevel;
        this.settings = settings;
    }

    String render(MemberView view) {
        return AdminJson.write(status(view)) + "\n";
    }

    MemberStatus status(MemberView view) {
        var identity = view.status().identity();
        var peer = view.status().peer();
        var membership = view.status().membership();
        var tree = view.status().tree();
        var disk = view.status().disk();
        var change = membership.wanted();
        var exclusion = peer.exclusion();
        var reason = exclusion == null ? null : ExclusionReason.of(exclusion);
        var unusable = unusableFiles.get();
        return MemberStatusBuilder.memberStatus()
                .apiVersion(MemberStatus.API_VERSION)
                .version(build.version())
                .id(MemberIds.number(identity.id()))
                .clusterId(identity.clusterId())
                .incarnation(Long.toHexString(identity.incarnation()))
                .boot(identity.boot())
                .level(membership.level())
                .supportedLevel(supportedLevel)
                .role(role(peer))
                .epoch(peer.epoch())
                .leader(MemberIds.leaderNumber(peer.leader(), peer.configuration()))
                .lastLoggedZxid(peer.lastLoggedZxid())
                .committedZxid(peer.committedZxid())
                .appliedZxid(tree.appliedZxid())
                .configVersion(membership.configVersion())
                .highestId(membership.configuration().highestId())
                .voters(MemberIds.numbers(membership.voters()))
                .observers(MemberIds.numbers(membership.observers()))
                .members(members(membership.configuration().members()))
                .learners(learners(view))
                .founded(identity.bootstrapped())
                .inSync(peer.inSync())
                .awaitsReadmission(view.awaitsReadmission())
                .clientAddress(identity.clientAddress())
                .sessions(tree.sessions())
                .connections(view.traffic().connections())
                .znodes(tree.znodes())
                .watches(tree.watches())
                .digest(Long.toHexString(tree.digest()))
                .diskUsableBytes(disk.usableBytes())
                .diskShort(disk.isLow())
                .writesRefused(disk.rejectingWrites())
                .settings(settings.get())
                .commit(build.commit())
                .change(change == null ? null : members(change))
                .stayOutReason(reason == null ? null : reason.message())
                .stayOutCode(reason == null ? null : reason.code().value())
                .setAside(quarantine(view.status().quarantinedData()))
                .treeSize(new MemberStatus.TreeSize(
                        tree.size().bytes(),
                        tree.size().limitBytes(),
                        tree.size().isFull()))
                .tls(tls.get())
                .peerKeyIds(peerKeyIds.get())
                .heap(heap())
                .memoryBudget(memoryBudget)
                .migration(MigrationCommand.status(tree.migration(), support))
                .zone(identity.zone())
                .diskSlow(disk.isSlow())
                .handedOverEpoch(view.handedOverEpoch())
                .limits(view.limits().statuses())
                .divergence(divergence(view.status().divergence(), view.status().standing()))
                .slowLinks(view.status().links().stream()
                        .filter(link -> link.slow() || link.flapping())
                        .map(link -> new MemberStatus.SlowLink(MemberIds.number(link.member()), !link.slow()))
                        .toList())
                .twins(view.status().twins().stream()
                        .map(twin -> new MemberStatus.Twin(MemberIds.number(twin.member()), twin.host()))
                        .toList())
                .dialFailures(dialFailures.get())
                .serverLines(serverLines(view.status().serverLines()))
                .shuttingDown(view.shuttingDown() ? true : null)
                .unusableFiles(unusable.isEmpty() ? null : unusable)
                .build();
    }

    private static MemberStatus.@Nullable ServerLines serverLines(ServerLineMonitor.@Nullable Report report) {
        return report == null
                ? null
                : new MemberStatus.ServerLines(
                        report.lines().stream()
                                .map(line -> new MemberStatus.ServerLines.Line(line.number(), line.text()))
                                .toList(),
                        MemberIds.numbers(report.unapplied()),
                        MemberIds.numbers(report.separateTrees()),
                        MemberIds.numbers(report.unlisted().refused()),
                        MemberIds.numbers(report.unlisted().refusedBy()));
    }

    private static MemberStatus.@Nullable Divergence divergence(DigestVerdict verdict, Standing standing) {
        return verdict.differing().isEmpty()
                ? null
                : new MemberStatus.Divergence(
                        verdict.zxid(),
                        MemberIds.numbers(verdict.differing()),
                        MemberIds.numbers(verdict.outvoted()),
                        standing == Standing.QUARANTINE);
    }

    private static MemberStatus.Heap heap() {
        var runtime = Runtime.getRuntime();
        return new MemberStatus.Heap(runtime.totalMemory() - runtime.freeMemory(), runtime.maxMemory());
    }

    private static MemberStatus.Role role(PeerView peer) {
        return switch (peer.role()) {
            case BOOTSTRAPPING -> MemberStatus.Role.BOOTSTRAPPING;
            case LOOKING -> MemberStatus.Role.LOOKING;
            case LEADING -> MemberStatus.Role.LEADER;
            case FOLLOWING -> MemberStatus.Role.FOLLOWER;
            case OBSERVING -> MemberStatus.Role.OBSERVER;
            case STOPPED -> MemberStatus.Role.STOPPED;
        };
    }

    private static List<MemberStatus.Member> members(List<ConfigMember> members) {
        return members.stream()
                .map(member -> new MemberStatus.Member(
                        MemberIds.number(member.id()),
                        member.voter() ? MemberStatus.Member.VOTER : MemberStatus.Member.OBSERVER,
                        member.address(),
                        Long.toHexString(member.incarnation())))
                .toList();
    }

    private static List<MemberStatus.Learner> learners(MemberView view) {
        return view.status().peer().learners().stream()
                .map(learner -> new MemberStatus.Learner(
                        MemberIds.number(learner.id()),
                        Long.toHexString(learner.incarnation()),
                        learner.inSync(),
                        view.lag(learner)))
                .toList();
    }

    private static MemberStatus.@Nullable Quarantine quarantine(@Nullable QuarantinedData data) {
        return data == null
                ? null
                : new MemberStatus.Quarantine(
                        DataLoss.describe(data.reason()), data.epoch(), data.lastZxid(), data.damage());
    }
}
