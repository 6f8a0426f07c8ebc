package dev.quorate.ensemble.member.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.SessionExpiryLog;
import dev.quorate.ensemble.member.session.SessionSilence;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests session expiry and batching on the leader. The test supplies the time and commits the transactions. */
class LeadershipTest {
    private static final int TIMEOUT_MS = 6000;
    private static final long IMPORTED = 1L << 56;
    private static final Origin MEMBER = new Origin(1, 7, 1);

    private final Replica replica = new Replica(event -> {}, FeatureLevels.SUPPORTED);
    private final RecordingLogger log = new RecordingLogger();
    private final SessionSilence silence = new SessionSilence(settings(), replica, 0);
    private long lastZxid = Zxid.of(1, 0);
    private Outcome last = new Outcome.Skipped();

    private static MemberSettings settings() {
        SettingValues values = SettingValues.DEFAULTS
                .with(Settings.MIN_SESSION_TIMEOUT_MS, 4000)
                .with(Settings.MAX_SESSION_TIMEOUT_MS, 40_000)
                .with(Settings.UNAPPLIED_LIMIT, 10_000)
                .with(Settings.REPLY_BYTES, 1 << 20)
                .with(Settings.WATCH_BYTES, 1L << 20)
                .with(Settings.PEER_TIMEOUT_MS, 10_000)
                .with(Settings.NO_QUORUM_LIMIT_MS, 10_000)
                .with(Settings.CONTAINER_CHECK_MS, 600_000);
        return MemberSettings.builder(1, "127.0.0.1:2181", () -> values)
                .maxUnappliedBytes(1 << 30)
                .build();
    }

    private Leadership newLeadership(long nowMs) {
        return new Leadership(settings(), 1, replica, silence, new SessionExpiryLog(log), log, nowMs);
    }

    private void commit(Payload payload) {
        replica.apply(List.of(new Entry(++lastZxid, 0, payload)), (entry, txn, outcome) -> last = outcome);
    }

    private static Payload payload(Origin origin, long seq, Command command) {
        return TxnCodec.encode(new Txn(origin, seq, Caller.ENSEMBLE, command));
    }

    private static List<Command> commands(Leadership leadership) throws MalformedPacketException {
        List<Command> commands = new ArrayList<>();
        for (Payload each : leadership.takeSubmissions()) {
            commands.add(TxnCodec.decode(each).command());
        }
        return commands;
    }

    private static void tickBetween(Leadership leadership, long fromMs, long toMs) {
        for (long nowMs = fromMs; nowMs <= toMs; nowMs += 500) {
            leadership.tick(true, nowMs, nowMs);
        }
    }

    private Outcome.SessionCreated session() {
        return session(1);
    }

    private Outcome.SessionCreated session(int level) {
        bootstrap(level);
        commit(payload(MEMBER, 1, new Command.CreateSession(TIMEOUT_MS)));
        return (Outcome.SessionCreated) last;
    }

    /** Returns a leader that has adopted one session at time 0. */
    private Leadership adopt(int timeoutMs) {
        bootstrap(2);
        commit(payload(MEMBER, 1, new Command.BeginImport(1)));
        commit(payload(
                MEMBER,
                2,
                new Command.ApplyImport(1, 1, 0, List.of(new ImportChange.PutSession(IMPORTED, timeoutMs)))));
        Leadership leadership = newLeadership(0);
        commit(payload(MEMBER, 3, new Command.AdoptImport(1, 1, 0)));
        leadership.onApplied(last, 0);
        return leadership;
    }

    private static void assertImportedExpiresAt(Leadership leadership, long fromMs, long atMs)
            throws MalformedPacketException {
        tickBetween(leadership, fromMs, atMs - 1);
        assertThat(commands(leadership)).isEmpty();
        tickBetween(leadership, atMs, atMs);
        assertThat(commands(leadership)).containsExactly(new Command.CloseSession(IMPORTED, true));
    }

