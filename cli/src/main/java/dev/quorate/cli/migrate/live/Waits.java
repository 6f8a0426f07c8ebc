package dev.quorate.cli.migrate.live;

import java.io.IOException;
import java.time.Duration;

/** Polls for conditions in other processes. */
final class Waits {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    /** A condition, which ends the wait with a failure by throwing. */
    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private Waits() {}

    /** Returns false if the limit passes first. */
    static boolean until(Duration limit, Condition condition) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - startNs > limit.toNanos()) {
                return false;
            }
            pause();
        }
        return true;
    }

    /** Waits without a limit, as for a person. */
    static void until(Condition condition) throws IOException, InterruptedException {
        while (!condition.holds()) {
            pause();
        }
    }

    static void pause() throws InterruptedException {
        Thread.sleep(INTERVAL);
    }

    static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
