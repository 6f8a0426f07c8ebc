package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Request;
import org.junit.jupiter.api.Test;

/** For how long clients may believe in their sessions. */
class ClientLeaseTest extends ClientRig {
    @Test
    void aPingThatComesLateIsAnsweredOnceTheLeaderKnowsOfIt() {
        RecordedConnection connection = connect();
        clients.lease().acknowledged(clients.report(clock.nowMs).round());
        clock.nowMs += TIMEOUT_MS * 2 / 3;
        clients.lease().renew(clock.nowMs);
        send(connection, new Request.Ping());
        assertThat(connection.replies()).as("in time").hasSize(1);
        clock.nowMs += 1;
        send(connection, new Request.Ping());
        send(connection, new Request.Ping());
        clients.tick();
        assertThat(connection.replies()).hasSize(1);
        clients.lease().acknowledged(clients.report(clock.nowMs).round());
        clients.tick();
        clients.tick();
        assertThat(connection.replies()).as("each is counted until it is answered").hasSize(3);
        assertThat(connection.closed).isFalse();
    }

    /** Whoever does not ping believes in its session as well. */
    @Test
    void aMemberThatHearsNothingOfALeaderLetsGoOfSessionsThatMayHaveExpired() {
        RecordedConnection connection = connect();
        clients.serving(false);
        clock.nowMs += TIMEOUT_MS * 2 / 3;
        clients.tick();
        assertThat(connection.closed).isFalse();
        clock.nowMs += 1;
        clients.tick();
        assertThat(connection.closed).isTrue();
    }

    @Test
    void aSessionIsKeptForAsLongAsTheLeaderAcknowledgesReportsOfIt() {
        RecordedConnection connection = connect();
        clock.nowMs += TIMEOUT_MS / 2;
        send(connection, new Request.Ping());
        clients.lease().acknowledged(clients.report(clock.nowMs).round());
        clock.nowMs += TIMEOUT_MS * 2 / 3;
        clients.tick();
        send(connection, new Request.Ping());
        assertThat(connection.closed).isFalse();
        clock.nowMs += 1;
        clients.tick();
        assertThat(connection.closed).isTrue();
    }

    /** Its quorum had answered for the last time before. */
    @Test
    void whatALeaderNotedForItselfAloneIsReportedToTheNext() {
        RecordedConnection connection = connect();
        clients.lease().renew(clock.nowMs);
        clock.nowMs += 100;
        send(connection, new Request.Ping());
        clock.nowMs += 100;
        assertThat(clients.heard(clock.nowMs)).containsExactly(connection.sessionId);
        clients.reportAgain();
        assertThat(clients.report(clock.nowMs).sessions()).containsExactly(connection.sessionId);
    }
}
