package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.member.port.ClientListener;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that one client cannot exhaust a member's time or memory, and that queued requests keep their guarantees. */
class ClientLimitsTest extends ClientRig {
    private static Request set(String path, int bytes) {
        return new Request.Write(new Command.SetData(path, new Bytes(new byte[bytes]), -1), Request.ReplyShape.PLAIN);
    }

    @Test
    void unappliedWritesOfDisconnectedClientsAreLimited() {
        RecordedConnection idle = connect();
        // A client with a few small writes does not wait for the window.
        for (RecordedConnection flooding :
                Stream.generate(this::connect).limit(80).toList()) {
            send(flooding, set("/a", 30_000), set("/a", 30_000));
            clients.onDisconnected(flooding);
        }
        assertThat(forwarder.bytes()).isBetween(MAX_BYTES, MAX_BYTES + 1_000_000);
        RecordedConnection next = new RecordedConnection();
        clients.onConnect(next, 0, TIMEOUT_MS, 0, new byte[16]);
        assertThat(next.closed).as("new connection").isTrue();
        send(idle, new Request.Ping());
        assertThat(idle.closed).as("client that only pings").isFalse();
        send(idle, create("/b"));
        assertThat(clients.waits(idle.sessionId)).containsExactly(Wait.WRITE_TURN);
        while (forwarder.size() > 0) {
            commitNext();
            clients.serveWaiting();
        }
        clients.flush();
        assertThat(idle.replies()).as("replies to the ping and the write").hasSize(2);
        assertThat(idle.closed).isFalse();
    }

    @Test
    void crowdCannotMakeLargeRepliesUnavoidable() {
        send(connect(), create("/a"), set("/a", 500_000));
        while (forwarder.size() > 0) {
            commitNext();
            clients.serveWaiting();
        }
        List<RecordedConnection> crowd =
                Stream.generate(this::connect).limit(40).toList();
        crowd.forEach(each -> send(each, set("/", 1), new Request.GetData("/a", false), set("/", 1)));
        assertThat(crowd)
                .filteredOn(each -> !clients.waits(each.sessionId).contains(Wait.EARLIER_REPLIES))
                .as("clients whose replies fit into 8 MiB")
                .hasSize(16);
    }

    /** Every read that is queued behind a write is estimated on arrival, so the estimate must be cheap. */
    @Test
    @Tag("full")
    void estimatingALargeReplyIsCheap() {
        RecordedConnection connection = connect();
        Caller caller = new Caller(connection.sessionId, List.of());
        List<Duration> withoutEphemerals = timeEstimates(caller);
        for (int i = 0; i < 2000; i++) {
            send(
                    connection,
                    new Request.Write(
                            new Command.Create("/e" + i, Bytes.utf8(""), Acl.OPEN, CreateMode.EPHEMERAL),
                            Request.ReplyShape.PLAIN));
            commitNext();
        }
        assertThat(estimate(caller)).isGreaterThan(50_000);
        Durations.compare(
                "estimates for 2,000 ephemerals",
                timeEstimates(caller),
                Limit.of(Duration.ofMillis(50), 10, withoutEphemerals));
    }

    private List<Duration> timeEstimates(Caller caller) {
        return Stream.generate(
                        () -> Durations.time(() -> IntStream.range(0, 100_000).forEach(i -> estimate(caller))))
                .limit(5)
                .toList();
    }

    private long estimate(Caller caller) {
        return replica.tree().estimateReplyBytes(new Request.GetEphemerals(""), caller);
    }

    /** A reconfig is answered long after it is ordered, and a read behind it must not see later writes. */
    @Test
    void writeBehindAReconfigWaitsForIt() {
        ClientTable reconfigurable =
                new ClientTable(settings(true), clock, forwarder, syncs, replica, tail, diskPressure, appends);
        reconfigurable.onContactChanged(QuorumContact.State.IN_SYNC);
        RecordedConnection connection = new RecordedConnection();
        reconfigurable.onConnect(connection, 0, TIMEOUT_MS, 0, new byte[16]);
        commitNext();
        Command reconfig = new Command.Reconfig("", "2", null, -1);
        reconfigurable.onRequests(
                connection,
                List.of(
                        new ClientListener.ClientRequest(1, create("/a")),
                        new ClientListener.ClientRequest(2, new Request.Write(reconfig, Request.ReplyShape.PLAIN)),
                        new ClientListener.ClientRequest(3, new Request.Exists("/b", false)),
                        new ClientListener.ClientRequest(4, create("/b")),
                        new ClientListener.ClientRequest(5, create("/c"))));
        commitNext();
        assertThat(forwarder.size()).as("only the reconfig is in flight").isOne();
        commitNext();
        assertThat(connection.replies()).hasSize(3);
        commitNext();
        commitNext();
        assertThat(connection.replies())
                .extracting(RecordedConnection.Reply::xid)
                .containsExactly(1, 2, 3, 4, 5);
    }

    /** The client requests the watch before it authenticates, but the watch is set afterward. */
    @Test
    void watchEventUsesTheCurrentIdentities() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        send(connection, new Request.Exists("/s", true), new Request.Auth(0, "digest", Bytes.utf8("joe:secret")));
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
        AuthIdentity joe = new AuthIdentity("digest", "joe:oesAybBun9icKJjQSTRN8OBueSc=");
        RecordedConnection other = connect();
        send(
                other,
                new Request.Write(
                        new Command.Create(
                                "/s", Bytes.utf8(""), List.of(new Acl(Acl.READ, joe)), CreateMode.PERSISTENT),
                        Request.ReplyShape.PLAIN));
        commitNext();
        assertThat(connection.sent).anyMatch(WatchEvent.class::isInstance);
    }
}
