package dev.quorate.ensemble.member.refusal;

import dev.quorate.ensemble.logging.RateLimitedLog;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/** Passes each refusal to the counts and to the log, which writes few lines for each cause. Thread-safe. */
public final class Refusals {
    private final LongSupplier monotonicMs;
    private final RateLimitedLog log;
    private final RefusalCounts counts = new RefusalCounts();

    public Refusals(LongSupplier monotonicMs, Logger log) {
        this.monotonicMs = monotonicMs;
        this.log = new RateLimitedLog(log);
    }

    /**
     * @param sessionId 0 if the client has no session
     * @param tenant see {@link RefusalCounts#add}
     * @param details one for each {@code {}} in the cause's text; they must contain no unescaped text from the client
     */
    public void report(Cause cause, String address, long sessionId, String tenant, Object... details) {
        long nowMs = monotonicMs.getAsLong();
        counts.add(cause, tenant, nowMs);
        Object[] arguments = new Object[details.length + 2];
        arguments[0] = address;
        arguments[1] = sessionId == 0 ? "" : " (session 0x" + Long.toHexString(sessionId) + ")";
        System.arraycopy(details, 0, arguments, 2, details.length);
        log.warn(nowMs, cause, cause.format(), arguments);
    }

    public RefusalCounts counts() {
        return counts;
    }

    public List<RefusalCounts.Count> ofLimits() {
        return counts.ofLimits(monotonicMs.getAsLong());
    }
}