    private void bootstrap(int level) {
        commit(payload(
                new Origin(0, 0, 0),
                0,
                new Command.Bootstrap(
                        level,
                        "test",
                        new Bytes(new byte[32]),
                        List.of(new ConfigMember(1, 1, true, "127.0.0.1:2888:3888:participant")))));
    }

    /** The touch may be queued behind the tick that detects the timeout, or the log may be backed up. */
    @Test
    void sessionTouchedBeforeItsCloseIsProposedSurvives() throws MalformedPacketException {
        Outcome.SessionCreated session = session();
        Leadership leadership = newLeadership(0);
        tickBetween(leadership, 0, TIMEOUT_MS);
        leadership.sessions().touch(new long[] {session.sessionId()}, TIMEOUT_MS);
        assertThat(commands(leadership)).isEmpty();
        tickBetween(leadership, TIMEOUT_MS, 2 * TIMEOUT_MS);
        assertThat(commands(leadership)).hasSize(1);
    }

    @Test
    void stallDuringAMassExpiryGivesNoSessionASecondTimeout() {
        bootstrap(1);
        for (int seq = 1; seq <= 2_500; seq++) {
            commit(payload(MEMBER, seq, new Command.CreateSession(TIMEOUT_MS)));
        }
        Leadership leadership = newLeadership(0);
        tickBetween(leadership, 0, TIMEOUT_MS);
        List<Payload> batch = leadership.takeSubmissions();

        long afterStallMs = TIMEOUT_MS + 1_500;
        tickBetween(leadership, afterStallMs, afterStallMs);
        for (; !batch.isEmpty(); batch = leadership.takeSubmissions()) {
            for (Payload close : batch) {
                commit(close);
                leadership.onApplied(last, afterStallMs);
            }
        }

        assertThat(replica.tree().sessionCount()).isZero();
    }

    @Test
    void expiryIsLoggedWithSessionIdAndTimeout() throws MalformedPacketException {
        session();
        Leadership leadership = newLeadership(0);
        tickBetween(leadership, 0, TIMEOUT_MS);
        assertThat(commands(leadership)).hasSize(1);
        assertThat(log.lines()).containsExactly("INFO Expiring session 0x100000002: timeout of 6000 ms exceeded");
    }

    @Test
    void newLeaderGivesEverySessionItsFullTimeout() throws MalformedPacketException {
        Outcome.SessionCreated session = session();
        Leadership leadership = newLeadership(50_000);
        tickBetween(leadership, 50_000, 50_000 + TIMEOUT_MS - 1);
        assertThat(commands(leadership)).isEmpty();
        tickBetween(leadership, 50_000 + TIMEOUT_MS, 50_000 + TIMEOUT_MS);
        assertThat(commands(leadership)).containsExactly(new Command.CloseSession(session.sessionId(), true));
    }

    @Test
    void nothingExpiresBehindAFenceAndReopeningGivesTheFullTimeout() throws MalformedPacketException {
        Outcome.SessionCreated session = session(2);
        commit(payload(MEMBER, 2, new Command.PrepareExport()));
        commit(payload(MEMBER, 3, new Command.Fence()));
        Leadership leadership = newLeadership(0);
        tickBetween(leadership, 0, 50_000);
        assertThat(commands(leadership)).isEmpty();

        commit(payload(MEMBER, 4, new Command.Reopen()));
        leadership.order(1, List.of(payload(MEMBER, 5, new Command.Reopen())));
        assertThat(commands(leadership)).hasSize(1);
        leadership.onApplied(last, 50_000);

        tickBetween(leadership, 50_000, 50_000 + TIMEOUT_MS - 1);
        assertThat(commands(leadership)).isEmpty();
        tickBetween(leadership, 50_000 + TIMEOUT_MS, 50_000 + TIMEOUT_MS);
        assertThat(commands(leadership)).containsExactly(new Command.CloseSession(session.sessionId(), true));
    }

    @Test
    void migratedSessionOutlastsAWaitAtFourDeadAddresses() throws MalformedPacketException {
        assertImportedExpiresAt(adopt(TIMEOUT_MS), 0, 5 * TIMEOUT_MS);
    }

