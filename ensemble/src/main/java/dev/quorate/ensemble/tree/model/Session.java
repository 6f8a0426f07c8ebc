package dev.quorate.ensemble.tree.model;

import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a client session.
 *
 * @param id the zxid of the transaction that created it; an imported session keeps its id, which may be negative
 * @param timeoutMs the negotiated timeout
 * @param owner the id of the member that the client is connected to; 0 until an imported session is resumed
 * @param importedPassword the password that Apache ZooKeeper accepts; null unless the session was imported, or was
 *     created or resumed during an export
 */
public record Session(
        long id, int timeoutMs, int owner, @Nullable Bytes importedPassword) {
    public Session(long id, int timeoutMs, int owner) {
        this(id, timeoutMs, owner, null);
    }
}
