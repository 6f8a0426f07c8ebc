package dev.quorate.ensemble.tree.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of applying a transaction. It is the same on every member. */
public sealed interface Outcome {
    /** Returns the limit that made the transaction fail, or null. */
    default @Nullable Refusal refusal() {
        return null;
    }

    record Bootstrapped() implements Outcome {}

    record Created(String path, Stat stat) implements Outcome {}

    record Deleted() implements Outcome {}

    /** The data or the ACL was set. */
    record StatResult(Stat stat) implements Outcome {}

    record Checked() implements Outcome {}

    /** All operations of a multi succeeded. The results are in request order. */
    record MultiDone(List<Outcome> results) implements Outcome {}

    /**
     * A multi was rolled back. The results are OK before the failed operation, its error, and RUNTIME_INCONSISTENCY
     * after it.
     */
    record MultiFailed(List<ErrorCode> results, @Nullable Refusal refusal) implements Outcome {
        public MultiFailed(List<ErrorCode> results) {
            this(results, null);
        }
    }

    /** @param password 16 bytes that the client must present to resume the session */
    record SessionCreated(long sessionId, int timeoutMs, Bytes password) implements Outcome {}

    record SessionAttached(long sessionId, int timeoutMs, Bytes password) implements Outcome {}

    /** The session does not exist, or the password is wrong. */
    record SessionRefused(long sessionId) implements Outcome {}

    record SessionClosed(long sessionId) implements Outcome {}

    /**
     * The reply to a completed membership change.
     *
     * @param text the new content of {@code /zookeeper/config}
     */
    record Reconfigured(Bytes text, Stat stat) implements Outcome {}

    /** A membership change was accepted. A later {@link ChangeDone} reports its result. */
    record ChangeAccepted() implements Outcome {}

    /** A joint configuration has taken effect. */
    record ChangeBegun() implements Outcome {}

    /** A configuration that no client requested has taken effect. */
    record Configured() implements Outcome {}

    /**
     * An accepted change has completed or was abandoned.
     *
     * @param origin the member that is waiting for the result
     * @param seq the sequence number of the request
     * @param result {@link Reconfigured} or {@link Failed}
     */
    record ChangeDone(Origin origin, long seq, Outcome result) implements Outcome {}

    /** A step of a migration was applied, now or earlier. */
    record Migrated(MigrationReport report) implements Outcome {}

    /** @param message the cause and the remedy, for the administrator */
    record MigrationRefused(MigrationRefusal reason, String message) implements Outcome {}

    /** A change of a tenant was applied, now or earlier. */
    record TenantChanged() implements Outcome {}

    /** @param message the cause and the remedy, for the administrator */
    record TenantRefused(TenantRefusal reason, String message) implements Outcome {}

    record Failed(ErrorCode error, @Nullable Refusal refusal) implements Outcome {
        public Failed(ErrorCode error) {
            this(error, null);
        }
    }

    /** The transaction is a duplicate, or comes from an earlier boot of its origin. No client is waiting for it. */
    record Skipped() implements Outcome {}
}