    @Test
    void migratedSessionKeepsItsGraceAcrossAnElectionAndAPause() throws MalformedPacketException {
        adopt(TIMEOUT_MS);
        assertImportedExpiresAt(newLeadership(1000), 1000 + TIMEOUT_MS, 1000 + 6 * TIMEOUT_MS);
    }

    @Test
    void graceOfALongSessionIsBounded() {
        assertThat(adopt(3_600_000).sessions().deadlineMs(IMPORTED)).hasValue(3_600_000 + 520_000);
    }

    @Test
    void migratedSessionHasItsNormalTimeoutOnceItIsResumed() throws MalformedPacketException {
        Leadership leadership = adopt(TIMEOUT_MS);
        long resumedMs = TIMEOUT_MS + 1000;
        tickBetween(leadership, 0, resumedMs);
        commit(payload(MEMBER, 4, new Command.AttachSession(IMPORTED, ZooKeeperPassword.of(IMPORTED))));
        leadership.onApplied(last, resumedMs);
        leadership.sessions().touch(new long[] {IMPORTED}, resumedMs);
        assertImportedExpiresAt(leadership, resumedMs, resumedMs + TIMEOUT_MS);
        assertImportedExpiresAt(newLeadership(0), 0, TIMEOUT_MS);
    }

    @Test
    void largeWritesAreProposedInSeparateBatches() {
        session();
        Leadership leadership = newLeadership(50_000);
        Bytes data = new Bytes(new byte[3 << 20]);
        leadership.order(
                1,
                Stream.of(2, 3, 4)
                        .map(seq -> payload(MEMBER, seq, new Command.SetData("/", data, -1)))
                        .toList());
        List<Long> batchs = new ArrayList<>();
        for (List<Payload> batch = leadership.takeSubmissions();
                !batch.isEmpty();
                batch = leadership.takeSubmissions()) {
            assertThat(batch).hasSize(1);
            batchs.add(TxnCodec.seq(batch.getFirst()));
        }
        assertThat(batchs).containsExactly(2L, 3L, 4L);
    }

    @Test
    void nothingExpiresWithoutAFreshQuorum() throws MalformedPacketException {
        Outcome.SessionCreated session = session();
        Leadership leadership = newLeadership(0);
        for (long nowMs = 500; nowMs <= 5L * TIMEOUT_MS; nowMs += 500) {
            leadership.tick(false, nowMs, nowMs);
        }
        assertThat(commands(leadership)).as("the leader may have been deposed").isEmpty();
        long backMs = 5L * TIMEOUT_MS + 500;
        tickBetween(leadership, backMs, backMs + TIMEOUT_MS - 1);
        assertThat(commands(leadership))
                .as("the client may have had no member to connect to")
                .isEmpty();
        tickBetween(leadership, backMs + TIMEOUT_MS, backMs + TIMEOUT_MS);
        assertThat(commands(leadership)).containsExactly(new Command.CloseSession(session.sessionId(), true));
    }

    @Test
    void pauseGivesEverySessionItsFullTimeout() throws MalformedPacketException {
        Outcome.SessionCreated session = session();
        Leadership leadership = newLeadership(0);
        long wokeMs = TIMEOUT_MS + 1000;
        leadership.tick(true, wokeMs, wokeMs);
        assertThat(commands(leadership)).as("touches may still be queued").isEmpty();
        tickBetween(leadership, wokeMs + 500, wokeMs + TIMEOUT_MS - 1);
        assertThat(commands(leadership)).isEmpty();
        tickBetween(leadership, wokeMs + TIMEOUT_MS, wokeMs + TIMEOUT_MS);
        assertThat(commands(leadership)).containsExactly(new Command.CloseSession(session.sessionId(), true));
    }

