package dev.quorate.cli.migrate.live;

import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Polls for conditions in other processes. */
public final class Waits {
    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    /** A condition, which ends the wait with a failure by throwing. */
    public interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /** Something that is waited for. */
    interface Pending {
        /** Returns the words that follow "Waiting for", or null when the wait is over. */
        @Nullable
        String describe() throws IOException, InterruptedException;
    }

    private Waits() {}

    /** Waits without a limit, and says from time to time what for. */
    static void reporting(Terminal terminal, Pending pending) throws IOException, InterruptedException {
        long reportedNs = System.nanoTime();
        for (String what = pending.describe(); what != null; what = pending.describe()) {
            if (System.nanoTime() - reportedNs > REPORT_INTERVAL.toNanos()) {
                reportedNs = System.nanoTime();
                terminal.note("Waiting for " + what);
            }
            pause();
        }
    }

    /** Returns false if the limit passes first. */
    public static boolean until(Duration limit, Condition condition) throws IOException, InterruptedException {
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
