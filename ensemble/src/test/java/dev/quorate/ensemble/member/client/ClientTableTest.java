package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests session handshakes and the order of each session's requests, replies and watch events. */
class ClientTableTest extends ClientRig {
    @Test
    void sessionIdIsTheZxidOfItsCreation() {
        RecordedConnection connection = connect();
        assertThat(connection.sessionId).isEqualTo(lastZxid);
        assertThat(connection.timeoutMs).isEqualTo(TIMEOUT_MS);
        assertThat(connection.password).hasSize(16);
    }

    @Test
    void timeoutIsNegotiatedWithinBounds() {
        RecordedConnection connection = new RecordedConnection();
        clients.onConnect(connection, 0, 1, 0, new byte[16]);
        commitNext();
        assertThat(connection.timeoutMs).isEqualTo(4000);
    }

    @Test
    void readSeesEarlierWritesOfItsSessionButNotLaterOnes() {
        RecordedConnection connection = connect();
        send(connection, create("/a"), new Request.Exists("/b", false), create("/b"));
        assertThat(connection.sent).isEmpty();
        commitNext();
        assertThat(connection.replies()).hasSize(2);
        assertThat(connection.replies().get(0).response()).isEqualTo(new Response.Created("/a"));
        assertThat(connection.replies().get(1).response()).isEqualTo(new Response.Failed(ErrorCode.NO_NODE));
        commitNext();
        assertThat(connection.replies().get(2).response()).isEqualTo(new Response.Created("/b"));
        assertThat(connection.replies().get(2).zxid()).isEqualTo(lastZxid);
    }

    @Test
    void disabledReconfigFailsInOrderWithoutBeingProposed() {
        RecordedConnection connection = connect();
        Command reconfig = new Command.Reconfig("", "2", null, -1);
        send(connection, create("/a"), new Request.Write(reconfig, Request.ReplyShape.PLAIN), create("/b"));
        assertThat(connection.sent).isEmpty();
        commitNext();
        assertThat(connection.replies()).hasSize(2);
        assertThat(connection.replies().get(1).response()).isEqualTo(new Response.Failed(ErrorCode.RECONFIG_DISABLED));
        commitNext();
        assertThat(connection.replies().get(2).response()).isEqualTo(new Response.Created("/b"));
    }

    @Test
    void lowDiskSpaceRejectsOnlyWritesThatGrowTheData() {
        RecordedConnection connection = connect();
        send(connection, create("/a"));
        diskPressure.setRejectingWrites(true);
        Command.Op delete = new Command.Delete("/a", -1);
        send(
                connection,
                create("/b"),
                multi(new Command.SetData("/a", null, -1), delete),
                new Request.Exists("/a", false),
                multi(delete));
        assertThat(connection.sent).isEmpty();
        commitNext();
        assertThat(connection.replies())
                .extracting(RecordedConnection.Reply::response)
                .startsWith(
                        new Response.Created("/a"),
                        new Response.Failed(ErrorCode.SYSTEM_ERROR),
                        new Response.Failed(ErrorCode.SYSTEM_ERROR));
        assertThat(connection.replies()).hasSize(4);
        commitNext();
        assertThat(connection.replies()).hasSize(5);
        diskPressure.setRejectingWrites(false);
        send(connection, create("/b"));
        commitNext();
        assertThat(connection.replies().getLast().response()).isEqualTo(new Response.Created("/b"));
    }

    private static Request multi(Command.Op... ops) {
        List<Request.ReplyShape> shapes =
                List.of(ops).stream().map(each -> Request.ReplyShape.PLAIN).toList();
        return new Request.WriteMulti(new Command.Multi(List.of(ops)), shapes);
    }

    @Test
    void readDoesNotWaitForAnotherSessionsWrite() {
        RecordedConnection writer = connect();
        RecordedConnection reader = connect();
        send(writer, create("/a"));
        send(reader, new Request.Exists("/a", false));
        assertThat(reader.replies()).hasSize(1);
    }

