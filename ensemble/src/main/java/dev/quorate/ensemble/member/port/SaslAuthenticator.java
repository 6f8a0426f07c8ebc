package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.tree.model.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Evaluates the SASL tokens of clients. Calls come from the loop and never block; results arrive on the loop. */
public interface SaslAuthenticator {
    /** Starts the negotiation of one connection. */
    Negotiation start();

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
     */
    record Authenticated(
            String user, boolean superuser, @Nullable Bytes token) implements Result {}

    /** @param reason for the log; it holds no secret, but may hold text from the client */
    record Failed(String reason) implements Result {}

    /** The token was not evaluated, because too many are waiting. */
    record Overloaded() implements Result {}
}