    @Test
    void sessionDoesNotExpireWhileItsAttachIsInFlight() throws MalformedPacketException {
        Outcome.SessionCreated session = session();
        Leadership leadership = newLeadership(0);

        Payload attach = payload(MEMBER, 2, new Command.AttachSession(session.sessionId(), session.password()));
        leadership.order(1, List.of(attach));
        assertThat(commands(leadership)).hasSize(1);
        tickBetween(leadership, 500, 3L * TIMEOUT_MS);
        assertThat(commands(leadership))
                .as("the client will be told that the session is alive")
                .isEmpty();

        commit(attach);
        leadership.onApplied(last, 3L * TIMEOUT_MS);
        leadership.sessions().touch(new long[] {session.sessionId()}, 3L * TIMEOUT_MS);
        tickBetween(leadership, 3L * TIMEOUT_MS + 500, 4L * TIMEOUT_MS - 500);
        assertThat(commands(leadership)).isEmpty();
        tickBetween(leadership, 4L * TIMEOUT_MS, 4L * TIMEOUT_MS + 2000);
        assertThat(commands(leadership)).containsOnlyOnce(new Command.CloseSession(session.sessionId(), true));
    }

    @Test
    void reportIsAcknowledgedOnlyAfterAQuorumAnswersALaterHeartbeat() {
        Leadership leadership = newLeadership(0);
        leadership.sessions().onTouch(2, 20, new MemberMessage.Touch(1, false, new long[0]), 100);
        leadership.sessions().onTouch(3, 30, new MemberMessage.Touch(5, false, new long[0]), 200);
        List<Long> acknowledged = new ArrayList<>();
        leadership.sessions().acknowledge(99, (peer, link, round) -> acknowledged.add(round));
        assertThat(acknowledged).as("the leader may have been deposed").isEmpty();
        leadership.sessions().acknowledge(150, (peer, link, round) -> acknowledged.add(round));
        assertThat(acknowledged).containsExactly(1L);
        leadership.sessions().acknowledge(200, (peer, link, round) -> acknowledged.add(round));
        assertThat(acknowledged).containsExactly(1L, 5L);
    }

    @Test
    void pausePostponesAnExpiryOnlyByItsLength() {
        long id = session().sessionId();
        Leadership leadership = newLeadership(0);
        tickBetween(leadership, 0, 4000);
        leadership.tick(true, 5500, 0);
        assertThat(leadership.sessions().deadlineMs(id)).hasValue(TIMEOUT_MS + 1500);
    }

    @ParameterizedTest
    @CsvSource({
        "30000, 3000, 9000, 30000",
        "30000, 11000, 8500, 30000",
        "30000, 11000, 9000, 39000",
        "9000, 2000, 2000, 11000",
        "300000, 3000, 60000, 363000"
    })
    void shortOutagePostponesOnlyAnExpiryThatIsNear(int timeoutMs, long startMs, long outageMs, long deadlineMs) {
        bootstrap(1);
        commit(payload(MEMBER, 1, new Command.CreateSession(timeoutMs)));
        Leadership leadership = newLeadership(0);
        tickBetween(leadership, 0, startMs);
        leadership.tick(false, startMs + 500, 0);
        leadership.tick(true, startMs + outageMs, 0);
        assertThat(leadership.sessions().deadlineMs(lastZxid)).hasValue(deadlineMs);
    }

    /** Returns the id of a session of member 2 with a timeout of 90 s, which this member has not heard of for 61 s. */
    private long silentSession() {
        bootstrap(1);
        commit(payload(new Origin(2, 7, 1), 1, new Command.CreateSession(90_000)));
        silence.setInSync(true, 0);
        for (long nowMs = 0; nowMs <= 61_000; nowMs += 500) {
            silence.tick(nowMs);
        }
        return lastZxid;
    }

    /** Returns the time that the session has left after the report. */
    private static long reportSilence(Leadership leadership, int learner, long id, int silentMs) {
        return reportSilence(leadership, learner, id, silentMs, 61_000);
    }

