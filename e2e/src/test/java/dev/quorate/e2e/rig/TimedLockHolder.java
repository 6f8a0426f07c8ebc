package dev.quorate.e2e.rig;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Works under a {@link HeldLock} by the rule of docs/handbook/locks.md: it reads the lock's znode regularly, and stops
 * two thirds of its timeout after it sent the last read that succeeded.
 *
 * <p>Only that timer protects it. It ignores its library's report of a disconnect, and its requests delay that report:
 * each read restarts kazoo's timer, and a late, large write blocks go-zookeeper. The scenario must free its lock.
 */
record TimedLockHolder(Library library, int position, int timeoutSeconds) implements Event {
    private static final int READ_INTERVAL_MS = 500;

    /** More than a socket takes without an acknowledgment. */
    private static final int LARGE_WRITE_BYTES = 500_000;

    /** The large write begins this long before the library would give up. */
    private static final int LARGE_WRITE_LEAD_MS = 2_000;

    @Override
    public void prepare(Run run) throws Exception {
        var lock = new HeldLock(run, this, library, position, timeoutSeconds);
        long limitMs = timeoutSeconds * 1_000L * 2 / 3;
        var stopAtMs = new AtomicLong(limitMs);
        lock.mustOutlast(() -> run.nowMs() < stopAtMs.get());
        run.at(0, () -> {
            boolean hasWritten = false;
            for (long nowMs = run.nowMs(); nowMs < stopAtMs.get(); nowMs = run.nowMs()) {
                long sentMs = nowMs;
                var unused = lock.send(Operation.READ, 0)
                        .thenRun(() -> stopAtMs.accumulateAndGet(sentMs + limitMs, Math::max));
                if (!hasWritten && nowMs >= stopAtMs.get() - LARGE_WRITE_LEAD_MS) {
                    hasWritten = true;
                    var unusedWrite = lock.send(Operation.WRITE, LARGE_WRITE_BYTES);
                }
                run.sleepUntil(Math.min(nowMs + READ_INTERVAL_MS, stopAtMs.get()));
            }
            run.log(this + " stops");
        });
        run.atEnd(() -> {
            if (stopAtMs.get() <= limitMs + READ_INTERVAL_MS || !lock.isFree()) {
                run.failCheck(this + " has tested nothing: its reads failed from the start, or it has kept its lock");
            }
        });
    }
}
