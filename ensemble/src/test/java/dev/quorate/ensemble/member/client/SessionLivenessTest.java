package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when a member whose reports get no acknowledgment closes the connections of sessions with different timeouts. */
class SessionLivenessTest extends ClientRig {
    private RecordedConnection connectWith(int timeoutMs) {
        var connection = new RecordedConnection();
        clients.onConnect(connection, 0, timeoutMs, 0, new byte[16]);
        commitNext();
        return connection;
    }

    private long msUntilClosed(RecordedConnection connection) {
        long startMs = clock.nowMs;
        while (!connection.closed && clock.nowMs - startMs < 60_000) {
            clock.nowMs += 100;
            clients.tick();
            endBatch();
        }
        return clock.nowMs - startMs;
    }

    @Test
    void eachSessionIsDisconnectedAfterTwoThirdsOfItsOwnTimeout() {
        RecordedConnection slow = connectWith(30_000);
        assertThat(msUntilClosed(connectWith(6_000))).isEqualTo(4_100);
        clients.tick(); // only the long timeout is left
        assertThat(msUntilClosed(connectWith(6_000))).isEqualTo(4_100);
        assertThat(msUntilClosed(slow)).isEqualTo(20_100 - 2 * 4_100);
    }
}
