package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.member.refusal.RefusalCounts;
import dev.quorate.ensemble.member.refusal.Refusals;
import org.slf4j.Logger;

/** Reports why the client port refused, throttled or disconnected a client. Thread-safe. */
final class ClientPortLog {
    private final Logger log;
    private final RateLimitedLog warnings;
    private final Refusals refusals;

    ClientPortLog(Logger log) {
        this.log = log;
        this.warnings = new RateLimitedLog(log);
        this.refusals = new Refusals(() -> System.nanoTime() / 1_000_000, log);
    }

    Refusals refusals() {
        return refusals;
    }

    /** Reports a client that has no tenant, or whose tenant is not known. */
    void warn(Cause cause, String address, long sessionId, String reason) {
        warn(cause, address, sessionId, RefusalCounts.NO_TENANT, reason);
    }

    /** See {@link Refusals#report}. */
    void warn(Cause cause, String address, long sessionId, String tenant, String reason) {
        refusals.report(cause, address, sessionId, tenant, reason);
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
