package dev.quorate.ensemble.net.client;

/** The limits of the client port: on connections, on their unread output, and on the size and number of requests. */
public record ClientLimits(Connections connections, Requests requests) {

    /**
     * Limits on connections and their output.
     *
     * @param perAddress the initial limit on connections from one IP address; 0 for no limit
     * @param total the limit on all connections; 0 for no limit
     * @param handshakeTimeoutMs the time within which a connection must send its connect request or four-letter word
     * @param slowTimeoutMs how long a client may leave its socket buffer full without progress before it is
     *     disconnected
     * @param maxQueued the number of queued replies and events above which a client is disconnected
     * @param maxUnreadBytes the size of unread output above which a client's reads wait
     * @param maxTotalUnreadBytes the size of all clients' unread output above which every client with unread output has
     *     its reads delayed; above twice this size, the client with the most is disconnected
     */
    public record Connections(
            int perAddress,
            int total,
            int handshakeTimeoutMs,
            int slowTimeoutMs,
            int maxQueued,
            long maxUnreadBytes,
            long maxTotalUnreadBytes) {}

    /**
     * Limits on requests. A connection at its own limit is not read. At a shared limit, no connection that has
     * filled its share is read. At twice a shared limit, no connection is read.
     *
     * @param maxPacketBytes the maximum size of a request; a larger one closes the connection
     * @param perConnection the limit on outstanding requests of one connection
     * @param total the shared limit on outstanding requests
     * @param totalBytes the shared limit on the size of outstanding requests
     * @param partialBytes the shared limit on large requests that have arrived in part
     */
    public record Requests(int maxPacketBytes, int perConnection, int total, long totalBytes, long partialBytes) {}
}
