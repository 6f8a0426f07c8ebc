package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.net.EvictingConnectionLimit;
import dev.quorate.ensemble.net.peer.HandshakeAction.Cause;
import dev.quorate.ensemble.zab.MemberIds;
import io.netty.channel.Channel;
import org.slf4j.Logger;

/** Limits the number of unauthenticated peer connections, and counts and logs all refusals. Thread-safe. */
final class PeerRefusals {
    private static final int MAX_UNAUTHENTICATED_CONNECTIONS = 64;

    /** Holds the dialed id and not the id in the hello, which an unauthenticated peer can choose freely. */
    private record LogKey(Cause cause, int dialedId) {}

    private final PeerCounters counters;
    private final RateLimitedLog warnings;
    private final EvictingConnectionLimit unauthenticated =
            new EvictingConnectionLimit(MAX_UNAUTHENTICATED_CONNECTIONS);

    PeerRefusals(PeerCounters counters, Logger log) {
        this.counters = counters;
        this.warnings = new RateLimitedLog(log);
    }

    void limitUnauthenticated(int connections) {
        unauthenticated.lowerTo(connections);
    }

    /** Counts the channel as unauthenticated, and closes the oldest such channel if there are too many. */
    void onAccepted(Channel channel) {
        var evicted = unauthenticated.add(channel);
        if (evicted != null) {
            onRefused(
                    Cause.TOO_MANY_UNAUTHENTICATED,
                    PeerHandshake.ACCEPTED,
                    evicted,
                    "more than " + unauthenticated.max()
                            + " connections are unauthenticated (fixed limit), and this is the oldest");
        }
    }

    void onAuthenticated(Channel channel) {
        unauthenticated.remove(channel);
    }

    /** Counts and logs a connection that this member refused. */
    void onRefused(Cause cause, int dialedId, String peer, String reason) {
        if (cause == Cause.WRONG_KEY) {
            counters.authFailures.increment();
        }
        counters.refused.increment();
        warnings.warn(
                System.nanoTime() / 1_000_000,
                new LogKey(cause, dialedId),
                "Closed the peer connection with {}: {}",
                peer,
                reason);
    }

    /** Logs that a dialed member refused this one. */
    void onRefusedByPeer(int dialedId, String reason) {
        warnings.warn(
                System.nanoTime() / 1_000_000,
                new LogKey(Cause.REFUSED_BY_PEER, dialedId),
                "Member {} refused the connection. It reports: {}",
                MemberIds.number(dialedId),
                reason);
    }
}
