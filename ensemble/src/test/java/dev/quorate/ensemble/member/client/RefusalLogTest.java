package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the log lines for refused requests and disconnected clients. Each names the client and the cause, such as the
 * setting of an exceeded limit. Repeats are suppressed, and ordinary errors are not logged.
 */
class RefusalLogTest extends ClientRig {
    private void assertWarned(RecordedConnection connection, String action, String limit) {
        String session = connection.sessionId == 0 ? "" : " (session 0x" + Long.toHexString(connection.sessionId) + ")";
        assertThat(log.lines())
                .last()
                .asString()
                .startsWith("WARN " + action + " client 127.0.0.1" + session + ": ")
                .endsWith(limit);
    }

    private RecordedConnection tryConnect() {
        RecordedConnection connection = new RecordedConnection();
        clients.onConnect(connection, 0, TIMEOUT_MS, 0, new byte[16]);
        return connection;
    }

    private void write(RecordedConnection connection, Command command) {
        send(connection, new Request.Write(command, Request.ReplyShape.PLAIN));
        commitNext();
    }

    private static Command.Create createWithAcl(String path, int entries) {
        List<Acl> acl = IntStream.range(0, entries)
                .mapToObj(i -> new Acl(Acl.READ, new AuthIdentity("digest", "user" + i + ":hash")))
                .toList();
        return new Command.Create(path, null, acl, CreateMode.PERSISTENT);
    }

