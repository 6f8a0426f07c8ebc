package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Evaluates the SASL tokens of clients. Calls come from the loop and never block; results arrive on the loop. */
public interface SaslAuthenticator {
    /** Starts the negotiation of one connection, in which the passwords of these tenants are valid too. */
    Negotiation start(Tenants tenants);

    /** Returns false if no client could log in, because there is no mechanism and no tenant has a password. */
    default boolean isOffered(Tenants tenants) {
        return true;
    }

    /** One negotiation. It evaluates one token at a time, and is over after a result other than a challenge. */
    interface Negotiation {
        void evaluate(Bytes token, Consumer<Result> onResult);
    }

    /** What follows from a client's token. */
    sealed interface Result {}

    /** The client must answer this token. */
    record Challenge(@Nullable Bytes token) implements Result {}

    /**
     * The client has proved its name.
     *
     * @param user the id of its {@code sasl} identity
     * @param token the server's last token, if the mechanism has one
     * @param login null unless a password file has admitted the client
     */
    record Authenticated(
            String user,
            boolean superuser,
            @Nullable Bytes token,
            @Nullable FileLogin login) implements Result {}

    /** The client has proved one of a tenant's passwords. */
    record TenantLogin(Tenant tenant, String passwordHash, Bytes token) implements Result {}

    /** @param reason for the log; it holds no secret, but may hold text from the client */
    record Failed(String reason) implements Result {}

    /** The token was not evaluated, because too many are waiting. */
    record Overloaded() implements Result {}
}
