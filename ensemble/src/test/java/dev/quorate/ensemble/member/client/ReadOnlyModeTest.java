package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import org.junit.jupiter.api.Test;

/** A member without a quorum serves read-only clients, and only from committed state. */
class ReadOnlyModeTest extends ClientRig {
    private static final Response NOT_READ_ONLY = new Response.Failed(ErrorCode.NOT_READ_ONLY);

    private boolean disabled;

    @Override
    SettingValues adjust(SettingValues values) {
        return disabled ? values : values.with(Settings.READ_ONLY_MODE, true);
    }

    private void loseQuorum() {
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        clock.nowMs += 10_001;
        clients.tick();
    }

    private RecordedConnection connectReadOnly(long lastZxidSeen, long sessionId, byte[] password) {
        RecordedConnection connection = new RecordedConnection();
        connection.acceptsReadOnly = true;
        clients.onConnect(connection, lastZxidSeen, TIMEOUT_MS, sessionId, password);
        return connection;
    }

    private RecordedConnection connectReadOnly() {
        return connectReadOnly(0, 0, new byte[16]);
    }

    private void assertRefused(RecordedConnection connection, String reason) {
        assertThat(connection.closed).isTrue();
        assertThat(connection.timeoutMs).as("no connect response").isEqualTo(-1);
        assertThat(log.lines()).last().asString().contains(reason);
    }

    @Test
    void isOffByDefault() {
        disabled = true;
        loseQuorum();
        assertRefused(connectReadOnly(), "quorate.noQuorumLimitMs");
    }

    @Test
    void memberThatHasAppliedNoBootstrapRefusesClients() {
        replica.beginLoading();
        loseQuorum();
        assertRefused(connectReadOnly(), "not even in read-only mode");
    }

    @Test
    void memberWithAQuorumGivesAReplicatedSession() {
        RecordedConnection connection = connectReadOnly();
        commitNext();
        assertThat(connection.readOnly).isFalse();
        assertThat(connection.sessionId).isEqualTo(lastZxid);
    }

    @Test
    void answersReadsAndPingsAndSendsNothingToTheLeader() {
        loseQuorum();
        RecordedConnection connection = connectReadOnly();
        assertThat(connection.readOnly).isTrue();
        assertThat(connection.sessionId).isNegative().isNotEqualTo(connectReadOnly().sessionId);

        send(
                connection,
                new Request.Ping(),
                create("/a"),
                new Request.Sync("/"),
                new Request.Exists("/a", true),
                new Request.CloseSession());

        assertThat(connection.replies())
                .extracting(RecordedConnection.Reply::response)
                .containsExactly(
                        Response.Done.DONE,
                        NOT_READ_ONLY,
                        NOT_READ_ONLY,
                        new Response.Failed(ErrorCode.NO_NODE),
                        Response.Done.DONE);
        assertThat(connection.closed).isTrue();
        assertThat(replica.tree().watchCount()).isZero();
        assertThat(forwarder.size()).isZero();
        assertThat(syncs.takeUnsent()).isEmpty();
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).isEmpty();
    }

    @Test
    void refusesAClientThatDoesNotAskForIt() {
        loseQuorum();
        RecordedConnection connection = new RecordedConnection();
        clients.onConnect(connection, 0, TIMEOUT_MS, 0, new byte[16]);
        assertRefused(connection, "does not accept read-only mode");
    }

    @Test
    void refusesAClientThatHasSeenMore() {
        loseQuorum();
        assertRefused(connectReadOnly(lastZxid + 1, 0, new byte[16]), "it has seen zxid");
    }

    @Test
    void replicatedSessionIsNeitherResumedNorExpired() {
        RecordedConnection before = connect();
        loseQuorum();
        assertThat(before.closed).isTrue();
        assertRefused(connectReadOnly(0, before.sessionId, before.password), "resuming a session needs a quorum");
    }

    @Test
    void sessionEndsWhenTheQuorumIsBack() {
        loseQuorum();
        RecordedConnection connection = connectReadOnly();
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
        assertThat(connection.closed).isTrue();
        assertThat(clients.isReadOnly()).isFalse();
        assertThat(connectReadOnly(0, connection.sessionId, connection.password).timeoutMs)
                .as("expired")
                .isZero();
        assertThat(forwarder.size()).isZero();
    }

    @Test
    void silentSessionTimesOut() {
        loseQuorum();
        RecordedConnection silent = connectReadOnly();
        RecordedConnection active = connectReadOnly();
        clock.nowMs += TIMEOUT_MS;
        send(active, new Request.Ping());
        clock.nowMs++;
        clients.tick();
        assertThat(silent.closed).isTrue();
        assertThat(active.closed).isFalse();
        assertThat(active.replies()).hasSize(1);
        assertThat(connectReadOnly(0, silent.sessionId, silent.password).timeoutMs)
                .as("expired")
                .isZero();
    }

    @Test
    void reloadedTreeIsNotServed() {
        loseQuorum();
        RecordedConnection connection = connectReadOnly();
        clients.closeAll("this member is reloading its data from disk");
        assertThat(connection.closed).isTrue();
        loseQuorum();
        assertRefused(connectReadOnly(), "cannot tell which transactions are committed");
    }

    @Test
    void excludedMemberDoesNotServeEvenIfItWasInSync() {
        clients.setExcluded(true);
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
        loseQuorum();
        assertRefused(connectReadOnly(), "excluded from the quorum");
    }
}
