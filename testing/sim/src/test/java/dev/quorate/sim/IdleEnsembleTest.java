package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.health.LinkHealth;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.client.ClientHistory;
import dev.quorate.sim.client.ClientOptions;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.member.SimMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in virtual time that idle members rarely wake up, and still act within one tick of each timeout. */
class IdleEnsembleTest extends ThreeMembersTestBase {
    private static final int PEER_TIMEOUT_MS = 500;
    private static final int IDLE_HEARTBEAT_MS = PEER_TIMEOUT_MS / 5;
    private static final int HEARTBEATS = 100;
    /** A simulated leader looks for empty containers every 300 ms. Each such tick can cause two wake-ups of a learner. */
    private static final int FOR_CONTAINER_CHECKS = 2 * HEARTBEATS * IDLE_HEARTBEAT_MS / 300;

    private final int[] wakeUps = new int[4];
    private final long[] lastBatchNs = new long[4];

    IdleEnsembleTest() {
        super(PEER_TIMEOUT_MS);
    }

    @BeforeEach
    void countWakeUps() {
        members.forEach(member -> member.onBatch((ran, view) -> onBatch(ran.id())));
    }

    /** The simulated network delivers the messages of one write one by one, so batches in quick succession count once. */
    private void onBatch(int id) {
        if (scheduler.nowNs() - lastBatchNs[id] > MS_NS) {
            wakeUps[id]++;
        }
        lastBatchNs[id] = scheduler.nowNs();
    }

    @Test
    void membersWakeUpForHeartbeatsAndLittleElse() {
        assertFewWakeUps(HEARTBEATS / 10);
    }

    @Test
    void pingingSessionsAddFewWakeUps() {
        for (int number = 1; number <= 3; number++) {
            var options = new ClientOptions(3, 100_000_000, 1, 10_000, 3, 0.3, 0, 0, 0);
            var client = new SimClient(context, members, random.split(), options, number, new ClientHistory());
            client.start();
            msUntil(() -> client.session() != 0);
            client.paused(true);
        }
        pass(3_000);
        assertFewWakeUps(HEARTBEATS / 2);
        assertThat(status(member(RoleName.LEADING)).tree().sessions()).isEqualTo(3);
    }

    private void assertFewWakeUps(int others) {
        int[] before = wakeUps.clone();
        pass(HEARTBEATS * IDLE_HEARTBEAT_MS);
        for (SimMember member : members) {
            assertThat(wakeUps[member.id()] - before[member.id()])
                    .as("wake-ups of member %d", member.id())
                    .isBetween(HEARTBEATS, HEARTBEATS + FOR_CONTAINER_CHECKS + others);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 35, 70})
    void followerSuspectsASilentLeaderAfterOnePeerTimeout(int phaseMs) {
        SimMember follower = member(RoleName.FOLLOWING);
        pass(phaseMs);
        context.network().block(member(RoleName.LEADING).id(), follower.id());
        assertThat(msUntil(() -> !follower.isInSync()))
                .isBetween(PEER_TIMEOUT_MS - IDLE_HEARTBEAT_MS - 1, PEER_TIMEOUT_MS + TICK_MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 35, 70})
    void leaderIsOutOfSyncOnePeerTimeoutAfterItsLastAnsweredHeartbeat(int phaseMs) {
        SimMember leader = member(RoleName.LEADING);
        pass(phaseMs);
        members.forEach(member -> context.network().block(member.id(), leader.id()));
        assertThat(msUntil(() -> !leader.isInSync()))
                .isBetween(PEER_TIMEOUT_MS - IDLE_HEARTBEAT_MS - 1, PEER_TIMEOUT_MS + TICK_MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 2_025, 2_050})
    void abandonedSessionExpiresAfterItsTimeout(int timeoutMs) {
        SimMember leader = member(RoleName.LEADING);
        leader.submit(new Command.CreateSession(timeoutMs), (zxid, outcome) -> {});
        msUntil(() -> status(leader).tree().sessions() == 1);
        long created = status(leader).peer().lastLoggedZxid();
        assertThat(msUntil(() -> status(leader).peer().lastLoggedZxid() > created))
                .isBetween(timeoutMs - 1, timeoutMs + TICK_MS);
        msUntil(() -> status(leader).tree().sessions() == 0);
    }

