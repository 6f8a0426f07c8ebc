package dev.quorate.operator.plan.state;

import dev.quorate.admin.Limit;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Pressure;
import dev.quorate.admin.diagnosis.Vitals;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Data;
import dev.quorate.operator.plan.state.MemberReport.Election;
import dev.quorate.operator.plan.state.MemberReport.Flag;
import dev.quorate.operator.plan.state.MemberReport.Loaded;
import dev.quorate.operator.plan.state.MemberReport.QuarantinedData;
import dev.quorate.operator.plan.state.MemberReport.Release;
import dev.quorate.operator.plan.state.MemberReport.Role;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds a {@link MemberReport}. By default the member is in sync in cluster "cr", whose voters are 1 to 3. */
public final class TestReport {
    private final String podUid;
    private final Set<Flag> flags = EnumSet.of(Flag.BOOTSTRAPPED, Flag.IN_SYNC);
    private long atMs;
    private List<MemberStatus.DialFailure> dialFailures = List.of();
    private Election election = new Election(Role.FOLLOWER, 1, null, 0);
    private Data data = new Data("cr", 1, 0, null, 0);
    private Committed committed = committed(1, 3, List.of(1, 2, 3), List.of());

    public TestReport(int id) {
        podUid = "p" + id;
    }

    /** Starts from the same poll, history and configuration, for a member that has lost its leader. */
    public TestReport(MemberReport report) {
        podUid = report.podUid();
        atMs = report.atMs();
        data = new Data(
                report.data().clusterId(), report.data().epoch(), report.data().lastLoggedZxid(), null, 0);
        committed = report.committed();
        flags.remove(Flag.IN_SYNC);
        election = new Election(Role.LOOKING, 0, null, 0);
    }

    /** Returns a configuration at feature level 1 with no change in progress. */
    public static Committed committed(long version, int highestId, List<Integer> voters, List<Integer> observers) {
        return new Committed(version, 1, highestId, voters, observers, false, List.of(), List.of());
    }

    public TestReport flag(Flag flag, boolean set) {
        flags.remove(flag);
        if (set) {
            flags.add(flag);
        }
        return this;
    }

    public TestReport at(long atMs) {
        this.atMs = atMs;
        return this;
    }

    public TestReport role(Role role, int leader) {
        election = new Election(role, leader, election.exclusionReason(), election.handedOverEpoch());
        return this;
    }

    public TestReport excluded(@Nullable String reason) {
        flags.remove(Flag.IN_SYNC);
        election = new Election(election.role(), 0, reason, election.handedOverEpoch());
        return this;
    }

    public TestReport failing(MemberStatus.DialFailure... failures) {
        dialFailures = List.of(failures);
        return this;
    }

    public TestReport handedOver(long epoch) {
        election = new Election(election.role(), election.leader(), election.exclusionReason(), epoch);
        return this;
    }

    public TestReport history(long epoch, long lastZxid) {
        data = new Data(data.clusterId(), epoch, lastZxid, data.quarantined(), 0);
        return this;
    }

    public TestReport quarantined(long lastZxid) {
        data = new Data(
                data.clusterId(), data.epoch(), data.lastLoggedZxid(), new QuarantinedData(1, lastZxid, false), 0);
        return this;
    }

    public TestReport knowing(Committed committed) {
        this.committed = committed;
        return this;
    }

    public MemberReport build() {
        var release = new Release("v1", "0.9.0", 1);
        return new MemberReport(
                atMs,
                podUid,
                flags,
                release,
                election,
                data,
                committed,
                new Loaded(new TreeMap<>(), null, List.of()),
                0,
                vitals(data.clusterId(), flags, election.exclusionReason(), dialFailures));
    }

    /** Returns the vitals of a member with these flags. */
    public static Vitals vitals(String clusterId, Set<Flag> flags, @Nullable String exclusion) {
        return vitals(clusterId, flags, exclusion, List.of());
    }

    private static Vitals vitals(
            String clusterId,
            Set<Flag> flags,
            @Nullable String exclusion,
            List<MemberStatus.DialFailure> dialFailures) {
        return new Vitals(
                clusterId,
                flags.contains(Flag.IN_SYNC),
                exclusion,
                flags.contains(Flag.CLOSED_TO_CLIENTS) ? Vitals.Access.IMPORTING : Vitals.Access.OPEN,
                flags.contains(Flag.LOW_ON_DISK),
                flags.contains(Flag.REFUSES_WRITES),
                flags.contains(Flag.TREE_FULL)
                        ? List.of(new Pressure(Limit.TREE_BYTES.id(), null, 100, Pressure.VERY_NEAR, false))
                        : List.of(),
                flags.contains(Flag.SLOW_LINKS) ? List.of(new MemberStatus.SlowLink(2, true)) : List.of(),
                List.of(),
                dialFailures,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                null);
    }
}
