package dev.quorate.bench.client;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Runs the workload in which many sessions connect at once and create an ephemeral znode each, and holds its result.
 * All connections then close, so the sessions expire together. Other clients write all the time.
 *
 * @param connectNanos the time until all sessions were established
 * @param writeLatencies the latencies of the other clients' writes, in ns
 */
public record SessionStorm(long connectNanos, Histogram writeLatencies) {
    /** Short, because the workload waits for it, but long enough to survive the storm. */
    private static final int SESSION_TIMEOUT_MS = 8_000;

    private static final long EXPIRY_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int POLL_MS = 50;

    /** Returns when the last ephemeral znode is gone. */
    public static SessionStorm run(int count, int dataBytes, Target target) throws IOException, InterruptedException {
        String parent = Znodes.newParent(target.member(0));
        try (var writers = PacedWriters.start(target.members(), dataBytes)) {
            long connectNanos;
            try (var sessions = new Sessions(SESSION_TIMEOUT_MS)) {
                long startNanos = System.nanoTime();
                sessions.connect(target, count);
                connectNanos = System.nanoTime() - startNanos;
                byte[] data = Znodes.data(dataBytes);
                sessions.callAll(number -> RequestBytes.createEphemeral(parent + "/" + number, data));
            }
            awaitNoChildren(target, parent);
            return new SessionStorm(connectNanos, writers.finish());
        }
    }

    private static void awaitNoChildren(Target target, String parent) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (var client = BlockingClient.open(target.member(0))) {
            while (client.countChildren(parent) > 0) {
                if (System.nanoTime() - startNanos > EXPIRY_LIMIT_NANOS) {
                    throw new IOException("Some sessions have not expired after 60 s.");
                }
                Thread.sleep(POLL_MS);
            }
        }
    }
}
