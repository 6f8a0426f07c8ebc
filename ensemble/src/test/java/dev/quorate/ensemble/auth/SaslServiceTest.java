package dev.quorate.ensemble.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import org.junit.jupiter.api.Test;

/** Tests that SASL evaluation rejects bad tokens and unproved identities, and never blocks its caller. */
class SaslServiceTest {
    private static final Bytes EMPTY = Bytes.utf8("");

    @Test
    void clientCannotChooseAnotherIdentityThanTheOneItProves() throws Exception {
        try (var service = service(user -> "secret")) {
            assertThat(logIn(service, "admin", Tenants.NONE).get(60, TimeUnit.SECONDS))
                    .isInstanceOfSatisfying(SaslAuthenticator.Authenticated.class, result -> {
                        assertThat(result.user()).isEqualTo("alice");
                        assertThat(result.superuser()).isFalse();
                    });
        }
    }

    @Test
    void stalledPasswordLookupDoesNotBlockTheCaller() throws Exception {
        var password = new CompletableFuture<String>();
        try (var service =
                service(user -> password.orTimeout(60, TimeUnit.SECONDS).join())) {
            var result = logIn(service, "alice", Tenants.NONE);
            assertThat(result).isNotDone();

            password.complete("secret");
            assertThat(result.get(60, TimeUnit.SECONDS)).isInstanceOf(SaslAuthenticator.Authenticated.class);
        }
    }

    @Test
    void malformedAndOversizedTokensFail() throws Exception {
        try (var service = service(user -> "secret")) {
            for (String token :
                    new String[] {"", "=", "username=\"", "x".repeat(SaslNegotiation.MAX_TOKEN_BYTES + 1)}) {
                var negotiation = service.start(Tenants.NONE);
                evaluate(negotiation, EMPTY).get(60, TimeUnit.SECONDS);
                assertThat(evaluate(negotiation, Bytes.utf8(token)).get(60, TimeUnit.SECONDS))
                        .isInstanceOf(SaslAuthenticator.Failed.class);
            }
        }
    }

    @Test
    void tenantWithoutAPasswordGetsAFailedLogin() throws Exception {
        var rules = new PrincipalRules("DEFAULT", "", false, false);
        var locked = new Tenants(1, List.of(new Tenant("alice", "/alice", List.of(), List.of(), Tenant.Limits.NONE)));
        try (var service = new SaslService(new SaslSettings(null, null, rules, Set.of(), false), Runnable::run)) {
            assertThat(service.isOffered(Tenants.NONE)).isFalse();
            assertThat(service.isOffered(locked)).isTrue();
            assertThat(logIn(service, "alice", locked).get(60, TimeUnit.SECONDS))
                    .isEqualTo(new SaslAuthenticator.Failed("wrong password (user alice)"));
        }
    }

    private static SaslService service(UnaryOperator<String> texts) {
        SaslSettings.Passwords passwords = user -> new Password(texts.apply(user), null);
        var rules = new PrincipalRules("DEFAULT", "", false, false);
        return new SaslService(new SaslSettings(passwords, null, rules, Set.of("admin"), false), Runnable::run);
    }

    /** Proves the name alice, and asks to act as {@code authorizationId}. */
    private static CompletableFuture<SaslAuthenticator.Result> logIn(
            SaslService service, String authorizationId, Tenants tenants) throws Exception {
        var client = Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"},
                authorizationId,
                "zookeeper",
                "zk-sasl-md5",
                null,
                SaslServiceTest::answer);
        var negotiation = service.start(tenants);
        var challenge =
                (SaslAuthenticator.Challenge) evaluate(negotiation, EMPTY).get(60, TimeUnit.SECONDS);
        byte[] response = client.evaluateChallenge(
                Objects.requireNonNull(challenge.token()).toArray());
        return evaluate(negotiation, new Bytes(response));
    }

    private static void answer(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName("alice");
            } else if (callback instanceof PasswordCallback password) {
                password.setPassword("secret".toCharArray());
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            }
        }
    }

    private static CompletableFuture<SaslAuthenticator.Result> evaluate(
            SaslAuthenticator.Negotiation negotiation, Bytes token) {
        var result = new CompletableFuture<SaslAuthenticator.Result>();
        negotiation.evaluate(token, result::complete);
        return result;
    }
}
