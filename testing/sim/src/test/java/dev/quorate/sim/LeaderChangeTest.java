package dev.quorate.sim;

import static dev.quorate.sim.TestEnsemble.MS_NS;
import static dev.quorate.sim.TestEnsemble.status;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.member.SimBuilds;
import dev.quorate.sim.member.SimMember;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests in virtual time when the leader changes, and how soon. Random runs demand only that some member leads. */
@SuppressWarnings("NullAway.Init") // each test calls start
class LeaderChangeTest {
    private TestEnsemble ensemble;
    private SimMember first;
    /** The members other than the {@link #first} leader, by id. */
    private List<SimMember> others;

    private long firstEpoch;
    private int answeredWrites;

    static IntStream seeds() {
        return IntStream.range(0, 10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void newLeaderIsElectedWithin100MsOfACrash(int seed) {
        start(seed, seed % 2 == 0 ? 3 : 5, 0);
        first.crash(false);
        assertThat(ensemble.msUntil(this::hasNewLeader)).isLessThan(100);
    }

    @Test
    void singleVoterLeadsAtOnce() {
        start(0, 1, 0);
        first.crash(false);
        first.start();
        assertThat(ensemble.msUntil(first::isLeader)).isLessThan(50);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void memberThatOnlySendsOrOnlyReceivesDoesNotDisruptTheLeader(int seed) {
        start(seed, 3, 0);
        int odd = others.getFirst().id();
        for (SimMember peer : List.of(first, others.getLast())) {
            ensemble.context.network().block(seed % 2 == 0 ? odd : peer.id(), seed % 2 == 0 ? peer.id() : odd);
        }
        ensemble.pass(5_000);
        assertFirstStillLeads();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bridgePartitionKeepsItsLeaderAndCanElectAnother(int seed) {
        start(seed, 3, 0);
        cut(first, others.getFirst());
        ensemble.pass(3_000);
        assertFirstStillLeads();
        first.crash(false);
        first.start();
        write(others.getLast(), 3);
        assertThat(ensemble.msUntil(() -> answeredWrites == 3)).isLessThan(2_500);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void chainOfFiveElectsALeader(int seed) {
        start(seed, 5, 0);
        cutIntoAChain();
        ensemble.pass(3_000);
        assertThat(ensemble.msUntil(this::hasLeader)).isLessThan(3_000);
    }

    /** The end of the chain has an extra log entry and votes for no other member, so its neighbor cannot lead. */
    @Test
    void candidateWhoseVotersAreAheadAttractsNoVotes() {
        start(0, 5, 0);
        SimMember last = ensemble.members.getLast();
        if (!last.isLeader()) {
            Objects.requireNonNull(first.process()).handOverTo(last.id());
            ensemble.msUntil(() -> last.isLeader() && allInSync());
        }
        ensemble.members.subList(0, 4).forEach(peer -> cut(last, peer));
        write(last, 1);
        ensemble.pass(20);
        assertThat(status(last).peer().lastLoggedZxid())
                .isGreaterThan(status(ensemble.members.getFirst()).peer().lastLoggedZxid());
        ensemble.members.forEach(member -> member.crash(false));
        ensemble.context.network().heal();
        cutIntoAChain();
        ensemble.members.forEach(SimMember::start);
        assertThat(ensemble.msUntil(this::hasLeader)).isLessThan(200);
    }

    /** The leader reaches one voter with a stalled disk, and one that can form a quorum with the other two. */
    @ParameterizedTest
    @MethodSource("seeds")
    void leaderWithStalledCommitsYieldsToAWorkingQuorum(int seed) {
        start(seed, 5, 0);
        cut(first, others.get(0));
        cut(first, others.get(1));
        stallDisk(others.get(2), 600_000);
        write(first, 1);
        ensemble.pass(15_000);
        assertFirstStillLeads(); // the disk may only be slow
        long proposed = status(first).peer().lastLoggedZxid();
        assertThat(ensemble.msUntil(
                        () -> hasNewLeader() && status(others.get(3)).tree().appliedZxid() >= proposed))
                .isLessThan(10_000);
    }

    @Test
    void leaderWithStalledCommitsStaysIfNoOtherMemberCouldLead() {
        start(0, 3, 0);
        others.getFirst().crash(false);
        stallDisk(others.getLast(), 60_000);
        write(first, 1);
        ensemble.pass(60_000 - 1);
        assertThat(others.getLast().isInSync()).as("reads are served").isTrue();
        assertThat(answeredWrites).isZero();
        assertThat(ensemble.msUntil(() -> answeredWrites == 1)).isLessThan(100);
        assertFirstStillLeads();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void handOverIsFasterThanAnElection(int seed) {
        start(seed, seed % 2 == 0 ? 3 : 5, 1);
        write(first, 10);
        first.handOver();
        assertThat(ensemble.msUntil(this::hasNewLeader)).isLessThan(40);
        assertThat(ensemble.msUntil(() -> allInSync() && answeredWrites == 10)).isLessThan(100);
        assertThat(status(first).peer().epoch()).as("no second election").isEqualTo(firstEpoch + 1);
    }

    /** An announcement that overtakes the hand-over is ignored. The next one comes a heartbeat interval (1 s) later. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noMemberWaitsForTheSuccessorsSecondAnnouncement(int seed) {
        start(new TestEnsemble(seed, 3, 0, 10_000, 15 * MS_NS));
        write(first, 10);
        first.handOver();
        assertThat(ensemble.msUntil(this::hasNewLeader)).isLessThan(1_000);
        assertThat(ensemble.msUntil(this::allInSync)).isLessThan(500);
    }

    private void start(int seed, int voters, int observers) {
        start(new TestEnsemble(seed, voters, observers, 1_000, 500_000));
    }

    private void start(TestEnsemble created) {
        ensemble = created;
        ensemble.startAll(SimBuilds.NEWEST);
        first = ensemble.member(RoleName.LEADING);
        firstEpoch = status(first).peer().epoch();
        others = ensemble.members.stream()
                .filter(each -> each.id() != first.id())
                .toList();
    }

    private void write(SimMember origin, int count) {
        for (int i = 0; i < count; i++) {
            origin.submit(new Command.Check("/", Command.ANY_VERSION), (_, _) -> answeredWrites++);
        }
    }

    private void stallDisk(SimMember member, long ms) {
        member.stallLog(ensemble.scheduler.nowNs() + ms * MS_NS);
    }

    private void cut(SimMember one, SimMember other) {
        ensemble.context.network().block(one.id(), other.id());
        ensemble.context.network().block(other.id(), one.id());
    }

    private void cutIntoAChain() {
        for (int i = 0; i < ensemble.members.size(); i++) {
            for (int j = i + 2; j < ensemble.members.size(); j++) {
                cut(ensemble.members.get(i), ensemble.members.get(j));
            }
        }
    }

    private boolean hasLeader() {
        return ensemble.members.stream().anyMatch(SimMember::isLeader);
    }

    private boolean hasNewLeader() {
        return others.stream().anyMatch(SimMember::isLeader);
    }

    private boolean allInSync() {
        return ensemble.members.stream().allMatch(SimMember::isInSync);
    }

    private void assertFirstStillLeads() {
        assertThat(first.isLeader()).isTrue();
        assertThat(status(first).peer().epoch()).isEqualTo(firstEpoch);
    }
}
