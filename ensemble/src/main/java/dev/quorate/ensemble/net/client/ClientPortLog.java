package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.logging.RateLimitedLog;
import org.slf4j.Logger;

/**
 * Logs why the client port refused, throttled or disconnected a client. Each warning names the client and the setting,
 * and warnings are rate-limited for each cause. Thread-safe.
 */
final class ClientPortLog {
    private static final String REFUSED = "Refused a connection from";
    private static final String THROTTLING = "Throttling";
    private static final String DISCONNECTED = "Disconnected";

    /** A limit or rule of the client port. */
    enum Cause {
        TOTAL_CONNECTIONS(REFUSED, "maxCnxns"),
        DESCRIPTORS(REFUSED, "limit on open files: ulimit -n, or LimitNOFILE"),
        CONNECTIONS_PER_ADDRESS(REFUSED, "maxClientCnxns"),
        CONNECTION_OUTSTANDING(THROTTLING, "quorate.connectionOutstandingLimit"),
        GLOBAL_OUTSTANDING(THROTTLING, "globalOutstandingLimit"),
        GLOBAL_OUTSTANDING_BYTES(THROTTLING, "quorate.outstandingBytesLimit"),
        CONNECTION_UNREAD_BYTES(THROTTLING, "quorate.clientQueueBytesLimit"),
        GLOBAL_UNREAD_BYTES(THROTTLING, "quorate.unreadBytesLimit"),
        HANDSHAKE_TIMEOUT(DISCONNECTED, "quorate.handshakeTimeoutMs"),
        CONNECT_REQUEST_SIZE(DISCONNECTED, "fixed limit"),
        REQUEST_SIZE(DISCONNECTED, "jute.maxbuffer"),
        MALFORMED_PACKET(DISCONNECTED, "protocol error"),
        TLS_HANDSHAKE(REFUSED, "TLS"),
        WRONG_PROTOCOL(DISCONNECTED, "wrong protocol"),
        QUEUED_OUTPUT(DISCONNECTED, "quorate.clientQueueLimit"),
        SLOW_READER(DISCONNECTED, "quorate.slowClientTimeoutMs"),
        SLOW_SENDER(DISCONNECTED, "fixed limit"),
        MOST_UNREAD_BYTES(DISCONNECTED, "quorate.unreadBytesLimit"),
        BLOCKS_OTHER_CLIENTS(DISCONNECTED, "globalOutstandingLimit or quorate.outstandingBytesLimit");

        private final String action;
        private final String setting;

        Cause(String action, String setting) {
            this.action = action;
            this.setting = setting;
        }
    }

    private final Logger log;
    private final RateLimitedLog warnings;

    ClientPortLog(Logger log) {
        this.log = log;
        this.warnings = new RateLimitedLog(log);
    }

    /**
     * @param sessionId 0 if the client has no session
     * @param reason must contain no unescaped text from the client
     */
    void warn(Cause cause, String address, long sessionId, String reason) {
        warnings.warn(
                System.nanoTime() / 1_000_000,
                cause,
                "{} client {}{}: {} ({})",
                cause.action,
                address,
                sessionId == 0 ? "" : " (session 0x" + Long.toHexString(sessionId) + ")",
                reason,
                cause.setting);
    }

    void onConnectionLost(String address, Exception cause) {
        log.debug("Lost the connection to client {}: {}", address, cause.getMessage());
    }

    void onInternalError(String address, Throwable cause) {
        warnings.error(
                System.nanoTime() / 1_000_000,
                cause.getClass(),
                "Disconnected client {} because of an internal error",
                address,
                cause);
    }
}
