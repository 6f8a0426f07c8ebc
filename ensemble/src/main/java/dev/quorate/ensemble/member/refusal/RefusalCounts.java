package dev.quorate.ensemble.member.refusal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Counts refusals by cause and tenant, and keeps the time of the last one. It has no timer. Thread-safe. */
public final class RefusalCounts {
    /** The tenant of a client that has none. */
    public static final String NO_TENANT = "";

    private record Key(Cause cause, String tenant) {}

    private static final class Tally {
        private long total;
        private long lastMs;
    }

    /** @param ageMs the time since the last refusal */
    public record Count(Cause cause, String tenant, long total, long ageMs) {}

    private final Map<Key, Tally> tallies = new HashMap<>();

    /** @param tenant the name of a declared tenant, or {@link #NO_TENANT}; never a client's own text */
    public synchronized void add(Cause cause, String tenant, long nowMs) {
        Tally tally = tallies.computeIfAbsent(new Key(cause, tenant), key -> new Tally());
        tally.total++;
        tally.lastMs = nowMs;
    }

    public synchronized long total(String tenant, Cause... causes) {
        long total = 0;
        for (Cause cause : causes) {
            Tally tally = tallies.get(new Key(cause, tenant));
            total += tally == null ? 0 : tally.total;
        }
        return total;
    }

    /** Forgets the counts of deleted tenants. */
    public synchronized void retainTenants(Predicate<String> exists) {
        tallies.keySet().removeIf(key -> !key.tenant().equals(NO_TENANT) && !exists.test(key.tenant()));
    }

    /** Returns the counts of the causes that are limits. */
    public synchronized List<Count> ofLimits(long nowMs) {
        return tallies.entrySet().stream()
                .filter(entry -> entry.getKey().cause().limit() != null)
                .map(entry -> new Count(
                        entry.getKey().cause(),
                        entry.getKey().tenant(),
                        entry.getValue().total,
                        nowMs - entry.getValue().lastMs))
                .toList();
    }
}