    @Test
    void readsWaitForAQuorumAndKeepTheirOrder() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        send(connection, new Request.Exists("/", false), new Request.Exists("/none", false));
        assertThat(connection.sent).isEmpty();
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
        assertThat(connection.replies())
                .extracting(RecordedConnection.Reply::xid)
                .containsExactly(1, 2);
    }

    @Test
    void readsDoNotWaitThroughASlowChangeOfTheLeader() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        clients.onContactChanged(QuorumContact.State.JOINING);
        send(connection, new Request.Exists("/", false));
        clock.nowMs += 500;
        clients.tick();
        assertThat(connection.sent).isEmpty();
        clock.nowMs++;
        clients.tick();
        assertThat(connection.replies()).hasSize(1);
    }

    @Test
    void clientsAreDisconnectedAfterTheNoQuorumLimit() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        clock.nowMs += 3_900;
        clients.tick();
        assertThat(connection.closed).isFalse();
        clock.nowMs += 10_000;
        clients.tick();
        assertThat(connection.closed).isTrue();
        RecordedConnection late = new RecordedConnection();
        clients.onConnect(late, 0, TIMEOUT_MS, 0, new byte[16]);
        assertThat(late.closed).isTrue();
    }

    @Test
    void closeAllRefusesNewClientsUntilTheMemberServesAgain() {
        RecordedConnection connection = connect();
        clients.closeAll("a test");
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        assertThat(connection.closed).isTrue();
        RecordedConnection early = new RecordedConnection();
        clients.onConnect(early, 0, TIMEOUT_MS, 0, new byte[16]);
        assertThat(early.closed).isTrue();
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
        assertThat(connect().closed).isFalse();
    }

    @Test
    void watchEventFollowsTheReplyThatSetItAndPrecedesTheChange() {
        RecordedConnection connection = connect();
        send(connection, new Request.Exists("/a", true), create("/a"), new Request.Exists("/a", false));
        commitNext();
        assertThat(connection.sent).hasSize(4);
        assertThat(connection.sent.get(0)).isInstanceOf(RecordedConnection.Reply.class);
        assertThat(connection.sent.get(1)).isInstanceOf(WatchEvent.class);
        assertThat(((RecordedConnection.Reply) connection.sent.get(2)).response())
                .isEqualTo(new Response.Created("/a"));
    }

    private void answerSync() {
        syncs.onLeaderReply(syncs.takeUnsent().getFirst(), lastZxid);
        syncs.releaseDue(replica.tree().lastZxid());
    }

    private List<Txn> ordered() {
        List<Txn> ordered = new ArrayList<>();
        forwarder.takeUnsent((firstSeq, payloads) -> {
            for (Payload payload : payloads) {
                submitted.add(payload);
                ordered.add(decoded(payload));
            }
        });
        return ordered;
    }

    private static Txn decoded(Payload payload) {
        try {
            return TxnCodec.decode(payload);
        } catch (MalformedPacketException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void writesWaitForEachPrecedingSync() {
        RecordedConnection connection = connect();
        send(connection, create("/a"), new Request.Sync("/"), create("/b"), new Request.Sync("/"), create("/c"));
        assertThat(ordered()).hasSize(1);
        commit(submitted.remove());
        assertThat(ordered()).isEmpty();
        List<Long> tokens = syncs.takeUnsent();
        for (long token : tokens) {
            syncs.onLeaderReply(token, lastZxid);
        }
        syncs.releaseDue(lastZxid);
        assertThat(ordered()).hasSize(1);
        commit(submitted.remove());
        assertThat(ordered()).hasSize(1);
        commit(submitted.remove());
        assertThat(connection.replies())
                .extracting(RecordedConnection.Reply::xid)
                .containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void heldWriteKeepsTheIdentitiesItArrivedWith() {
        RecordedConnection connection = connect();
        send(
                connection,
                new Request.Sync("/"),
                create("/a"),
                new Request.Auth(0, "digest", Bytes.utf8("later:secret")));
        answerSync();
        assertThat(ordered().getFirst().caller().identities())
                .extracting(AuthIdentity::scheme)
                .containsExactly("ip");
    }

    @Test
    void heldCloseSessionIsSubmittedAfterADisconnect() {
        RecordedConnection connection = connect();
        send(connection, new Request.Sync("/"), new Request.CloseSession());
        assertThat(ordered()).isEmpty();
        clients.onDisconnected(connection);
        assertThat(ordered())
                .extracting(Txn::command)
                .containsExactly(new Command.CloseSession(connection.sessionId, false));
    }

    @Test
    void syncDelaysLaterRequests() {
        RecordedConnection connection = connect();
        send(connection, new Request.Sync("/"), new Request.Exists("/", false));
        assertThat(connection.sent).isEmpty();
        answerSync();
        assertThat(connection.replies()).hasSize(2);
    }

    @Test
    void writeIsSubmittedOnlyAfterThePrecedingSyncIsAnswered() {
        RecordedConnection connection = connect();
        send(connection, new Request.Sync("/"), new Request.Exists("/a", false), create("/a"));
        forwarder.takeUnsent((firstSeq, payloads) -> submitted.addAll(payloads));
        assertThat(submitted).as("the read must not see the later write").isEmpty();
        answerSync();
        commitNext();
        assertThat(connection.replies())
                .extracting(RecordedConnection.Reply::xid)
                .containsExactly(1, 2, 3);
        assertThat(connection.replies().get(1).response()).isEqualTo(new Response.Failed(ErrorCode.NO_NODE));
    }

    @Test
    void writeIsHeldBehindAReadThatWaitsForAQuorum() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        send(connection, new Request.Exists("/a", false), create("/a"));
        forwarder.takeUnsent((firstSeq, payloads) -> submitted.addAll(payloads));
        assertThat(submitted).isEmpty();
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
        commitNext();
        assertThat(connection.replies().get(0).response()).isEqualTo(new Response.Failed(ErrorCode.NO_NODE));
        assertThat(connection.replies().get(1).response()).isEqualTo(new Response.Created("/a"));
    }

    @Test
    void readBehindAnAppliedWriteIsAnsweredWithoutAQuorum() {
        RecordedConnection connection = connect();
        send(connection, create("/a"), new Request.Exists("/b", false), create("/b"));
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        commitNext();
        commitNext();
        assertThat(connection.replies())
                .extracting(RecordedConnection.Reply::xid)
                .containsExactly(1, 2, 3);
        assertThat(connection.replies().get(1).response()).isEqualTo(new Response.Failed(ErrorCode.NO_NODE));
    }

    @Test
    void resumingASessionClosesItsPreviousConnection() {
        RecordedConnection first = connect();
        RecordedConnection second = connect(first.sessionId, first.password);
        assertThat(second.sessionId).isEqualTo(first.sessionId);
        assertThat(first.closed).isTrue();
        assertThat(second.closed).isFalse();
    }

    @Test
    void writeOfThePreviousConnectionIsDroppedWhenTheSessionResumes() {
        RecordedConnection first = connect();
        clients.onConnect(new RecordedConnection(), 0, TIMEOUT_MS, first.sessionId, first.password);
        send(first, create("/late"));
        commitNext();
        assertThat(first.closed).isTrue();
        forwarder.takeUnsent((firstSeq, payloads) -> submitted.addAll(payloads));
        assertThat(submitted).isEmpty();
    }

    @Test
    void heldWriteIsSubmittedWhenTheResumeFails() {
        RecordedConnection first = connect();
        RecordedConnection second = new RecordedConnection();
        clients.onConnect(second, 0, TIMEOUT_MS, first.sessionId, first.password);
        send(first, create("/a"));
        clients.onDisconnected(second);
        commitNext();
        commitNext();
        assertThat(first.replies()).hasSize(1);
        assertThat(first.closed).isFalse();
    }

    @Test
    void abandonedResumeLeavesThePreviousConnectionOpen() {
        RecordedConnection original = connect();
        RecordedConnection abandoned = new RecordedConnection();
        clients.onConnect(abandoned, 0, TIMEOUT_MS, original.sessionId, original.password);
        clients.onDisconnected(abandoned);
        commitNext();
        assertThat(original.closed).isFalse();
    }

    @Test
    void wrongPasswordIsTreatedLikeAnExpiredSession() {
        RecordedConnection first = connect();
        RecordedConnection second = new RecordedConnection();
        clients.onConnect(second, 0, TIMEOUT_MS, first.sessionId, new byte[16]);
        assertThat(second.timeoutMs).isZero();
        assertThat(second.closed).isTrue();
        assertThat(first.closed).isFalse();
        send(first, create("/a"));
        assertThat(ordered())
                .as("the refused resume is not proposed and delays no write")
                .hasSize(1);
    }

    @Test
    void clientWithANewerZxidThanTheEnsembleIsDisconnected() {
        RecordedConnection connection = new RecordedConnection();
        clients.onConnect(connection, Long.MAX_VALUE, TIMEOUT_MS, 0, new byte[16]);
        answerHandshakeSync();
        assertThat(connection.timeoutMs).isEqualTo(-1);
        assertThat(connection.closed).isTrue();
        assertThat(forwarder.size()).as("no session is created").isZero();
        assertThat(log.lines()).singleElement().asString().contains("it has seen zxid 0x7fffffffffffffff");
    }

    @Test
    void clientAheadOfALaggingMemberGetsASessionOnceTheMemberHasCaughtUp() {
        clients.onConnect(new RecordedConnection(), 0, TIMEOUT_MS, 0, new byte[16]);
        RecordedConnection connection = new RecordedConnection();
        clients.onConnect(connection, lastZxid + 1, TIMEOUT_MS, 0, new byte[16]);
        commitNext();
        answerHandshakeSync();
        commitNext();
        assertThat(connection.sessionId).isEqualTo(lastZxid);
    }

    private void answerHandshakeSync() {
        syncs.onLeaderReply(syncs.takeUnsent().getFirst(), lastZxid);
        syncs.releaseDue(lastZxid);
    }

    @Test
    void closeSessionIsAnsweredBeforeTheConnectionCloses() {
        RecordedConnection connection = connect();
        send(connection, new Request.CloseSession());
        commitNext();
        assertThat(connection.replies()).hasSize(1);
        assertThat(connection.closed).isTrue();
        assertThat(clients.connections()).isZero();
    }

    @Test
    void pingIsNotAnsweredIfTheSessionExpiresBeforeItsCloseIsCommitted() {
        RecordedConnection connection = connect();
        send(connection, new Request.CloseSession());
        commit(TxnCodec.encode(new Txn(
                new Origin(0, 0, 0), 0, Caller.ENSEMBLE, new Command.CloseSession(connection.sessionId, true))));
        send(connection, new Request.Ping());
        assertThat(connection.replies()).isEmpty();
        commitNext();
        assertThat(connection.replies()).as("the reply to the close").hasSize(1);
        assertThat(connection.closed).isTrue();
    }

    @Test
    void pingIsAnsweredOnlyUntilTheClosingSessionMoves() {
        RecordedConnection connection = connect();
        send(connection, new Request.CloseSession());
        send(connection, new Request.Ping());
        assertThat(connection.replies()).hasSize(1);
        moveAway(connection);
        send(connection, new Request.Ping());
        assertThat(connection.replies()).hasSize(1);
    }

    @Test
    void closingAMovedSessionFails() {
        RecordedConnection connection = connect();
        send(connection, new Request.CloseSession());
        moveAway(connection);
        commitNext();
        assertThat(connection.replies()).singleElement().asString().contains("SESSION_MOVED");
        assertThat(connection.closed).isTrue();
        assertThat(replica.tree().sessions()).hasSize(1);
    }

    @Test
    void movedSessionGetsNoEventWhileItsCloseIsUnanswered() {
        RecordedConnection connection = connect();
        RecordedConnection other = connect();
        send(connection, new Request.Exists("/a", true));
        send(other, create("/a"));
        send(connection, new Request.CloseSession());
        moveAway(connection);
        commitNext();
        assertThat(other.replies()).hasSize(1);
        assertThat(connection.sent).noneMatch(WatchEvent.class::isInstance);
    }

    @Test
    void movedSessionIsDisconnectedIfOtherRequestsPrecedeItsClose() {
        RecordedConnection connection = connect();
        send(connection, create("/a"), new Request.Exists("/a", false), new Request.CloseSession());
        moveAway(connection);
        assertThat(connection.closed).isTrue();
        assertThat(connection.replies()).isEmpty();
    }

    private void moveAway(RecordedConnection connection) {
        commit(TxnCodec.encode(new Txn(
                new Origin(2, 2, 1),
                1,
                Caller.ENSEMBLE,
                new Command.AttachSession(connection.sessionId, new Bytes(connection.password)))));
    }

    @Test
    void digestAddsAnIdentityAndUnknownSchemeDisconnects() {
        RecordedConnection connection = connect();
        send(connection, new Request.Auth(0, "digest", Bytes.utf8("me:secret")), new Request.WhoAmI());
        assertThat(connection.replies().getFirst().xid())
                .as("the request's xid, which most clients set to -4")
                .isOne();
        assertThat(connection.replies().get(1).response().toString())
                .contains("digest")
                .contains("me");
        send(connection, new Request.Auth(0, "nonsense", Bytes.utf8("x")));
        assertThat(connection.replies().get(2).response()).isEqualTo(new Response.Failed(ErrorCode.AUTH_FAILED));
        assertThat(connection.closed).isTrue();
    }

    @Test
    void eachReplyReturnsOneCredit() {
        RecordedConnection connection = connect();
        send(connection, new Request.Exists("/", false), new Request.Exists("/", false), create("/a"));
        clients.flush();
        assertThat(connection.credit).isEqualTo(2);
        commitNext();
        clients.flush();
        assertThat(connection.credit).isEqualTo(3);
    }

    @Test
    void readProgressTouchesTheSession() {
        RecordedConnection connection = connect();
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).containsExactly(connection.sessionId);
        clients.onStillActive(connection);
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).containsExactly(connection.sessionId);
        clients.onStillActive(new RecordedConnection());
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).isEmpty();
    }

    @Test
    void touchIsReportedOnceAndAgainAfterALeaderChange() {
        RecordedConnection connection = connect();
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).containsExactly(connection.sessionId);
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).isEmpty();
        reporter.onLeaderLinkChanged();
        assertThat(reporter.takeLocalReport(clock.nowMs, session -> false)).containsExactly(connection.sessionId);
    }

    @Test
    void readsOfASlowReaderWaitUntilItsBufferDrains() {
        RecordedConnection connection = connect();
        connection.full = true;
        send(connection, new Request.Exists("/a", false), create("/a"), new Request.Exists("/a", false));
        assertThat(connection.sent).isEmpty();
        forwarder.takeUnsent((firstSeq, payloads) -> submitted.addAll(payloads));
        assertThat(submitted).as("a write behind a read that waits").isEmpty();
        connection.full = false;
        clients.onDrained(connection);
        assertThat(connection.replies()).hasSize(1);
        commitNext();
        assertThat(connection.replies().get(2).response()).isInstanceOf(Response.StatOnly.class);
    }

    @Test
    void onlyLargeRepliesWaitWhileOtherClientsHoldTheMemory() {
        RecordedConnection connection = connect();
        var data = new Command.SetData("/a", new Bytes(new byte[40_000]), -1);
        send(connection, create("/a"), new Request.Write(data, Request.ReplyShape.PLAIN));
        commitNext();
        commitNext();
        connection.sent.clear();

        connection.memberFull = true;
        send(connection, new Request.Exists("/a", false), new Request.GetData("/a", false));
        assertThat(connection.replies()).hasSize(1);
        assertThat(clients.waits(connection.sessionId)).containsExactly(Wait.SHARED_OUTPUT);

        connection.memberFull = false;
        clients.onDrained(connection);
        assertThat(connection.replies().getLast().response()).isInstanceOf(Response.Data.class);
    }

    @Test
    void readAheadOfASubmittedWriteIsAnsweredDespiteAFullBuffer() {
        RecordedConnection connection = connect();
        send(connection, create("/a"), new Request.Exists("/b", false), create("/b"));
        connection.full = true;
        commitNext();
        assertThat(connection.replies().get(1).response()).isEqualTo(new Response.Failed(ErrorCode.NO_NODE));
    }

    @Test
    void writeWaitsBehindLargeReads() {
        RecordedConnection connection = connect();
        send(connection, create("/a"));
        commitNext();
        send(
                connection,
                new Request.Write(
                        new Command.SetData("/a", new Bytes(new byte[700_000]), -1), Request.ReplyShape.PLAIN));
        commitNext();
        connection.sent.clear();
        Request large = new Request.GetData("/a", false);
        send(connection, create("/w1"), large, large, create("/w2"), new Request.Exists("/w2", false));
        connection.full = true;
        commitNext();
        assertThat(connection.replies()).as("only the write").hasSize(1);
        forwarder.takeUnsent((firstSeq, payloads) -> submitted.addAll(payloads));
        assertThat(submitted).isEmpty();
        connection.full = false;
        clients.onDrained(connection);
        assertThat(connection.replies()).hasSize(3);
        commitNext();
        assertThat(connection.replies()).hasSize(5);
        assertThat(connection.replies().getLast().response()).isInstanceOf(Response.StatOnly.class);
    }

    @Test
    void clientThatRestoresTooManyWatchesIsDisconnected() {
        RecordedConnection connection = connect();
        List<String> paths = IntStream.range(0, 20).mapToObj(i -> "/" + i).toList();
        send(connection, new Request.SetWatches(0, List.of(), paths, List.of(), List.of(), List.of()), create("/a"));
        assertThat(connection.closed).isTrue();
        assertThat(forwarder.size()).as("the write behind it is not submitted").isZero();
        assertThat(connect().closed).isFalse();
    }
}
