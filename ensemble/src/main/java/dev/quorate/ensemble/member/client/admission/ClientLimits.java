package dev.quorate.ensemble.member.client.admission;

/** The limits of the client port: on connections, on their unread output, and on the size and number of requests. */
public record ClientLimits(Connections connections, Requests requests, Sockets sockets) {
    /** Derives the sizes of the sockets from the limit on unread output. */
    public ClientLimits(Connections connections, Requests requests) {
        this(connections, requests, Sockets.within(connections.maxTotalUnreadBytes()));
    }

    /**
     * The kernel's memory for one socket, which a container's memory limit includes.
     *
     * @param sendBytes what a socket holds if its client does not read
     * @param receiveBytes what a socket holds if the member does not read
     * @param largeBytes a request or a reply of this size needs a reservation
     */
    public record Sockets(int sendBytes, int receiveBytes, int largeBytes) {
        public static final int LARGE_BYTES = 32 << 10;

        /** Linux starts each socket with a receive buffer of this size. */
        private static final int MIN_BYTES = 128 << 10;

        private static final int MAX_BYTES = 4 << 20;

        /** The limit holds this many full receive buffers. Larger ones let a distant client send faster. */
        private static final int RECEIVE_BUFFERS = 256;

        static Sockets within(long maxTotalUnreadBytes) {
            return new Sockets(
                    MIN_BYTES, Math.clamp(maxTotalUnreadBytes / RECEIVE_BUFFERS, MIN_BYTES, MAX_BYTES), LARGE_BYTES);
        }
    }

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
     *     its reads delayed; it includes full send buffers; above twice this size, with full receive buffers, the client with the most is disconnected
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
