package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the pipeline names the {@link Wait} of a request. */
class WaitTest extends ClientRig {
    private static final Request READ = new Request.GetData("/", false);

    @Test
    void writeWaitsBehindASync() {
        assertThat(waitsAfter(connect(), new Request.Sync("/"), create("/a")))
                .containsExactly(Wait.COMMIT, Wait.BARRIER);
    }

    @Test
    void writeWaitsBehindAReadThatWaits() {
        RecordedConnection connection = connect();
        connection.full = true;
        assertThat(waitsAfter(connection, READ, create("/a"))).containsExactly(Wait.OWN_OUTPUT, Wait.EARLIER_READ);
        connection.full = false;
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        assertThat(waitsAfter(connection)).containsExactly(Wait.QUORUM, Wait.EARLIER_READ);
    }

    @Test
    void writeWaitsBehindLargeReplies() {
        RecordedConnection connection = connect();
        send(
                connection,
                new Request.Write(
                        new Command.SetData("/", new Bytes(new byte[600_000]), -1), Request.ReplyShape.PLAIN));
        commitAll();
        assertThat(waitsAfter(connection, create("/a"), READ, READ, create("/b")))
                .containsExactly(Wait.COMMIT, Wait.EARLIER_REPLIES);
    }

    @Test
    void writeWaitsWhileAnotherConnectionResumesTheSession() {
        RecordedConnection connection = connect();
        clients.onConnect(new RecordedConnection(), 0, TIMEOUT_MS, connection.sessionId, connection.password);
        assertThat(waitsAfter(connection, create("/a"))).containsExactly(Wait.TAKEOVER);
    }

    @Test
    void burstsWaitForTheirTurns() {
        assertThat(waitsAfter(connect(), Collections.nCopies(1_000, READ).toArray(Request[]::new)))
                .containsExactly(Wait.READ_TURN);
        assertThat(waitsAfter(
                        connect(), Collections.nCopies(3_000, create("/a")).toArray(Request[]::new)))
                .containsExactly(Wait.COMMIT, Wait.WRITE_TURN);
    }

    private List<Wait> waitsAfter(RecordedConnection connection, Request... requests) {
        send(connection, requests);
        return clients.waits(connection.sessionId);
    }
}
