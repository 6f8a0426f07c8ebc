package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.sim.disk.DiskOptions;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members 1 to 3 have no peer key, and their files do not list server 4. */
class UnlistedServerTest extends TestEnsemble {
    private static final Command CLOSE_ROOT = new Command.SetAcl("/", Acl.READ_ONLY, -1);
    private static final Command ADD_TENANT = new Command.SetTenant(
            new Tenant("shop", "/shop", List.of(new AuthIdentity("sasl", "shop")), List.of(), Tenant.Limits.NONE),
            false,
            Command.ANY_VERSION);

    UnlistedServerTest() {
        super(1, 3, 1, 1_000, 50_000);
    }

    @BeforeEach
    void startThree() {
        for (int id = 1; id <= 4; id++) {
            members.add(new SimMember(
                    context, id, random.split(), new DiskOptions(1_000_000, 1_000, 0, true, false, true)));
        }
        IntStream.of(1, 2, 3).forEach(id -> start(id, 1, 2, 3));
        awaitInSync(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void getsNoProtectedDataUntilOneReconfigAddsIt(boolean byTenant) {
        commit(byTenant ? ADD_TENANT : CLOSE_ROOT);
        start(4, 1, 2, 3);
        pass(5_000);
        assertThat(status(member(4)).peer().lastLoggedZxid()).isZero();
        assertThat(refusedBy(leader())).containsExactly(4);

        add(4);
        awaitInSync(4);
        assertThat(member(4).isCommittedVoter()).isTrue();
    }

    @Test
    void joinsAnOpenTreeAndKeepsItsLinksAcrossAChangeOfTheLeader() {
        start(4, 1, 2, 3);
        awaitInSync(4);
        pass(1_000);
        commit(CLOSE_ROOT);
        SimMember former = leader();
        former.handOver();
        msUntil(() -> !former.isLeader());
        long zxid = commit(ADD_TENANT);
        msUntil(() -> status(member(4)).tree().appliedZxid() >= zxid);

        start(4, 1, 2, 3);
        pass(5_000);
        assertThat(member(4).isInSync()).isFalse();
    }

    @Test
    void isReportedAsSoonAsItsNextLinkWouldBeRefused() {
        start(1, 1, 2, 3, 4);
        start(4, 1, 2, 3);
        awaitInSync(1, 2, 3, 4);
        pass(1_000);
        assertThat(members).allMatch(member -> refusedBy(member).isEmpty());

        long zxid = commit(CLOSE_ROOT);
        msUntil(() -> members.stream().allMatch(member -> status(member).tree().appliedZxid() >= zxid));
        assertThat(member(4).isInSync()).isTrue();
        assertThat(members).map(this::refusedBy).containsExactly(List.of(), List.of(4), List.of(4), List.of());

        member(4).crash(false);
        msUntil(() -> refusedBy(member(2)).isEmpty());
    }

    @Test
    void memberIsNotReportedNorAfterItsRemoval() {
        start(4, 1, 2, 3);
        awaitInSync(4);
        add(4);
        commit(CLOSE_ROOT);
        pass(1_000);
        assertThat(members).allMatch(member -> refusedBy(member).isEmpty());

        commit(new Command.Reconfig("", "4", null, Command.ANY_VERSION));
        pass(3_000);
        assertThat(members).allMatch(member -> refusedBy(member).isEmpty());
    }

    @Test
    void isAdmittedOnceTheFilesListIt() {
        commit(CLOSE_ROOT);
        IntStream.of(4, 1, 2, 3).forEach(id -> start(id, 1, 2, 3, 4));
        awaitInSync(1, 2, 3, 4);
    }

    @Test
    void outdatedMemberVotesForAndFollowsAMemberThatItDoesNotKnow() {
        commit(CLOSE_ROOT);
        member(3).crash(false);
        start(4, 1, 2, 3);
        pass(3_000);
        commit(new Command.Reconfig(ServerLines.text(List.of(line(4))), "1", null, Command.ANY_VERSION));
        pass(3_000);
        member(1).retire();
        member(2).crash(false);
        member(3).start();
        awaitInSync(3, 4);
        assertThat(member(4).isLeader()).isTrue();
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 10);
    }

    /** A member that has just started, or has missed the ACL, must not take its tree for an open one. */
    @ParameterizedTest
    @MethodSource("seeds")
    void getsNothingFromMembersThatRestartOrLag(int seed) {
        var draw = new SimRandom(seed);
        member(draw.pick(List.of(1, 2, 3))).crash(false);
        commit(CLOSE_ROOT);
        start(4, 1, 2, 3);
        List<SimMember> three = members.subList(0, 3);
        for (int fault = 0; fault < 12; fault++) {
            switch (draw.below(3)) {
                case 0 -> draw.pick(three).crash(draw.chance(0.5));
                case 1 -> three.forEach(SimMember::handOver);
                default -> three.forEach(SimMember::start);
            }
            pass(draw.logUniform(1, 3_000));
        }
        three.forEach(SimMember::start);
        awaitInSync(1, 2, 3);
        pass(3_000);
        assertThat(status(member(4)).peer().lastLoggedZxid()).isZero();
    }

    private List<Integer> refusedBy(SimMember member) {
        return Objects.requireNonNull(status(member).serverLines()).unlisted().refused();
    }

    private void add(int id) {
        commit(new Command.Reconfig(ServerLines.text(List.of(line(id))), "", null, Command.ANY_VERSION));
    }

    private long commit(Command command) {
        var zxids = new ArrayList<Long>();
        leader().submit(command, (zxid, outcome) -> {
            assertThat(outcome).isNotInstanceOfAny(Outcome.Failed.class, Outcome.TenantRefused.class);
            zxids.add(zxid);
        });
        msUntil(() -> !zxids.isEmpty());
        return zxids.getFirst();
    }

    private SimMember leader() {
        msUntil(() -> members.stream().anyMatch(SimMember::isLeader));
        return members.stream().filter(SimMember::isLeader).findFirst().orElseThrow();
    }

    private void awaitInSync(int... ids) {
        msUntil(() -> IntStream.of(ids).allMatch(id -> member(id).isInSync()));
    }

    private void start(int id, int... listed) {
        member(id).crash(false);
        member(id)
                .editServerLines(
                        IntStream.of(listed).mapToObj(UnlistedServerTest::line).toList());
        member(id).start();
    }

    private SimMember member(int id) {
        return members.get(id - 1);
    }

    private static ServerLine line(int id) {
        try {
            return ServerLine.parse(id, "m" + id + ":2888:3888;2181");
        } catch (InvalidServerLineException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