    @Test
    void silentLeaderIsReplacedWithinOnePeerTimeoutAndAnElection() {
        SimMember leader = member(RoleName.LEADING);
        context.network().separate(List.of(leader.id()));
        assertThat(msUntil(() -> members.stream().anyMatch(other -> other.id() != leader.id() && other.isLeader())))
                .isLessThan(PEER_TIMEOUT_MS + 5 * TICK_MS);
    }

    @ParameterizedTest
    @CsvSource({"600, 0, true", "350, 0, false", "600, 300, false"})
    void leaderHandsOverOnlyIfItsLinksAreSlowAndFarSlower(
            int leaderRoundTripMs, int otherRoundTripMs, boolean handsOver) {
        SimMember leader = member(RoleName.LEADING);
        for (SimMember from : members) {
            for (SimMember to : members) {
                int roundTripMs =
                        from.id() == leader.id() || to.id() == leader.id() ? leaderRoundTripMs : otherRoundTripMs;
                context.network().slowDown(from.id(), to.id(), roundTripMs * MS_NS / 2);
            }
        }
        long epoch = status(leader).peer().epoch();
        pass(4_000);
        assertThat(leader.isLeader()).isTrue();
        pass(30_000);
        assertThat(leader.isLeader()).isEqualTo(!handsOver);
        assertThat(status(leader).peer().epoch()).isEqualTo(handsOver ? epoch + 1 : epoch);
        assertThat(badLinks(leader)).as("a hand-over shows its cause at once").hasSize(handsOver ? 2 : 0);
    }

    /** Loss keeps the leader's busy links slow, and delays only some probes on the idle link between its followers. */
    @Test
    void lossOnAllLinksCausesNoHandOver() {
        SimMember leader = member(RoleName.LEADING);
        for (int second = 0; second < 60; second++) {
            long idleDelayMs = second % 10 < 2 ? 150 : 30;
            forEachDirection((from, to) -> context.network()
                    .slowDown(from, to, (from == leader.id() || to == leader.id() ? 300 : idleDelayMs) * MS_NS));
            pass(1_000);
            assertThat(leader.isLeader()).isTrue();
        }
    }

    /** On ZooKeeper, which keeps that leader, each write takes one round trip. */
    @ParameterizedTest
    @CsvSource({"500, 0", "1200, 0", "0, 1200", "600, 600", "2000, 2000"})
    void writesOfASlowLeaderTakeTwoRoundTripsDuringItsHandOver(int outMs, int inMs) {
        SimMember leader = member(RoleName.LEADING);
        List<Long> waitsMs = new ArrayList<>();
        int writes = 200;
        for (int i = 0; i < writes; i++) {
            for (SimMember peer : members) {
                context.network().slowDown(leader.id(), peer.id(), Math.min(outMs, 50 * i) * MS_NS);
                context.network().slowDown(peer.id(), leader.id(), Math.min(inMs, 50 * i) * MS_NS);
            }
            long sentNs = scheduler.nowNs();
            leader.submit(
                    new Command.Check("/", Command.ANY_VERSION),
                    (_, _) -> waitsMs.add((scheduler.nowNs() - sentNs) / MS_NS));
            pass(200);
        }
        pass(10_000);
        assertThat(leader.isLeader()).isFalse();
        assertThat(waitsMs).hasSize(writes);
        assertThat(Collections.max(waitsMs)).isLessThan(2L * (outMs + inMs) + 700);
    }

