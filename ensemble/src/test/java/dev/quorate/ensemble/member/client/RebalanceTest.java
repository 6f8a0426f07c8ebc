package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.RebalanceRequest;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which connections a member closes when it is asked to rebalance, and how fast. */
class RebalanceTest extends ClientRig {
    @Override
    SettingValues adjust(SettingValues values) {
        return values.with(Settings.MIN_SESSION_TIMEOUT_MS, 1000);
    }

    private List<RecordedConnection> connectMany(int count) {
        return Stream.generate(this::connect).limit(count).toList();
    }

    private int nextRound(long target) {
        clock.nowMs += ConnectionShedder.ROUND_MS;
        return clients.rebalance(target);
    }

    @Test
    void closesATenthEachRoundDownToTheTargetAndKeepsTheSessions() {
        List<RecordedConnection> all = connectMany(30);
        reporter.takeLocalReport(clock.nowMs, session -> false);

        assertThat(clients.rebalance(25)).isEqualTo(3);
        assertThat(clients.rebalance(0)).as("within the same round").isZero();
        assertThat(nextRound(25)).isEqualTo(2);
        assertThat(nextRound(25)).isZero();
        assertThat(nextRound(Long.MAX_VALUE)).isZero();

        assertThat(all).filteredOn(connection -> connection.closed).isEqualTo(all.subList(0, 5));
        assertThat(forwarder.size()).as("writes that close a session").isZero();
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false))
                .as("sessions whose timeout starts again")
                .containsExactly(
                        all.stream().limit(5).mapToLong(each -> each.sessionId).toArray());
    }

    @Test
    void idleClientGoesBeforeOneWithARequestInFlight() {
        List<RecordedConnection> all = connectMany(2);
        send(all.getFirst(), create("/a"));

        assertThat(nextRound(0)).isEqualTo(1);
        assertThat(all).extracting(connection -> connection.closed).containsExactly(false, true);
        assertThat(nextRound(0)).isEqualTo(1);
    }

    @Test
    void sessionThatComesBackStaysForFiveMinutes() {
        RecordedConnection first = connect();
        assertThat(nextRound(0)).isEqualTo(1);
        connect(first.sessionId, first.password);

        assertThat(nextRound(0)).isZero();
        clock.nowMs += ConnectionShedder.MEMORY_MS;
        assertThat(nextRound(0)).isEqualTo(1);
    }

    @Test
    void clientsThatWouldLoseTheirSessionStay() {
        send(connect(), new Request.GetData("/keeper/feature_flags", false));
        clients.onConnect(new RecordedConnection(), 0, 3999, 0, new byte[16]);
        commitNext();
        clients.onConnect(new RecordedConnection(), 0, TIMEOUT_MS, 0, new byte[16]);

        assertThat(nextRound(0)).isZero();
        assertThat(clients.connections()).isEqualTo(3);
    }

    @Test
    void memberWithoutAZoneHasNoZoneZnode() {
        RecordedConnection connection = connect();
        send(connection, new Request.GetData("/keeper/availability_zone", false));
        assertThat(connection.replies().getFirst().response()).isEqualTo(new Response.Failed(ErrorCode.NO_NODE));
    }

    @Test
    void callersKnowThePaceOfTheMembers() {
        assertThat(RebalanceRequest.ROUND_MS).isEqualTo(ConnectionShedder.ROUND_MS);
        assertThat(RebalanceRequest.MAX_DURATION_MS).isLessThan(ConnectionShedder.MEMORY_MS);
    }
}
