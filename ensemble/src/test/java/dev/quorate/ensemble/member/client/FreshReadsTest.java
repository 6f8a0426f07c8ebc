package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the reads that wait for a write which another member may have answered. */
class FreshReadsTest extends ClientRig {
    private static final Response NO_NODE = new Response.Failed(ErrorCode.NO_NODE);

    private long seq;

    private void log(Payload payload) {
        tail.entries.add(new Entry(lastZxid + tail.entries.size() + 1, 0, payload));
    }

    private void log(Command command) {
        log(TxnCodec.encode(new Txn(new Origin(2, 2, 1), ++seq, Caller.ENSEMBLE, command)));
    }

    private void logCreate(String path) {
        log(new Command.Create(path, null, Acl.OPEN, CreateMode.PERSISTENT));
    }

    private void commitLogged() {
        commit(tail.entries.removeFirst().payload());
    }

    private static Request exists(String path) {
        return new Request.Exists(path, false);
    }

    private static List<Response> responses(RecordedConnection connection) {
        return connection.replies().stream()
                .map(RecordedConnection.Reply::response)
                .toList();
    }

    @Test
    void readDoesNotWaitForWritesThatAreLoggedAfterItArrived() {
        RecordedConnection connection = connect();
        logCreate("/a");
        send(connection, exists("/a"));
        log(new Command.Delete("/a", -1));
        assertThat(connection.sent).isEmpty();

        commitLogged();

        assertThat(responses(connection)).singleElement().isInstanceOf(Response.StatOnly.class);
    }

    @Test
    void laterWriteOfTheSessionIsSubmittedAtOnceAndStaysInvisible() {
        RecordedConnection connection = connect();
        logCreate("/a");
        send(connection, exists("/a"), exists("/b"), create("/b"));
        assertThat(forwarder.size()).isOne();
        assertThat(connection.sent).isEmpty();

        commitLogged();
        commitNext();

        assertThat(responses(connection).getFirst()).isInstanceOf(Response.StatOnly.class);
        assertThat(responses(connection)).endsWith(NO_NODE, new Response.Created("/b"));
    }

    @Test
    void readBetweenTwoWritesOfItsSessionWaitsToo() {
        RecordedConnection connection = connect();
        send(connection, create("/first"));
        forwarder.takeUnsent((firstSeq, payloads) -> payloads.forEach(this::log));
        logCreate("/a");
        send(connection, exists("/a"), create("/second"));

        commitLogged();
        assertThat(responses(connection)).hasSize(1);
        commitLogged();

        assertThat(responses(connection).get(1)).isInstanceOf(Response.StatOnly.class);
    }

    @Test
    void writeIsHeldBehindLargeRepliesThatWait() {
        RecordedConnection connection = connect();
        var grow = new Command.SetData("/a", new Bytes(new byte[700_000]), -1);
        send(connection, create("/a"), new Request.Write(grow, Request.ReplyShape.PLAIN));
        commitAll();
        Request large = new Request.GetData("/a", false);
        log(grow);

        // The reads start while the oldest one waits for the client, and only then for the write.
        connection.full = true;
        send(connection, large, large, create("/b"));
        connection.full = false;
        clients.onDrained(connection);

        assertThat(forwarder.size()).isZero();
        commitLogged();
        assertThat(forwarder.size()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"true, 1000", "false, 100"})
    void waitIsLimitedFromTheArrivalOfEachRead(boolean leader, int limitMs) {
        tail.leader = leader;
        RecordedConnection connection = connect();
        logCreate("/a");
        clock.nowMs += 500;
        send(connection, exists("/a"), exists("/a"));

        clock.nowMs += limitMs - 1;
        clients.tick();
        assertThat(connection.sent).isEmpty();
        clock.nowMs += 1;
        clients.tick();

        assertThat(responses(connection)).containsExactly(NO_NODE, NO_NODE);
    }

    /** The next leader may drop the awaited transaction and order the session's write first. */
    @Test
    void waitingReadsAreAnsweredWhenTheMemberStopsServing() {
        RecordedConnection connection = connect();
        logCreate("/a");
        logCreate("/b");
        send(connection, exists("/a"), exists("/b"), create("/a"));

        clients.onContactChanged(QuorumContact.State.CUT_OFF);

        assertThat(responses(connection)).containsExactly(NO_NODE, NO_NODE);
    }

    @Test
    void readDoesNotWaitForATransactionThatTheNextLeaderDropped() {
        RecordedConnection connection = connect();
        logCreate("/a");
        connection.full = true;
        send(connection, exists("/a"), create("/a"));
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        tail.entries.clear();
        clients.onContactChanged(QuorumContact.State.IN_SYNC);

        connection.full = false;
        clients.onDrained(connection);
        commitNext();

        assertThat(responses(connection)).containsExactly(NO_NODE, new Response.Created("/a"));
    }

    @Test
    void eventPrecedesTheReplyAndTheNewWatchDoesNotFire() {
        RecordedConnection connection = connect();
        send(connection, new Request.Exists("/a", true));
        logCreate("/a");
        send(connection, new Request.GetData("/a", true));

        commitLogged();

        assertThat(connection.sent).hasSize(3);
        assertThat(connection.sent.get(1)).isInstanceOf(WatchEvent.class);
        assertThat(responses(connection).getLast()).isInstanceOf(Response.Data.class);
        assertThat(replica.tree().watchCount()).isOne();
    }

    @Test
    void readIsNotAnsweredAfterItsSessionHasExpired() {
        RecordedConnection connection = connect();
        log(new Command.CloseSession(connection.sessionId, true));
        logCreate("/a");
        send(connection, exists("/a"), new Request.CloseSession());

        commitLogged();
        commitLogged();

        assertThat(connection.sent).isEmpty();
        assertThat(connection.closed).isTrue();
    }

    @Test
    void transactionOfAnUnknownFormatDelaysEveryRead() {
        RecordedConnection connection = connect();
        log(new Payload(new byte[] {99}));

        send(connection, exists("/a"));

        assertThat(connection.sent).isEmpty();
        assertThat(connection.closed).isFalse();
    }
}
