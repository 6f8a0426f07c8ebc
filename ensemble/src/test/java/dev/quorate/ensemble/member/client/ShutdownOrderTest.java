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
        var order = clients.shutdownOrder();
        for (int roundsLeft = 20; roundsLeft > 0; roundsLeft--) {
            int before = clients.connections();
            order.disconnectDue(roundsLeft);
            assertThat(before - clients.connections()).isBetween(9, 12);
        }
        assertThat(clients.connections()).isZero();
    }

    @Test
    void shortTimeoutsGoFirstAndGetMostOfTheTime() {
        List<RecordedConnection> patient = connect(100, 20_000);
        connect(100, 10_000);
        var order = clients.shutdownOrder();
        for (int roundsLeft = 20; roundsLeft > 5; roundsLeft--) {
            order.disconnectDue(roundsLeft);
        }
        assertThat(clients.connections()).isBetween(110, 130);
        assertThat(patient).noneMatch(connection -> connection.closed);
    }

    @Test
    void fewShortTimeoutsDoNotHoldUpTheCrowd() {
        connect(100, 40_000);
        connect(2, 4_000);
        var order = clients.shutdownOrder();
        order.disconnectDue(20);
        order.disconnectDue(19);
        assertThat(clients.connections()).isEqualTo(95);
    }

    @Test
    void idleClientsThatWereHeardLastGoFirstAndNoSessionIsRenewed() {
        List<RecordedConnection> all = connect(4, TIMEOUT_MS);
        var order = clients.shutdownOrder();
        clock.nowMs += 100;
        send(all.get(1), create("/a"));
        send(all.get(2), new Request.Ping());
        send(all.get(3), new Request.Ping());
        reporter.takeLocalReport(clock.nowMs, session -> false);

        order.disconnectDue(20);

        assertThat(all).extracting(connection -> connection.closed).containsExactly(false, false, true, true);
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).isEmpty();
    }

    @Test
    void plaintextClientsAndThoseThatConnectLaterStay() {
        connect(10, TIMEOUT_MS);
        List<RecordedConnection> staying = connect(3, TIMEOUT_MS);
        staying.forEach(connection -> connection.usesTls = false);
        var order = clients.shutdownOrder();
        assertThat(order.disconnectDue(2)).isTrue();
        staying.addAll(connect(5, TIMEOUT_MS));

        assertThat(order.disconnectDue(1)).isFalse();

        assertThat(clients.connections()).isEqualTo(staying.size());
        assertThat(staying).noneMatch(connection -> connection.closed);
    }

    private List<RecordedConnection> connect(int count, int timeoutMs) {
        List<RecordedConnection> all = new ArrayList<>();
        while (all.size() < count) {
            all.add(new RecordedConnection());
            all.getLast().usesTls = true;
            clients.onConnect(all.getLast(), 0, timeoutMs, 0, new byte[16]);
            commitNext();
        }
        return all;
    }
}