    private static long reportSilence(Leadership leadership, int learner, long id, int silentMs, long nowMs) {
        var five = Configuration.initial(Stream.of(1, 2, 3, 4, 5)
                .map(voter -> new ConfigMember(voter, 7, true, ""))
                .toList());
        leadership
                .sessions()
                .onSilentSessions(learner, 1, 7, List.of(new MemberMessage.Silence(id, silentMs)), five, nowMs);
        return leadership.sessions().deadlineMs(id).orElseThrow() - nowMs;
    }

    @Test
    void newLeaderDeductsOnlyTheSilenceThatItAndAQuorumHaveSeen() {
        long id = silentSession();
        Leadership leadership = newLeadership(61_000);
        assertThat(reportSilence(leadership, 2, id, 80_000)).as("two of five").isEqualTo(90_000);
        assertThat(reportSilence(leadership, 3, id, 10_000)).isEqualTo(80_000);
        assertThat(reportSilence(leadership, 4, id, 80_000)).isEqualTo(30_000);
    }

    @Test
    void newLeaderAddsAThirdOnlyOnceForAnAbsentMember() {
        long id = silentSession();
        Leadership leadership = newLeadership(61_000);
        reportSilence(leadership, 3, id, 60_000);
        reportSilence(leadership, 4, id, 60_000);
        assertThat(expiryMs(leadership, 61_000, _ -> {})).isEqualTo(1_000 + 121_000);
    }

    @ParameterizedTest
    @CsvSource({"60000, 91000", "0, 122000"})
    void newLeaderWaitsNoLongerIfTheMemberRemembersTheSilence(int rememberedMs, long expectedMs) {
        long id = silentSession();
        Leadership leadership = newLeadership(61_000);
        reportSilence(leadership, 2, id, rememberedMs);
        reportSilence(leadership, 3, id, 60_000);
        reportSilence(leadership, 4, id, 60_000);
        assertThat(expiryMs(leadership, 61_000, nowMs -> exchange(leadership, 1, nowMs, nowMs)))
                .isEqualTo(expectedMs);
    }

    /** Otherwise leaders that change every few seconds would never expire it. */
    @Test
    void newLeaderAddsNothingToASilenceThatIsLongEnough() {
        long id = silentSession();
        for (long nowMs = 61_000; nowMs <= 131_000; nowMs += 500) {
            silence.tick(nowMs);
        }
        Leadership leadership = newLeadership(131_000);
        reportSilence(leadership, 3, id, 130_000, 131_000);
        reportSilence(leadership, 4, id, 130_000, 131_000);
        assertThat(expiryMs(leadership, 131_000, _ -> {}))
                .isEqualTo(131_000 + 2L * settings().peerTimeoutMs());
    }

    /** The client may have abandoned the attempt, and still be connected to a member that is cut off. */
    @ParameterizedTest
    @CsvSource({"2, 6000", "3, 8600"})
    void memberConfirmsSilenceOnlyIfTheSessionHasArrivedThere(int reporter, long expectedMs) {
        Outcome.SessionCreated session = session();
        Leadership leadership = newLeadership(0);
        commit(payload(new Origin(2, 7, 1), 1, new Command.AttachSession(session.sessionId(), session.password())));
        leadership.onApplied(last, 0);
        leadership
                .sessions()
                .onTouch(reporter, 1, new MemberMessage.Touch(0, false, new long[] {session.sessionId()}), 0);
        assertThat(expiryMs(leadership, 0, nowMs -> exchange(leadership, 1, nowMs, nowMs)))
                .isEqualTo(expectedMs);
    }

    /** Returns a leader that has last heard of a session of member 2, with a timeout of 18 s, at time 0. */
    private Leadership leaderOfRemoteSession() {
        bootstrap(1);
        commit(payload(new Origin(2, 7, 1), 1, new Command.CreateSession(18_000)));
        return newLeadership(0);
    }

