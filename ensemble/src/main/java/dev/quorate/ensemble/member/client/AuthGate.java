package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.client.diagnostics.WriteAudit;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.SessionMetrics;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Tenant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients, and so sees each request of a session first. It answers auth and SASL requests ahead of the
 * queued ones, and disconnects a client that sends anything else before it has authenticated as
 * {@code enforce.auth.schemes} demands.
 *
 * <p>A SASL token is evaluated on another thread. The client's later requests wait for the result, so they run with
 * the identity that it proves. The limit on a connection's outstanding requests bounds their number.
 */
final class AuthGate {
    /** The SASL negotiation that a client is in. */
    static final class Negotiation {
        private final SaslAuthenticator.Negotiation sasl;

        /** The requests that arrived after the token that is being evaluated; null between evaluations. */
        private @Nullable List<ClientRequest> waiting;

        private Negotiation(SaslAuthenticator.Negotiation sasl) {
            this.sasl = sasl;
        }
    }

    private final MemberSettings settings;
    private final Authentication authentication;
    private final Replica replica;
    private final RefusalLog refusals;
    private final SessionMetrics metrics;
    private final WriteAudit audit;
    private final TenantClients tenants;
    private final RevokedClients revoked;
    private final Consumer<Client> closer;
    private final BiConsumer<Client, List<ClientRequest>> resume;

    /** @param resume processes the requests that have waited for the evaluation of a token */
    AuthGate(
            ClientContext context,
            Authentication authentication,
            SessionMetrics metrics,
            TenantClients tenants,
            RevokedClients revoked,
            BiConsumer<Client, List<ClientRequest>> resume) {
        this.settings = context.settings();
        this.replica = context.replica();
        this.refusals = context.refusals();
        this.audit = context.audit();
        this.closer = context.closer();
        this.authentication = authentication;
        this.metrics = metrics;
        this.tenants = tenants;
        this.revoked = revoked;
        this.resume = resume;
    }

    /** Returns true if the caller must process the request. Otherwise this gate has answered it, or will. */
    boolean passes(Client client, ClientRequest next) {
        Request request = next.request();
        Negotiation negotiation = client.negotiation();
        if (negotiation != null && negotiation.waiting != null) {
            if (request instanceof Request.Ping) {
                return true;
            }
            negotiation.waiting.add(next);
        } else if (request instanceof Request.Auth auth) {
            onAuth(client, next.xid(), auth);
        } else if (request instanceof Request.Sasl sasl) {
            onSasl(client, next.xid(), sasl);
        } else if (authentication.meetsRequirement(client.caller())) {
            return true;
        } else {
            refusals.onUnauthenticated(client, authentication.requiredSchemes());
            audit.onRefused(client.caller(), request, ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH);
            disconnect(client, next.xid(), new Response.Failed(ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH));
        }
        return false;
    }

    /** The reply echoes the xid: most clients send -4, but the Go client does not. */
    private void onAuth(Client client, int xid, Request.Auth auth) {
        authentication.countEnsembleRequest(auth.scheme(), auth.credentials(), metrics);
        if (authentication.namesAnotherEnsemble(auth.scheme(), auth.credentials())) {
            // Without an AUTH_FAILED reply, the client tries the other servers of its connect string.
            refusals.onWrongEnsemble(client, auth);
            closer.accept(client);
            return;
        }
        FileLogin superLogin = authentication.superLogin(auth);
        if (closesAsRevoked(client, superLogin)) {
            return;
        }
        Caller caller =
                authentication.authenticate(client.caller(), auth.scheme(), auth.credentials(), superLogin != null);
        Tenant named = caller == null
                ? null
                : Authentication.tenantNamedBy(auth, replica.tree().tenants());
        if (caller != null && named != null) {
            String passwordHash = Authentication.provedPasswordHash(auth, named);
            if (passwordHash != null) {
                caller = Authentication.withTenantLogin(caller, named, passwordHash);
            } else if (tenants.confinement(caller).tenant() == null && !caller.isSuper()) {
                refusals.onWrongTenantPassword(client, named.name());
                disconnect(client, xid, new Response.Failed(ErrorCode.AUTH_FAILED));
                return;
            }
        }
        if (caller == null) {
            refusals.onAuthFailed(client, auth);
            disconnect(client, xid, new Response.Failed(ErrorCode.AUTH_FAILED));
            return;
        }
        accept(client, caller, xid, Response.Done.DONE, new Response.Failed(ErrorCode.AUTH_FAILED));
    }

