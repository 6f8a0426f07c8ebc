package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseTest {
    private final Lease lease = new Lease(0);

    @Test
    void lapsesAfterTwoThirdsOfTheTimeout() {
        assertThat(lease.doubtful(0, 3000, 2000)).isFalse();
        assertThat(lease.doubtful(0, 3000, 2001)).isTrue();
    }

    @Test
    void countsFromWhenTheAcknowledgedReportWasSent() {
        long round = lease.report(1000, List.of());
        lease.report(1900, List.of());
        lease.acknowledged(round);
        assertThat(lease.doubtful(0, 3000, 3000)).isFalse();
        assertThat(lease.doubtful(0, 3000, 3001)).isTrue();
    }

    @Test
    void unacknowledgedReportDoesNotExtendTheLease() {
        lease.report(1000, List.of());
        assertThat(lease.doubtful(0, 3000, 2001)).isTrue();
    }

    @Test
    void reportsToThePreviousLeaderAreDiscarded() {
        long round = lease.report(1000, List.of());
        lease.forgetReports();
        lease.acknowledged(round);
        assertThat(lease.doubtful(0, 3000, 2001)).isTrue();
    }

    @Test
    void newSessionStartsWithAFullLease() {
        assertThat(lease.doubtful(9000, 3000, 10_000)).isFalse();
    }

    @Test
    void leadersLeaseCountsFromTheLastHeartbeatThatAQuorumAnswered() {
        lease.renew(1000);
        lease.renew(500);
        assertThat(lease.doubtful(0, 3000, 3000)).isFalse();
        assertThat(lease.doubtful(0, 3000, 3001)).isTrue();
    }

    /** A partitioned leader keeps recording touches while the other members elect a new leader. */
    @Test
    void touchRecordedWithoutAQuorumDoesNotCountUnderTheNextLeader() {
        Lease.Hold session = new Lease.Hold(0);
        lease.renew(1000);
        session.reported(1500);
        lease.limit(session);
        lease.acknowledged(lease.report(1700, List.of()));
        assertThat(lease.doubtful(session, 3000, 3000)).isFalse();
        assertThat(lease.doubtful(session, 3000, 3001)).isTrue();
    }

    @Test
    void sessionCountsFromTheLastReportThatIncludedIt() {
        Lease.Hold touched = new Lease.Hold(0);
        Lease.Hold silent = new Lease.Hold(0);
        lease.acknowledged(lease.report(1000, List.of(touched)));
        assertThat(lease.doubtful(touched, 3000, 3000)).isFalse();
        assertThat(lease.doubtful(touched, 3000, 3001)).isTrue();
        assertThat(lease.doubtful(silent, 3000, 2001)).as("session that was not reported").isTrue();
    }
}