    @Test
    void ordinaryErrorsAreNotLogged() {
        RecordedConnection connection = connect();
        send(connection, new Request.Exists("/missing", false));
        write(connection, new Command.Delete("/missing", -1));
        write(connection, createWithAcl("no-slash", 1));
        write(connection, createWithAcl("/empty-acl", 0));
        assertThat(connection.replies()).hasSize(4).allMatch(reply -> reply.response() instanceof Response.Failed);
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void refusedResumeIsLogged() {
        clients.onConnect(new RecordedConnection(), 0, TIMEOUT_MS, 0x77, new byte[16]);
        assertThat(log.lines()).singleElement().asString().contains("(session 0x77): the session has expired");
    }

    @Test
    void connectionThatLosesItsSessionIsLogged() {
        RecordedConnection first = connect();
        RecordedConnection second = connect(first.sessionId, first.password);
        assertWarned(first, "Disconnected", "another connection has resumed its session");

        forwarder.submit(Caller.ENSEMBLE, new Command.CloseSession(second.sessionId, true), (zxid, outcome) -> {});
        commitNext();
        assertWarned(second, "Disconnected", "its session has expired or is closed");
    }

    @Test
    void exclusionIsLoggedForOpenConnections() {
        RecordedConnection connection = connect();
        clients.setExcluded(true);
        assertWarned(connection, "Disconnected", "this member is excluded from the quorum");
    }

    @Test
    void requestBeforeTheSessionIsLogged() {
        RecordedConnection connection = tryConnect();
        send(connection, new Request.Exists("/", false));
        assertWarned(connection, "Disconnected", "before it had a session");
    }

    @Test
    void lossOfQuorumIsLoggedForOpenAndNewConnections() {
        RecordedConnection connection = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        clock.nowMs += 10_001;
        clients.tick();
        assertWarned(connection, "Disconnected", "10000 ms (quorate.noQuorumLimitMs)");
        assertWarned(tryConnect(), "Refused a connection from", "(quorate.noQuorumLimitMs)");
    }

    @Test
    void lapsedLeaseIsLogged() {
        RecordedConnection connection = connect();
        clock.nowMs += TIMEOUT_MS;
        clients.tick();
        assertWarned(connection, "Disconnected", "6000 ms (fixed limit)");
    }

    @Test
    void unappliedWritesLimitIsLogged() {
        IntStream.range(0, 10_000)
                .forEach(
                        i -> forwarder.submit(Caller.ENSEMBLE, new Command.Delete("/" + i, -1), (zxid, outcome) -> {}));
        assertWarned(tryConnect(), "Refused a connection from", "(quorate.unappliedLimit)");
    }

    @Test
    void unappliedBytesLimitIsLogged() {
        RecordedConnection connection = connect();
        Request large = new Request.Write(
                new Command.SetData("/", new Bytes(new byte[(int) MAX_BYTES]), -1), Request.ReplyShape.PLAIN);
        send(connection, large);
        assertWarned(tryConnect(), "Refused a connection from", "quorate.outstandingBytesLimit)");
    }

    @Test
    void identityLimitIsLoggedWithoutTheCredentials() {
        RecordedConnection connection = connect();
        send(connection, new Request.Auth(0, "digest", Bytes.utf8("me:" + "secret".repeat(2000))));
        assertWarned(connection, "Disconnected", "100 identities of 8192 bytes in total (fixed limit)");
        assertThat(log.lines()).singleElement().asString().doesNotContain("secret");
    }

    @Test
    void authSchemeCannotForgeALogLine() {
        send(connect(), new Request.Auth(0, "x\nERROR forged", Bytes.utf8("x")));
        assertThat(log.lines()).singleElement().asString().contains("forged").doesNotContain("\n");
    }

    @Test
    void repeatedRefusalsAreSuppressedWithoutHidingOtherCauses() {
        RecordedConnection connection = connect();
        diskPressure.setRejectingWrites(true);
        send(connection, create("/a"), create("/b"), create("/c"));
        assertWarned(connection, "Refused a request from", "(quorate.diskReserveBytes)");
        diskPressure.setRejectingWrites(false);
        send(connection, new Request.Write(new Command.Reconfig("", "2", null, -1), Request.ReplyShape.PLAIN));
        assertWarned(connection, "Refused a request from", "(reconfigEnabled)");
        assertThat(log.lines()).hasSize(2);
    }

    @Test
    void writeAboveTheFeatureLevelIsLoggedAndNotSubmitted() {
        RecordedConnection connection = connect();
        Command check = new Command.CheckNotExists("/a", Command.ANY_VERSION);
        send(connection, new Request.Write(check, Request.ReplyShape.PLAIN));
        assertThat(forwarder.size()).isZero();
        assertThat(log.lines()).singleElement().asString().contains("needs feature level 2", "quorate status");
    }

    @Test
    void watchLimitIsLogged() {
        RecordedConnection connection = connect();
        List<String> paths = IntStream.range(0, 20).mapToObj(i -> "/" + i).toList();
        paths.forEach(path -> send(connection, new Request.Exists(path, true)));
        assertWarned(connection, "Refused a request from", "1000 bytes (quorate.sessionWatchBytesLimit)");
        RecordedConnection restoring = connect();
        send(restoring, new Request.SetWatches(0, List.of(), paths, List.of(), List.of(), List.of()));
        assertWarned(restoring, "Disconnected", "1000 bytes (quorate.sessionWatchBytesLimit)");
    }

    @Test
    void replySizeLimitIsLogged() {
        RecordedConnection connection = connect();
        write(connection, new Command.Create("/a", new Bytes(new byte[700_000]), Acl.OPEN, CreateMode.PERSISTENT));
        Request.ReadOp read = new Request.GetData("/a", false);
        send(connection, new Request.MultiRead(List.of(read, read)));
        assertWarned(connection, "Refused a request from", "1048576 bytes (quorate.replyBytesLimit)");
    }

    @Test
    void aclLimitInTheWarningIsTheLimitOfTheTree() {
        RecordedConnection connection = connect();
        write(connection, createWithAcl("/a", 250));
        assertThat(connection.replies().getLast().response()).isEqualTo(new Response.Created("/a"));
        write(connection, createWithAcl("/b", 251));
        assertWarned(connection, "Refused a request from", "250 entries (fixed limit)");
    }

    @Test
    void pathLimitInAMultiIsLoggedWithAnEscapedAndTruncatedPath() {
        RecordedConnection connection = connect();
        Command.Multi multi = new Command.Multi(List.of(createWithAcl("/\n" + "x".repeat(70_000), 1)));
        send(connection, new Request.WriteMulti(multi, List.of(Request.ReplyShape.PLAIN)));
        commitNext();
        assertWarned(connection, "Refused a request from", "500 segments (fixed limit)");
        assertThat(log.lines().getLast()).doesNotContain("\n").hasSizeLessThan(500);
    }

    @Test
    void pathThatOnlyItsSequenceNumberMakesTooLongIsLogged() {
        RecordedConnection connection = connect();
        write(
                connection,
                new Command.Create("/" + "x".repeat(65_530), null, Acl.OPEN, CreateMode.PERSISTENT_SEQUENTIAL));
        assertWarned(connection, "Refused a request from", "500 segments (fixed limit)");
    }

    @Test
    void featureLevelIsBlamedOnlyForAnAclThatItWouldAllow() {
        RecordedConnection connection = connect();
        write(connection, new Command.SetAcl("/", List.of(new Acl(Acl.ALL, new AuthIdentity("sasl", "a@b@c"))), -1));
        assertThat(log.lines()).isEmpty();
        write(connection, new Command.SetAcl("/", List.of(new Acl(Acl.ALL, new AuthIdentity("sasl", "a@b"))), -1));
        assertThat(log.lines()).singleElement().asString().contains("needs feature level 2");
    }

    @Test
    void ephemeralAndTransactionSizeLimitsAreLogged() {
        RefusalLog refusals = new RefusalLog(settings(false), clock, log);
        RecordedConnection connection = new RecordedConnection();
        Client client = clients.newClient(connection);
        refusals.onRefusedByTree(client, new Refusal.TooManyEphemerals());
        assertWarned(connection, "Refused a request from", "ephemeral znodes (fixed limit)");
        refusals.onTransactionTooLarge(client);
        assertWarned(connection, "Refused a request from", "transaction (fixed limit)");
    }
}
