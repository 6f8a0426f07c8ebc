package dev.quorate.ensemble.net.peer;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the peer transport.
 *
 * @param listen this member's peer address from the config file; null if the file has none or the member has no peers
 * @param bind the address that the peer port binds to; null to derive it from the ensemble configuration
 * @param key the secret shared by all members, at least 16 bytes; null if peers are not authenticated
 * @param timeoutMs the peer timeout; the member with the smaller id waits this long before it redials
 * @param linkTimeoutMs a connection that is silent for this time is closed
 * @param maxQueuedBytes a peer with a longer send queue is disconnected
 * @param maxUnprocessedBytes a link is not read while more of its messages wait for the event loop
 */
public record TransportSettings(
        @Nullable InetSocketAddress listen,
        @Nullable String bind,
        byte @Nullable [] key,
        int timeoutMs,
        int linkTimeoutMs,
        long maxQueuedBytes,
        long maxUnprocessedBytes) {
    /** A link that has sent nothing for this time sends a keepalive with the member's next batch. */
    int keepaliveMs() {
        return Math.max(1, timeoutMs / 3);
    }

    /** Without such a batch, a timer sends the keepalive after this time. */
    int latestKeepaliveMs() {
        return Math.max(1, timeoutMs / 2);
    }
}
