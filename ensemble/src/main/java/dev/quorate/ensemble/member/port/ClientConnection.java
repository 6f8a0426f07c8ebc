package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The connection to one client. All calls come from the loop and never block. Output is queued in call order and
 * written when the batch ends.
 */
public interface ClientConnection {
    /** Returns the client's address without the port, in the form used by {@code ip} ACLs. */
    String remoteAddress();

    default boolean usesTls() {
        return false;
    }

    /** Returns the client's verified certificate, followed by its issuers. Empty if the client presented none. */
    default List<X509Certificate> certificateChain() {
        return List.of();
    }

    /** Whether the client's connect request says that it accepts a member in read-only mode. */
    boolean acceptsReadOnly();

    /**
     * Answers the connect request.
     *
     * @param timeoutMs the negotiated timeout; 0 tells the client that its session has expired
     * @param password 16 bytes
     * @param readOnly whether the session is a read-only one
     */
    void sendConnectResponse(int timeoutMs, long sessionId, byte[] password, boolean readOnly);

    /**
     * Answers a request.
     *
     * @param zxid the zxid of the write being answered, otherwise the last zxid applied on this member
     * @param response the body, or {@link Response.Failed} for an error without a body
     */
    void reply(int xid, long zxid, Response response);

    /** Whether the client must consume output before its next read. If so, {@link ClientListener#onDrained} follows. */
    boolean hasTooMuchOutput();

    /** Whether the output of all clients is near its limit, so that each read needs {@link #tryReserveReply}. */
    boolean isOutputScarce();

    /** Returns false if a reply of this size must wait for memory. If so, {@link ClientListener#onDrained} follows. */
    boolean tryReserveReply(long bytes);

    /**
     * Counts the connection's memory and its refusals toward a tenant.
     *
     * @param name empty for no tenant
     * @param leavesReserve whether the {@link TenantReserve} applies
     */
    void setTenant(String name, boolean leavesReserve);

    /** Lets a multiRead exceed {@code jute.maxbuffer}. ClickHouse does not split one, once it has been offered them. */
    default void allowLargeMultiReads() {}

    void sendWatchEvent(WatchEvent event);

    /** Writes the queued output. Called at the end of a batch. */
    void flush();

    /** Ends a batch without writing. The queued output counts toward the limits, but not as a stall of the client. */
    default void holdOutput() {}

    /** Drops the output that no {@link #flush} has written. Only {@link #close} may follow. */
    default void discardOutput() {}

    /** Closes the connection after the queued output is written. */
    void close();

    /** Allows {@code requests} more requests. The socket is not read while the connection has no credit. */
    void credit(int requests);
}
