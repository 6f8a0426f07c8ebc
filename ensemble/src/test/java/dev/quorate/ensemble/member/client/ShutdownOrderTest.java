package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShutdownOrderTest extends ClientRig {
    @Test
    void clientsWithEqualTimeoutsLeaveEvenly() {
        connect(205, 10_000);
        for (int roundsLeft = 20; roundsLeft > 0; roundsLeft--) {
            int before = clients.connections();
            clients.disconnectForShutdown(roundsLeft);
            assertThat(before - clients.connections()).isBetween(9, 12);
        }
        assertThat(clients.connections()).isZero();
    }

    @Test
    void shortTimeoutsGoFirstAndGetMostOfTheTime() {
        List<RecordedConnection> patient = connect(100, 20_000);
        connect(100, 10_000);
        for (int roundsLeft = 20; roundsLeft > 5; roundsLeft--) {
            clients.disconnectForShutdown(roundsLeft);
        }
        assertThat(clients.connections()).isBetween(110, 130);
        assertThat(patient).noneMatch(connection -> connection.closed);
    }

    @Test
    void fewShortTimeoutsDoNotHoldUpTheCrowd() {
        connect(100, 40_000);
        connect(2, 4_000);
        clients.disconnectForShutdown(20);
        clients.disconnectForShutdown(19);
        assertThat(clients.connections()).isEqualTo(95);
    }

    @Test
    void idleClientsThatWereHeardLastGoFirstAndNoSessionIsRenewed() {
        List<RecordedConnection> all = connect(4, TIMEOUT_MS);
        clock.nowMs += 100;
        send(all.get(1), create("/a"));
        send(all.get(2), new Request.Ping());
        send(all.get(3), new Request.Ping());
        clients.takeLocalReport(clock.nowMs, session -> false);

        clients.disconnectForShutdown(20);

        assertThat(all).extracting(connection -> connection.closed).containsExactly(false, false, true, true);
        assertThat(clients.takeLocalReport(clock.nowMs, session -> false)).isEmpty();
    }

    private List<RecordedConnection> connect(int count, int timeoutMs) {
        List<RecordedConnection> all = new ArrayList<>();
        while (all.size() < count) {
            all.add(new RecordedConnection());
            clients.onConnect(all.getLast(), 0, timeoutMs, 0, new byte[16]);
            commitNext();
        }
        return all;
    }
}
