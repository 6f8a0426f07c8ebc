package dev.quorate.ensemble.auth;

import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Tenants;
import java.io.IOException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of one SASL negotiation. Its methods may block, and are never called concurrently.
 *
 * <p>ZooKeeper's protocol does not name the mechanism. A DIGEST-MD5 client starts with an empty token and a GSSAPI
 * client with a ticket, so one member can offer both.
 */
final class SaslNegotiation {
    /** Holds the largest tickets of Active Directory, which list the user's groups. */
    static final int MAX_TOKEN_BYTES = 128 << 10;

    private final SaslSettings settings;
    private final Tenants tenants;
    private @Nullable SaslServer server;

    /** The server's first token of DIGEST-MD5; null before it, and for Kerberos. */
    private byte @Nullable [] digestChallenge;

    /** The user name of a DIGEST-MD5 client, before it is proved. */
    private String claimedUser = "";

    /** The name that the client has proved. */
    private String principal = "";

    /** Null unless the claimed user's password comes from a file. */
    private @Nullable FileLogin login;

    SaslNegotiation(SaslSettings settings, Tenants tenants) {
        this.tenants = tenants;
        this.settings = settings;
    }

    SaslAuthenticator.Result evaluate(Bytes token) {
        if (token.length() > MAX_TOKEN_BYTES) {
            return new SaslAuthenticator.Failed("its token exceeds " + MAX_TOKEN_BYTES + " bytes");
        }
        try {
            boolean startsDigest = server == null && token.length() == 0;
            if (server == null) {
                server = startsDigest ? digestServer() : kerberosServer();
            }
            var tenantLogin = digestChallenge == null ? null : TenantDigestMd5.verify(digestChallenge, token, tenants);
            if (tenantLogin != null) {
                return tenantLogin;
            }
            byte[] answer = server.evaluateResponse(token.toArray());
            digestChallenge = startsDigest ? answer : null;
            Bytes reply = answer == null ? null : new Bytes(answer);
            return server.isComplete() ? authenticated(reply) : new SaslAuthenticator.Challenge(reply);
        } catch (SaslException | RuntimeException failed) { // the JDK's parsers also throw unchecked exceptions
            return new SaslAuthenticator.Failed(describe(failed));
        }
    }

    private SaslAuthenticator.Result authenticated(@Nullable Bytes reply) {
        String id = settings.rules().idOf(principal);
        boolean provedSuperPassword = settings.superPasswordIsSet() && claimedUser.equals(AuthIdentity.SUPER_USER);
        return new SaslAuthenticator.Authenticated(
                id, provedSuperPassword || settings.superusers().contains(id), reply, login);
    }

    private SaslServer digestServer() throws SaslException {
        if (settings.passwords() == null && tenants.isEmpty()) {
            throw new SaslException("it uses DIGEST-MD5, but this member offers only Kerberos");
        }
        // ZooKeeper's clients have these two names built in.
        return Sasl.createSaslServer("DIGEST-MD5", "zookeeper", "zk-sasl-md5", null, this::handle);
    }

    private SaslServer kerberosServer() throws SaslException {
        KerberosService kerberos = settings.kerberos();
        if (kerberos == null) {
            throw new SaslException("it does not use DIGEST-MD5, and this member offers no other mechanism");
        }
        kerberos.requireSaneKeytab();
        // Without a server name, the subject alone selects the keys, and the JDK makes no DNS lookup.
        return Subject.callAs(
                kerberos.subject(),
                () -> Sasl.createSaslServer("GSSAPI", kerberos.serviceName(), null, null, this::handle));
    }

    private void handle(Callback[] callbacks) throws IOException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                claimedUser = name.getDefaultName();
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            } else if (callback instanceof PasswordCallback password) {
                var passwords = settings.passwords();
                Password found = passwords == null ? null : passwords.find(claimedUser);
                if (found == null) {
                    throw new SaslException(tenants.named(claimedUser) == null ? "unknown user" : "wrong password");
                }
                password.setPassword(found.text().toCharArray());
                login = found.login();
            } else if (callback instanceof AuthorizeCallback authorize) {
                // The authorization id is whatever the client sends, so it never becomes the identity.
                principal = authorize.getAuthenticationID();
                authorize.setAuthorized(true);
            }
        }
    }

    private String describe(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        String reason = message.contains("Mismatched response") ? "wrong password" : message;
        return claimedUser.isEmpty() ? reason : reason + " (user " + claimedUser + ")";
    }
}
