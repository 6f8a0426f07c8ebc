package dev.quorate.ensemble.member.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link Lease}, the time for which a member may answer a session's pings. It lasts two thirds of the session
 * timeout from when the member sent the last report of that session that the leader acknowledged.
 */
class LeaseTest {
    private final Lease lease = new Lease(0);

    @Test
    void lapsesAfterTwoThirdsOfTheTimeout() {
        assertThat(lease.mustDisconnect(busySession(0), 2000)).isFalse();
        assertThat(lease.mustDisconnect(busySession(0), 2001)).isTrue();
    }

    @Test
    void countsFromWhenTheAcknowledgedReportWasSent() {
        long round = lease.addReport(1000, List.of());
        lease.addReport(1900, List.of());
        lease.onAcknowledged(round);
        assertThat(lease.mustDisconnect(busySession(0), 3000)).isFalse();
        assertThat(lease.mustDisconnect(busySession(0), 3001)).isTrue();
    }

    @Test
    void slowNetworkDelaysTheDisconnectUntilASixthOfTheTimeoutIsLeft() {
        var session = new SessionLease(0);
        session.setTimeoutMs(12_000);
        assertThat(lease.mustDisconnect(session, 8_001)).isTrue();
        lease.setExtraDelayMs(5_000);
        assertThat(lease.mustDisconnect(session, 10_000)).isFalse();
        assertThat(lease.mustDisconnect(session, 10_001)).isTrue();
    }

    @Test
    void memberThatJoinsANewLeaderKeepsABusyClientForItsWholeTimeout() {
        var session = new SessionLease(0);
        session.setTimeoutMs(12_000);
        lease.setHasNewLeader(true);
        assertThat(session.hasLapsed(8_001)).as("its pings wait").isTrue();
        assertThat(lease.mustDisconnect(session, 12_000)).isFalse();
        assertThat(lease.mustDisconnect(session, 12_001)).isTrue();
    }

    @Test
    void unacknowledgedReportDoesNotExtendTheLease() {
        lease.addReport(1000, List.of());
        assertThat(lease.mustDisconnect(busySession(0), 2001)).isTrue();
    }

    @Test
    void reportsToThePreviousLeaderAreDiscarded() {
        long round = lease.addReport(1000, List.of());
        lease.discardReports();
        lease.onAcknowledged(round);
        assertThat(lease.mustDisconnect(busySession(0), 2001)).isTrue();
    }

    @Test
    void newSessionStartsWithAFullLease() {
        assertThat(lease.mustDisconnect(busySession(9000), 10_000)).isFalse();
    }

    @Test
    void leadersLeaseCountsFromTheLastHeartbeatThatAQuorumAnswered() {
        lease.renew(1000);
        lease.renew(500);
        assertThat(lease.mustDisconnect(busySession(0), 3000)).isFalse();
        assertThat(lease.mustDisconnect(busySession(0), 3001)).isTrue();
    }

    /** A partitioned leader keeps recording touches while the other members elect a new leader. */
    @Test
    void touchRecordedWithoutAQuorumDoesNotCountUnderTheNextLeader() {
        SessionLease session = new SessionLease(0);
        session.setTimeoutMs(3000);
        lease.addReport(1000, List.of(session));
        lease.addReport(1500, List.of(session));
        lease.renew(1500);
        lease.discardReports();
        lease.onAcknowledged(lease.addReport(1700, List.of()));
        assertThat(session.hasLapsed(3000)).isFalse();
        assertThat(session.hasLapsed(3001)).isTrue();
    }

    @Test
    void sessionCountsFromTheLastReportThatIncludedIt() {
        SessionLease touched = new SessionLease(0);
        touched.setTimeoutMs(3000);
        SessionLease silent = new SessionLease(0);
        silent.setTimeoutMs(3000);
        lease.onAcknowledged(lease.addReport(1000, List.of(touched)));
        assertThat(touched.hasLapsed(3000)).isFalse();
        assertThat(touched.hasLapsed(3001)).isTrue();
        assertThat(silent.hasLapsed(2001)).as("session that was not reported").isTrue();
    }

    /** Returns a session of 3 s whose own activity is always confirmed. */
    private static SessionLease busySession(long connectedMs) {
        var session = new SessionLease(connectedMs);
        session.setTimeoutMs(3000);
        session.confirm(Integer.MAX_VALUE);
        return session;
    }
}