    /** A sender whose congestion window is full delivers once in each round trip. */
    @ParameterizedTest
    @ValueSource(longs = {600, 1_000})
    void burstsOnASlowNetworkCauseNoElection(long delayMs) {
        SimMember leader = member(RoleName.LEADING);
        long epoch = status(leader).peer().epoch();
        forEachDirection((from, to) -> context.network().slowDown(from, to, delayMs * MS_NS));
        pass(4 * delayMs);
        for (int i = 0; i < 10; i++) {
            members.forEach(
                    peer -> context.network().clog(leader.id(), peer.id(), scheduler.nowNs() + 2 * delayMs * MS_NS));
            pass(3 * delayMs);
            assertThat(members).allMatch(SimMember::isInSync);
        }
        assertThat(status(leader).peer().epoch()).isEqualTo(epoch);
    }

    @ParameterizedTest
    @CsvSource({"600, true", "600, false", "1000, true", "1000, false"})
    void electionSucceedsOnASlowNetworkWithBursts(long delayMs, boolean leaderReturns) {
        SimMember leader = member(RoleName.LEADING);
        long epoch = status(leader).peer().epoch();
        forEachDirection((from, to) -> context.network().slowDown(from, to, delayMs * MS_NS));
        pass(10_000);
        if (leaderReturns) {
            leader.crash(false);
            leader.start();
        } else {
            leader.pause(scheduler.nowNs() + 100 * delayMs * MS_NS);
        }
        for (int i = 0; i < 30; i++) {
            forEachDirection((from, to) -> context.network().clog(from, to, scheduler.nowNs() + delayMs * MS_NS));
            pass(delayMs * 5 / 4);
        }
        assertThat(members)
                .filteredOn(each -> each.id() != leader.id())
                .allMatch(each -> each.isInSync() && status(each).peer().epoch() > epoch);
    }

    private void forEachDirection(BiConsumer<Integer, Integer> action) {
        members.forEach(from -> members.forEach(to -> action.accept(from.id(), to.id())));
    }

    /** On a busy node, a process that has just started answers late, and sometimes not for seconds. */
    @Test
    void slowStartOfAMemberIsNoProblemOfItsLinks() {
        SimMember starting = member(RoleName.FOLLOWING);
        pass(60_000);
        starting.crash(false);
        starting.start();
        msUntil(starting::isInSync);
        members.forEach(peer -> context.network().slowDown(starting.id(), peer.id(), 600 * MS_NS));
        for (int pauses = 0; pauses < 4; pauses++) {
            pass(5_000);
            starting.pause(scheduler.nowNs() + 3_000 * MS_NS);
            pass(4_000);
            assertThat(members).flatMap(IdleEnsembleTest::badLinks).isEmpty();
        }
    }

    @Test
    void slowLinkIsReportedOnceItHasStayedSlow() {
        SimMember leader = member(RoleName.LEADING);
        SimMember follower = member(RoleName.FOLLOWING);
        for (int times = 0; times < 2; times++) {
            context.network().slowDown(follower.id(), leader.id(), 600 * MS_NS);
            pass(40_000);
            assertThat(badLinks(leader)).isEmpty();
            pass(10_000);
            assertThat(badLinks(leader)).containsExactly(follower.id());
            context.network().slowDown(follower.id(), leader.id(), 0);
            pass(3_000);
            assertThat(badLinks(leader)).isEmpty();
        }
    }

    private static List<Integer> badLinks(SimMember member) {
        return status(member).links().stream()
                .filter(link -> link.flapping() || link.slow())
                .map(LinkHealth.Link::member)
                .toList();
    }

    @Test
    void linkFlapsFromItsThirdInterruptionUntilTwoMinutesHavePassed() {
        pass(45_000);
        for (int interruptions = 1; interruptions <= 3; interruptions++) {
            assertThat(status(members.getFirst()).links()).noneMatch(LinkHealth.Link::flapping);
            context.network().clog(2, 1, scheduler.nowNs() + 3_000 * MS_NS);
            pass(10_000);
        }
        assertThat(badLinks(members.getFirst())).containsExactly(2);
        pass(100_000);
        assertThat(status(members.getFirst()).links()).noneMatch(LinkHealth.Link::flapping);
    }
}
