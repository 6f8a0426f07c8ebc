package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.EventType;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.zab.MemberMessage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a member defers a client's pings, or disconnects the client, when the leader has not acknowledged the
 * session's activity for two thirds of the session timeout.
 */
class ClientLeaseTest extends ClientRig {
    @Test
    void latePingIsAnsweredAfterTheLeaderAcknowledgesTheTouch() {
        RecordedConnection connection = connect();
        reporter.lease().onAcknowledged(reporter.takeReport(clock.nowMs).round());
        clock.nowMs += TIMEOUT_MS * 2 / 3;
        reporter.lease().renew(clock.nowMs);
        send(connection, new Request.Ping());
        assertThat(connection.replies()).as("ping within the lease").hasSize(1);
        clock.nowMs += 1;
        send(connection, new Request.Ping());
        send(connection, new Request.Ping());
        clients.tick();
        assertThat(connection.replies()).hasSize(1);
        reporter.lease().onAcknowledged(reporter.takeReport(clock.nowMs).round());
        clients.tick();
        clients.tick();
        assertThat(connection.replies())
                .as("every deferred ping is answered once")
                .hasSize(3);
        assertThat(connection.closed).isFalse();
    }

    /** A client that sends no pings also assumes that its session is alive. */
    @Test
    void clientIsDisconnectedWhenItsSessionMayHaveExpired() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        clock.nowMs += TIMEOUT_MS * 2 / 3;
        clients.tick();
        assertThat(connection.closed).isFalse();
        clock.nowMs += 1;
        clients.tick();
        assertThat(connection.closed).isTrue();
    }

    /** Returns a client whose last ping is a third of its timeout older than the member's last acknowledged report. */
    private RecordedConnection idleClientThatLosesTheLeader(int timeoutMs) {
        var connection = new RecordedConnection();
        clients.onConnect(connection, 0, timeoutMs, 0, new byte[16]);
        commitNext();
        reporter.lease().onAcknowledged(reporter.takeReport(clock.nowMs).round());
        clock.nowMs += timeoutMs / 3;
        reporter.lease().onAcknowledged(reporter.takeReport(clock.nowMs).round());
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        return connection;
    }

    private void assertClosedAfter(RecordedConnection connection, long durationMs) {
        clock.nowMs += durationMs;
        clients.tick();
        assertThat(connection.closed).as("too early").isFalse();
        clock.nowMs += 1;
        clients.tick();
        assertThat(connection.closed).isTrue();
    }

    /** The leader expires the session two thirds of the timeout after the loss of contact. */
    @ParameterizedTest
    @CsvSource({"4000, 2000", "6000, 2000", "12000, 4000"})
    void idleClientOutlastsAnElectionAndIsDisconnectedWithTimeToReconnect(int timeoutMs, int keptMs) {
        assertClosedAfter(idleClientThatLosesTheLeader(timeoutMs), keptMs);
    }

    @Test
    void clientIsKeptLongerWhileTheMemberSynchronizesWithANewLeader() {
        RecordedConnection connection = idleClientThatLosesTheLeader(TIMEOUT_MS);
        reporter.lease().setHasNewLeader(true);

        assertClosedAfter(connection, TIMEOUT_MS * 2 / 3);
    }

    @Test
    void silentClientOfAHealthyMemberStaysConnected() {
        RecordedConnection connection = connect();
        clock.nowMs += TIMEOUT_MS - 1;
        reporter.lease().renew(clock.nowMs - 200);

        clients.tick();

        assertThat(connection.closed).isFalse();
    }

    @Test
    void pingOfAnIdleClientIsReportedWithoutWaitingForTheHeartbeat() {
        RecordedConnection connection = connect();
        send(connection, new Request.Ping());
        assertThat(reporter.isReportUrgent()).isFalse();

        clock.nowMs += TIMEOUT_MS / 3;
        send(connection, new Request.Ping());
        assertThat(reporter.isReportUrgent()).isTrue();
        reporter.takeReport(clock.nowMs);
        assertThat(reporter.isReportUrgent()).isFalse();
    }

    private RecordedConnection beginHandshake(long sessionId, byte[] password) {
        var connection = new RecordedConnection();
        clients.onConnect(connection, 0, TIMEOUT_MS, sessionId, password);
        return connection;
    }

    @Test
    void resumeWaitsOnlyAsLongAsAnElectionTakes() {
        RecordedConnection first = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        clock.nowMs += 1_500;

        RecordedConnection waiting = beginHandshake(first.sessionId, first.password);
        assertClosedAfter(waiting, 500);

        assertThat(waiting.timeoutMs)
                .as("the client is not told that its session has expired")
                .isEqualTo(-1);
        assertThat(beginHandshake(first.sessionId, first.password).closed).isTrue();
        assertThat(log.lines()).anyMatch(line -> line.contains("must try another member"));
    }

    @Test
    void noHandshakeWaitsForAsLongAsItsSessionLasts() {
        RecordedConnection first = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        reporter.lease().setHasNewLeader(true);
        RecordedConnection resuming = beginHandshake(first.sessionId, first.password);
        RecordedConnection fresh = beginHandshake(0, new byte[16]);

        assertClosedAfter(resuming, TIMEOUT_MS / 3);
        assertClosedAfter(fresh, TIMEOUT_MS / 3 - 1);
    }

    @Test
    void acknowledgedReportExtendsTheLease() {
        RecordedConnection connection = connect();
        clock.nowMs += TIMEOUT_MS / 2;
        send(connection, new Request.Ping());
        reporter.lease().onAcknowledged(reporter.takeReport(clock.nowMs).round());
        clock.nowMs += TIMEOUT_MS * 2 / 3;
        clients.tick();
        send(connection, new Request.Ping());
        assertThat(connection.closed).isFalse();
        clock.nowMs += 1;
        clients.tick();
        assertThat(connection.closed).isTrue();
    }

    /** The touch arrives after the quorum last answered this leader. */
    @Test
    void touchRecordedByADeposedLeaderIsReportedToTheNext() {
        RecordedConnection connection = connect();
        reporter.lease().renew(clock.nowMs);
        clock.nowMs += 100;
        send(connection, new Request.Ping());
        clock.nowMs += 100;
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).containsExactly(connection.sessionId);
        reporter.onLeaderLinkChanged();
        assertThat(reporter.takeReport(clock.nowMs).sessions()).containsExactly(connection.sessionId);
    }

    /** Returns whether a reply, and then an event, are written at once. */
    private List<Boolean> isOutputWritten(RecordedConnection connection) {
        clients.flush();
        int before = connection.flushes;
        send(connection, new Request.Exists("/", false));
        clients.flush();
        int afterReply = connection.flushes;
        clients.onWatchEvent(new WatchEvent(connection.sessionId, EventType.DELETED, "/lock", 1));
        clients.flush();
        return List.of(afterReply > before, connection.flushes > afterReply);
    }

    @Test
    void cutOffMemberSendsNothingFromTheEndOfTheLeaseUntilAnAcknowledgment() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.SUSPECTING);
        reporter.lease().setHasNewLeader(true);
        clock.nowMs += TIMEOUT_MS * 2 / 3;
        assertThat(isOutputWritten(connection)).containsOnly(true);

        clock.nowMs += 1;
        clients.tick();
        assertThat(isOutputWritten(connection)).containsOnly(false);

        connection.flushes = 0;
        reporter.lease().onAcknowledged(reporter.takeReport(clock.nowMs).round());
        clients.flush();
        assertThat(connection.flushes).isOne();
        assertThat(connection.closed).isFalse();
    }

    @Test
    void logNamesOnlyTheLimitThatAppliesToSilentPeers() {
        connect();
        clients.onContactChanged(QuorumContact.State.SUSPECTING);
        clock.nowMs += 60_000;
        clients.tick();
        clients.onConnect(new RecordedConnection(), 0, TIMEOUT_MS, 0, new byte[16]);
        assertThat(log.lines()).anyMatch(line -> line.contains("Refused a connection"));
        assertThat(log.lines())
                .filteredOn(line -> line.contains("no quorum for more than"))
                .singleElement()
                .asString()
                .endsWith("15000 ms (syncLimit)");
    }

    @Test
    void healthyMemberHoldsNothingForAClientThatWasSilent() {
        RecordedConnection connection = connect();
        clock.nowMs += TIMEOUT_MS - 1;
        reporter.lease().renew(clock.nowMs - 200);
        assertThat(isOutputWritten(connection)).containsOnly(true);
    }

    @Test
    void closeIsNotHeldAndReleasesNoOutput() {
        RecordedConnection connection = connect();
        clock.nowMs += TIMEOUT_MS;
        assertThat(isOutputWritten(connection)).containsOnly(false);

        connection.flushes = 0;
        clients.tick();
        clients.flush();
        assertThat(connection.closed).isTrue();
        assertThat(connection.discarded).isTrue();
        assertThat(connection.flushes).isOne();
    }

    @Test
    void memberReportsNoSilenceOfAClosedConnectionWithUnconfirmedActivity() {
        RecordedConnection silent = connect();
        RecordedConnection active = connect();
        reporter.silence().setInSync(true, clock.nowMs);
        for (int i = 0; i < 6; i++) {
            clock.nowMs += 500;
            reporter.silence().tick(clock.nowMs);
            reporter.lease().onAcknowledged(reporter.takeReport(clock.nowMs).round());
        }
        send(active, new Request.Ping());
        clients.closeAll("test");
        assertThat(reporter.silence().report())
                .map(MemberMessage.Silence::sessionId)
                .containsExactly(silent.sessionId);
    }
}
