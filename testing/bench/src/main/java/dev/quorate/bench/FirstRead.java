package dev.quorate.bench;

import dev.quorate.bench.client.BlockingClient;
import dev.quorate.bench.server.MemberProcess;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Waits for a starting member to serve a read in a new session. */
final class FirstRead {
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** The pause between attempts is this fraction of the time so far, which bounds both the error and the load. */
    private static final int PAUSE_DIVISOR = 100;
    /** A starting ZooKeeper can leave a probe unanswered, and the wait for it would count as its start. */
    private static final int PROBE_TIMEOUT_MS = 100;

    private FirstRead() {}

    /** Returns the time from {@code startNanos} until the member has returned the znode's data. */
    static double awaitMs(MemberProcess member, String path, long startNanos) throws IOException, InterruptedException {
        while (true) {
            // ZooKeeper never answers a connect request that arrives too early.
            if (member.role(PROBE_TIMEOUT_MS).isPresent()) {
                try (var client = BlockingClient.probe(member.clientSocket())) {
                    client.getData(path);
                    return (System.nanoTime() - startNanos) / Latencies.NANOS_PER_MS;
                } catch (IOException e) {
                    member.requireAlive();
                }
            }
            member.requireAlive();
            long elapsedNanos = System.nanoTime() - startNanos;
            if (elapsedNanos > LIMIT_NANOS) {
                throw new IOException("Member " + member.id() + " has not returned " + path + " after 15 minutes.");
            }
            TimeUnit.NANOSECONDS.sleep(elapsedNanos / PAUSE_DIVISOR);
        }
    }
}
