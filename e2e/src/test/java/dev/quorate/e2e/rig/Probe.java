package dev.quorate.e2e.rig;

/**
 * Healthy clients that repeat one request. The verdict is about what they see.
 *
 * @param position the member that they connect to first
 * @param maxInFlight a session skips its turn while it has this many unanswered requests
 */
record Probe(
        Library library,
        Operation operation,
        int bytes,
        int position,
        Site site,
        int timeoutSeconds,
        int sessions,
        int intervalMs,
        int maxInFlight) {
    static final int LARGE_BYTES = 100_000;

    /** One near client of the leader, with a session of 30 s. It pipelines only small requests. */
    static Probe of(Library library, Operation operation, int bytes) {
        boolean isLarge = bytes >= LARGE_BYTES;
        return new Probe(
                library, operation, bytes, 0, Site.NEAR, 30, 1, isLarge ? 2_000 : 200, bytes > 10_000 ? 1 : 50);
    }

    int timeoutMs() {
        return timeoutSeconds * 1_000;
    }

    boolean writesLargeData() {
        return operation == Operation.WRITE && bytes >= LARGE_BYTES;
    }

    Probe on(int member) {
        return new Probe(library, operation, bytes, member, site, timeoutSeconds, sessions, intervalMs, maxInFlight);
    }

    Probe from(Site host) {
        return new Probe(library, operation, bytes, position, host, timeoutSeconds, sessions, intervalMs, maxInFlight);
    }

    Probe withTimeoutSeconds(int seconds) {
        return new Probe(library, operation, bytes, position, site, seconds, sessions, intervalMs, maxInFlight);
    }

    /** The sessions all send at the same moments. */
    Probe asCrowd(int size, int everyMs) {
        return new Probe(library, operation, bytes, position, site, timeoutSeconds, size, everyMs, 1);
    }

    @Override
    public String toString() {
        return "%d %s %s %s %d B each %d ms, position %d, session %d s"
                .formatted(sessions, site, library, operation, bytes, intervalMs, position, timeoutSeconds);
    }
}