    /** The leader sends a heartbeat. Member 2 answers the one of {@code answeredMs}, and reports no activity. */
    private static void exchange(Leadership leadership, long link, long nowMs, long answeredMs) {
        leadership.sessions().onHeartbeat(2, link, nowMs + 1, nowMs);
        leadership.sessions().onHeartbeatAck(2, link, answeredMs + 1);
        leadership.sessions().onTouch(2, link, new MemberMessage.Touch(nowMs, false, new long[0]), nowMs);
    }

    private static long expiryMs(Leadership leadership, long fromMs, LongConsumer beforeTick) {
        for (long nowMs = fromMs; nowMs < 200_000; nowMs += 100) {
            beforeTick.accept(nowMs);
            leadership.tick(true, nowMs, nowMs);
            if (!leadership.takeSubmissions().isEmpty()) {
                return nowMs;
            }
        }
        throw new AssertionError("The session did not expire");
    }

    /** Reports keep arriving, but may all have been sent long ago. */
    @ParameterizedTest
    @CsvSource({"0, 25000", "12900, 25000", "13000, 18000", "18000, 18000"})
    void sessionExpiresOnTimeOnlyIfItsMemberWasHeardUntilTheClientGaveUp(long heardUntilMs, long expectedMs) {
        Leadership leadership = leaderOfRemoteSession();
        assertThat(expiryMs(leadership, 0, nowMs -> exchange(leadership, 1, nowMs, Math.min(nowMs, heardUntilMs))))
                .isEqualTo(expectedMs);
    }

    @ParameterizedTest
    @CsvSource({"1000, 18000", "9000, 22000", "17000, 25000"})
    void restartedMemberConfirmsOnlyTheSilenceSinceItsReturn(long returnMs, long expectedMs) {
        Leadership leadership = leaderOfRemoteSession();
        assertThat(expiryMs(leadership, 0, nowMs -> exchange(leadership, nowMs < returnMs ? 1 : 2, nowMs, nowMs)))
                .isEqualTo(expectedMs);
    }

    @Test
    void lateReportOfSilenceDoesNotUndoATouch() {
        long id = silentSession();
        Leadership leadership = newLeadership(61_000);
        leadership.sessions().touch(new long[] {id}, 61_000);
        reportSilence(leadership, 2, id, 60_000);
        assertThat(reportSilence(leadership, 3, id, 60_000)).isEqualTo(90_000);
    }

    @Test
    void silenceStandsStillInAShortOutageAndIsForgottenAfterALongOne() {
        long id = silentSession();
        silence.setInSync(false, 61_000);
        silence.setInSync(true, 65_000);
        assertThat(silence.report()).containsExactly(new MemberMessage.Silence(id, 60_000));
        silence.setInSync(false, 65_000);
        silence.setInSync(true, 65_001 + settings().linkTimeoutMs());
        assertThat(silence.report()).isEmpty();
    }

    @Test
    void activityIsRelayedOnEachLinkUntilALaterHeartbeatIsAnswered() {
        long id = session().sessionId();
        Leadership leadership = newLeadership(0);
        var acknowledged = new ArrayList<Long>();
        leadership.sessions().onTouch(2, 1, new MemberMessage.Touch(9, false, new long[] {id}), 100);
        assertThat(leadership.sessions().takeActiveSessions(3, 1)).containsExactly(id);
        assertThat(leadership.sessions().takeActiveSessions(3, 1)).isEmpty();

        leadership.sessions().acknowledge(100, (_, _, round) -> acknowledged.add(round));
        assertThat(acknowledged).as("by a heartbeat of the same millisecond").isEmpty();
        assertThat(leadership.sessions().takeActiveSessions(3, 2)).containsExactly(id);

        leadership.sessions().acknowledge(101, (_, _, round) -> acknowledged.add(round));
        assertThat(acknowledged).containsExactly(9L);
        leadership.sessions().touch(new long[] {id}, 1099);
        assertThat(leadership.sessions().takeActiveSessions(3, 3)).isEmpty();
        leadership.sessions().touch(new long[] {id}, 1100);
        assertThat(leadership.sessions().takeActiveSessions(3, 3)).containsExactly(id);
    }
}