    private void onSasl(Client client, int xid, Request.Sasl request) {
        SaslAuthenticator sasl = settings.security().sasl();
        if (sasl == null
                || (client.negotiation() == null
                        && !sasl.isOffered(replica.tree().tenants()))) {
            refusals.onSaslNotConfigured(client);
            client.pipeline().addLocal(xid, new Request.Malformed(ErrorCode.UNIMPLEMENTED, "SASL is not configured"));
            return;
        }
        Negotiation current = client.negotiation();
        Negotiation negotiation =
                current == null ? new Negotiation(sasl.start(replica.tree().tenants())) : current;
        List<ClientRequest> waiting = new ArrayList<>();
        negotiation.waiting = waiting;
        client.setNegotiation(negotiation);
        negotiation.sasl.evaluate(request.token(), result -> {
            negotiation.waiting = null;
            if (!client.isClosed()) {
                onSaslResult(client, xid, result);
                resume.accept(client, waiting);
            }
        });
    }

    private void onSaslResult(Client client, int xid, SaslAuthenticator.Result result) {
        switch (result) {
            case SaslAuthenticator.Challenge challenge ->
                client.output().reply(xid, 0, new Response.Sasl(ErrorCode.OK, challenge.token()));
            case SaslAuthenticator.Failed failed -> onSaslFailed(client, xid, failed.reason());
            case SaslAuthenticator.Overloaded overloaded -> {
                // Without a reply, the client tries another member. After AUTH_FAILED it would give up.
                refusals.onSaslOverloaded(client);
                closer.accept(client);
            }
            case SaslAuthenticator.Authenticated proved -> {
                if (!closesAsRevoked(client, proved.login())) {
                    onSaslProved(
                            client,
                            xid,
                            authentication.withSaslUser(client.caller(), proved.user(), proved.superuser()),
                            proved.token());
                }
            }
            case SaslAuthenticator.TenantLogin login ->
                onSaslProved(
                        client,
                        xid,
                        Authentication.withTenantLogin(client.caller(), login.tenant(), login.passwordHash()),
                        login.token());
        }
    }

    /** Remembers the file that admits the client. It may have been revoked since it was read. */
    private boolean closesAsRevoked(Client client, @Nullable FileLogin login) {
        if (login == null) {
            return false;
        }
        client.addFileLogin(login);
        return revoked.closeAmong(List.of(client));
    }

    /** @param caller null if the identities would exceed a limit */
    private void onSaslProved(Client client, int xid, @Nullable Caller caller, @Nullable Bytes token) {
        if (caller == null) {
            onSaslFailed(client, xid, "the connection has too many identities");
            return;
        }
        client.setNegotiation(null);
        accept(
                client,
                caller,
                xid,
                new Response.Sasl(ErrorCode.OK, token),
                new Response.Sasl(ErrorCode.AUTH_FAILED, null));
    }

    private void onSaslFailed(Client client, int xid, String reason) {
        client.setNegotiation(null);
        boolean required = authentication.requiredSchemes().contains(Authentication.SASL);
        boolean staysConnected = !required && settings.get(Settings.ALLOW_SASL_FAILED_CLIENTS);
        refusals.onSaslFailed(client, reason, staysConnected);
        if (staysConnected) {
            client.output().reply(xid, 0, new Response.Sasl(ErrorCode.OK, null));
        } else {
            ErrorCode error = required ? ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH : ErrorCode.AUTH_FAILED;
            disconnect(client, xid, new Response.Sasl(error, null));
        }
    }

    /** Gives the client its new identities and answers it, unless the tenants do not admit it with them. */
    private void accept(Client client, Caller caller, int xid, Response success, Response failure) {
        if (tenants.confinement(caller).isInvalid()) {
            refusals.onInvalidTenant(client);
            disconnect(client, xid, failure);
            return;
        }
        if (!caller.equals(client.caller())) {
            client.setAuthenticated(caller);
            replica.tree().updateIdentities(caller);
        }
        if (tenants.admit(client)) {
            client.output().reply(xid, 0, success);
        } else {
            closer.accept(client); // without a reply, the client tries another member
        }
    }

    private void disconnect(Client client, int xid, Response response) {
        client.output().reply(xid, 0, response);
        closer.accept(client);
    }
}
