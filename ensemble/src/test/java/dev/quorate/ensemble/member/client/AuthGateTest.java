package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.testkit.TestCa;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests required authentication at feature level 1. The test decides when each SASL evaluation ends, and how. */
class AuthGateTest extends ClientRig {
    private static final Request SASL = new Request.Sasl(Bytes.utf8(""));
    private static final SaslAuthenticator.Result ALICE =
            new SaslAuthenticator.Authenticated("alice", false, null, null);

    private final ArrayDeque<Consumer<SaslAuthenticator.Result>> evaluations = new ArrayDeque<>();

    @Override
    ClientSecurity security() {
        return ClientSecurity.ofSasl(tenants -> (token, onResult) -> evaluations.add(onResult));
    }

    @Override
    SettingValues adjust(SettingValues values) {
        return values.with(Settings.ENFORCE_AUTH, true)
                .with(Settings.ENFORCED_SCHEMES, Set.of("sasl", "x509"))
                .with(Settings.X509_SUPER_USER, "CN=admin");
    }

    @Test
    void requestsWaitForTheEvaluationButPingsAndOtherClientsDoNot() {
        var slow = connect();
        send(slow, SASL, new Request.WhoAmI(), new Request.Ping());
        var other = withCertificate("CN=other");
        send(other, new Request.WhoAmI());

        assertThat(slow.replies()).extracting(RecordedConnection.Reply::xid).containsExactly(-2);
        assertThat(other.replies()).hasSize(1);

        evaluations.remove().accept(ALICE);
        assertThat(identities(slow)).contains(new AuthIdentity("sasl", "alice"));
    }

    @Test
    void requestsBehindAFailedEvaluationNeverRun() {
        var client = connect();
        send(client, SASL, create("/a"));
        evaluations.remove().accept(new SaslAuthenticator.Failed("wrong password"));

        assertThat(client.replies())
                .extracting(RecordedConnection.Reply::response)
                .containsExactly(new Response.Sasl(ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH, null));
        assertThat(client.closed).isTrue();
        assertThat(forwarder.size()).isZero();
    }

    @Test
    void loginThatIsRevokedDuringItsEvaluationRunsNoRequest() {
        var login = new FileLogin("the file is deleted");
        var client = connect();
        send(client, SASL, create("/a"));
        login.revoke();
        clients.closeRevoked();

        evaluations.remove().accept(new SaslAuthenticator.Authenticated("alice", false, null, login));

        assertThat(client.closed).isTrue();
        assertThat(forwarder.size()).isZero();
    }

    @Test
    void challengeIsNoAuthentication() {
        var client = connect();
        send(client, SASL, create("/a"));
        evaluations.remove().accept(new SaslAuthenticator.Challenge(Bytes.utf8("nonce")));

        assertThat(client.replies().getLast().response().error()).isEqualTo(ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH);
        assertThat(forwarder.size()).isZero();
    }

    @Test
    void secondTokenWaitsForTheFirst() {
        send(connect(), SASL, SASL);
        assertThat(evaluations).hasSize(1);

        evaluations.remove().accept(new SaslAuthenticator.Challenge(null));
        assertThat(evaluations).hasSize(1);
    }

    @Test
    void resultForAClosedConnectionDoesNotReachItsSuccessor() {
        var first = connect();
        send(first, SASL, create("/a"));
        var second = connect(first.sessionId, first.password);
        evaluations.remove().accept(ALICE);
        send(second, new Request.Ping());

        assertThat(forwarder.size()).isZero();
        assertThat(second.closed).isTrue();
    }

    @Test
    void overloadDisconnectsWithoutAnErrorSoThatTheClientRetries() {
        var client = connect();
        send(client, SASL);
        evaluations.remove().accept(new SaslAuthenticator.Overloaded());

        assertThat(client.closed).isTrue();
        assertThat(client.replies()).isEmpty();
    }

    @Test
    void certificateGivesAnIdentityAndOneSubjectIsTheSuperuser() {
        var user = withCertificate("CN=user");
        var admin = withCertificate("CN=admin");
        send(user, new Request.Auth(0, "x509", null), new Request.WhoAmI());
        send(admin, new Request.WhoAmI());

        assertThat(identities(user)).endsWith(new AuthIdentity("x509", "CN=user"));
        assertThat(identities(admin)).endsWith(new AuthIdentity("x509", "CN=admin"), AuthIdentity.SUPER);
    }

    @Test
    void authRequestCannotClaimAnIdentityThatNeedsAProof() {
        for (String scheme : List.of("x509", "sasl", AuthIdentity.SASL_ALIAS, "super")) {
            var client = connect();
            send(client, new Request.Auth(0, scheme, Bytes.utf8("CN=admin")));
            assertThat(client.replies().getLast().response().error()).isEqualTo(ErrorCode.AUTH_FAILED);
        }
    }

    @Test
    void newSchemesAreInvalidInAnAclBelowFeatureLevel2() {
        var client = withCertificate("CN=user");
        for (var named : List.of(
                new AuthIdentity("sasl", "alice"), new AuthIdentity("x509", "CN=user"), new AuthIdentity("auth", ""))) {
            var create = new Command.Create("/a", null, List.of(new Acl(Acl.ALL, named)), CreateMode.PERSISTENT);
            send(client, new Request.Write(create, Request.ReplyShape.PLAIN));
            commitAll();
            assertThat(client.replies().getLast().response().error()).isEqualTo(ErrorCode.INVALID_ACL);
        }
        assertThat(log.lines()).anyMatch(line -> line.contains("it needs feature level 2"));
    }

    private RecordedConnection withCertificate(String subject) {
        var connection = new RecordedConnection();
        connection.certificates = List.of(new TestCa("ca").issue(subject).certificate());
        return connect(connection, 0, new byte[16]);
    }

    private static List<AuthIdentity> identities(RecordedConnection client) {
        return ((Response.WhoAmI) client.replies().getLast().response()).identities();
    }
}
